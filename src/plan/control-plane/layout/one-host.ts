/** Whether a stack creates a cluster of a single host. */
export const hasOneHost = (controlPlane: { readonly mode: string; readonly hosts?: object }): boolean =>
  controlPlane.mode === "kubeadm" && Object.keys(controlPlane.hosts ?? {}).length === 1;
