import { setTimeout as sleep } from "node:timers/promises";
import type { Config } from "../../config/parse.ts";
import {
  type CertManagerObject,
  isReady,
  issuanceKinds,
  issuanceReason,
  lacksDnsRecord,
  wasHeld,
} from "../../engine/diagnosis/issuance.ts";
import { readDelivery } from "../../engine/inventory/delivered.ts";
import { type Kubectl, ApiError, type ResourceType } from "../../engine/kubernetes/kubectl.ts";
import {
  acmeHostnames,
  acmeIssuer,
  dnsZonesOf,
  hostnamesOf,
  isInZones,
  stackIngresses,
} from "../../plan/ingress/index.ts";
import { list } from "../../plan/util/index.ts";
import type { Log } from "../../system/output.ts";
import { challengeNamespaceRoles } from "../../plan/connections/index.ts";

/** The namespaces in which a stack asks for certificates. */
export const certifiedNamespaces = (config: Config): string[] =>
  challengeNamespaceRoles(config).map((namespaceRole) => config.namespaces[namespaceRole]);

/** A tenant reads only its own namespaces. */
export async function readCertManager(kubectl: Kubectl, config: Config): Promise<CertManagerObject[]> {
  if (config.ingress.offered === undefined)
    return kubectl.list<CertManagerObject>(["clusterissuers.cert-manager.io", ...issuanceKinds]);
  const read = (namespace: string) => kubectl.list<CertManagerObject>(issuanceKinds, { namespace });
  return (await Promise.all(certifiedNamespaces(config).map(read))).flat();
}

export const hasCertificate = (objects: readonly CertManagerObject[], hostname: string): boolean =>
  objects.some((item) => item.spec.dnsNames?.includes(hostname) === true && isReady(item));

/** After a held order or a rejected DNS token, cert-manager waits for up to half an hour before it tries again, unless the object changes. */
async function retry(kubectl: Kubectl, type: ResourceType, requests: readonly CertManagerObject[]): Promise<void> {
  // The API server takes a second to notice that a policy is deleted, and cert-manager to see a new token.
  if (requests.length > 0) await sleep(2000);
  const patch = { metadata: { annotations: { "quorum.dev/retried-at": new Date().toISOString() } } };
  for (const { metadata } of requests)
    // A failure only means a longer wait.
    await kubectl.patch(type, metadata, patch, { manager: "kubectl-annotate" }).catch((error: unknown) => {
      if (!(error instanceof ApiError)) throw error;
    });
}

/** What the challenges of these hostnames need. */
function requirementsOf(hostnames: readonly string[], { ingress }: Config): string {
  const inZones = hostnames.filter((name) => isInZones(name, dnsZonesOf(ingress)));
  const ofDns = `The token and the settings of ${ingress.acme ? "" : "the owner's "}quorum:ingress.acme.dns must allow changes of`;
  const ofHttp = "must lead to the ingress controller, with port 80 open";
  if (inZones.length === 0) return `Their DNS records ${ofHttp}`;
  return inZones.length === hostnames.length
    ? `${ofDns} their zone`
    : `${ofDns} the zone of ${list(inZones)}, and the DNS records of the others ${ofHttp}`;
}

/**
 * Waits until each hostname with quorum's issuer has its certificate.
 *
 * @param elsewhere the hostnames that do not lead here. Their certificates are not waited for, also not for the names that share one.
 * @throws with cert-manager's reason for each that has none
 */
export async function waitForCertificates(
  kubectl: Kubectl,
  config: Config,
  stack: string,
  seconds: number,
  log: Log,
  elsewhere: readonly string[] = [],
): Promise<void> {
  // After a handover, a new hostname has no Ingress until the GitOps tool applies it.
  if ((await readDelivery(kubectl, stack, config.namespaces.apps)) !== undefined) return;
  const issuer = acmeIssuer(config.ingress);
  const { wildcards = [] } = config.ingress.acme?.dns ?? {};
  const listed = [...Object.values(stackIngresses(config)).flatMap(hostnamesOf), ...wildcards];
  const hostnames = acmeHostnames(config).filter((name) => !elsewhere.includes(name));
  const deadline = Date.now() + seconds * 1000;
  for (let round = 0; ; round++) {
    const objects = await readCertManager(kubectl, config);
    if (round % 5 === 0) await retry(kubectl, "certificaterequests.cert-manager.io", objects.filter(wasHeld));
    // Only once, as a provider may lock an account after many wrong tokens.
    if (round === 0) await retry(kubectl, "challenges.acme.cert-manager.io", objects.filter(lacksDnsRecord));
    const certificatesOf = (name: string) => objects.filter(({ spec }) => spec.dnsNames?.includes(name));
    const sharing = elsewhere.flatMap(certificatesOf).flatMap(({ spec }) => spec.dnsNames ?? []);
    // A name that only a redirect implies fails no deployment, and delays only the one that adds it.
    const isNew = ({ metadata }: CertManagerObject) =>
      Date.now() < Math.min(deadline, Date.parse(metadata.creationTimestamp ?? "") + seconds * 1000);
    const awaited = hostnames.filter((name) => listed.includes(name) || certificatesOf(name).some(isNew));
    const open = awaited.filter((name) => !hasCertificate(objects, name) && !sharing.includes(name));
    // Traefik reloads at most every two seconds, and serves its self-signed certificate until then.
    if (open.length === 0) return round === 0 ? undefined : sleep(3000);
    if (Date.now() >= deadline) {
      const reasonOf = (name: string) => issuanceReason(objects, name, issuer);
      throw new Error(
        `the stack is deployed, but has no certificate for these hostnames after ${seconds} s. ${requirementsOf(open, config)}; cert-manager keeps trying:\n${open.map((name) => `  ${name}: ${reasonOf(name)}`).join("\n")}`,
      );
    }
    if (round === 0) log(`waiting for the certificates of ${list(open)}`);
    await sleep(3000);
  }
}
