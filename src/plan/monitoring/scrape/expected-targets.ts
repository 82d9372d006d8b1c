import { apiInstances, etcdMembers, type KubeadmSettings, assignComponents } from "../../control-plane/layout/index.ts";

/**
 * Expected number of targets for the jobs of a control plane that the stack creates: a component that disappears is no
 * longer a target, and the remaining ones would look complete.
 */
export function expectedTargets({
  controlPlane,
}: {
  readonly controlPlane: { readonly mode: "existing" } | ({ readonly mode: "kubeadm" } & KubeadmSettings);
}): Readonly<Record<string, number>> {
  if (controlPlane.mode === "existing") return {};
  const placements = assignComponents(controlPlane);
  const members = etcdMembers(controlPlane, placements).filter(({ cluster }) => cluster === "main");
  const sets = apiInstances(controlPlane, placements).length;
  return {
    apiserver: sets,
    etcd: members.length,
    "kube-controller-manager": sets,
    "kube-scheduler": sets,
  };
}
