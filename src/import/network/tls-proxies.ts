import { nameInTable } from "../../plan/images/index.ts";
import { pairsOf } from "../compose/compose-file.ts";
import { commandOf } from "../compose/services.ts";
import { dockerfileOf, isBuilt, publicImage } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import { isDatabasePort, isForPrograms } from "../images/known-images.ts";
import type { CallGraph, GraphSources } from "./call-graph.ts";

/** A service that publishes the port of HTTPS, and so expects to end TLS itself. */
export interface TlsProxy {
  /** The service to which it forwards all requests, if its files show that it does nothing else. */
  readonly upstream: string | undefined;
  /** What makes it serve plain HTTP, if its program is known. */
  readonly fix: string | undefined;
}

/** Directives of Caddy and nginx, and middlewares of Traefik, that serve files, speak another protocol, guard or change requests. */
const ownWork =
  /(?<![\w./${-])(root|alias|file_server|php_fastcgi|(fastcgi|uwsgi|grpc)_pass|basic_?auth|auth_(basic|request)|forward_auth|deny|(remote|client)_ip|client_auth|ssl_verify_client|handle_path|rewrite|uri|respond|abort|return\s+4\d\d|https:\/\/[\w-]+:\d+)\b|middlewares\.[\w-]+\.(\w*auth|ip\w+list|\w*prefix\w*|replacepath\w*)|@file/i;
/** The directory for Let's Encrypt's challenges, which Traefik now answers. */
const challenges = /location[^{}]*acme-challenge[^{}]*\{[^{}]*\}/g;
const forwards = /\b(reverse[_-]proxy|proxy_pass)\b/;

/**
 * By the services' names in the stack.
 *
 * @param calls the connections that the files show
 */
export function tlsProxiesOf(
  services: readonly Service[],
  calls: CallGraph,
  { files, ports, jobs, environments }: GraphSources,
): Record<string, TlsProxy> {
  const isHttp = ({ name, keys }: Service): boolean =>
    !jobs.has(name) &&
    !isForPrograms(publicImage(keys, files)) &&
    ports.get(name)?.some(({ number, protocol }) => protocol === "TCP" && !isDatabasePort(number)) === true;
  const proxies = services.filter(({ name }) =>
    ports.get(name)?.some(({ number, published }) => published === 443 || (number === 443 && published !== undefined)),
  );
  return Object.fromEntries(
    proxies.map((proxy): [string, TlsProxy] => {
      const { name, label, keys, strings = [], routed } = proxy;
      const labels = (routed ?? []).flatMap((service) => pairsOf(service.keys["labels"]).map((pair) => pair.join("=")));
      const settings = [commandOf(proxy).join(" "), ...strings, ...labels].join("\n").replace(challenges, "");
      const isPure = !isBuilt(keys) && (routed !== undefined || forwards.test(settings)) && !ownWork.test(settings);
      const [upstream, other] = services.filter((service) => calls.get(name)?.has(service.name) && isHttp(service));
      const program = nameInTable(publicImage(keys, files) ?? "");
      const hasServerName = "SERVER_NAME" in (environments.get(name)?.values ?? {});
      const isFrankenPhp = /frankenphp/i.test(program + dockerfileOf(keys, files));
      const fix = isFrankenPhp && hasServerName ? 'set env: { SERVER_NAME: ":80" }' : fixes[program];
      return [label, { upstream: isPure && other === undefined ? upstream?.label : undefined, fix }];
    }),
  );
}

const fixes: Readonly<Record<string, string>> = {
  caddy: "write :80 as the site address of the Caddyfile",
  nginx: "move the locations to its server with listen 80, and delete the one with ssl",
  traefik: "move its routers to the entry point of port 80, without tls and without a redirection",
};
