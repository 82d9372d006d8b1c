import { type Call, calleeOf, hostsIn, serviceNamed } from "../calls/index.ts";
import { isMember, isMeshed, type MeshMode } from "../catalog/index.ts";
import { parseImage } from "../images/index.ts";
import type { ReachedService } from "../services/index.ts";
import { list } from "../util/index.ts";
import { nginxUpstreams } from "./nginx-config.ts";
import { meshPortsOf } from "./routes/index.ts";

interface Process {
  readonly image?: string | undefined;
  readonly env: Readonly<Record<string, unknown>>;
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  readonly command?: readonly unknown[] | undefined;
  readonly args?: readonly unknown[] | undefined;
}

interface Front extends Process, ReachedService {
  readonly image: string;
  readonly mesh?: boolean | undefined;
  readonly calls: readonly Call[];
  readonly versions?: Readonly<Record<string, Process>> | undefined;
}

interface ProxiedStack {
  readonly mesh: MeshMode;
  readonly services: Readonly<Record<string, Front>>;
}

/** Reverse proxies that forward the visitor's Host header, by the name in their images. */
const proxies = {
  nginx: { image: /nginx|openresty/, fix: (host: string) => `proxy_set_header Host ${host};` },
  Caddy: { image: /caddy/, fix: () => "header_up Host {upstream_hostport}" },
  HAProxy: { image: /haproxy/, fix: (host: string) => `http-request set-header Host ${host}` },
  Apache: { image: /httpd|apache/, fix: () => "ProxyPreserveHost Off" },
  Traefik: { image: /traefik/, fix: () => "passHostHeader: false" },
};
const httpVersionLine = "proxy_http_version 1.1;";

/** A server that a proxy's configuration forwards requests to. */
interface Upstream {
  readonly proxy: keyof typeof proxies;
  /** `web:8000`, or a URL. */
  readonly address: string;
  /** The Host header of the requests; undefined if it is the visitor's. */
  readonly host: string | undefined;
  readonly isHttp10?: boolean;
  /** What sets the Host header. @default the line of its proxy */
  readonly fix?: string;
}

/**
 * Findings about reverse proxies in the mesh. A sidecar refuses HTTP/1.0, and routes by the Host header, so it answers 502 to a
 * request with the visitor's. A configuration that the stack file does not have gets a hint, as it may be right.
 */
export function reverseProxyFindings({ mesh, services }: ProxiedStack): { warnings: string[]; hints: string[] } {
  const [warnings, hints] = [new Set<string>(), new Set<string>()];
  for (const [name, service] of Object.entries(isMeshed(mesh) ? services : {})) {
    const callees = service.calls.map(calleeOf).filter((callee) => speaksHttp(services[callee]));
    const [callee] = callees;
    if (!isMember(service) || callee === undefined) continue;
    const key = `quorum:services.${name}`;
    for (const version of Object.values<Process>(service.versions ?? { only: service })) {
      const { image = service.image, command = service.command, args = service.args } = version;
      const [env, config] = [
        { ...service.env, ...version.env },
        { ...service.config, ...version.config },
      ];
      const upstreams = upstreamsOf({ image, command, args, env, config });
      for (const upstream of upstreams) {
        const [{ host = "", port } = {}] = hostsIn(`//${upstream.address.replace(/^\w+:\/\//, "")}`);
        const target = serviceNamed(host)?.service ?? "";
        if (callees.includes(target) && speaksHttp(services[target], port))
          for (const warning of upstreamWarnings(key, upstream, target)) warnings.add(warning);
      }
      const [proxy, { fix } = proxies.nginx] =
        Object.entries(proxies).find(([, known]) => known.image.test(programOf(image))) ?? [];
      if (proxy === undefined || upstreams.length > 0) continue;
      const lines = [...(proxy === "nginx" && defaultsToHttp10(image) ? [httpVersionLine] : []), fix(callee)];
      hints.add(
        `${name}: if its ${proxy} forwards requests to ${callee}, the mesh needs ${quoted(lines)} in its configuration`,
      );
    }
  }
  return { warnings: [...warnings], hints: [...hints] };
}

const quoted = (lines: readonly string[]): string => list(lines.map((line) => `\`${line}\``));
const programOf = (image: string): string => parseImage(image)?.repository.split("/").at(-1) ?? "";

function upstreamWarnings(key: string, { proxy, host, isHttp10 = false, fix }: Upstream, target: string): string[] {
  const hasWrongHost = serviceNamed(host?.replace(/:\d+$/, "") ?? "")?.service !== target;
  const faults = [
    ...(isHttp10 ? [{ sent: "HTTP/1.0", line: httpVersionLine }] : []),
    ...(hasWrongHost ? [{ sent: `another Host than ${target}`, line: fix ?? proxies[proxy].fix(target) }] : []),
  ];
  if (faults.length === 0) return [];
  const sent = list(faults.map((fault) => fault.sent));
  return [
    `${key} has ${proxy} forward requests to ${target} with ${sent}, which the mesh refuses; write ${quoted(faults.map(({ line }) => line))} in its configuration, or set quorum:services.${target}.protocol to tcp`,
  ];
}

