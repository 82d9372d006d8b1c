import { readFileSync } from "node:fs";
import { join } from "node:path";
import { trueCondition } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { diskText, outdatedKubernetes, readHostReport } from "../../plan/due/index.ts";
import { list, valueAt } from "../../plan/util/index.ts";

/**
 * What is due on a stack's own nodes: a line for each full disk, one for reboots, and one for an outdated Kubernetes. The last two only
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
    ...outdatedKubernetes(versions, shippedKubernetes(), stack, now),
  ];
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
