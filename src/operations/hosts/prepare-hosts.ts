import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Config } from "../../config/parse.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { sendFile } from "../../engine/hosts/host-files.ts";
import { Ssh, SshLoginError } from "../../engine/hosts/ssh.ts";
import {
  type ControlPlanePlan,
  hostDirectory,
  installMarker,
  type PlannedHost,
} from "../../plan/control-plane/layout/index.ts";
import { releaseDirectory } from "../../plan/control-plane/members/index.ts";
import {
  containerdArchive,
  containerdDirectory,
  hostBinaries,
  type HostNeeds,
  preflightScript,
  runcChecksums,
  runcDirectory,
  runcFile,
  runcVersion,
  stageReleaseScript,
} from "../../plan/control-plane/steps/index.ts";
import { registryUrl } from "../../oci/reference.ts";
import { requiredImages } from "../../plan/features/index.ts";
import { imageReference, parseImage } from "../../plan/images/index.ts";
import { lines, oneProblem, refuse } from "../../plan/util/index.ts";
import { lastLines } from "../../system/process.ts";
import { checkPorts } from "./closed-ports.ts";
import { addressOf, type OperationSettings, runOn } from "./run-operation.ts";

type Hosts = Pick<ControlPlanePlan, "hosts" | "etcdHosts">;

/** Runs a script on all hosts at once, and logs its warnings. @returns the output of each @throws with the message of each that fails */
export async function onAllHosts(
  { workspace, controlPlane, log }: OperationSettings,
  plan: Hosts,
  scriptOf: (host: PlannedHost) => string,
): Promise<{ readonly host: string; readonly stdout: string; readonly stderr: string }[]> {
  using ssh = new Ssh(workspace);
  const results = await Promise.all(
    [...plan.hosts, ...plan.etcdHosts].map(async (host) => ({
      host: host.name,
      ...(await runOn(ssh, addressOf(controlPlane, host.name), scriptOf(host))),
    })),
  );
  for (const warning of results.flatMap(({ stderr }) => stderr.match(/^warning: .*/gm) ?? [])) log(warning);
  const failed = results.filter(({ code }) => code !== 0);
  if (failed.length > 0) throw new Error(failed.flatMap(({ stderr }) => lastLines(stderr, 1)).join("\n"));
  return results;
}

export function hostNeeds(config: Config): HostNeeds {
  const { expose } = config.ingress;
  const { catalog, mirror, unavailable } = config.images;
  const ports = expose.hostPorts === true ? [expose.httpPort, expose.httpsPort] : [];
  const urls = requiredImages(config)
    .filter((name) => name in catalog && !unavailable.includes(name))
    .flatMap((name) => parseImage(imageReference(catalog, name, mirror))?.registry ?? [])
    .map(registryUrl);
  const registries = { urls: [...new Set(urls)], isMirror: mirror !== undefined };
  return { ports, registries, refuses: defaultsOf(config.edition).fitsHosts };
}

/** @throws with each host that cannot be part of the cluster. Failed logins are left to the caller, or to the Pulumi CLI. */
export async function refuseUnfitHosts(
  settings: OperationSettings,
  plan: ControlPlanePlan,
  needs?: HostNeeds,
): Promise<void> {
  if (settings.controlPlane.local) return;
  try {
    const context = { settings: settings.controlPlane, plan };
    const results = await onAllHosts(settings, plan, (host) => preflightScript(context, host, needs));
    if (needs !== undefined && results.every(({ stdout }) => /^new host$/m.test(stdout)))
      await checkPorts(settings, plan, needs);
  } catch (error) {
    if (!(error instanceof SshLoginError)) throw error;
  }
}

/** Copies the files of `quorum:controlPlane.binaries` to the hosts that lack them, which then verify them. */
export async function copyBinaries(settings: OperationSettings, plan: Hosts): Promise<void> {
  const { workspace, controlPlane, log } = settings;
  const { binaries, kubernetesVersion: version } = controlPlane;
  if (binaries === undefined) return;
  const directory = releaseDirectory(version);
  const lacking = await onAllHosts(settings, plan, () =>
    lines(
      `[ -e ${installMarker} ] || [ ! -e ${hostDirectory}/cluster ] || exit 0`,
      `for name in ${hostBinaries.join(" ")}; do [ -x ${directory}/$name ] || echo "$(dpkg --print-architecture) $name"; done`,
      `[ -d ${containerdDirectory}/bin ] || [ -e ${containerdDirectory}/${containerdArchive("*")} ] || echo "containerd for $(dpkg --print-architecture)"`,
      `[ -x ${runcDirectory}/runc ] || [ -e ${runcDirectory}/${runcFile("$(dpkg --print-architecture)")} ] || echo "runc for $(dpkg --print-architecture)"`,
    ),
  );
  const copies = lacking.flatMap(({ host, stdout }) =>
    [...stdout.matchAll(/^(\w+) (\w+)$/gm)].flatMap(([, arch = "", name = ""]) => {
      const file = resolve(workspace.root, binaries, `v${version}`, arch, name);
      return [
        { host, arch, file, to: `${directory}/${name}.unverified` },
        { host, arch, file: `${file}.sha256`, to: `${directory}/${name}.sha256` },
      ];
    }),
  );
  for (const { host, stdout } of lacking)
    for (const [, program, arch = ""] of stdout.matchAll(/^(containerd|runc) for (\w+)$/gm)) {
      const archive = containerdArchive(arch);
      // The checksum comes first, so a host that has the release also has that.
      const [from, to, names] =
        program === "runc"
          ? [`runc-${runcVersion}`, runcDirectory, [runcChecksums, runcFile(arch)]]
          : [".", containerdDirectory, [`${archive}.sha256sum`, archive]];
      const files = names.map((name) => ({
        host,
        arch,
        file: resolve(workspace.root, binaries, from, name),
        to: `${to}/${name}`,
      }));
      // Without them, a host keeps the distribution's program, and says so.
      if (files.every(({ file }) => existsSync(file))) copies.push(...files);
    }
  const absent = copies.find(({ file }) => !existsSync(file));
  if (absent !== undefined)
    refuse(
      "the control plane",
      oneProblem("quorum:controlPlane.binaries", {
        value: `"${binaries}"`,
        rule: `${absent.file} does not exist`,
        fix: `download ${hostBinaries.join(", ")} and their .sha256 files from https://dl.k8s.io/release/v${version}/bin/linux/${absent.arch}/`,
      }),
    );
  using ssh = new Ssh(workspace);
  for (const [host, files] of Map.groupBy(copies, (copy) => copy.host)) {
    log(`copying the binaries for Kubernetes ${version} to ${host}`);
    for (const { file, to } of files) await sendFile(ssh, { file }, addressOf(controlPlane, host), to);
  }
}

/** Gives every host that quorum has installed the binaries of the stack's version, beside those that run. */
export async function stageRelease(settings: OperationSettings, plan: ControlPlanePlan): Promise<void> {
  await copyBinaries(settings, plan);
  await onAllHosts(settings, plan, (host) => stageReleaseScript(settings.controlPlane, host));
}