/** Whether sidecars read the requests to a port of a service. @param port @default its main port */
function speaksHttp(service: Front | undefined, port?: number): boolean {
  const ports = service === undefined ? [] : meshPortsOf(service);
  const { protocol = "tcp" } = ports.find((each) => each.port === port) ?? ports[0] ?? {};
  return protocol !== "tcp" && protocol !== "udp";
}

/** nginx sends HTTP/1.1 by default from 1.29.7 on. The tags of other images do not tell its version. */
function defaultsToHttp10(image: string): boolean {
  const tag = /^nginx(-unprivileged)?$/.test(programOf(image)) ? parseImage(image)?.tag : undefined;
  const version = /^\d+\.\d+(\.\d+)?/.exec(tag ?? "")?.[0];
  return version === undefined || (version !== "1.29" && version.localeCompare("1.29.7", "en", { numeric: true }) < 0);
}

function upstreamsOf({ image = "", env, config = {}, command = [], args = [] }: Process): Upstream[] {
  // The images' templates, Caddy and HAProxy substitute variables of the environment.
  const expanded = (text: string) =>
    text.replaceAll(/\$\{(\w+)\}|\{\$(\w+)\}|\$(\w+)/g, (written, ...names: (string | undefined)[]) => {
      const value = env[names[0] ?? names[1] ?? names[2] ?? ""];
      return typeof value === "string" ? value : written;
    });
  const files = Object.entries(config).flatMap(([path, text]) =>
    typeof text === "string" ? [{ path, text: expanded(text.replaceAll(/(^|[\s;{}])#.*/gm, "$1")) }] : [],
  );
  const nginx = nginxUpstreams(files).map(({ httpVersion, ...upstream }): Upstream => {
    const isHttp10 = httpVersion === undefined ? defaultsToHttp10(image) : httpVersion === "1.0";
    return { proxy: "nginx", ...upstream, isHttp10 };
  });
  const words = [...command, ...args].filter((word) => typeof word === "string").join(" ");
  const ofCommand = /\breverse-proxy\b.* (?:--to[ =]|-t )(\S+)/.exec(words)?.[1] ?? "";
  const changesHost = /--change-host-header| -c\b/.test(words);
  return [
    ...nginx,
    ...files.flatMap(({ text }) => otherUpstreams(text)),
    ...upstreamsAt("Caddy", ofCommand, changesHost).map((upstream) => ({ ...upstream, fix: "--change-host-header" })),
  ];
}

/** @param addresses separated by spaces, among other words */
function upstreamsAt(proxy: Upstream["proxy"], addresses: string, setsHost: boolean): Upstream[] {
  return addresses
    .split(/[\s"']+/)
    .filter((address) => /^(http:\/\/|h2c:\/\/)?[a-z][\w.-]*(:\d+)?(\/|$)/.test(address))
    .map((address) => ({ proxy, address, host: setsHost ? address.replace(/^\w+:\/\/|\/.*/g, "") : undefined }));
}

/** The upstreams of the other proxies. A line that sets the Host header to anything but the visitor's is taken to be right. */
function otherUpstreams(text: string): Upstream[] {
  const matching = (proxy: Upstream["proxy"], within: string, pattern: RegExp, setsHost: boolean) =>
    [...within.matchAll(pattern)].flatMap(([, addresses = ""]) => upstreamsAt(proxy, addresses, setsHost));
  const caddyHost = /^\s*header_up\s+Host\s+(?!"?\{(http\.request\.)?host(port)?\})/im;
  const haproxyHost = /^\s*(http-request\s+set-header|http-send-name-header)\s+Host\b/im;
  const [, ...frontends] = text
    .split(/^\s*frontend\s/m)
    .map((part) => part.split(/^\s*(?:backend|listen)\s/m)[0] ?? "");
  return [
    ...text
      .split(/\breverse_proxy\b/)
      .slice(1)
      .flatMap((part) => matching("Caddy", part, /(?:^|\n\s*to)[ \t]+([^\n{}]+)/g, caddyHost.test(part))),
    ...text
      .split(/^\s*(?:backend|listen)\s/m)
      .slice(1)
      .flatMap((part) => {
        const setsHost = [part, ...frontends].some((section) => haproxyHost.test(section));
        return matching("HAProxy", part, /^\s*server\s+\S+\s+(\S+)/gm, setsHost);
      }),
    ...matching(
      "Apache",
      text,
      /^\s*(?:ProxyPass(?:Match)?|BalancerMember)\s.*?(http:\/\/\S+)/gim,
      !/^\s*ProxyPreserveHost\s+On\b/im.test(text),
    ),
    ...text
      .split(/\bloadBalancer\b(?!\.)/)
      .slice(1)
      .flatMap((part) => matching("Traefik", part, /\burl\s*[:=]\s*([^\s,}]+)/g, /passHostHeader\W+false/.test(part))),
  ];
}
