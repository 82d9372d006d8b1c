import { X509Certificate } from "node:crypto";
import { issuerAnnotation } from "../../plan/enums/index.ts";
import { attempt, listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import { certificateFault } from "../../system/certificate-fault.ts";
import { isForbidden, type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import type { KubeObject, ObjectIdentity } from "../runtime/objects.ts";
import { annotationsOf } from "../kubernetes/live-fields.ts";

/** A public URL, with the Ingress or HTTPRoute that serves it. */
export interface PublicRoute extends ObjectIdentity {
  readonly url: string;
}

/** What the cluster's objects say about a URL. */
export interface RouteState extends PublicRoute {
  /** What is missing, each with its fix. */
  readonly faults: readonly string[];
  /** The creation time of an object that no controller has accepted. */
  readonly pendingSince?: number;
  /** Whether all that is missing are certificates that wait for a DNS record. */
  readonly awaitsDns?: boolean;
  /** Undefined if it does not exist. */
  readonly object?: KubeObject;
}

const tlsOf = (route: KubeObject): { secret: ObjectIdentity; hosts: string[] }[] =>
  listOf(valueAt(route, ["spec", "tls"]))
    .map(mapOf)
    // Without a Secret, the controller serves its default certificate.
    .filter(({ secretName }) => secretName !== undefined)
    .map(({ secretName, hosts }) => ({
      secret: { apiVersion: "v1", kind: "Secret", namespace: route.metadata.namespace ?? "", name: String(secretName) },
      hosts: listOf(hosts).map(String),
    }));

/** Checks that a controller has accepted each route, and that its Secrets have valid certificates, as far as the account may read them. */
export async function readRoutes(kubectl: Kubectl, routes: readonly PublicRoute[]): Promise<RouteState[]> {
  const read = async (identities: readonly ObjectIdentity[]) => {
    try {
      return identities.length === 0 ? [] : await kubectl.get(identities);
    } catch (error) {
      if (isForbidden(error)) return undefined;
      throw error;
    }
  };
  const objects = await read(routes);
  if (objects === undefined) return [];
  const found = await read(objects.flatMap(tlsOf).map(({ secret }) => secret));
  const [live, secrets] = [new LiveObjects(objects), found && new LiveObjects(found)];
  const states = routes.map(async (route): Promise<RouteState> => {
    const { url, kind, namespace, name } = route;
    const object = live.find(route);
    const unserved = `${url} is not served: ${kind} ${namespace}/${name}`;
    if (object === undefined) return { ...route, faults: [`${unserved} does not exist; deploy the stack`] };
    const reason = kind === "Ingress" ? ingressFault(object) : httpRouteFault(object);
    if (reason === undefined)
      return { ...route, object, faults: [], ...(secrets && (await checkSecrets(kubectl, object, secrets))) };
    const pendingSince = Date.parse(String(object.metadata["creationTimestamp"]));
    return { ...route, object, faults: [`${unserved} ${reason}`], pendingSince };
  });
  return Promise.all(states);
}

function ingressFault(ingress: KubeObject): string | undefined {
  if (listOf(valueAt(ingress, ["status", "loadBalancer", "ingress"])).length > 0) return undefined;
  const className = valueAt(ingress, ["spec", "ingressClassName"]);
  return typeof className === "string"
    ? `has no address yet; check that the controller of the class ${className} runs, has an address, and watches this namespace (for the Traefik of another stack, run up there, and then npx quorum inspect and up here)`
    : "has no address and no class; set quorum:ingress.className to the class of a controller";
}

function httpRouteFault(route: KubeObject): string | undefined {
  const conditions = listOf(valueAt(route, ["status", "parents"]))
    .flatMap((parent) => listOf(valueAt(parent, ["conditions"])))
    .map(mapOf);
  if (conditions.length === 0)
    return "is not accepted by a Gateway yet; check that the one of quorum:ingress.gateway exists";
  const failed = conditions.find(
    ({ type, status }) => (type === "Accepted" || type === "ResolvedRefs") && status === "False",
  );
  return (
    failed &&
    `is rejected by its Gateway (${String(failed["reason"])}); check that Gateway's listeners and their certificates`
  );
}

async function checkSecrets(
  kubectl: Kubectl,
  ingress: KubeObject,
  secrets: LiveObjects,
): Promise<Pick<RouteState, "faults" | "awaitsDns">> {
  const issuer = annotationsOf(ingress)[issuerAnnotation];
  const checks = tlsOf(ingress).map(async ({ secret, hosts }) => {
    const pem = Buffer.from(String(valueAt(secrets.find(secret), ["data", "tls.crt"])), "base64");
    const certificate = attempt(() => new X509Certificate(pem));
    const fault = certificate ? certificateFault(certificate, hosts) : "is missing";
    if (fault === undefined) return [];
    // The module loads the schema of the stack file, which `status` otherwise does without.
    const { text, isDns } =
      issuer === undefined
        ? {
            text: "set ingress.tls.issuer, or a valid ingress.tls.certificate with npx quorum secret set",
            isDns: false,
          }
        : await (await import("./issuance.ts")).findObstacle(kubectl, ingress, issuer, hosts);
    return {
      text: `the certificate of https://${hosts[0]} in Secret ${secret.namespace}/${secret.name} ${fault}; ${text}`,
      isDns,
    };
  });
  const found = (await Promise.all(checks)).flat();
  const awaitsDns = found.length > 0 && found.every(({ isDns }) => isDns);
  return { faults: found.map(({ text }) => text), ...(awaitsDns && { awaitsDns }) };
}
