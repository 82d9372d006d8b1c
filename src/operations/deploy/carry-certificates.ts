import type { Config } from "../../config/parse.ts";
import { wrongRecords } from "../../engine/diagnosis/dns-records.ts";
import { hasReason, isForbidden, type Kubectl, LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf } from "../../engine/kubernetes/live-fields.ts";
import { deletedOf } from "../../engine/inventory/removals.ts";
import type { KubeObject, ObjectIdentity } from "../../engine/runtime/objects.ts";
import { issuerAnnotation } from "../../plan/enums/index.ts";
import { acmeHostnames, dnsZonesOf, isInZones } from "../../plan/ingress/index.ts";
import { listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import type { PreparedRun } from "./deployment.ts";
import { readDnsTarget } from "./dns-target.ts";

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

/** A Secret, and the one that takes its place for some or all of its hostnames. */
interface Move {
  readonly from: IssuedSecret;
  readonly to: IssuedSecret;
}

/**
 * Leaves out the hostnames that no longer lead to the hosts, if their certificate has other names too. cert-manager could never replace
 * such a copy, and Traefik might present it for the other names after it has expired.
 */
async function withoutGoneHostnames(kubectl: Kubectl, config: Config, moves: readonly Move[]): Promise<Move[]> {
  const splits = moves.filter(({ from, to }) => from.hostnames.some((name) => !to.hostnames.includes(name)));
  const provenByHttp = acmeHostnames(config).filter(
    (name) => !isInZones(name, dnsZonesOf(config.ingress)) && splits.some(({ to }) => to.hostnames.includes(name)),
  );
  const wrong = provenByHttp.length > 0 ? await wrongRecords(await readDnsTarget(kubectl, config), provenByHttp) : [];
  const isGone = (name: unknown): boolean => wrong.some(({ hostname, isMixed }) => hostname === name && !isMixed);
  return moves.filter((move) => !splits.includes(move) || !move.to.hostnames.every(isGone));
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
    const candidates = added.flatMap((to): Move[] => {
      const from = earlier.find(
        ({ secret, hostnames }) =>
          secret.namespace === to.secret.namespace && to.hostnames.some((name) => hostnames.includes(name)),
      );
      return from === undefined ? [] : [{ from, to }];
    });
    const moves = await withoutGoneHostnames(kubectl, stack.config(), candidates);
    const secrets = new LiveObjects(await kubectl.get(moves.flatMap(({ from, to }) => [from.secret, to.secret])));
    const copies = moves.flatMap(({ from, to }) => {
      const source = secrets.find(from.secret);
      return source === undefined || secrets.find(to.secret) !== undefined ? [] : [copyOf(source, to.secret)];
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
