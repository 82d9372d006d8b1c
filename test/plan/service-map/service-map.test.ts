import { describe, expect, it } from "vitest";
import type { ChartObject } from "../../../src/plan/objects/index.ts";
import { planServiceMap, type ServiceMap } from "../../../src/plan/service-map/index.ts";
import { mapValues } from "../../../src/plan/util/index.ts";
import { manifestOf, mappedStack, postgresCluster } from "./mapped-stack.ts";

const app = { image: "example.com/app:1", port: 8080 };
const nodesOf = ({ nodes }: ServiceMap) => nodes.map(({ kind, name }) => `${kind} ${name}`);
const edgesOf = ({ nodes, edges }: ServiceMap) =>
  edges.map(({ from, to }) => [from, to].map((end) => nodes.find(({ id }) => id === end)?.name).join(" → "));

describe("the map of a stack", () => {
  it("has its declared connections, and none of DNS, the monitoring or a service's own pods", () => {
    const { map } = mappedStack({
      services: {
        web: { ...app, scrape: true, expose: { port: 80 }, calls: ["db", "cache", "web", "search.shared:9200"] },
        worker: {
          ...app,
          calledFrom: [{ namespace: "billing" }],
          outbound: [
            { subnet: "0.0.0.0/0", port: 443 },
            { subnet: "0.0.0.0/0", port: 53, protocol: "UDP" },
          ],
        },
        db: { image: "postgres:18", env: { POSTGRES_HOST_AUTH_METHOD: "trust" } },
        cache: { image: "redis:7" },
        idle: app,
      },
      jobs: { report: { image: "postgres:18", command: ["psql"], schedule: "0 3 * * *", calls: ["db"] } },
    });
    expect(nodesOf(map)).toEqual([
      ...["service web", "service worker", "database db", "database cache", "service idle", "job report"],
      ...["visitors visitors", "namespace search.shared", "namespace billing", "host any address"],
    ]);
    expect(edgesOf(map)).toEqual([
      ...["visitors → web", "web → db", "web → cache", "web → search.shared"],
      ...["billing → worker", "worker → any address", "report → db"],
    ]);
    expect(map.edges.flatMap(({ ports = [] }) => ports)).toEqual(["443", "53/UDP"]);
    expect(map.upstreams).toEqual({});
  });

  it("knows a database whose arguments have a secret, which the program holds as an output", () => {
    const { config } = mappedStack({ services: { cache: app } });
    const secret = { toString: () => expect.unreachable("an output is not a string") };
    const services = mapValues(config.services, (item) => ({
      ...item,
      image: "redis:7",
      args: ["redis-server", "--requirepass", secret],
    }));
    expect(nodesOf(planServiceMap({ ...config, services }, []))).toEqual(["database cache"]);
  });

  it("has one node for each manifest that runs something, in whichever namespace", () => {
    const metadata = { name: "search", namespace: "tools" };
    const search: ChartObject[] = [
      { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { template: { metadata: { labels: { a: "b" } } } } },
      { apiVersion: "v1", kind: "Service", metadata, spec: { selector: { a: "b" }, ports: [{ port: 80 }] } },
    ];
    const { map } = mappedStack(
      { services: { web: { ...app, calls: ["main-rw", "search"] } } },
      {
        calls: manifestOf("calls", [postgresCluster("main", 3)]),
        finder: manifestOf("finder", search, { ownNamespace: "tools", calls: ["web"] }),
        settings: manifestOf("settings", [{ apiVersion: "v1", kind: "ConfigMap", metadata }]),
      },
    );
    expect(nodesOf(map)).toEqual(["service web", "database calls", "manifests finder"]);
    expect(edgesOf(map)).toEqual(["web → calls", "web → finder", "finder → web"]);
  });

  it("leads to an external host, not to the egress gateway in between", () => {
    const { map } = mappedStack({
      services: { web: { ...app, calls: ["pay"] } },
      mesh: {
        mode: "install",
        external: { pay: { host: "pay.example.com", port: 80, protocol: "http", gateway: true } },
      },
    });
    expect(edgesOf(map)).toEqual(["web → pay"]);
    expect(map.upstreams["pay|istio-egress.istio-system.svc.cluster.local"]).toEqual({ node: "mesh.external.pay" });
  });

  it("stays the same through a new image, more replicas and a canary's step", () => {
    const mapOf = (image: string, replicas: number, at: number) => {
      const versions = { v1: { weight: 100, replicas }, v2: { image } };
      const web = { ...app, versions, canary: { to: "v2", steps: [10, 100], at } };
      return mappedStack({ services: { web }, mesh: { mode: "install" } }).map;
    };
    expect(mapOf("example.com/app:3", 4, 2)).toEqual(mapOf("example.com/app:2", 1, 1));
  });

  it.each([
    [{ mode: "existing", policyEnforcer: "none" }, true],
    [{ mode: "existing", policyEnforcer: "calico" }, false],
    [{ mode: "existing" }, false],
    [{ mode: "kubeadm", network: { plugin: "flannel", enforcePolicies: false } }, true],
    [{ mode: "kubeadm", network: { plugin: "flannel", enforcePolicies: true }, policyEnforcer: "none" }, false],
    [{ mode: "kubeadm", network: { plugin: "none" } }, false],
  ] as const)("says whether it is known that nothing enforces it: %j", (controlPlane, isUnenforced) => {
    const { config } = mappedStack({ services: { web: app } });
    expect(planServiceMap({ ...config, controlPlane }, []).isUnenforced).toBe(isUnenforced);
  });
});
