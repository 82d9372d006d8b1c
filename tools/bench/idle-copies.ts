import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { checkOutRelease } from "../../test/soak/support/first-release.ts";
import { runCommand } from "./measure.ts";
import { type Cluster, namespace as monitoring, readStackDocument, stack } from "./monitoring-cluster.ts";
import { benchDir, root } from "./bench-paths.ts";

/** Workloads that are compared. */
export const compared = ["prometheus", "otel-gateway", "otel-agent", "otel-events", "dashboards"];
/** Receives the copies' logs, so that the stack's own store gets no line twice. */
const logStore = "victoria-logs";
/** Label of every object of the copies, and of their namespaces. */
export const copyLabel = "quorum.dev/bench-idle";
const labels = { [copyLabel]: "true" };

interface Container {
  readonly name: string;
  readonly image: string;
  readonly volumeMounts?: readonly { readonly name: string; readonly readOnly?: boolean }[];
}

interface PodSpec {
  readonly containers: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly volumes?: readonly { readonly name: string; readonly hostPath?: object }[];
}

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: {
    readonly template?: { readonly spec: PodSpec };
    readonly volumeClaimTemplates?: readonly Manifest[];
    readonly ports?: readonly object[];
  };
  readonly subjects?: readonly { readonly name: string }[];
}

/**
 * The manifests of stack dev with the page of dashboards, as on the local cluster.
 *
 * @param commit default: the work tree
 */
export async function renderDev(commit?: string): Promise<Manifest[]> {
  const work = join(benchDir, `idle-${commit ?? "now"}`);
  rmSync(work, { recursive: true, force: true });
  const checkout = commit === undefined ? root : join(work, "checkout");
  if (commit !== undefined) checkOutRelease(checkout, commit);
  const document = readStackDocument<Record<string, object>>(checkout);
  Object.assign(document.config["quorum:monitoring"] ?? {}, { grafana: { enabled: false }, loki: { enabled: false } });
  const [file, out] = [`${work}.yaml`, join(work, "rendered")];
  writeFileSync(file, stringify(document));
  const cli = join(checkout, commit === undefined ? "src/cli/main.ts" : "engine/cli.ts");
  const args = [cli, "render", "--stack", stack, "--config-file", file, "--out", out];
  await runCommand({ file: process.execPath, args });
  const names = readdirSync(out).filter((name) => name.endsWith(".yaml"));
  return names.map((name) => parse(readFileSync(join(out, name), "utf8")) as Manifest);
}

/** Copies of the compared workloads in a namespace of their own, with the images of stack dev and with empty volumes. */
export async function copiesOf(rendered: readonly Manifest[], namespace: string, cluster: Cluster): Promise<object[]> {
  const names = [...compared, logStore];
  const metadata = (name: string) => ({ name, namespace, labels: { ...labels, copy: name } });
  const kinds = "deployments,statefulsets,daemonsets";
  const { items: live } = await cluster.get<{ items: Manifest[] }>(kinds, "--all-namespaces");
  const isCopied = (item: Manifest) => names.includes(item.metadata.name) && item.spec?.template !== undefined;
  const pods = rendered.filter(isCopied).map((item) => {
    const { name, namespace: home } = item.metadata;
    const running = live.find((other) => other.metadata.name === name && other.metadata.namespace === home);
    if (running === undefined) throw new Error(`stack ${stack} has no ${name}; run: npm start`);
    return { apiVersion: "v1", kind: "Pod", metadata: metadata(name), spec: podOf(item, running) };
  });
  const toOwnStore = (item: object) =>
    JSON.parse(JSON.stringify(item).replaceAll(`//${logStore}.${monitoring}`, `//${logStore}.${namespace}`)) as object;
  const configMaps = rendered
    .filter(({ kind, metadata: { name } }) => kind === "ConfigMap" && JSON.stringify(pods).includes(`"${name}"`))
    .map((item) => toOwnStore({ ...item, metadata: metadata(item.metadata.name) }));
  const bindings = rendered.flatMap((item) => {
    const subjects = (item.subjects ?? []).filter(({ name }) => names.includes(name));
    const own = { ...item.metadata, name: `${namespace}-${item.metadata.name}`, labels };
    return subjects.length === 0
      ? []
      : [{ ...item, metadata: own, subjects: subjects.map((it) => ({ ...it, namespace })) }];
  });
  const privileged = { ...labels, "pod-security.kubernetes.io/enforce": "privileged" };
  const store = { selector: { copy: logStore }, ports: [{ port: 9428 }] };
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels: privileged } },
    ...names.map((name) => ({ apiVersion: "v1", kind: "ServiceAccount", metadata: metadata(name) })),
    { apiVersion: "v1", kind: "Service", metadata: metadata(logStore), spec: store },
    ...bindings,
    ...configMaps,
    ...pods,
  ];
}

/** Admits the copies to all pods of a namespace of the stack. */
export function admission(namespace: string): object {
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: "bench-idle", namespace, labels },
    spec: { podSelector: {}, ingress: [{ from: [{ namespaceSelector: { matchLabels: labels } }] }] },
  };
}

function podOf({ spec = {} }: Manifest, running: Manifest): object {
  const { containers = [], initContainers = [], volumes = [], ...rest } = spec.template?.spec ?? {};
  const image = running.spec?.template?.spec.containers[0]?.image;
  const isWritten = (volume: string) =>
    containers.some(({ volumeMounts = [] }) => volumeMounts.some(({ name, readOnly }) => name === volume && !readOnly));
  const claims = (spec.volumeClaimTemplates ?? []).map(({ metadata: { name } }) => ({ name, emptyDir: {} }));
  if (initContainers.length > 0) throw new Error(`${running.metadata.name} has init containers, which are not copied`);
  return {
    ...rest,
    // Short names that its own namespace does not have are those of the stack.
    dnsConfig: { searches: [`${monitoring}.svc.cluster.local`] },
    containers: containers.map((container) => ({ ...container, image })),
    volumes: [
      ...volumes.map((volume) =>
        volume.hostPath && isWritten(volume.name) ? { name: volume.name, emptyDir: {} } : volume,
      ),
      ...claims,
    ],
  };
}
