import { adminKubeconfig, type ControlPlanePlan, type PlannedHost, type StepContext } from "../layout/index.ts";
import { byKey } from "../../util/index.ts";
import { hostScripts, kubeconfigStep } from "./host-scripts.ts";
import { isRead, type NumberedScript, runnerScript } from "./bundle-runner.ts";

/** One file of a bundle, by its path in it. */
export interface BundleFile {
  readonly path: string;
  readonly text: string;
}

/** Marks a directory as a bundle, and identifies its cluster. */
export const bundleMarker = "bundle.json";

/** Files that the hosts add to the directory while the bundle is executed; a new bundle keeps them. */
export const bundleMemory = ["exchange", "progress"];

/**
 * The steps of a plan as files, for hosts without SSH access: an operator carries the directory from host to host, and
 * its runner executes the next steps there. The scripts and their order are those of `up`. None of the files is secret.
 */
export function bundleFiles(context: StepContext): BundleFile[] {
  const { plan } = context;
  const scripts = numbered(context);
  const files = [
    { path: "README.md", text: readme(plan, scripts) },
    { path: "run.sh", text: runnerScript(scripts) },
    ...scripts.map(({ id, script }) => ({ path: `scripts/${id}.sh`, text: script })),
    ...hostFiles(plan, scripts),
  ];
  const marker = { format: 1, cluster: plan.clusterName, files: files.map(({ path }) => path).sort() };
  return [...files, { path: bundleMarker, text: `${JSON.stringify(marker, undefined, 2)}\n` }];
}

/** The administrator's kubeconfig is a secret, and stays on the host that generates it. */
function numbered(context: StepContext): NumberedScript[] {
  const scripts = hostScripts(context).filter(({ name }) => name !== kubeconfigStep);
  const width = String(scripts.length).length;
  return scripts.map((script, index) => ({
    ...script,
    id: `${String(index + 1).padStart(width, "0")}-${script.name}`,
  }));
}

/** Matches a shell line that writes a whole file, including the file's content: the output of putFile. */
const written = /^ *put (\S+) (\d+) <<'(QUORUM_FILE_*)'\n([\s\S]*?)^\3$/gm;

/** Every file that the scripts write unchanged, for a review before the scripts are run. */
function hostFiles(plan: ControlPlanePlan, scripts: readonly NumberedScript[]): BundleFile[] {
  return everyHost(plan).flatMap((host) => {
    const files = new Map<string, string>();
    for (const { script } of scripts.filter((item) => item.host.name === host.name)) {
      for (const [, path = "", , , text = ""] of script.matchAll(written)) files.set(path, text);
    }
    return [...files].sort(byKey).map(([path, text]) => ({ path: `hosts/${host.name}${path}`, text }));
  });
}

function everyHost({ etcdHosts, hosts }: ControlPlanePlan): PlannedHost[] {
  return [...hosts, ...etcdHosts];
}

function readme(plan: ControlPlanePlan, scripts: readonly NumberedScript[]): string {
  const rows = scripts.map(({ id, name, host, input }, index) => {
    const gives = isRead(scripts, name);
    return `| ${index + 1} | ${host.name} | \`scripts/${id}.sh\` | ${input === undefined ? "" : `\`exchange/${input}\``} | ${gives ? `\`exchange/${name}\`` : ""} |`;
  });
  const walk = scripts.map(({ host }) => host.name).filter((name, index, all) => name !== all[index - 1]);
  return `# Control plane of ${plan.clusterName}, carried from host to host

Kubernetes ${plan.kubernetesVersion}, API at ${plan.endpoint}. Hosts: ${everyHost(plan)
    .map(({ name, address }) => `${name} (${address})`)
    .join(", ")}.

## What to do

1. Prepare each host: kubeadm, kubelet and kubectl ${plan.kubernetesVersion}, containerd, openssl, iptables, and the images or a
   mirror that has them. The first step of each host says what is missing.
2. Copy this folder to something that can be carried, such as a USB stick that can be written to.
3. On each host in the order below, as root: \`bash run.sh\`. It finds out which host it is on, carries out what is next there, and
   says which host comes next. Every step can be run again; one that fails says why, and the next run goes on from it.

Order: ${walk.join(" → ")}.

\`bash run.sh --status\` tells what is done. After a change of the stack make the bundle anew into the same folder: the
steps that changed are carried out again, and only those.

When all is done the administrator's kubeconfig is \`${adminKubeconfig}\` on ${plan.first.name}. Its holder may do everything:
take it by a way that you trust, not by this folder.

## What travels

Nothing in this folder is secret, before or after. A host that is to join writes its certificate into \`exchange/\`. The first
host seals a ticket to that certificate, with what the other needs to join: authorities, keys. Only the host that made the
certificate can open the ticket: its private key never leaves it. Whoever can *change* this folder on its way can
change what is run as root, so carry it as you would carry a key.

## Steps

| step | host | script | reads | writes |
| ---: | ---- | ------ | ----- | ------ |
${rows.join("\n")}

\`hosts/\` holds the files that the scripts write, for reading; the scripts carry them themselves. What only a host knows
(keys, sizes that it measures, certificates) is made there.
`;
}
