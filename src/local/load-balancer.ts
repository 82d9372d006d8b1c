// The local cluster's load balancer: forwards each port of a Service of type LoadBalancer from loopback to the Service's node port on the
// hosts, and updates the Service's status. Runs as a separate process:
//   node src/local/load-balancer.ts KUBECONFIG ADDRESS...
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { parseJson, parseYaml } from "../plan/util/index.ts";

interface Service {
  readonly metadata: { readonly namespace: string; readonly name: string; readonly creationTimestamp: string };
  readonly spec: {
    readonly type: string;
    readonly ports: readonly { readonly port: number; readonly nodePort?: number; readonly protocol?: string }[];
  };
  readonly status?: { readonly loadBalancer?: { readonly ingress?: readonly { readonly ip?: string }[] } };
}

interface Kubeconfig {
  readonly clusters: readonly {
    readonly cluster: { readonly server: string; readonly "certificate-authority-data": string };
  }[];
  readonly users: readonly {
    readonly user: { readonly "client-certificate-data": string; readonly "client-key-data": string };
  }[];
}

const [kubeconfigFile = "", ...addresses] = process.argv.slice(2);
const loopback = "127.0.0.1";

/** A request to the API server. The kubeconfig is read each time, since a new cluster writes a new one. */
function call<T>(method: string, path: string, body?: unknown): Promise<T> {
  const config = parseYaml(readFileSync(kubeconfigFile, "utf8"), kubeconfigFile) as Kubeconfig;
  const cluster = config.clusters[0]?.cluster;
  const user = config.users[0]?.user;
  if (cluster === undefined || user === undefined) throw new Error(`${kubeconfigFile} has no cluster or no user`);
  const decode = (text: string) => Buffer.from(text, "base64");
  return new Promise((resolve, reject) => {
    const sent = request(
      new URL(path, cluster.server),
      {
        method,
        timeout: 5000,
        ca: decode(cluster["certificate-authority-data"]),
        cert: decode(user["client-certificate-data"]),
        key: decode(user["client-key-data"]),
        headers: body === undefined ? {} : { "content-type": "application/merge-patch+json" },
      },
      (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
        response.on("end", () =>
          response.statusCode === 200
            ? resolve(parseJson(text, "the API server's answer") as T)
            : reject(new Error(`${method} ${path}: ${response.statusCode} ${text.slice(0, 200)}`)),
        );
      },
    );
    sent.on("timeout", () => sent.destroy(new Error(`${method} ${path}: no response in 5 s`)));
    sent.on("error", reject);
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

interface Listener {
  readonly server: Server;
  nodePort: number;
}
const listeners = new Map<number, Listener>();

/** Timeout for a host before the next is tried; the last host gets as long as clients wait. */
const timeouts = { withOthers: 3000, last: 30_000 };
/** Number of passes over all hosts, and the delay between them: a pod that is being replaced is briefly unavailable. */
const rounds = { most: 10, milliseconds: 300 };

function connected(host: string, port: number, timeout: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, allowHalfOpen: true, timeout });
    socket.once("timeout", () => socket.destroy(new Error("timeout")));
    socket.once("error", reject);
    socket.once("connect", () => {
      socket.setTimeout(0);
      socket.off("error", reject);
      resolve(socket);
    });
  });
}

/**
 * Connects to a node port, trying the hosts in turn from a random one. @returns undefined if no host accepts, or the
 * client has disconnected
 */
async function reach(listener: Listener, client: Socket): Promise<Socket | undefined> {
  const first = Math.floor(Math.random() * addresses.length);
  let problem = "";
  for (let round = 0; round < rounds.most; round++) {
    if (round > 0) await pause(rounds.milliseconds);
    for (const index of addresses.keys()) {
      if (client.destroyed) return undefined;
      const host = addresses[(first + index) % addresses.length] ?? "";
      const timeout = index === addresses.length - 1 ? timeouts.last : timeouts.withOthers;
      try {
        return await connected(host, listener.nodePort, timeout);
      } catch (error) {
        problem = (error as Error).message;
      }
    }
  }
  console.error(`node port ${listener.nodePort}: no host responds (${problem})`);
  return undefined;
}

async function forward(client: Socket, listener: Listener): Promise<void> {
  client.on("error", () => undefined);
  const upstream = await reach(listener, client);
  if (upstream === undefined) return void client.destroy();
  for (const [from, to] of [
    [client, upstream],
    [upstream, client],
  ] as const) {
    from.pipe(to);
    from.on("error", () => to.destroy());
    from.on("close", () => to.destroy());
  }
  if (client.destroyed) upstream.destroy();
}

function listen(port: number, nodePort: number): void {
  const listener: Listener = {
    nodePort,
    server: createServer({ allowHalfOpen: true }, (client) => void forward(client, listener)),
  };
  listener.server.on("error", (error) => {
    console.error(`port ${port}: ${error.message}`);
    listeners.delete(port);
  });
  // A page opens hundreds of connections at once, and a full backlog delays them by seconds.
  listener.server.listen({ port, host: loopback, backlog: 4096 }, () =>
    console.log(`port ${port}: forwarded to node port ${nodePort} of ${addresses.join(", ")}`),
  );
  listeners.set(port, listener);
}

async function reconcile(): Promise<void> {
  const { items } = await call<{ items: Service[] }>("GET", "/api/v1/services");
  const desired = new Map<number, number>();
  // The oldest Service keeps a port that several request.
  items.sort((a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp));
  for (const service of items) {
    if (service.spec.type !== "LoadBalancer") continue;
    let served = true;
    for (const { port, nodePort, protocol } of service.spec.ports) {
      if (nodePort === undefined || (protocol ?? "TCP") !== "TCP" || desired.has(port)) {
        served = false;
        continue;
      }
      desired.set(port, nodePort);
      const known = listeners.get(port);
      if (known === undefined) listen(port, nodePort);
      else known.nodePort = nodePort;
      // Another process may have the port.
      served &&= known?.server.listening === true;
    }
    if (served && service.status?.loadBalancer?.ingress?.[0]?.ip !== loopback) {
      const path = `/api/v1/namespaces/${service.metadata.namespace}/services/${service.metadata.name}/status`;
      await call("PATCH", path, { status: { loadBalancer: { ingress: [{ ip: loopback }] } } });
    }
  }
  for (const [port, { server }] of listeners) {
    if (desired.has(port)) continue;
    server.close();
    listeners.delete(port);
    console.log(`port ${port}: closed, as its Service was deleted`);
  }
}

let lastProblem = "";
for (;;) {
  try {
    await reconcile();
    lastProblem = "";
  } catch (error) {
    const problem = error instanceof Error ? error.message : String(error);
    if (problem !== lastProblem) console.error(problem);
    lastProblem = problem;
  }
  await pause(1000);
}
