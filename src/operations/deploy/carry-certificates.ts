import { hasReason, isForbidden, LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf } from "../../engine/kubernetes/live-fields.ts";
import { deletedOf } from "../../engine/inventory/removals.ts";
import type { KubeObject, ObjectIdentity } from "../../engine/runtime/objects.ts";
import { issuerAnnotation } from "../../plan/ingress/index.ts";
import { listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import type { PreparedRun } from "./deployment.ts";

/** A Secret that cert-manager fills for an Ingress or a Gateway. */
interface IssuedSecret {
  readonly secret: ObjectIdentity;
  readonly hostnames: readonly unknown[];
}

const hasCertificates = ({ kind }: { readonly kind: string }): boolean => kind === "Ingress" || kind === "Gateway";

function issuedSecrets(object: KubeObject | undefined): IssuedSecret[] {
  if (object === undefined || annotationsOf(object)[issuerAnnotation] === undefined) return [];
  const { namespace = "" } = object.metadata;
  const entry = (name: unknown, hostnames: readonly unknown[]): IssuedSecret[] =>
    typeof name === "string" ? [{ secret: { apiVersion: "v1", kind: "Secret", namespace, name }, hostnames }] : [];
  const items = (field: string) => listOf(valueAt(object, ["spec", field])).map(mapOf);
  return [
    ...items("tls").flatMap(({ secretName, hosts }) => entry(secretName, listOf(hosts))),
    ...items("listeners").flatMap(({ tls, hostname }) =>
      entry(valueAt(tls, ["certificateRefs", "0", "name"]), [hostname]),
    ),
  ];
}

/** Without the annotations that name the issuer, cert-manager would replace a certificate that is still right. */
function copyOf(source: KubeObject, { apiVersion, kind, namespace = "", name }: ObjectIdentity): KubeObject {
  const ofIssuer = Object.entries(annotationsOf(source)).filter(([key]) => key.startsWith("cert-manager.io/issuer-"));
  const metadata = { namespace, name, annotations: Object.fromEntries(ofIssuer) };
  return { apiVersion, kind, metadata, type: source["type"], data: source["data"] };
}

/**
 * Copies a hostname's certificate to the Secret that takes its place, as after a new edition or a service's rename. Visitors would
 * otherwise get a self-signed one until cert-manager has issued the next.
 */
export async function carryCertificates({ plan: { cluster }, stack, log }: PreparedRun): Promise<void> {
  // Admission keeps a preview from writing certificates.
  if (cluster === undefined || stack.config().prepared === true) return;
  const { kubectl, plan } = cluster;
  const changes = plan.changes.filter(({ object }) => hasCertificates(object));
  const inUse = changes.flatMap(({ live }) => issuedSecrets(live));
  const isNew = ({ secret: { namespace, name } }: IssuedSecret): boolean =>
    !inUse.some(({ secret }) => secret.namespace === namespace && secret.name === name);
  const added = changes.flatMap(({ object }) => issuedSecrets(object)).filter(isNew);
  if (added.length === 0) return;
  try {
    const removed = await kubectl.get(deletedOf(plan.removals).filter(hasCertificates));
    const earlier = [...inUse, ...removed.flatMap(issuedSecrets)];
    const moves = added.flatMap(({ secret: to, hostnames }) => {
      const covers = (each: IssuedSecret): boolean =>
        each.secret.namespace === to.namespace && hostnames.some((name) => each.hostnames.includes(name));
      return earlier
        .filter(covers)
        .slice(0, 1)
        .map(({ secret: from }) => ({ from, to }));
    });
    const secrets = new LiveObjects(await kubectl.get(moves.flatMap(({ from, to }) => [from, to])));
    const copies = moves.flatMap(({ from, to }) => {
      const source = secrets.find(from);
      return source === undefined || secrets.find(to) !== undefined ? [] : [copyOf(source, to)];
    });
    const create = (copy: KubeObject) =>
      kubectl.create(copy, { manager: "quorum-certificates" }).catch((error: unknown) => {
        // Several Ingresses can name one Secret.
        if (!hasReason(error, "AlreadyExists")) throw error;
      });
    await Promise.all(copies.map(create));
  } catch (error) {
    if (!isForbidden(error)) throw error;
    log(
      `warning: a hostname has no certificate until its new one is issued, as the old one cannot be copied: ${(error as Error).message}`,
    );
  }
}
