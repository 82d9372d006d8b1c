import type { KubeObject } from "../../src/engine/runtime/objects.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- objects have no types of their own here */

/** Percentages of the requests, by `version:container port`. Requests that reach no pod are missing. */
export type Reached = Record<string, number>;

const nginx = "nginx.ingress.kubernetes.io";

function mix(parts: readonly (readonly [weight: number, Reached])[]): Reached {
  const total = parts.reduce((sum, [weight]) => sum + weight, 0);
  const all: Reached = {};
  for (const [weight, reached] of parts.filter(([share]) => share > 0))
    for (const [key, percent] of Object.entries(reached)) all[key] = (all[key] ?? 0) + (percent * weight) / total;
  return all;
}

/** Where kube-proxy, Istio 1.31 and ingress controllers send requests for the service web, by their rules for the rendered objects. */
export class TrafficModel {
  readonly #objects: readonly any[];

  constructor(objects: readonly KubeObject[]) {
    this.#objects = objects.filter(({ metadata }) => metadata.namespace === "apps");
  }

  all(kind: string): any[] {
    return this.#objects.filter((object) => object.kind === kind);
  }

  get(kind: string, name: string): any {
    return this.all(kind).find(({ metadata }) => metadata.name === name);
  }

  /** A client without a proxy. @param labels of a subset */
  direct(name: string, port: number, transport = "TCP", labels: object = {}): Reached {
    const { selector = {}, ports = [] } = this.get("Service", name)?.spec ?? {};
    const target = ports.find((item: any) => item.port === port && item.protocol === transport)?.targetPort;
    const wanted = Object.entries({ ...selector, ...labels });
    const selected = this.all("Deployment").filter(
      ({ spec }) =>
        target !== undefined && wanted.every(([key, value]) => spec.template.metadata.labels[key] === value),
    );
    return mix(
      selected.map(({ spec: { replicas, template } }) => {
        const named = template.spec.containers[0].ports.find((item: any) => item.name === target);
        return [replicas, { [`${template.metadata.labels.version ?? "only"}:${named?.containerPort ?? target}`]: 100 }];
      }),
    );
  }

  /** The protocol of a port for a client's proxy. */
  #protocol(port: number): string {
    const { name, appProtocol = name } = this.get("Service", "web").spec.ports.find(
      (item: any) => item.port === port && item.protocol === "TCP",
    );
    if (/^(kubernetes.io\/h2c|(http|http2|grpc)(-.*)?)$/.test(appProtocol)) return "http";
    return /^(https|tls)(-|$)/.test(appProtocol) ? "tls" : /^(tcp|redis)(-|$)/.test(appProtocol) ? "tcp" : "sniffed";
  }

  #destinations(routes: readonly any[], dialled: number): Reached {
    return mix(
      routes.map(({ destination: { host, subset, port }, weight = 100 }) => {
        const [name] = host.split(".");
        const subsets = this.#rulesOf(host).flatMap((rule) => rule.subsets ?? []);
        const labels = subset === undefined ? {} : subsets.find((item) => item.name === subset)?.labels;
        // A proxy passes requests for a headless Service on to the address that the client has chosen.
        const applied = this.get("Service", name)?.spec.clusterIP === "None" ? {} : labels;
        return [weight, labels === undefined ? {} : this.direct(name, port?.number ?? dialled, "TCP", applied)];
      }),
    );
  }

  #rulesOf(host: string): any[] {
    return this.all("DestinationRule").flatMap(({ spec }) => (spec.host === host ? spec : []));
  }

  #backends({ backendRefs }: any): Reached {
    return mix(backendRefs.map(({ name, port, weight = 1 }: any) => [weight, this.direct(name, port)]));
  }

  /** A client with a proxy, whose request has no header that a rule matches. */
  meshed(port: number, isHttp: boolean, from = "."): { reached: Reached; timeout?: string; idle: string[] } {
    const protocol = this.#protocol(port);
    const isParsed = protocol === "http" || (protocol === "sniffed" && isHttp);
    const routes = this.all("VirtualService").find(({ spec }) => spec.gateways === undefined)?.spec;
    const rules = routes?.exportTo.includes(from) && protocol !== "tls" ? routes[isParsed ? "http" : "tcp"] : [];
    const rule = rules?.find(({ match = [{}] }: any) =>
      match.some(({ port: only = port, headers }: any) => only === port && headers === undefined),
    );
    const hosts: string[] = rule?.route.map((item: any) => item.destination.host) ?? ["web.apps.svc.cluster.local"];
    const idle = hosts.map((host) => {
      const pool = this.#rulesOf(host).find(({ trafficPolicy }) => trafficPolicy)?.trafficPolicy.connectionPool;
      return pool?.[isParsed ? "http" : "tcp"]?.idleTimeout ?? "3600s";
    });
    if (rule !== undefined) return { reached: this.#destinations(rule.route, port), timeout: rule.timeout, idle };
    const route = this.all("HTTPRoute").find(({ spec }) => isParsed && spec.parentRefs[0].port === port);
    const last = route?.spec.rules.at(-1);
    return { reached: last ? this.#backends(last) : this.direct("web", port), timeout: last?.timeouts?.request, idle };
  }

  /** A visitor of the hostname. @param knowsCanaries whether the controller supports the annotations of ingress-nginx */
  visitor(knowsCanaries: boolean): Reached {
    const edge = this.all("VirtualService").find(({ spec }) => spec.gateways !== undefined);
    if (edge !== undefined) return this.#destinations(edge.spec.http.at(-1).route, 80);
    const route = this.get("HTTPRoute", "web");
    if (route !== undefined) return this.#backends(route.spec.rules[0]);
    const backends = this.all("Ingress").map(({ metadata: { annotations }, spec }) => {
      const { name, port } = spec.rules[0].http.paths[0].backend.service;
      const isCanary = knowsCanaries && annotations[`${nginx}/canary`] === "true";
      return { isCanary, weight: Number(annotations[`${nginx}/canary-weight`]), to: this.direct(name, port.number) };
    });
    const [main, ...conflicting] = backends.filter(({ isCanary }) => !isCanary);
    if (main === undefined || conflicting.length > 0) return {};
    // A canary without pods is ignored.
    const canary = backends.find(({ isCanary, to }) => isCanary && Object.keys(to).length > 0);
    return canary === undefined
      ? main.to
      : mix([
          [100 - canary.weight, main.to],
          [canary.weight, canary.to],
        ]);
  }

  /** Whether the service's own proxy lets the service `client` send a request. At a TCP port, it ignores rules with fields of HTTP. */
  allows(port: number, method: string): boolean {
    const listener = this.get("Sidecar", "web").spec.ingress.find((item: any) => item.port.number === port);
    const isParsed = /^(HTTP|GRPC)/.test(listener.port.protocol);
    return this.get("AuthorizationPolicy", "web").spec.rules.some(
      ({ from, to: [{ operation }] }: any) =>
        JSON.stringify(from).includes("/sa/client") &&
        operation.ports.includes(String(port)) &&
        (operation.methods === undefined || (isParsed && operation.methods.includes(method))),
    );
  }

  /** After how many idle seconds the service's own proxies close a TCP connection. */
  serverIdle(): number[] {
    return this.all("Deployment")
      .filter(({ metadata }) => metadata.labels.app === "web")
      .map(({ spec }) => JSON.parse(spec.template.metadata.annotations?.["proxy.istio.io/config"] ?? "{}"))
      .map(({ proxyMetadata }) => Number.parseInt(proxyMetadata?.ISTIO_META_IDLE_TIMEOUT ?? "3600s"));
  }
}
