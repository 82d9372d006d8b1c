import { domainToASCII } from "node:url";
import { list, mapOf, withoutKeys } from "../../plan/util/index.ts";
import { isForPrograms } from "../images/known-images.ts";
import type { Todo } from "../project/todos.ts";
import type { Ask } from "../sources/choices.ts";
import type { Translation } from "../translate/translate.ts";

type Services = readonly (readonly [name: string, keys: Readonly<Record<string, unknown>>])[];

/** A value of `--domain`. */
export interface Domain {
  readonly hostname: string;
  readonly service: string | undefined;
}

/** @throws if a value is no name for which Let's Encrypt can issue a certificate */
export function parseDomains(values: readonly string[]): Domain[] {
  const seen = new Set<string>();
  return values.map((value) => {
    const [, service, name = ""] = /^(?:([\w.-]+)=)?(?:https?:\/\/)?([^/\\?#]*?)\.?\/?$/.exec(value) ?? [];
    const hostname = domainToASCII(name);
    if (!/^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]$/.test(hostname))
      throw new Error(
        `--domain is "${value}", but it must be a DNS name without a wildcard, port or path, such as shop.example.com, or web=shop.example.com for the service web`,
      );
    if (seen.has(hostname)) throw new Error(`--domain has ${hostname} twice; remove one`);
    seen.add(hostname);
    return { hostname, service };
  });
}

/**
 * Gives each domain to a service. No other port stays published, as rented servers have no load balancer.
 *
 * @throws if the service is unclear and there is no terminal, or it has no port
 */
export async function withDomains(
  app: Translation,
  domains: readonly Domain[],
  ask: Ask | undefined,
  issuer = "letsencrypt",
): Promise<Translation> {
  const services = Object.entries(mapOf(app.sections["services"])).map(([name, keys]) => [name, mapOf(keys)] as const);
  const chosen: Domain[] = [];
  for (const domain of domains) chosen.push({ ...domain, service: await serviceOf(domain, services, ask) });
  if (services.length === 0) return app;
  const todos: Todo[] = [...app.todos];
  const served = services.map(([service, keys]): [string, object] => {
    const names = chosen.filter((domain) => domain.service === service).map(({ hostname }) => hostname);
    if (names.length === 0 && "expose" in keys)
      todos.push({
        service,
        text: `only npx quorum open ${service} reaches it; for users: ingress: { hostname: NAME, tls: { issuer: ${issuer} } }`,
      });
    else if ("ports" in mapOf(keys["expose"]))
      todos.push({
        service,
        text: "only its main port gets the domain; its other ports are only open inside the cluster",
      });
    const ingress = { hostname: names.length === 1 ? names[0] : names, tls: { issuer } };
    // Without `expose`, the Service has the container's port anyway.
    return [service, { ...withoutKeys(keys, "expose", "servicePort"), ...(names.length > 0 && { ingress }) }];
  });
  return { ...app, sections: { ...app.sections, services: Object.fromEntries(served) }, todos };
}

async function serviceOf({ hostname, service }: Domain, services: Services, ask: Ask | undefined): Promise<string> {
  const listening = services.filter(
    ([, { expose, port, protocol, image }]) =>
      protocol !== "udp" && (expose !== undefined || (port !== undefined && !isForPrograms(String(image)))),
  );
  const names = listening.map(([name]) => name);
  if (names.length === 0)
    throw new Error(
      `--domain is ${hostname}, but the app has no service with a port for HTTP; add ports to its Compose file or EXPOSE to its Dockerfile, or remove --domain`,
    );
  if (service !== undefined) {
    if (names.includes(service)) return service;
    throw new Error(
      `--domain is ${service}=${hostname}, but ${service} is no service with a port for HTTP; use ${list(names, "or")}`,
    );
  }
  const published = listening.filter(([, keys]) => "expose" in keys).map(([name]) => name);
  const [first = "", other] = published.length > 0 ? published : names;
  if (other === undefined) return first;
  for (;;) {
    const answer = (await ask?.(`Which service gets ${hostname}, ${list(names, "or")}? `))?.trim() ?? "";
    if (names.includes(answer)) return answer;
    if (answer === "")
      throw new Error(
        `--domain is ${hostname}, but ${list(names, "or")} could get it; name the service, as in --domain ${first}=${hostname}`,
      );
  }
}
