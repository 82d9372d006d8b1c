import { list, type Problem, problemAt } from "../util/index.ts";
import type { ClusterRecord, RecordedIstio } from "./record.ts";

/** Mesh settings that depend on cluster features. */
export interface MeshInputs {
  readonly mode: string;
  readonly revision?: string | undefined;
}

/** The recorded istiod that serves a stack: that of its revision, else the default one, else the only one. */
export function istiodOf({ istio = [] }: ClusterRecord, { mode, revision }: MeshInputs): RecordedIstio | undefined {
  if (mode !== "existing") return undefined;
  const named = istio.find((item) => item.revision === revision);
  return named ?? (revision === undefined && istio.length === 1 ? istio[0] : undefined);
}

/** Why the stack's mesh cannot work in the recorded cluster. */
export function meshProblems(cluster: ClusterRecord, mesh: MeshInputs): Problem[] {
  const { platform, istio = [] } = cluster;
  const key = "quorum:mesh.mode";
  const [first] = istio;
  if (mesh.mode === "install" && platform === "gke-autopilot") {
    const fix =
      "use Cloud Service Mesh with mode existing, or set it to off; if the cluster is GKE Standard, run npx quorum inspect";
    return [problemAt(key, { value: '"install"', rule: "GKE Autopilot does not admit Istio's network plugin", fix })];
  }
  if (mesh.mode === "off" || first === undefined) return [];
  if (mesh.mode === "install") {
    const where = first.namespace === undefined ? "" : ` in ${first.namespace}`;
    return [
      problemAt(key, {
        value: '"install"',
        rule: `the cluster already has an Istio${where}`,
        fix: "set it to existing",
      }),
    ];
  }
  const istiod = istiodOf(cluster, mesh);
  if (istiod === undefined) {
    const revisions = istio.flatMap(({ revision }) => revision ?? []);
    const fix = revisions.length === 0 ? "remove it" : `set it to ${list(revisions, "or")}`;
    const lack =
      mesh.revision === undefined
        ? { value: null, rule: "the cluster's Istio has no default revision" }
        : {
            value: `"${mesh.revision}"`,
            rule: "the cluster's Istio had no such revision at the last npx quorum inspect",
          };
    return [problemAt("quorum:mesh.revision", { ...lack, fix })];
  }
  return istiod.cni === false ? [problemAt(key, `${withoutCni}, then run npx quorum inspect`)] : [];
}

/**
 * Without istio-cni, each pod gets a root container that sets up its traffic redirection, which a restricted namespace
 * rejects.
 */
export const withoutCni =
  'is "existing", but the cluster\'s Istio works without istio-cni, so pods would need NET_ADMIN, and their namespace rejects them; install the chart cni, and set pilot.cni.enabled to true for istiod';

/** Settings of Cilium that a mesh needs: they are the cluster's, so the stack cannot change them. */
export function ciliumWarnings({ policyEnforcer, cilium, platform }: ClusterRecord, { mode }: MeshInputs): string[] {
  if (mode !== "install" || policyEnforcer !== "cilium") return [];
  const needed = [
    ...(cilium?.socketLbInPods === false ? [] : ["socketLB.hostNamespaceOnly to true"]),
    ...(cilium?.exclusive === false ? [] : ["cni.exclusive to false"]),
  ];
  if (needed.length === 0) return [];
  const effect = cilium === undefined ? "may keep" : "keeps";
  const managed =
    platform?.startsWith("aks") === true ? "; if AKS does not allow it, use its Istio add-on with mode existing" : "";
  return [
    `quorum:mesh.mode is "install", but Cilium ${effect} requests from reaching the proxies; set ${list(needed)} in Cilium's values, then run npx quorum inspect${managed}`,
  ];
}
