import { existsSync, readFileSync } from "node:fs";
import { delimiter, dirname, resolve } from "node:path";
import { fromHome } from "../../config/home-path.ts";
import { attempt, listOf, mapOf, parseYaml } from "../../plan/util/index.ts";
import { proxyFor, proxySetting } from "../proxy.ts";

/** Selects the cluster. One of the two is always set, so the current context is never used by accident. */
export interface KubectlTarget {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
}

export interface Credential {
  readonly token?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** `exec` of a kubeconfig's user. */
export interface LoginPlugin {
  readonly apiVersion: string;
  readonly command: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
  readonly interactiveMode?: string;
  readonly installHint?: string;
}

/** What it takes to reach an API server without kubectl. */
export interface Endpoint {
  readonly server: string;
  readonly serverName: string | undefined;
  readonly ca: string | undefined;
  readonly credential: Credential;
  readonly plugin: LoginPlugin | undefined;
}

export interface KubeContext {
  /** That of objects without one. */
  readonly namespace: string;
  /** Undefined unless this process serves every field of the context, its cluster and its user. */
  readonly endpoint: Endpoint | undefined;
  readonly isBehindProxy: boolean;
  /** Equal for equal settings, in whichever file they are. */
  readonly key: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** An entry of a kubeconfig, and the directory that its paths start from. */
interface Entry {
  readonly fields: Fields;
  readonly directory: string;
}

const served = {
  cluster: ["server", "tls-server-name", "certificate-authority", "certificate-authority-data", "extensions"],
  user: ["token", "exec", "client-certificate", "client-certificate-data", "client-key", "client-key-data"],
  exec: ["apiVersion", "command", "args", "env", "interactiveMode", "installHint"],
};

/** A field whose path can start from the directory of its file. */
const pathField = /\b(certificate-authority|client-certificate|client-key|tokenFile|command)["']?\s*:/;

const parsed = new Map<string, Fields | undefined>();

/** The selected context of the merged kubeconfigs. The files are read for each request, as a host step can renew them. */
export function readContext({ kubeconfig, context: name }: KubectlTarget): KubeContext {
  const listed = process.env["KUBECONFIG"]?.split(delimiter).filter((file) => file !== "") ?? [];
  const files = kubeconfig === undefined && listed.length > 0 ? listed : [fromHome(kubeconfig ?? "~/.kube/config")];
  const documents = files.filter(existsSync).map((file) => {
    const text = attempt(() => readFileSync(file, "utf8")) ?? "\0";
    if (!parsed.has(text))
      parsed.set(
        text,
        attempt(() => mapOf(parseYaml(text, file))),
      );
    return { text, fields: parsed.get(text), directory: dirname(resolve(file)) };
  });
  const find = (kind: "context" | "cluster" | "user", wanted: unknown): Entry | undefined =>
    documents.flatMap(({ fields, directory }) =>
      listOf(fields?.[`${kind}s`])
        .filter((each) => mapOf(each)["name"] === wanted)
        .map((each) => ({ fields: mapOf(mapOf(each)[kind]), directory })),
    )[0];
  const context = find("context", name ?? documents.map(({ fields }) => fields?.["current-context"]).find(Boolean));
  const [cluster, user] = [find("cluster", context?.fields["cluster"]), find("user", context?.fields["user"])];
  const isBehindProxy = attempt(() => usesProxy(cluster?.fields ?? {})) ?? true;
  const isWhole = context !== undefined && documents.every(({ fields }) => fields !== undefined);
  const endpoint = isWhole && cluster && !isBehindProxy ? attempt(() => endpointOf(cluster, user)) : undefined;
  const namespace = textOf(context?.fields["namespace"]) ?? "default";
  // The program has a temporary copy for each of its reads.
  const settings = endpoint ?? [
    name,
    documents.map(({ text, directory }) => [text, pathField.test(text) && directory]),
  ];
  return { namespace, endpoint, isBehindProxy, key: JSON.stringify([namespace, settings]) };
}

const textOf = (value: unknown): string | undefined => (typeof value === "string" && value !== "" ? value : undefined);

function usesProxy(cluster: Fields): boolean {
  const server = textOf(cluster["server"]);
  if (server === undefined) return false;
  const url = new URL(server);
  const isSocks = proxySetting(url.protocol)?.value.startsWith("socks") === true;
  return "proxy-url" in cluster || isSocks || proxyFor(url) !== undefined;
}

/** Tools write out fields with their default. */
const hasOnly = (fields: Fields, known: readonly string[]): boolean =>
  Object.entries(fields).every(([key, value]) => known.includes(key) || value === false || value === null);

function pemOf({ fields, directory }: Entry, key: string): string | undefined {
  const [data, file] = [textOf(fields[`${key}-data`]), textOf(fields[key])];
  const pem = data === undefined ? file && readFileSync(resolve(directory, file), "utf8") : atob(data);
  if (pem?.includes("-----BEGIN ") === false) throw new Error(`${key} is not in PEM`);
  return pem;
}

function endpointOf(cluster: Entry, user: Entry = { fields: {}, directory: "" }): Endpoint | undefined {
  const exec = mapOf(user.fields["exec"]);
  if (!hasOnly(cluster.fields, served.cluster) || !hasOnly(user.fields, served.user) || !hasOnly(exec, served.exec))
    return undefined;
  const url = new URL(String(cluster.fields["server"]));
  const ca = pemOf(cluster, "certificate-authority");
  const token = textOf(user.fields["token"]);
  const credential = { token, cert: pemOf(user, "client-certificate"), key: pemOf(user, "client-key") };
  const command = textOf(exec["command"]);
  const logins = [token ?? credential.cert, command].filter((each) => each !== undefined).length;
  // Only kubectl trusts the CAs of the system as its users expect, and knows which of two credentials counts.
  const isServed =
    url.protocol === "https:" ? ca !== undefined && logins === 1 : url.protocol === "http:" && logins === 0;
  if (!isServed || url.username !== "" || url.search !== "") return undefined;
  const path = command !== undefined && /[/\\]/.test(command) ? resolve(user.directory, command) : command;
  const plugin = path === undefined ? undefined : ({ ...exec, command: path } as unknown as LoginPlugin);
  const serverName = textOf(cluster.fields["tls-server-name"]);
  return { server: url.href.replace(/\/$/, ""), serverName, ca, credential, plugin };
}
