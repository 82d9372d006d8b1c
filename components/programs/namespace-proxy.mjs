// Runs beside Traefik, which chooses its namespaces only at its start, and never becomes ready if one of them denies it access. So Traefik asks
// this proxy for the objects of all namespaces, and gets those of the namespaces that it serves at the time. The proxy uses Traefik's own token.
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { PassThrough, pipeline } from "node:stream";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const resources = [
  { apiVersion: "networking.k8s.io/v1", kind: "Ingress", plural: "ingresses" },
  { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", plural: "endpointslices" },
  { apiVersion: "v1", kind: "Service", plural: "services" },
  { apiVersion: "v1", kind: "Secret", plural: "secrets" },
  { apiVersion: "v1", kind: "ConfigMap", plural: "configmaps", isOwnOnly: true },
];
const pathOf = ({ apiVersion, plural }, namespace) =>
  `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${namespace ? `/namespaces/${namespace}` : ""}/${plural}`;

const watchSeconds = 300;
/** An API server that has just started denies requests until it has read the roles, so the first denials remove no route. */
const toleratedDenials = 6;

/** Sends a request to the API server. Without TCP keepalive, a watch would not notice that its server has lost power. */
function send({ api }, path, options, onResponse) {
  const request = (api.startsWith("https:") ? https : http).request(api, { ...options, path }, onResponse);
  return request
    .on("socket", (socket) => socket.setKeepAlive(true, 15_000))
    .on("timeout", () => request.destroy(new Error("the API server does not answer")));
}

async function get(settings, path, query, signal) {
  const options = { headers: { authorization: `Bearer ${settings.token()}` }, signal, timeout: 15_000 };
  const response = await new Promise((resolve, reject) =>
    send(settings, `${path}?${new URLSearchParams(query)}`, options, resolve)
      .on("error", reject)
      .end(),
  );
  if (response.statusCode === 200) return response.setEncoding("utf8");
  response.resume();
  throw Object.assign(new Error(`status ${response.statusCode}`), { isDenied: response.statusCode === 403 });
}

async function* eventsOf(response) {
  let rest = "";
  for await (const chunk of response.setTimeout((watchSeconds + 30) * 1000)) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop();
    for (const line of lines) yield JSON.parse(line);
  }
}

/** Lists and then watches one collection, and reports each change once. While the API server is away, its objects stay as they are. */
class Collection {
  /** The metadata of the reported objects, by name. */
  #known = new Map();
  #stopped = new AbortController();

