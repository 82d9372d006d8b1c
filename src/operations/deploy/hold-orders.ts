import type { Config } from "../../config/parse.ts";
import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { certifiedNamespaces, hasCertificate, readCertManager } from "./certificates.ts";
import { type WrongRecord, wrongRecords } from "../../engine/diagnosis/dns-records.ts";
import { readDnsTarget } from "./dns-target.ts";
import { acmeHold, acmeHostnames, acmeIssuer, dnsZonesOf, isInZones } from "../../plan/ingress/index.ts";

const apiVersion = "admissionregistration.k8s.io/v1";
const certificateDefinition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  name: "certificates.cert-manager.io",
};

/** Whether the cluster is one of quorum's, where it knows the addresses for DNS records. */
const canHoldOrders = ({ controlPlane, ingress }: Config): boolean =>
  controlPlane.mode === "kubeadm" || ingress.offered?.publicAddresses !== undefined;

interface Issuance {
  readonly isIssued: boolean;
  readonly isHeld: boolean;
  /** Whether its certificate is proven by DNS-01, and so does not wait for this record. */
  readonly isInZone: boolean;
}

/**
 * Keeps cert-manager from ordering a certificate for a name that leads both to the hosts and elsewhere, as with a forgotten AAAA record:
 * cert-manager's own request for the challenge would pass, and the CA's validation fail. For any other wrong name, cert-manager waits until
 * its request passes. An admission policy holds the orders, so the stack's own objects do not depend on DNS. A name that has its
 * certificate keeps it, and its renewals.
 *
 * @returns all wrong records
 */
export async function holdOrders(kubectl: Kubectl, config: Config): Promise<(WrongRecord & Issuance)[]> {
  const issuer = acmeIssuer(config.ingress);
  if (issuer === undefined || !canHoldOrders(config)) return [];
  const isTenant = config.ingress.offered !== undefined;
  const wrong = await wrongRecords(await readDnsTarget(kubectl, config), acmeHostnames(config));
  const isInstalled = wrong.length > 0 && (isTenant || (await kubectl.get([certificateDefinition])).length > 0);
  const objects = isInstalled ? await readCertManager(kubectl, config) : [];
  const records = wrong.map((record) => ({
    ...record,
    isIssued: hasCertificate(objects, record.hostname),
    isInZone: isInZones(record.hostname, dnsZonesOf(config.ingress)),
  }));
  let held = records
    .filter(({ isMixed, isIssued, isInZone }) => isMixed && !isIssued && !isInZone)
    .map(({ hostname }) => hostname);
  const { apps } = config.namespaces;
  try {
    const [owner] =
      isTenant && held.length > 0
        ? await kubectl.get([{ apiVersion: "v1", kind: "Namespace", name: apps }])
        : objects.filter(({ kind, metadata }) => kind === "ClusterIssuer" && metadata.name === issuer);
    // The policy is deleted with the issuer or with the tenant's namespace, once that exists.
    const ownerReferences = owner && [
      {
        apiVersion: isTenant ? "v1" : "cert-manager.io/v1",
        kind: owner.kind,
        name: owner.metadata.name,
        uid: owner.metadata.uid,
      },
    ];
    const metadata = { name: isTenant ? `${acmeHold}.${apps}` : acmeHold, ...(ownerReferences && { ownerReferences }) };
    const policy = holdPolicy(metadata, issuer, held, certifiedNamespaces(config));
    if (held.length > 0) await kubectl.apply(policy, { dryRun: false });
    else if ((await kubectl.get(policy.map(identityOf))).length > 0) await kubectl.remove(policy.map(identityOf), 60);
  } catch (error) {
    // A tenant's CI may only end a hold.
    if (!isTenant || !isForbidden(error)) throw error;
    held = [];
  }
  return records.map((record) => ({ ...record, isHeld: held.includes(record.hostname) }));
}

function holdPolicy(
  metadata: KubeObject["metadata"],
  issuer: string,
  hostnames: readonly string[],
  namespaces: readonly string[],
): KubeObject[] {
  const rule = {
    apiGroups: ["acme.cert-manager.io"],
    apiVersions: ["v1"],
    operations: ["CREATE"],
    resources: ["orders"],
  };
  const validation = {
    expression: `!(request.namespace in ${JSON.stringify(namespaces)}) || object.spec.issuerRef.name != ${JSON.stringify(issuer)} || !object.spec.dnsNames.exists(host, host in ${JSON.stringify(hostnames)})`,
    message: "the DNS record did not point to the hosts at the last deployment; correct it, and run npx quorum up",
  };
  const spec = { failurePolicy: "Ignore", matchConstraints: { resourceRules: [rule] }, validations: [validation] };
  return [
    { apiVersion, kind: "ValidatingAdmissionPolicy", metadata, spec },
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicyBinding",
      metadata,
      spec: { policyName: metadata.name, validationActions: ["Deny"] },
    },
  ];
}
