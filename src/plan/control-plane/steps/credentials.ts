import {
  adminKubeconfig,
  hostDirectory,
  pki,
  type PlannedHost,
  printKubeconfig,
  type StepContext,
} from "../layout/index.ts";
import { otherStackLines } from "./host-owner.ts";
import { lines, prelude, shellQuote, shellText } from "../../util/index.ts";
import { preemptibleClass } from "../../catalog/index.ts";
import { stateAccount } from "../../enums/index.ts";

interface LoginHost {
  readonly address: string;
  readonly sshAddress?: string | undefined;
}

/** Prints the host's kubeconfig for other machines, without its credential. */
const withoutCredential = ({ address, sshAddress = address }: LoginHost): string =>
  `${printKubeconfig(sshAddress)} | sed '/^ *client-.*-data: /d'`;

/** The answer of a host whose installation of Kubernetes has begun, but not ended. */
export const unfinishedMarker = "# unfinished";

/**
 * kubeadm writes the administrator's kubeconfig long before the API server accepts it. A recovery runs `kubeadm init` too, but its cluster
 * has data, and so must not pass for a new one.
 */
const isInitUnfinished = `[ -e ${hostDirectory}/init.started ] && [ ! -e ${hostDirectory}/init.done ] && [ ! -e ${hostDirectory}/recoveries ]`;

/**
 * Prints the cluster's kubeconfig, the host's time and a kubeconfig with a person's certificate, as three YAML documents. It prints nothing
 * on a host without a cluster, only `unfinishedMarker` if its installation has begun but not ended, and needs no API server.
 *
 * @param knownAuthority the CA, as a kubeconfig has it, for which the person needs no new certificate
 */
export function loginScript(context: StepContext, host: PlannedHost, user: string, knownAuthority?: string): string {
  return lines(
    prelude,
    // With a wrong address, the kubeconfig of another cluster must not replace the stack's.
    otherStackLines(context, host),
    `if ${isInitUnfinished} || { [ -e ${hostDirectory}/cluster ] && [ ! -e ${adminKubeconfig} ]; }; then echo ${shellQuote(unfinishedMarker)}; exit 0; fi`,
    loginLines(host, user, knownAuthority),
  );
}

/** The same on a host of another stack. @param context that of the tenant's stack file, which names the cluster */
export function tenantLoginScript(context: string, host: LoginHost, user: string, knownAuthority?: string): string {
  const other = `quorum:controlPlane.context is ${context}, but ${host.address} has another cluster; correct that key or quorum:controlPlane.hosts, as its context is `;
  return lines(
    prelude,
    `[ -e ${adminKubeconfig} ] && ! { ${isInitUnfinished}; } || fail ${shellQuote(`${host.address} has no cluster; deploy the stack that owns it first`)}`,
    `its_context=$(sed -n 's/^current-context: //p' ${adminKubeconfig})`,
    `[ "$its_context" = ${shellQuote(context)} ] || fail ${shellQuote(other)}"$its_context"`,
    loginLines(host, user, knownAuthority),
  );
}

/** Prints the context of a host's cluster, and then the object with the offer of its owner. It prints nothing without a cluster. */
export const offerScript = (): string =>
  lines(
    prelude,
    `[ -e ${adminKubeconfig} ] || exit 0`,
    `sed -n 's/^current-context: //p' ${adminKubeconfig}`,
    `kubectl --kubeconfig ${adminKubeconfig} --request-timeout 10s get priorityclass ${preemptibleClass.name} --ignore-not-found --output json`,
  );

function loginLines(host: LoginHost, user: string, knownAuthority: string | undefined): string {
  return lines(
    `[ -e ${adminKubeconfig} ] || exit 0`,
    `openssl x509 -checkend 0 -noout -in ${pki}/apiserver.crt 2>/dev/null | sed -n 's/.*will expire/# expired/p'`,
    withoutCredential(host),
    ...(knownAuthority === undefined ? [] : [`! grep -qF ${shellQuote(knownAuthority)} ${adminKubeconfig} || exit 0`]),
    `printf '%s\\n' --- "$(date +%s)" ---`,
    // kubeadm needs only the CA. Without this configuration, it would look for the host's address and the latest release.
    `printf '%s\\n' 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: InitConfiguration' 'localAPIEndpoint: {advertiseAddress: "${host.address}"}' --- 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: ClusterConfiguration' "kubernetesVersion: $(kubeadm version -o short)" |`,
    `  kubeadm kubeconfig user --config /dev/stdin --org kubeadm:cluster-admins --validity-period 4h --client-name ${shellQuote(user)}`,
  );
}

/** Prints the kubeconfig for Pulumi's state. Its token belongs to no person and does not expire, but can be revoked. */
export function stateCredentialScript(host: PlannedHost): string {
  return lines(prelude, shellText("hosts/state-credential.sh", { kubeconfig: withoutCredential(host) }));
}

/** The same outside of a deployment. A new Secret of the same account would have the same token, so a revocation deletes the account. */
export function replaceStateCredentialScript(context: StepContext, host: PlannedHost, revokes: boolean): string {
  const remove = `kubectl --kubeconfig ${adminKubeconfig} --namespace kube-system delete serviceaccount,secret ${stateAccount} --ignore-not-found >&2`;
  return lines(
    prelude,
    otherStackLines(context, host),
    "rm -f /var/lib/quorum/steps/*-kubeconfig.*",
    ...(revokes ? [remove] : []),
    stateCredentialScript(host),
  );
}
