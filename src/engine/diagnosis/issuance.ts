import { acmeHold, isInZones } from "../../plan/ingress/index.ts";
import { readPath } from "../../program/cluster/cluster-reads.ts";
import { readOffer } from "../../program/cluster/read-offer.ts";
import { isForbidden, type Kubectl, type ResourceType } from "../kubernetes/kubectl.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { wrongRecords } from "./dns-records.ts";
import { stackLabel, ownerLabel } from "../../../components/platform/stack-labels.ts";

/** A Certificate, a CertificateRequest, a Challenge or a ClusterIssuer. */
export interface CertManagerObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly creationTimestamp?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: {
    readonly dnsNames?: readonly string[];
    readonly dnsName?: string;
    readonly wildcard?: boolean;
    readonly type?: string;
  };
  readonly status?: {
    readonly reason?: string;
    readonly presented?: boolean;
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly message?: string }[];
  };
}

export const issuanceKinds: readonly ResourceType[] = [
  "certificates.cert-manager.io",
  "certificaterequests.cert-manager.io",
  "challenges.acme.cert-manager.io",
];

export const isReady = ({ status }: CertManagerObject): boolean =>
  status?.conditions?.some((condition) => condition.type === "Ready" && condition.status === "True") === true;

const messagesOf = (object: CertManagerObject | undefined): string | undefined =>
  object?.status?.conditions?.map(({ message }) => message).join("; ");

const certificateOf = (objects: readonly CertManagerObject[], hostname: string): CertManagerObject | undefined =>
  objects.find(({ spec }) => spec.dnsNames?.includes(hostname));

const challengeOf = (objects: readonly CertManagerObject[], hostname: string): CertManagerObject | undefined =>
  objects.find(({ spec }) => `${spec.wildcard === true ? "*." : ""}${spec.dnsName}` === hostname);

/** cert-manager's reason why a hostname has no certificate. */
export function issuanceReason(objects: readonly CertManagerObject[], hostname: string, issuer?: string): string {
  const failing = objects.find(
    (item) => item.kind === "ClusterIssuer" && item.metadata.name === issuer && !isReady(item),
  );
  return (
    challengeOf(objects, hostname)?.status?.reason ??
    messagesOf(failing ?? certificateOf(objects, hostname)) ??
    "cert-manager has not requested one"
  );
}

/** Whether an object is a CertificateRequest whose last order quorum's admission policy has rejected. */
export const wasHeld = (object: CertManagerObject): boolean =>
  object.kind === "CertificateRequest" && messagesOf(object)?.includes(acmeHold) === true;

/** Whether an object is a Challenge whose TXT record cert-manager has failed to create. */
export const lacksDnsRecord = ({ spec, status }: CertManagerObject): boolean =>
  spec.type === "DNS-01" && status?.presented !== true && status?.reason !== undefined;

function isHeld(objects: readonly CertManagerObject[], hostname: string): boolean {
  const { name } = certificateOf(objects, hostname)?.metadata ?? {};
  return objects
    .filter(({ metadata }) => name !== undefined && metadata.annotations?.["cert-manager.io/certificate-name"] === name)
    .some(wasHeld);
}

/** What keeps an issuer from issuing a certificate. */
export interface Obstacle {
  /** With the fix, if one is known. */
  readonly text: string;
  readonly isDns: boolean;
}

/** Why the certificate for these hostnames of an Ingress is not issued, by the cluster's present addresses. */
export async function findObstacle(
  kubectl: Kubectl,
  { metadata: { namespace = "", labels = {} } }: KubeObject,
  issuer: string,
  hostnames: readonly string[],
): Promise<Obstacle> {
  const [offer, issued = [], issuers = []] = await Promise.all([
    readOffer((at) => readPath(kubectl, at)).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
    }),
    getPermitted<CertManagerObject>(kubectl, issuanceKinds, { namespace }),
    getPermitted<CertManagerObject>(kubectl, "clusterissuers.cert-manager.io"),
  ]);
  const isOfOwner = offer?.stack !== labels[stackLabel] || offer?.owner !== labels[ownerLabel];
  // DNS-01 needs no record that leads here, and another issuer may not either.
  const byHttp = hostnames.filter((name) => !isInZones(name, offer?.ingress?.dnsZones));
  const records = offer?.ingress?.issuer === issuer ? await wrongRecords({ ...offer.ingress, isOfOwner }, byHttp) : [];
  const fixes = records.map(({ text }) => text);
  const isDns = fixes.length > 0;
  if (hostnames.some((name) => isHeld(issued, name)))
    return { text: [...fixes, "its order is held until the next npx quorum up"].join("; "), isDns };
  if (isDns) return { text: [...fixes, "the certificate then follows by itself"].join("; "), isDns };
  const waiting = hostnames.find((name) => challengeOf(issued, name) !== undefined) ?? hostnames[0] ?? "";
  const reason = issuanceReason([...issued, ...issuers], waiting, issuer);
  return { text: `ClusterIssuer ${issuer} has yet to issue it: ${reason}`, isDns };
}
