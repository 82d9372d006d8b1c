import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect, createServer as createHttp2Server, type ServerHttp2Stream } from "node:http2";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { keptProxySeries } from "../../../src/plan/mesh/proxy-series.ts";
import { rootPolicies } from "../../../src/plan/mesh/root-policies.ts";
import { freePort } from "../../support/free-port.ts";
import { envoy } from "../../support/real-envoy.ts";
import { ask, listen } from "../support/real-traefik.ts";
import { hangMillis } from "../../support/hang-timeout.ts";

const callee = "outbound|80||pricing.apps.svc.cluster.local";
const extension = (name: string, type: string, more: object = {}) => ({
  name,
  typed_config: { "@type": `type.googleapis.com/envoy.${type}`, ...more },
});

/** The stack's filter for the requests that a mesh proxy logs. */
function expression(): string {
  const telemetry = rootPolicies({ accessLogs: "errors", samplingPercent: 1 }, false).find(
    ({ kind }) => kind === "Telemetry",
  );
  const { accessLogging } = telemetry?.spec as { accessLogging: [{ filter: { expression: string } }] };
  return accessLogging[0].filter.expression;
}

interface Ports {
  readonly listen: number;
  readonly admin: number;
  readonly http: number;
  readonly grpc: number;
}

/** A proxy with the filters, tags and retained series that Istio configures, as far as these tests need them. */
function configOf(ports: Ports): object {
  const address = (port: number) => ({ socket_address: { address: "127.0.0.1", port_value: port } });
  const cluster = (name: string, port: number, more: object = {}) => ({
    name,
    alt_stat_name: `${name};`,
    type: "STATIC",
    load_assignment: { cluster_name: name, endpoints: [{ lb_endpoints: [{ endpoint: { address: address(port) } }] }] },
    ...more,
  });
  const http2 = "extensions.upstreams.http.v3.HttpProtocolOptions";
  const log = {
    filter: {
      extension_filter: extension("cel", "extensions.access_loggers.filters.cel.v3.ExpressionFilter", {
        expression: expression(),
      }),
    },
    ...extension("stdout", "extensions.access_loggers.stream.v3.StdoutAccessLog", {
      log_format: { text_format_source: { inline_string: "line %REQ(:PATH)%\n" } },
    }),
  };
  const route = (prefix: string, name: string) => ({ match: { prefix }, route: { cluster: name, timeout: "0s" } });
  const manager = extension("http", "extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", {
    stat_prefix: "outbound",
    access_log: [log],
    http_filters: [
      extension("envoy.filters.http.grpc_stats", "extensions.filters.http.grpc_stats.v3.FilterConfig", {
        emit_filter_state: true,
        stats_for_all_methods: false,
      }),
      extension("envoy.filters.http.router", "extensions.filters.http.router.v3.Router"),
    ],
    route_config: {
      virtual_hosts: [
        { name: "all", domains: ["*"], routes: [route("/shop.", callee), route("/", "outbound|80||web")] },
      ],
    },
  });
  return {
    admin: { address: address(ports.admin) },
    stats_config: {
      use_all_default_tags: false,
      stats_tags: [{ tag_name: "cluster_name", regex: "^cluster(\\.(.+);)" }],
      stats_matcher: {
        inclusion_list: { patterns: keptProxySeries.inclusionRegexps.map((regex) => ({ safe_regex: { regex } })) },
      },
    },
    static_resources: {
      listeners: [{ name: "edge", address: address(ports.listen), filter_chains: [{ filters: [manager] }] }],
      clusters: [
        cluster("outbound|80||web", ports.http),
        cluster(callee, ports.grpc, {
          typed_extension_protocol_options: {
            [`envoy.${http2}`]: {
              "@type": `type.googleapis.com/envoy.${http2}`,
              explicit_http_config: { http2_protocol_options: {} },
            },
          },
        }),
      ],
    },
  };
}

describe("a mesh proxy", () => {
  let [port, admin, written] = [0, 0, ""];
  let hasArrived = false;
  let proxy: ChildProcess | undefined;
  afterAll(() => void proxy?.kill());

  beforeAll(async () => {
    const grpc = createHttp2Server();
    grpc.on("stream", (stream: ServerHttp2Stream) =>
      stream.respond({ ":status": 200, "content-type": "application/grpc", "grpc-status": "14" }, { endStream: true }),
    );
    const web = createServer(({ url }, answer) => {
      if (url === "/left") return void (hasArrived = true);
      answer.statusCode = url === "/fails" ? 500 : 200;
      answer.end();
    });
    [port, admin] = [await freePort(), await freePort()];
    const ports = { listen: port, admin, http: await listen(web), grpc: await listen(grpc) };
    const args = ["--config-yaml", JSON.stringify(configOf(ports)), "--use-dynamic-base-id", "--concurrency", "1"];
    const child = spawn(envoy, args, { stdio: ["ignore", "pipe", "ignore"] });
    child.stdout.on("data", (part: Buffer) => (written += part.toString()));
    proxy = child;
    await vi.waitFor(async () => expect((await ask(port, "web", "/fine")).status).toBe(200), { timeout: hangMillis });
  });

  it("counts failed gRPC calls under the names that the alert uses", async () => {
    const session = connect(`http://127.0.0.1:${port}`);
    const stream = session.request({
      ...{ ":method": "POST", ":path": "/shop.Pricing/Buy", ":authority": "pricing" },
      ...{ "content-type": "application/grpc", te: "trailers" },
    });
    stream.end();
    const [headers] = (await once(stream, "response")) as [object];
    expect(headers).toMatchObject({ ":status": 200, "grpc-status": "14" });
    session.close();
    const { body } = await ask(admin, "localhost", "/stats/prometheus");
    expect(body).toContain(`envoy_cluster_grpc_14{cluster_name="${callee}"} 1`);
  });

  it("logs every failed request, however it fails, and no other", async () => {
    await ask(port, "web", "/fails");
    const leaves = new AbortController();
    const left = ask(port, "web", "/left", { signal: leaves.signal });
    await vi.waitUntil(() => hasArrived, hangMillis);
    leaves.abort();
    await expect(left).rejects.toThrow();
    // Envoy flushes its access log every ten seconds.
    const expected = ["line /shop.Pricing/Buy", "line /fails", "line /left"];
    await vi.waitFor(() => expect(written.trim().split("\n")).toEqual(expected), {
      timeout: hangMillis,
      interval: 500,
    });
  });
});
