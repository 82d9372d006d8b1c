import { setTimeout as sleep } from "node:timers/promises";
import type { Config } from "../config/parse.ts";
import { readDelivery } from "../engine/inventory/delivered.ts";
import type { Kubectl } from "../engine/kubernetes/kubectl.ts";
import { getItems } from "../engine/kubernetes/read-objects.ts";
import { hostnamesOf, stackIngresses } from "../plan/ingress/index.ts";
import { list } from "../plan/util/index.ts";
import type { Log } from "./output.ts";

/** A Certificate, a Challenge or a ClusterIssuer. */
interface CertManagerObject {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: { readonly dnsNames?: readonly string[]; readonly dnsName?: string };
  readonly status?: {
    readonly reason?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly message?: string }[];
  };
}

const kinds = "clusterissuers.cert-manager.io,certificates.cert-manager.io,challenges.acme.cert-manager.io";

const isReady = ({ status }: CertManagerObject): boolean =>
  status?.conditions?.some((condition) => condition.type === "Ready" && condition.status === "True") === true;

/** Waits until each hostname with the stack's own issuer has its certificate. @throws with cert-manager's reason for each that has none */
export async function waitForCertificates(
  kubectl: Kubectl,
  config: Config,
  stack: string,
  seconds: number,
  log: Log,
): Promise<void> {
  // After a handover, a new hostname has no Ingress until the GitOps tool applies it.
  if ((await readDelivery(kubectl, stack, config.namespaces.apps)) !== undefined) return;
  const issuer = config.ingress.acme?.issuer;
  const ingresses = Object.values(stackIngresses(config)).filter(({ tls }) => tls?.issuer === issuer);
  const hostnames = [...new Set(ingresses.flatMap(hostnamesOf))];
  const deadline = Date.now() + seconds * 1000;
  for (let round = 0; ; round++) {
    const objects = await getItems<CertManagerObject>(kubectl, [kinds, "--all-namespaces"]);
    const certificatesOf = (name: string) => objects.filter(({ spec }) => spec.dnsNames?.includes(name));
    const open = hostnames.filter((name) => !certificatesOf(name).some(isReady));
    if (open.length === 0) return;
    if (Date.now() >= deadline) {
      const failing = objects.find(
        (item) => item.kind === "ClusterIssuer" && item.metadata.name === issuer && !isReady(item),
      );
      const reasonOf = (name: string) =>
        objects.find(({ spec }) => spec.dnsName === name)?.status?.reason ??
        (failing ?? certificatesOf(name)[0])?.status?.conditions?.map(({ message }) => message).join("; ") ??
        "cert-manager has not requested one";
      throw new Error(
        `the stack is deployed, but has no certificate for these hostnames after ${seconds} s. Their DNS records must lead to the ingress controller, with port 80 open; cert-manager keeps trying:\n${open.map((name) => `  ${name}: ${reasonOf(name)}`).join("\n")}`,
      );
    }
    if (round === 0) log(`waiting for the certificates of ${list(open)}`);
    await sleep(3000);
  }
}
