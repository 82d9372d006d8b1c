import { adminKubeconfig } from "../layout/index.ts";
import { lines, prelude, shellText } from "../../util/index.ts";

/** A PersistentVolume on the disk of a single node. */
export interface LocalVolume {
  readonly node: string;
  readonly name: string;
  /** Its claim as `NAMESPACE/NAME`. */
  readonly claim: string;
  /** Such as `10Gi`. */
  readonly size: string;
}

/** Obstacles to draining the nodes that leave. */
export interface DrainBlockers {
  readonly volumes: readonly LocalVolume[];
  /** By node, why its pods cannot be evicted, as kubectl reports it. */
  readonly blocked: readonly { readonly node: string; readonly reason: string }[];
}

const volumeFields = [
  "{.spec.nodeAffinity.required.nodeSelectorTerms[*].matchExpressions[*].values[*]}",
  "{.metadata.name}",
  "{.spec.claimRef.namespace}/{.spec.claimRef.name}",
  "{.spec.capacity.storage}",
  "{.status.phase}",
].join('{"\\t"}');

/** On a control-plane host: prints the obstacles to draining these nodes. It changes nothing. */
export function drainBlockersScript(nodes: readonly string[]): string {
  return lines(
    prelude,
    shellText("hosts/residents.sh", {
      adminKubeconfig,
      nodes: nodes.join(" "),
      volumes: `{range .items[*]}volume ${volumeFields}{"\\n"}{end}`,
    }),
  );
}

/** @throws if the output is incomplete */
export function parseDrainBlockers(nodes: readonly string[], output: string): DrainBlockers {
  const rows = output.trim().split("\n");
  if (rows.pop() !== "complete") throw new Error("the list of volumes and pods is incomplete; run the command again");
  const volumes = rows.flatMap((row): LocalVolume[] => {
    const [hosts = "", name = "", claim = "", size = "", phase] = row.replace(/^volume /, "").split("\t");
    return row.startsWith("volume ") && phase === "Bound" && nodes.includes(hosts)
      ? [{ node: hosts, name, claim, size }]
      : [];
  });
  const blocked = rows.flatMap((row) => {
    const { node = "", reason = "" } = /^blocked (?<node>\S+) (?<reason>.*)$/.exec(row)?.groups ?? {};
    const [, pod, namespace] = /pods\/"([^"]+)" -n "([^"]+)"/.exec(reason) ?? [];
    return node === "" || rows.includes(`switches ${namespace} ${pod}`) ? [] : [{ node, reason }];
  });
  return { volumes, blocked };
}
