import { domainToASCII } from "node:url";
import { list, mapOf, withoutKeys } from "../../plan/util/index.ts";
import { isForPrograms, portsOf } from "../images/known-images.ts";
import type { TlsProxy } from "../network/tls-proxies.ts";
import type { Todo } from "../project/todos.ts";
import type { Ask } from "../sources/choices.ts";
import type { Translation } from "../translate/translate.ts";
import { withoutProxy } from "./without-proxy.ts";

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
  given: Translation,
  domains: readonly Domain[],
  ask: Ask | undefined,
  issuer = "letsencrypt",
): Promise<Translation> {
  const { tlsProxies: proxies = {} } = given;
  const chosen: Domain[] = [];
  for (const domain of domains) chosen.push({ ...domain, service: await serviceOf(domain, given, ask) });
  const isChosen = (name: string | undefined): boolean => chosen.some(({ service }) => service === name);
  const replaced = Object.keys(proxies).filter((name) => !isChosen(name) && isChosen(proxies[name]?.upstream));
  const app = replaced.reduce(withoutProxy, given);
  const services = servicesIn(app);
  if (services.length === 0) return app;
  const todos: Todo[] = [...app.todos];
  const served = services.map(([service, keys]): [string, object] => {
    const names = chosen.filter((domain) => domain.service === service).map(({ hostname }) => hostname);
    const proxy = proxies[service];
    if (proxy !== undefined && names.length > 0) todos.push({ service, text: plainHttpAdvice(proxy, keys["port"]) });
    else if (proxy !== undefined && domains.length > 0)
      todos.push({
        service,
        text: "Traefik now has the ports of HTTP and HTTPS, so no visitor passes through it; delete it, and its name in calls, or if its rules are needed: move the ingress to it, and let it serve plain HTTP",
      });
    else if (names.length === 0 && "expose" in keys)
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

const servicesIn = ({ sections }: Translation): Services =>
  Object.entries(mapOf(sections["services"])).map(([name, keys]) => [name, mapOf(keys)] as const);

function plainHttpAdvice({ fix }: TlsProxy, port: unknown): string {
  const where =
    port === 443 || port === 8443
      ? "at a port that you write as its port"
      : `at port ${typeof port === "number" ? port : 80}`;
  return `Traefik now ends TLS, so it must serve plain HTTP ${where}, without a redirect to HTTPS; ${fix ?? "see docs/apps/ingress.md#what-your-app-sees"}`;
}

async function serviceOf({ hostname, service }: Domain, app: Translation, ask: Ask | undefined): Promise<string> {
  const { tlsProxies: proxies = {} } = app;
  const services = servicesIn(app);
  const listening = services.filter(
    ([, { expose, protocol, image, ports, port = Array.isArray(ports) ? undefined : portsOf(String(image))?.port }]) =>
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
  const published = listening.filter(([, keys]) => "expose" in keys).map(([name]) => proxies[name]?.upstream ?? name);
  const candidates = [...new Set(published.length > 0 ? published : names)].filter((name) => names.includes(name));
  // The example names no service that would redirect each request.
  const first = candidates.find((name) => !(name in proxies)) ?? candidates[0] ?? names[0] ?? "";
  if (candidates.length === 1) return first;
  for (;;) {
    const answer = (await ask?.(`Which service gets ${hostname}, ${list(names, "or")}? `))?.trim() ?? "";
    if (names.includes(answer)) return answer;
    if (answer === "")
      throw new Error(
        `--domain is ${hostname}, but ${list(names, "or")} could get it; name the service, as in --domain ${first}=${hostname}`,
      );
  }
}
