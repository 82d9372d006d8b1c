import {
  adminKubeconfig,
  apiPort,
  hostDirectory,
  waitForKubeadmLines,
  pki,
  type PlannedHost,
  sealCertificate,
  sealKey,
  type StepContext,
  internalEndpoint,
} from "../layout/index.ts";
import { balancerAuthorityLines, balancerJoinLines } from "../balancer/index.ts";
import { initDocuments, joinDocument, memberReads, sealEncryption, toYaml } from "../hardening/index.ts";
import {
  etcdCertificateLines,
  etcdDefinitions,
  etcdStepLines,
  firstRunLine,
  foreignDataLines,
  ignorePreflightFlag,
  kubeletScript,
  memberLines,
  proxyNote,
  secondSetLines,
} from "../members/index.ts";
import { leftoverLines, roleLines } from "./joined-role.ts";
import { resumedChecks } from "./host-steps.ts";
import { indent, lines, prelude, putFile, shellText } from "../../util/index.ts";

/** On the first host: seals what another host needs to join, to the certificate on stdin. */
export function ticketScript(context: StepContext, host: PlannedHost): string {
  const shared = "ca.crt ca.key sa.key sa.pub front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key";
  return lines(
    prelude,
    `export KUBECONFIG=${adminKubeconfig}`,
    `have=$(kubectl get node ${host.name} --ignore-not-found -o jsonpath='{.status.addresses[?(@.type=="InternalIP")].address}')`,
    `[ -z "$have" ] || [ "$have" = ${host.address} ] || fail "quorum:controlPlane.hosts.${host.name}.address is ${host.address}, but that host is in the cluster at $have; restore the value, or replace the host with 'npx quorum control-plane replace ${host.name}'"`,
    `work=$(mktemp -d)`,
    `trap 'rm -rf "$work"' EXIT`,
    `mkdir "$work/ticket"`,
    `cat > "$work/seal.crt"`,
    `kubeadm kubeconfig user --config ${hostDirectory}/init.yaml --client-name system:bootstrap:${host.name} --org system:bootstrappers:kubeadm:default-node-token > "$work/ticket/discovery.conf"`,
    ...(host.role === "control-plane"
      ? [
          `mkdir "$work/ticket/pki"`,
          `tar -C ${pki} -cf - ${shared} | tar -C "$work/ticket/pki" -xf -`,
          ...sealEncryption(context, "$work/ticket"),
        ]
      : []),
    `tar -C "$work/ticket" -czf "$work/ticket.tar" .`,
    `openssl cms -encrypt -binary -aes256 -outform PEM -in "$work/ticket.tar" "$work/seal.crt"`,
  );
}

/** Opens a host's ticket from standard input into a directory. */
export function openTicketScript({ name: host }: PlannedHost, folder: string): string {
  return shellText("hosts/open-ticket.sh", { host, folder, sealKey, sealCertificate });
}

/** On an additional host: joins with the ticket on stdin, resumes an interrupted join, or applies changed settings. */
export function joinScript(context: StepContext, host: PlannedHost): string {
  const { settings, plan, mirror } = context;
  const directory = `${hostDirectory}/join`;
  const config = `${hostDirectory}/member.yaml`;
  const member = host.role === "control-plane";
  return lines(
    prelude,
    waitForKubeadmLines(host),
    putFile(`${hostDirectory}/join.yaml`, "600", toYaml([joinDocument(settings, host)])),
    ...(member ? [putFile(config, "600", toYaml(initDocuments(settings, plan, mirror, host)))] : []),
    ...etcdDefinitions(context, host),
    `open_ticket() {`,
    indent(openTicketScript(host, directory)),
    `}`,
    `if [ -e ${directory}.done ]; then`,
    ...[...roleLines(host), ...leftoverLines(plan, host)].map((line) => indent(line)),
    ...(member ? [indent(memberChange(context, host, config, directory))] : []),
    indent(kubeletScript(settings, host)),
    `  exit 0`,
    `fi`,
    ...foreignDataLines(plan, host),
    `open_ticket`,
    `if [ -d ${directory}/pki ]; then (cd ${directory}/pki && find . -type f) | while read -r file; do put "${pki}/$file" 600 < "${directory}/pki/$file"; done; fi`,
    ...(member ? [memberReads(context, host, directory, false)] : []),
    ...balancerAuthorityLines(plan, host),
    ...balancerJoinLines(plan, host),
    ...(member ? etcdCertificateLines(plan, host) : []),
    firstRunLine(settings),
    `if [ -e ${directory}.started ]; then`,
    `  resumed=${ignorePreflightFlag(settings, resumedChecks)}`,
    // kubeadm rejects a name whose node is Ready; if our own run got that far, the kubelet already has its credentials.
    `  if kubectl --kubeconfig /etc/kubernetes/kubelet.conf get node ${host.name} >/dev/null 2>&1; then resumed="$resumed --skip-phases=kubelet-start,kubelet-wait-bootstrap"; fi`,
    `fi`,
    `: > ${directory}.started`,
    `kubeadm join --config ${hostDirectory}/join.yaml $resumed >&2 || fail "kubeadm join failed on ${host.name} (${host.address}); its output is above, and the next run continues from here"`,
    ...(member
      ? [
          ...etcdStepLines(context, host, "yes"),
          ...ownServerLines(host),
          ...secondSetLines(plan, host),
          `cp ${config} ${config}.applied`,
        ]
      : []),
    `: > ${directory}.done`,
    // This puts the host's own API server first.
    ...(plan.endpoint === internalEndpoint ? [`${hostDirectory}/network.sh`] : []),
    // Only a member receives tickets later.
    `rm -rf ${directory}${member ? "" : ` ${sealKey}`}`,
  );
}

/** A control-plane host's kubelet uses its own API server. The phase of kubeadm that sets this is skipped for a kubelet that runs already. */
function ownServerLines({ address }: PlannedHost): string[] {
  return [
    `case $resumed in *--skip-phases=*)`,
    indent(shellText("hosts/kubelet-endpoint.sh", { endpoint: `${address}:${apiPort}` })),
    `;; esac`,
  ];
}

function memberChange(context: StepContext, host: PlannedHost, config: string, directory: string): string {
  return lines(
    `export KUBECONFIG=${adminKubeconfig}`,
    proxyNote(host),
    memberReads(context, host, directory, true),
    `rm -rf ${directory}`,
    ...etcdStepLines(context, host, "yes"),
    `if ! cmp -s ${config} ${config}.applied; then`,
    ...memberLines(context.settings, host, config).map((line) => indent(line)),
    ...secondSetLines(context.plan, host).map((line) => indent(line)),
    `  cp ${config} ${config}.applied`,
    `fi`,
  );
}
