import { hostDirectory, waitForKubeadmLines, pki, type PlannedHost, type StepContext } from "../layout/index.ts";
import {
  certificatesConfig,
  etcdDefinitions,
  etcdStepLines,
  foreignDataLines,
  standaloneKubeletLines,
} from "../members/index.ts";
import { certificatesScript, endpointLines } from "./init-step.ts";
import { openTicketScript } from "./join-step.ts";
import { noNodeLine } from "./joined-role.ts";
import { indent, lines, prelude, shellText } from "../../util/index.ts";

/**
 * On the first host, before any dedicated etcd host: generates the CAs, one of which signs etcd's certificates. `up`
 * never moves members between control-plane hosts and dedicated ones, as it would have to remove members.
 */
export function authoritiesScript(context: StepContext): string {
  const { first } = context.plan;
  return lines(
    prelude,
    waitForKubeadmLines(first),
    `if [ -e ${hostDirectory}/init.done ]; then`,
    `  grep -q '^etcd own hosts$' ${hostDirectory}/facts.applied || fail "quorum:controlPlane.hosts has role etcd, but the cluster was created with its members on control-plane hosts, and up moves none; remove the role"`,
    `  exit 0`,
    `fi`,
    `[ -e ${hostDirectory}/init.started ] || {`,
    indent(lines(":", ...endpointLines(context.plan))),
    `}`,
    ...etcdDefinitions(context, first),
    certificatesScript(certificatesConfig),
  );
}

/**
 * On the first host: seals the etcd CA for a dedicated etcd host, with the certificate from stdin. With the CA's key that host
 * signs its own certificates, now and when they are renewed; anyone with access to a member's data can read every Secret anyway.
 */
export function etcdTicketScript(): string {
  return lines(prelude, shellText("hosts/etcd-ticket.sh", { hostFolder: hostDirectory }));
}

/**
 * On a dedicated etcd host: sets up its certificates, a standalone kubelet and its members, or applies changed settings
 * to them.
 */
export function etcdHostScript(context: StepContext, host: PlannedHost): string {
  const directory = `${hostDirectory}/join`;
  return lines(
    prelude,
    waitForKubeadmLines(host),
    noNodeLine(host),
    ...etcdDefinitions(context, host),
    `begun=yes`,
    `if [ ! -e ${directory}.done ]; then`,
    ...foreignDataLines(context.plan, host).map((line) => indent(line)),
    indent(openTicketScript(host, directory)),
    `  begun=$(cat ${directory}/begun)`,
    `  for file in ca.crt ca.key; do put ${pki}/etcd/$file 600 < ${directory}/etcd/$file; done`,
    `fi`,
    ...standaloneKubeletLines(context.settings, host),
    ...etcdStepLines(context, host, `$begun`),
    `: > ${directory}.done`,
    `rm -rf ${directory}`,
  );
}
