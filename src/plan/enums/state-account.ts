/** The ServiceAccount in kube-system whose token Pulumi's state has, and its user in a kubeconfig. `state-credential.sh` creates it. */
export const stateAccount = "quorum-pulumi";
