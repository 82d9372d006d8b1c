import { namespaceRoleOf, serviceHost } from "../plan/calls/index.ts";
import { authUrlAnnotation, tlsSecretName, usesTraefik } from "../plan/ingress/index.ts";
import { mapValues, stringsIn } from "../plan/util/index.ts";
import type { Sections } from "./checks.ts";
import type { Service } from "./complete.ts";

type Stack = Pick<Sections, "services" | "jobs" | "charts" | "patches" | "ingress" | "namespaces">;
type Ingress = NonNullable<Service["ingress"]>;

/**
 * Completes each service's `ingress` with what depends on the other sections.
 *
 * @param certifiesEachHostname whether the stack's edition and lifetime allow a certificate for each hostname
 */
export function completeIngresses(stack: Stack, certifiesEachHostname: boolean): Stack["services"] {
  const { services, jobs, charts, patches, ingress: controller } = stack;
  if (Object.values(services).every(({ ingress }) => ingress === undefined)) return services;
  // Other controllers need each Secret in the Ingress that has the routes, and some serve nothing until all of them exist.
  const maySplit = certifiesEachHostname && usesTraefik(controller) && controller.migrateFrom === undefined;
  const texts = new Set(maySplit ? stringsIn({ services, jobs, charts, patches }).map(({ text }) => text) : []);
  const withCertificates = (name: string, ingress: Ingress): Ingress =>
    // A Secret that the stack names, as `secretName` or a volume does, has to exist.
    maySplit && ingress.tls?.issuer !== undefined && !texts.has(tlsSecretName(name, ingress))
      ? { ...ingress, tls: { ...ingress.tls, perHostname: true } }
      : ingress;
  return mapValues(services, (service, name) =>
    service.ingress === undefined
      ? service
      : { ...service, ingress: withCertificates(name, withFullAuthUrl(service.ingress, stack)) },
  );
}

/** A controller runs in another namespace, where the short name of a service means nothing. */
function withFullAuthUrl(ingress: Ingress, { services, namespaces }: Stack): Ingress {
  const url = ingress.annotations?.[authUrlAnnotation] ?? "";
  const [start = "", scheme = "", service = ""] = /^(https?:\/\/)([a-z0-9-]+)(?=[:/?]|$)/.exec(url) ?? [];
  const callee = Object.hasOwn(services, service) ? services[service] : undefined;
  if (callee === undefined) return ingress;
  const host = serviceHost({ service, namespace: namespaces[namespaceRoleOf(callee)] });
  const annotations = { ...ingress.annotations, [authUrlAnnotation]: scheme + host + url.slice(start.length) };
  return { ...ingress, annotations };
}
