import { isIP } from "node:net";
import { hostsIn } from "../../plan/calls/index.ts";
import { didYouMean, list } from "../../plan/util/index.ts";
import { podSpecOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { Cause, Subject } from "./cause.ts";
import {
  isBehind,
  namespaceOf,
  serviceAt,
  serviceCause,
  serviceSpecOf,
  stackOf,
  targetPortOf,
  variablesOf,
} from "./connections.ts";
import type { Evidence } from "./evidence.ts";

const refused =
  /refused|Connect call failed|(can(not|'t)|could(n't| not)|unable to|failed to) connect|Cannot assign requested address|\.s\.PGSQL\.\d+" failed/i;
const loopback = String.raw`(?:(?<![\w.-])(?:localhost|127\.0\.0\.1|0\.0\.0\.0)|(?<![\w:])::1)`;
const isLoopback = (host: string): boolean => new RegExp(`^${loopback}$`).test(host);
/** `localhost:5432`, `[::1]:5432`, `('127.0.0.1', 5432)`, `"localhost" (::1), port 5432`, and the socket of PostgreSQL. */
const loopbackPort = new RegExp(
  String.raw`(?:${loopback}(?:\]?:|/<unresolved>:|', |["')]*,? port[ =]|\) and accepting\s+TCP/IP connections on port )|\.s\.PGSQL\.)(\d{1,5})\b`,
  "g",
);
/** A host with a port, but not a source file with a line. */
const anyAddress = /(?<![\w./-])[\w.-]+:\d+\b(?!:)|\/\/[\w.-]+:\d|\d\.\d+\.\d+\.\d|port[ =]\d/;

const unresolved =
  /ENOTFOUND|EAI_AGAIN|no such host|server misbehaving|Name or service not known|Name does not resolve|UnknownHost|Unknown (MySQL )?server host|(could not|failed to) (translate|resolve) (host|')|could not be resolved \(|failure in name resolution|getaddrinfo|host not found|bad address/i;
/** What precedes the hostname in such an error. */
const beforeHost = [
  "(?:ENOTFOUND|EAI_AGAIN) ", // Node.js
  "(?:translate host name|resolve(?: host)?:?|server host|bad address) [\"']?", // libpq, psycopg, urllib3, Netty, curl, MySQL, BusyBox
  "(?:connecting|TCP connection) to |\\(host='|\\(rediss?://", // redis-py, Ruby, requests
  "lookup ", // Go
  "UnknownHostException: (?!failed )", // Java
  "getaddrinfo for ", // PHP
  'not found in upstream "|\\*\\d+ (?=\\S+ could not be resolved)', // nginx
];
const namedHost = new RegExp(String.raw`(?:${beforeHost.join("|")})(\w[\w.-]*)`, "i");

/** A name that no public DNS server has. */
const isInternal = (host: string): boolean => !host.includes(".") || /\.(svc|docker\.internal)\b/.test(host);

/** The wrong addresses in the log of a process that has exited. @param log without secrets */
export async function wrongAddresses(
  subject: Subject,
  pod: KubeObject,
  log: readonly string[],
  evidence: Evidence,
): Promise<Cause[]> {
  const [ports, hosts] = [refusedPorts(log, pod), unresolvedHosts(log)];
  // Some errors have no address, such as those of Python's sockets and of PDO, so the variables must tell.
  const refusals = log.filter((line) => refused.test(line));
  if (refusals.length > 0 && !refusals.some((line) => anyAddress.test(line)))
    ports.push(...loopbackVariables(pod).flatMap(({ port, isWeb }) => (isWeb ? [] : port)));
  if (hosts.length === 0 && log.some((line) => unresolved.test(line))) {
    const words = new Set(log.filter((line) => unresolved.test(line)).flatMap((line) => line.split(/[^\w.-]+/)));
    // A public name is unlikely to be the cause, unless the error has it.
    const names = variablesOf(pod).flatMap((variable) => variable.hosts.map(({ host }) => host));
    hosts.push(...names.filter((host) => words.has(host) || words.has(`${host}.`)), ...names.filter(isInternal));
  }
  const causes = await causesOf(subject, pod, { ports, hosts }, evidence);
  if (causes.length > 0 || !hidesLocalhost(log)) return causes;
  const call = anyCall(subject);
  const text = `probably connects to localhost, which is its own pod; use a service's name in ${placeOf(subject, undefined)}${call && `, and ${call}`}`;
  return [{ id: "localhost", state: "wrong address", text }];
}

/** The same for a running container, which may retry forever, or fail only some requests. Public names are left out, as its users may have given them. */
export async function recentWrongAddresses(
  subject: Subject,
  pod: KubeObject,
  container: string,
  evidence: Evidence,
): Promise<Cause[]> {
  if ((subject.key ?? subject.entry) === undefined) return [];
  const log = await evidence.recentLog(pod, container, (text) => refused.test(text) || unresolved.test(text));
  return causesOf(
    subject,
    pod,
    { ports: refusedPorts(log, pod), hosts: unresolvedHosts(log).filter(isInternal) },
    evidence,
  );
}

/** The ports of localhost to which connections have failed. Older releases of libpq name them in the next two lines. */
function refusedPorts(log: readonly string[], pod: KubeObject): number[] {
  const ports = log.flatMap((line, index) => {
    if (!refused.test(line)) return [];
    const error = line.includes("could not connect to server") ? log.slice(index, index + 3).join("\n") : line;
    // nginx ends the line with the request's own Host and Referer.
    return [...error.replace(/, host: ".*/, "").matchAll(loopbackPort)].map(([, port]) => Number(port));
  });
  return ports.length === 0 && hidesLocalhost(log) ? loopbackVariables(pod).map(({ port }) => port) : ports;
}

/** Node.js often logs no address if all of a host's refuse. A Service has only one, and localhost has two. */
const hidesLocalhost = (log: readonly string[]): boolean =>
  log.some((line) => line.includes("AggregateError [ECONNREFUSED]")) &&
  !log.some((line) => /ECONNREFUSED \S+:\d/.test(line));

/** The latest first. */
function unresolvedHosts(log: readonly string[]): string[] {
  const errors = log.filter((line) => unresolved.test(line)).reverse();
  return errors.flatMap((line) => namedHost.exec(line)?.[1]?.replace(/\.$/, "") ?? []);
}

/** The variables with an address of localhost. `DB_HOST` has its port in `DB_PORT`; an HTTP URL may be one for browsers. */
function loopbackVariables(pod: KubeObject): { name: string; port: number; isWeb: boolean }[] {
  const all = podSpecOf(pod).containers.flatMap(({ env = [] }) => env);
  return all.flatMap(({ name, value = "" }) => {
    const paired = Number(all.find((other) => other.name === name.replace(/HOST(NAME)?$/, "PORT"))?.value);
    return hostsIn(value, name).flatMap(({ host, port = paired }) =>
      isLoopback(host) && port > 0 ? [{ name, port, isWeb: /^https?:/.test(value) }] : [],
    );
  });
}

async function causesOf(
  subject: Subject,
  pod: KubeObject,
  { ports, hosts }: { readonly ports: readonly number[]; readonly hosts: readonly string[] },
  evidence: Evidence,
): Promise<Cause[]> {
  if (ports.length + hosts.length === 0) return [];
  const all = await evidence.everywhere("services", namespaceOf(pod));
  const ofStack = all.filter(
    (each) => stackOf(namespaceOf(each)) === stackOf(namespaceOf(pod)) && !isBehind(pod, each),
  );
  // A workload's other Services, such as that of its load balancer, are not for calls.
  const others = ofStack.filter((each) => {
    const app = serviceSpecOf(each).selector?.["app"];
    return app === each.metadata.name || !ofStack.some(({ metadata }) => metadata.name === app);
  });
  const { containers, initContainers = [] } = podSpecOf(pod);
  const own = [...containers, ...initContainers].flatMap((container) => container.ports ?? []);
  const foreign = [...new Set(ports)].filter((port) => !own.some(({ containerPort }) => containerPort === port));
  const host = hosts.find((each) => isIP(each) === 0 && !isLoopback(each) && serviceAt(each, pod, all) === undefined);
  const causes = await Promise.all([
    ...foreign.map((port) => loopbackCause(subject, pod, port, others, evidence)),
    host === undefined ? undefined : hostCause(subject, pod, host, others, evidence),
  ]);
  return causes.filter((cause) => cause !== undefined);
}

/** Undefined unless another service has that port. */
async function loopbackCause(
  subject: Subject,
  pod: KubeObject,
  wanted: number,
  others: readonly KubeObject[],
  evidence: Evidence,
): Promise<Cause | undefined> {
  const found: { readonly service: KubeObject; readonly port: number }[] = [];
  for (const service of others)
    for (const { port, targetPort } of serviceSpecOf(service).ports ?? [])
      if (port === wanted || (await targetPortOf(service, targetPort, evidence)) === wanted)
        found.push({ service, port });
  const [first, second] = found;
  if (first === undefined) return undefined;
  const addresses = list(
    found.map(({ service, port }) => `${service.metadata.name}:${port}`),
    "or",
  );
  const variable = loopbackVariables(pod).find(({ port }) => port === wanted)?.name;
  const call =
    second === undefined ? await missingCall(subject, pod, first.service, first.port, evidence) : anyCall(subject);
  const text = `connects to localhost:${wanted}, which is its own pod; use ${addresses} in ${placeOf(subject, variable)}${call && `, and ${call}`}`;
  return { id: `localhost ${wanted}`, state: "wrong address", text };
}

async function hostCause(
  subject: Subject,
  pod: KubeObject,
  host: string,
  others: readonly KubeObject[],
  evidence: Evidence,
): Promise<Cause> {
  const variable = variablesOf(pod).find(({ hosts }) => hosts.some((each) => each.host === host))?.name;
  const names = others.map(({ metadata }) => metadata.name);
  const near = didYouMean(host.replace(/\..*/, ""), names);
  const service = others.find(({ metadata }) => metadata.name === near);
  let fix = "";
  if (service !== undefined) {
    const call = await missingCall(subject, pod, service, undefined, evidence);
    fix = `: did you mean ${service.metadata.name}?${call && ` Then also ${call}`}`;
  } else if (isInternal(host) && names.length > 0) {
    const some = names.length > 5 ? "a service's name" : list(names, "or");
    fix = `: use ${some}${anyCall(subject) && `, and ${anyCall(subject)}`}`;
  }
  const text = `cannot resolve the host ${host}; correct ${placeOf(subject, variable)}${fix}`;
  return { id: `host ${host}`, state: "unknown host", text };
}

/** Where an address is written. The values of secrets and files are not read. */
function placeOf({ key }: Subject, variable: string | undefined): string {
  if (variable !== undefined) return key === undefined ? `its variable ${variable}` : `${key}.env.${variable}`;
  return key === undefined ? "its code or configuration" : `its code, or ${key}.env, .secrets or .config`;
}

/** The entry that a pod needs to call a service; empty if it has that. */
async function missingCall(
  subject: Subject,
  pod: KubeObject,
  service: KubeObject,
  port: number | undefined,
  evidence: Evidence,
): Promise<string> {
  const { text } = await serviceCause(subject, pod, service, port, evidence);
  return /; (add .*)/.exec(text)?.[1] ?? "";
}

const anyCall = ({ key }: Subject): string => (key === undefined ? "" : `have that in ${key}.calls`);
