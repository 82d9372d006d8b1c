import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, request, type Server as HttpServer, type RequestOptions } from "node:http";
import type { AddressInfo, Server } from "node:net";
import { join } from "node:path";
import { afterAll } from "vitest";
import { IngressController, type IngressControllerArgs } from "../../../components/platform/ingress-controller.ts";
import { Ingresses, type IngressesArgs } from "../../../components/workload/ingresses.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { freePort } from "../../support/free-port.ts";
import { record } from "../../support/recorder.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

export const namespace = "shop";

const started: (Server | ChildProcess)[] = [];

afterAll(() => {
  for (const one of started) {
    // After SIGTERM it would keep serving for a while.
    if ("kill" in one) one.kill("SIGKILL");
    else {
      one.close();
      if ("closeAllConnections" in one) (one as HttpServer).closeAllConnections();
    }
  }
});

/** Makes a server listen on a loopback address until the file's tests end. */
export async function listen(server: Server, address = "127.0.0.1"): Promise<number> {
  started.push(server);
  server.listen(0, address);
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

type Item = Readonly<Record<string, unknown>>;
const placeOf = ({ metadata }: Item) => (metadata as { readonly namespace?: string } | undefined)?.namespace;

/** A minimal API server for an ingress controller: lists that never change. */
function apiServer(
  lists: Readonly<Record<string, readonly Item[]>>,
  listsAfter: Promise<unknown> = Promise.resolve(),
): Promise<number> {
  return listen(
    createServer(({ url = "", method }, answer) => {
      const { pathname, searchParams } = new URL(url, "http://localhost");
      answer.setHeader("content-type", "application/json");
      // Nothing changes, so a watch has no events.
      if (searchParams.has("watch")) return void answer.flushHeaders();
      const place = /\/namespaces\/([^/]+)\//.exec(pathname)?.[1];
      const all = method === "GET" ? (lists[pathname.split("/").at(-1) ?? ""] ?? []) : [];
      const items = place === undefined ? all : all.filter((item) => placeOf(item) === place);
      void listsAfter.then(() => answer.end(JSON.stringify({ metadata: { resourceVersion: "1" }, items })));
    }),
  );
}

interface Container {
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly resources: { readonly limits: Readonly<Record<string, string>> };
}

export interface Running {
  readonly httpPort: number;
  readonly httpsPort: number;
  /** Port of its metrics. */
  readonly adminPort: number;
  readonly pid: number;
  /** Its container in the pod. */
  readonly container: Container;
}

/** Services behind a controller. */
interface Served {
  readonly services: IngressesArgs["services"];
  /** Ports of the pods of each service: the first at 127.0.0.1, the next at 127.0.0.2, and so on. */
  readonly pods: Readonly<Record<string, readonly number[]>>;
  /** A Service's ports, if they need more than a number. */
  readonly ports?: Readonly<Record<string, readonly { readonly name?: unknown }[]>>;
  /** Objects that others create, keyed by the kind's plural name. */
  readonly others?: Readonly<Record<string, readonly Item[]>>;
  /** Arguments in addition to those of its pod. */
  readonly flags?: readonly string[];
  readonly settings?: Partial<IngressControllerArgs>;
  /** The API server holds back its lists until then. */
  readonly listsAfter?: Promise<unknown>;
  /** @default the compiled one */
  readonly program?: string;
}

/**
 * Starts the stack's Traefik with its pod's arguments and variables, in front of the objects that the stack creates for its services.
 */
export async function startTraefik(served: Served): Promise<Running> {
  const { services, pods, ports = {}, others = {}, flags = [] } = served;
  const expose = { httpPort: await freePort(), httpsPort: await freePort() };
  const gatewayApi = Object.values(services).some(({ ingress }) => ingress?.api === "HTTPRoute");
  const created = await record(() => {
    const controller = new IngressController("controller", {
      namespace: "door",
      served: { apps: namespace },
      image: "traefik",
      expose,
      gatewayApi,
      ...served.settings,
    });
    new Ingresses("ingress", { namespace, services, gateway: { name: "quorum" }, expose, controller });
  });
  const items = (type: string) => created.ofType(type).map(({ inputs }) => ({ ...inputs }));
  const names = Object.keys(pods);
  const lists = {
    ...others,
    namespaces: [{ metadata: { name: namespace } }],
    ingressclasses: items(":IngressClass"),
    ingresses: [...items(":Ingress"), ...(others["ingresses"] ?? [])],
    gatewayclasses: items(":GatewayClass"),
    gateways: items(":Gateway").filter(({ kind }) => kind === "Gateway"),
    httproutes: [...items(":HTTPRoute"), ...(others["httproutes"] ?? [])],
    services: [
      // Its own Service, whose address it writes into the status of the objects that it serves.
      {
        metadata: { name: "traefik", namespace: "door" },
        status: { loadBalancer: { ingress: [{ ip: "192.0.2.80" }] } },
      },
      ...names.map((name) => ({
        metadata: { name, namespace },
        spec: { clusterIP: "192.0.2.1", ports: ports[name] ?? [{ name: "http", port: 80, protocol: "TCP" }] },
      })),
    ],
    endpointslices: names.flatMap((name) => {
      const slice = (index: number) => ({
        metadata: { name: `${name}-${index}`, namespace, labels: { "kubernetes.io/service-name": name } },
        addressType: "IPv4",
      });
      const ofPods = (pods[name] ?? []).map((port, index) => ({
        ...slice(index),
        endpoints: [{ addresses: [`127.0.0.${index + 1}`], conditions: { ready: true } }],
        ports: [{ name: ports[name]?.[0]?.name ?? "http", port, protocol: "TCP" }],
      }));
      // As in a cluster, a Service without pods has an empty one.
      return ofPods.length > 0 ? ofPods : [slice(0)];
    }),
  };
  const api = await apiServer(lists, served.listsAfter);
  const configFile = () => {
    const file = join(temporaryDirectory(), "config.yaml");
    writeFileSync(file, (created.get("controller-config").inputs["data"] as { "config.yaml": string })["config.yaml"]);
    return file;
  };
  const { spec } = created.get("controller-deployment").inputs as {
    readonly spec: { readonly template: { readonly spec: { readonly containers: [Container] } } };
  };
  const [container] = spec.template.spec.containers;
  const adminPort = await freePort();
  // As in its pod, but only on loopback, and with another health check port, as its own might be in use here.
  const args = container.args
    .map((arg) => arg.replace(/(?<=^--entryPoints\.traefik\.address=:)\d+/, String(adminPort)))
    .map((arg) => arg.replace(/(?<=^--providers\.file\.filename=).+/, configFile))
    .map((arg) => arg.replace("address=:", "address=127.0.0.1:"));
  const providers = ["kubernetesIngressNGINX", ...(gatewayApi ? ["kubernetesGateway"] : [])];
  const endpoints = providers.map((provider) => `--providers.${provider}.endpoint=http://127.0.0.1:${api}`);
  const env = Object.fromEntries(container.env.map(({ name, value }) => [name, value]));
  const child = spawn(served.program ?? binaryPath("traefik", "traefik"), [...args, ...endpoints, ...flags], {
    stdio: "ignore",
    env: { ...env, KUBE_FEATURE_WatchListClient: "false" },
  });
  started.push(child);
  return { ...expose, adminPort, container, pid: child.pid ?? 0 };
}

/** An HTTP response. */
export interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly body: string;
}

/** Requests a path of a hostname from a local server. */
export function ask(
  port: number,
  host: string,
  path: string,
  more: RequestOptions = {},
  body?: Buffer,
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const headers = { ...more.headers, host };
    const sent = request({ host: "127.0.0.1", port, path, agent: false, ...more, headers });
    sent.on("error", reject).on("response", (answer) => {
      let text = "";
      answer.on("data", (part: Buffer) => (text += part.toString()));
      answer.on("end", () => resolve({ status: answer.statusCode ?? 0, headers: answer.headers, body: text }));
    });
    sent.end(body);
  });
}

/** The body of a successful response, or else its status code. */
export async function fetchText(port: number, host: string, path: string): Promise<string> {
  const { status, body } = await ask(port, host, path);
  return status === 200 ? body : String(status);
}
