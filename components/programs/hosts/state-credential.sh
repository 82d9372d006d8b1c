# shellcheck shell=dash
api() { kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system --request-timeout 10s "$@"; }
create() {
  api apply --server-side --force-conflicts --field-manager quorum -f - >&2 <<'QUORUM_ACCOUNT'
apiVersion: v1
kind: ServiceAccount
metadata: { name: quorum-pulumi }
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: quorum-pulumi }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin }
subjects: [{ kind: ServiceAccount, namespace: kube-system, name: quorum-pulumi }]
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: { name: quorum-pulumi, annotations: { kubernetes.io/service-account.name: quorum-pulumi } }
QUORUM_ACCOUNT
}
has_token() { token=$(api get secret quorum-pulumi --output 'jsonpath={.data.token}' | base64 -d); [ -n "$token" ]; }
## A controller manager that has just restarted first waits for the end of its old lease.
{ wait_for 30 create && wait_for 300 has_token; } ||
  fail "the account kube-system/quorum-pulumi got no token; check that the API server and the controller manager run, and run the command again"
@kubeconfig@ | sed 's/: kubernetes-admin$/: quorum-pulumi/'
echo "    token: $token"
