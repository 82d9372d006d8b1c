import { describe, expect, it } from "vitest";
import type { ManifestSource } from "../../../src/plan/calls/manifest-source.ts";
import { calledServices, entriesOf, servicesOfApiServers } from "../../../src/plan/manifests/manifest-services.ts";
import type { ChartObject } from "../../../src/plan/objects/chart.ts";

const object = (kind: string, name: string, spec: object, namespace = "apps"): ChartObject => ({
  apiVersion: kind === "Service" ? "v1" : "apps/v1",
  kind,
  metadata: { name, namespace },
  spec,
});
const source = (...rest: ChartObject[]): ManifestSource => ({
  key: "quorum:charts.cache",
  namespace: "apps",
  objects: { first: [], rest },
  calls: [],
  outbound: [],
});
const labels = { app: "cache" };
const pods = object("Deployment", "cache", {
  template: {
    metadata: { labels },
    spec: { containers: [{ name: "c", ports: [{ name: "db", containerPort: 6379 }] }] },
  },
});
const service = (name: string, ports: object[], more: object = {}) =>
  object("Service", name, { selector: labels, ports, ...more });

describe("a call to a Service in a manifest or a chart", () => {
  const sources = {
    cache: source(
      pods,
      service("cache-master", [{ port: 80, targetPort: "db" }]),
      service("cache-dns", [
        { port: 53, protocol: "UDP" },
        { port: 54, targetPort: "nobody" },
      ]),
    ),
  };
  const known = (callee: string) => calledServices(callee, sources).map(({ name, ports }) => [name, ports]);

  it("resolves to the pods' target ports", () => {
    expect(known("cache-master")).toEqual([["cache-master", [{ port: 6379, protocol: "TCP" }]]]);
    expect(known("cache-dns")).toEqual([
      [
        "cache-dns",
        [
          { port: 53, protocol: "UDP" },
          { port: undefined, protocol: "TCP" },
        ],
      ],
    ]);
  });

  it("can refer to all of a chart's Services by the chart's name", () => {
    expect(known("cache").map(([name]) => name)).toEqual(["cache-master", "cache-dns"]);
    expect(known("other")).toEqual([]);
  });
});

describe("a manifest or a chart is accessible", () => {
  const backend = (name: string) => ({ backend: { service: { name } } });
  const ingress = object("Ingress", "a", { rules: [{ http: { paths: [backend("web")] } }] });
  const route = object("HTTPRoute", "a", { rules: [{ backendRefs: [{ name: "web" }] }] });
  const [web, db] = [service("web", [{ port: 80 }]), service("db", [{ port: 5432 }])];
  const open = service("open", [{ port: 80 }], { type: "NodePort" });
  it.each<[string, ManifestSource, string[]]>([
    ["by no one", source(pods, web, db), []],
    ["through an Ingress", source(ingress, web, db), ["ingress web"]],
    ["through an HTTPRoute", source(route, web, db), ["ingress web"]],
    ["directly from outside", source(open, db), ["outside open"]],
    [
      "on all Services, from the sources in exposedTo",
      { ...source(web, db), exposedTo: ["ingress"] },
      ["ingress web", "ingress db"],
    ],
    ["by no one if exposedTo is empty, regardless of its objects", { ...source(ingress, web), exposedTo: [] }, []],
  ])("%s", (_, one, expected) => {
    expect(entriesOf("a", one).map(({ place, service: { name } }) => `${place} ${name}`)).toEqual(expected);
  });
});

describe("a Service that the API servers call", () => {
  const clientConfig = { service: { name: "gate", namespace: "apps", path: "/check" } };
  const gate = source(pods, service("gate", [{ port: 443, targetPort: 9443 }]), service("web", [{ port: 80 }]));

  it.each([
    ["ValidatingWebhookConfiguration", { webhooks: [{ clientConfig }] }],
    [
      "MutatingWebhookConfiguration",
      { webhooks: [{ clientConfig: { url: "https://example.com" } }, { clientConfig }] },
    ],
    ["CustomResourceDefinition", { spec: { conversion: { strategy: "Webhook", webhook: { clientConfig } } } }],
    ["APIService", { spec: clientConfig }],
  ])("is referenced by a %s of any entry", (kind, fields) => {
    const other = source({ apiVersion: "v1", kind, metadata: { name: "gate" }, ...fields });
    const found = servicesOfApiServers("gate", gate, { gate, other });
    expect(found.map(({ name, ports }) => [name, ports])).toEqual([["gate", [{ port: 9443, protocol: "TCP" }]]]);
    expect(servicesOfApiServers("gate", gate, { gate })).toEqual([]);
  });
});
