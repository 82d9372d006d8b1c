import { readFileSync } from "node:fs";
import { join } from "node:path";
import { trueCondition } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { diskText, outdatedKubernetes, readHostReport } from "../../plan/due/index.ts";
import { list, valueAt } from "../../plan/util/index.ts";

/**
 * What is due on a stack's own nodes: a line for each full disk, one for reboots, and those for an outdated runc or Kubernetes. All but the first only
 * concern servers, which are recognized by their report.
 */
export function dueOnNodes(nodes: readonly KubeObject[], stack: string, now: number = Date.now()): string[] {
  const servers = nodes.filter((node) => readHostReport(node) !== undefined);
  const infoOf = (node: KubeObject, key: string): string => String(valueAt(node, ["status", "nodeInfo", key]));
  const reboots = servers
    .filter((node) => readHostReport(node)?.outdatedBoot === infoOf(node, "bootID"))
    .map(({ metadata }) => metadata.name);
  const versions = servers.flatMap((node) => /\d+\.\d+\.\d+/.exec(infoOf(node, "kubeletVersion")) ?? []);
  return [
    ...nodes.flatMap((node) => fullDisk(node, stack)),
    ...(reboots.length === 0
      ? []
      : [`updates on ${list(reboots)} need a reboot; run npx quorum control-plane restart --needed --stack ${stack}`]),
    ...vulnerableRunc(servers, versions, stack),
    ...outdatedKubernetes(versions, shippedKubernetes(), stack, now),
  ];
}

/** @param versions of the kubelets; an upgrade to the version that the cluster runs changes only the container runtime */
function vulnerableRunc(servers: readonly KubeObject[], versions: readonly string[], stack: string): string[] {
  const newest = versions.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true })).at(-1);
  const reports = servers.flatMap((node) => {
    const runc = readHostReport(node)?.vulnerableRunc;
    return runc === undefined ? [] : [{ ...runc, name: node.metadata.name }];
  });
  return [...Map.groupBy(reports, ({ needsPackage }) => needsPackage)].map(([needsPackage, hosts]) => {
    const fix = needsPackage
      ? "run apt-get update && apt-get install runc there"
      : `run npx quorum control-plane upgrade ${newest} --stack ${stack}`;
    const programs = list(hosts.map(({ name, version }) => `runc ${version} on ${name}`));
    return `a hostile image can escape from ${programs}; ${fix}`;
  });
}

function fullDisk(node: KubeObject, stack: string): string[] {
  const { name } = node.metadata;
  const disk = readHostReport(node)?.disk;
  const usage = disk && diskText(name, disk);
  if (trueCondition(node, "DiskPressure") === undefined)
    return usage === undefined ? [] : [`${usage}; delete data, or enlarge the disk`];
  return [
    `${usage ?? `${name} has disk pressure`}; pods are evicted, so run npx quorum control-plane free-disk ${name} --stack ${stack}`,
  ];
}

/** `imageCatalog` would load the schema, which `status` does without. */
function shippedKubernetes(): string {
  const catalog = readFileSync(join(import.meta.dirname, "../../../data/images.yaml"), "utf8");
  return /^kube-apiserver:.*?tag: v([\d.]+)/ms.exec(catalog)?.[1] ?? "";
}