  constructor(settings, source, report) {
    Object.assign(this, source, { settings, report });
    /** Resolves after the first list. That of a tenant may fail, as nothing must wait for a tenant. */
    this.listed = new Promise((resolve) => void this.#run(resolve));
  }

  /** Reports all objects as deleted, and stops. */
  close() {
    this.#deleteExcept(new Set());
    this.#stopped.abort();
  }

  async #run(onListed) {
    let [failures, denials] = [0, 0];
    while (!this.#stopped.signal.aborted) {
      try {
        const version = await this.#list();
        onListed();
        failures = denials = 0;
        await this.#watch(version);
      } catch (error) {
        if (this.isTenant) onListed();
        if (this.#stopped.signal.aborted) return;
        // The message of a syntax error quotes the response, which may hold a Secret.
        const reason = error instanceof SyntaxError ? "invalid JSON" : error.message;
        if (failures++ === 0) this.settings.log(`cannot read ${this.path}, and will keep trying: ${reason}`);
        if (this.isTenant && error.isDenied && ++denials > toleratedDenials) this.#deleteExcept(new Set());
      }
      await sleep(this.settings.retryMillis * Math.min(1 + failures, denials > 0 ? 30 : 3));
    }
  }

  #get(query) {
    return get(this.settings, this.path, { labelSelector: this.selector, ...query }, this.#stopped.signal);
  }

  async #list() {
    const names = new Set();
    for (let next = ""; ;) {
      const { items, metadata } = await json(await this.#get({ limit: 100, continue: next }));
      for (const item of items) {
        names.add(item.metadata.name);
        this.#change(item);
      }
      next = metadata.continue;
      if (next) continue;
      this.#deleteExcept(names);
      return metadata.resourceVersion;
    }
  }

  /** Returns when a new list is needed. */
  async #watch(resourceVersion) {
    for (;;) {
      const query = { watch: true, allowWatchBookmarks: true, timeoutSeconds: watchSeconds, resourceVersion };
      for await (const { type, object } of eventsOf(await this.#get(query))) {
        if (type === "ERROR") return;
        ({ resourceVersion } = object.metadata);
        if (type === "DELETED") this.#delete(object.metadata);
        else if (type !== "BOOKMARK") this.#change(object);
      }
      if (resourceVersion === query.resourceVersion) await sleep(this.settings.retryMillis);
    }
  }

  #change(object) {
    const { name, namespace, resourceVersion } = object.metadata;
    const before = this.#known.get(name);
    if (this.#stopped.signal.aborted || (before && before.resourceVersion === resourceVersion)) return;
    this.#known.set(name, { name, namespace, resourceVersion });
    this.report(before ? "MODIFIED" : "ADDED", object);
  }

  #delete(metadata) {
    if (this.#known.delete(metadata.name)) this.report("DELETED", { metadata });
  }

  #deleteExcept(names) {
    for (const [name, metadata] of this.#known) if (!names.has(name)) this.#delete(metadata);
  }
}

/** Reports the objects of one resource in the owner's namespaces, and in those of the tenants as they come and go. */
function inAllNamespaces(settings, resource, selector, report) {
  const open = (namespace, isTenant) =>
    new Collection(settings, { path: pathOf(resource, namespace), selector, isTenant }, report);
  const own = settings.namespaces.map((namespace) => open(namespace, false));
  const tenants = new Map();
  const onNamespace = (type, { metadata: { name } }) => {
    if (type === "ADDED" && !settings.namespaces.includes(name)) tenants.set(name, open(name, true));
    if (type !== "DELETED") return;
    tenants.get(name)?.close();
    tenants.delete(name);
  };
  if (!resource.isOwnOnly)
    own.push(new Collection(settings, { path: "/api/v1/namespaces", selector: settings.selector }, onNamespace));
  const listed = (collections) => Promise.all([...collections].map((collection) => collection.listed));
  return {
    listed: listed(own).then(() => listed(tenants.values())),
    close: () => own.forEach((collection) => collection.close()),
  };
}

const answer = (response, code, body) =>
  response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
const refuse = (response, code, reason) =>
  answer(response, code, { apiVersion: "v1", kind: "Status", status: "Failure", code, reason, message: reason });

/** Answers a list, and keeps all later changes for the watch that follows it. */
function serveList(settings, resource, selector, response) {
  const { apiVersion, kind } = resource;
  const [resourceVersion, events] = [randomUUID(), new PassThrough()];
  let items = new Map();
  const { listed, close } = inAllNamespaces(settings, resource, selector, (type, object) => {
    const key = `${object.metadata.namespace}/${object.metadata.name}`;
    if (events.destroyed) return;
    if (items === undefined) events.write(`${JSON.stringify({ type, object: { ...object, apiVersion, kind } })}\n`);
    else if (type === "DELETED") items.delete(key);
    else items.set(key, object);
  });
  void listed.then(() => {
    const list = { apiVersion, kind: `${kind}List`, metadata: { resourceVersion }, items: [...items.values()] };
    items = undefined;
    answer(response, 200, list);
  });
  return { resourceVersion, events: events.on("close", close) };
}

/** Passes on any other request, with the caller's own credentials. */
function forward(settings, request, response) {
  const headers = { ...request.headers, host: new URL(settings.api).host };
  const timeout = 3 * watchSeconds * 1000;
  const upstream = send(settings, request.url, { method: request.method, headers, timeout }, (reply) => {
    response.writeHead(reply.statusCode, reply.headers).flushHeaders();
    pipeline(reply, response, () => {});
  });
  request.pipe(upstream.on("error", () => response.destroy()));
  response.on("close", () => upstream.destroy());
}

export function createProxy(settings) {
  /** The last list of each resource. Traefik has one informer for each. */
  const lists = new Map();
  let tokens = [];
  const server = http.createServer((request, response) => {
    // An Ingress can make Traefik request any address, including this one. Traefik keeps using a renewed token for a minute.
    tokens = [...new Set([`Bearer ${settings.token()}`, ...tokens])].slice(0, 2);
    if (!tokens.includes(request.headers.authorization)) return refuse(response, 401, "Unauthorized");
    const { pathname, searchParams: query } = new URL(request.url, "http://localhost");
    const resource = resources.find((item) => pathOf(item) === pathname);
    if (resource === undefined) return forward(settings, request, response);
    const list = lists.get(resource);
    if (!query.has("watch")) {
      list?.events.destroy();
      return lists.set(resource, serveList(settings, resource, query.get("labelSelector") ?? "", response));
    }
    // After either refusal, the client sends a list.
    if (query.has("sendInitialEvents")) return refuse(response, 400, "BadRequest");
    if (query.get("resourceVersion") !== list?.resourceVersion || list.events.destroyed)
      return refuse(response, 410, "Expired");
    response.writeHead(200, { "content-type": "application/json" }).flushHeaders();
    return pipeline(list.events, response, () => {});
  });
  return server.on("close", () => lists.forEach(({ events }) => events.destroy()));
}

if (import.meta.main) {
  const {
    KUBERNETES_SERVICE_HOST: host = "",
    KUBERNETES_SERVICE_PORT_HTTPS: port,
    NAMESPACES,
    SELECTOR,
    PORT,
  } = process.env;
  // The first process of a container ignores signals without a handler.
  process.on("SIGTERM", () => process.exit());
  // An exit would make the pod unready, although Traefik still serves its routes.
  process.on("uncaughtException", (error) => console.error(error.stack));
  createProxy({
    api: `https://${host.includes(":") ? `[${host}]` : host}:${port}`,
    token: () => readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8").trim(),
    namespaces: NAMESPACES.split(","),
    selector: SELECTOR,
    retryMillis: 1000,
    log: console.log,
  }).listen(Number(PORT), "127.0.0.1");
}
