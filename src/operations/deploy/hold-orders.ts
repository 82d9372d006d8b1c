import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { type CertManagerObject, hasCertificate, readCertManager } from "./certificates.ts";
import { type WrongRecord, wrongRecords } from "./dns-records.ts";

const name = "quorum-acme-hold";
const apiVersion = "admissionregistration.k8s.io/v1";
const certificateDefinition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  name: "certificates.cert-manager.io",
};

/**
 * Keeps cert-manager from ordering a certificate for a name that points elsewhere, and lets it once the record is right. An admission policy
 * does that, so the stack's own objects do not depend on DNS. A name that has its certificate keeps it, and its renewals.
 */
export async function holdOrders(
  kubectl: Kubectl,
  config: Config,
): Promise<(WrongRecord & { readonly isHeld: boolean })[]> {
  const issuer = config.ingress.acme?.issuer;
  if (issuer === undefined || config.controlPlane.mode !== "kubeadm") return [];
  const wrong = await wrongRecords(config);
  const isInstalled = wrong.length > 0 && (await kubectl.get([certificateDefinition])).length > 0;
  const objects = isInstalled ? await readCertManager(kubectl) : [];
  const held = wrong.map(({ hostname }) => hostname).filter((hostname) => !hasCertificate(objects, hostname));
  const owner = objects.find(({ kind, metadata }) => kind === "ClusterIssuer" && metadata.name === issuer);
  const policy = holdPolicy(issuer, held, owner);
  if (held.length > 0) await kubectl.apply(policy, { dryRun: false });
  else if ((await kubectl.get(policy.map(identityOf))).length > 0) await kubectl.remove(policy.map(identityOf), 60);
  return wrong.map((record) => ({ ...record, isHeld: held.includes(record.hostname) }));
}

/** @param owner the issuer, if it exists yet, with which the policy is deleted */
function holdPolicy(issuer: string, hostnames: readonly string[], owner: CertManagerObject | undefined): KubeObject[] {
  const ownerReferences = owner && [
    { apiVersion: "cert-manager.io/v1", kind: owner.kind, name: issuer, uid: owner.metadata.uid },
  ];
  const metadata = { name, ...(ownerReferences && { ownerReferences }) };
  const rule = {
    apiGroups: ["acme.cert-manager.io"],
    apiVersions: ["v1"],
    operations: ["CREATE"],
    resources: ["orders"],
  };
  const validation = {
    expression: `object.spec.issuerRef.name != ${JSON.stringify(issuer)} || !object.spec.dnsNames.exists(host, host in ${JSON.stringify(hostnames)})`,
    message: "the DNS record did not point to the hosts at the last deployment; correct it, and run npx quorum up",
  };
  const spec = { failurePolicy: "Ignore", matchConstraints: { resourceRules: [rule] }, validations: [validation] };
  return [
    { apiVersion, kind: "ValidatingAdmissionPolicy", metadata, spec },
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicyBinding",
      metadata,
      spec: { policyName: name, validationActions: ["Deny"] },
    },
  ];
}
