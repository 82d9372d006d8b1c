import * as k8s from "@pulumi/kubernetes";
import { runtime } from "@pulumi/pulumi";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { deletions } from "../../src/engine/direct/apply.ts";
import { entriesOf, type InventoryEntry, unionOf, withoutThose } from "../../src/engine/inventory/inventory.ts";
import type { DesiredObject } from "../../src/engine/runtime/objects.ts";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import { planWaves, type Wave } from "../../src/engine/runtime/waves.ts";
import { MeshPolicies } from "../../components/mesh/mesh-policies.ts";
import { MeshRoutes } from "../../components/mesh/mesh-routes.ts";
import { edgeRoutes } from "../../src/plan/mesh/routes/edge-routes.ts";
import { type MeshObject, networking } from "../../src/plan/mesh/routes/mesh-object.ts";
import { planRoutes } from "../../src/plan/mesh/routes/routes.ts";
import { labelObjects } from "../../components/platform/managed-labels.ts";
import { Workload } from "../../components/workload/workload.ts";
import { aRoute, aService, outliers } from "../plan/mesh/settings.ts";
import { record } from "../support/recorder.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- objects have no types of their own here */
const names = ["v0.1", "v0.2", "v0.3"] as const;

/** The version settings of one service. */
interface Step {
  readonly weights: Readonly<Partial<Record<(typeof names)[number], number>>>;
  /** The API of the routing objects. */
  readonly api: "istio" | "gateway";
  readonly outliers: boolean;
  /** Whether the mesh's ingress gateway routes to it too. */
  readonly edge: boolean;
}

const step: fc.Arbitrary<Step> = fc
  .subarray([...names], { minLength: 1 })
  .chain((chosen) =>
    fc.record({
      weights: fc
        .constantFrom(...chosen)
        .map((all) => Object.fromEntries(chosen.map((name) => [name, name === all ? 100 : 0]))),
      api: fc.constantFrom("istio", "gateway"),
      outliers: fc.boolean(),
      edge: fc.boolean(),
    }),
  )
  .map((drawn) => {
    const ejecting = drawn.outliers && drawn.api === "istio";
    return { ...drawn, outliers: ejecting, edge: drawn.edge && !ejecting };
  });

const planned = new Map<string, Promise<Wave[]>>();

/** The service and its routes in the order in which the direct engine applies them. */
function waves(output: Step): Promise<Wave[]> {
  const key = JSON.stringify(output);
  const found = planned.get(key) ?? planWavesOf(output);
  planned.set(key, found);
  return found;
}

async function planWavesOf({ weights, api, outliers: ejecting, edge }: Step): Promise<Wave[]> {
  const versions = Object.fromEntries(Object.entries(weights).map(([name, weight]) => [name, { weight }]));
  const route = aRoute({ api, ...(ejecting && { outliers }) });
  const services = {
    svcb: aService({ versions, route, ...(edge && { ingress: { hostname: "shop.example.com", path: "/" } }) }),
  };
  const routes = {
    tables: planRoutes(services, "apps"),
    edge: edgeRoutes(services, "apps", { gateway: "door/quorum", namespace: "door" }),
  };
  const { resources } = await record(() => {
    const opts = { provider: new k8s.Provider("cluster", { context: "own" }) };
    runtime.registerStackTransformation(labelObjects("dev"));
    const args = {
      namespace: "apps",
      image: "registry.example.com/app:1",
      role: "svcb",
      port: 8080,
      versions: Object.fromEntries(Object.keys(weights).map((name) => [name, {}])),
      versionServices: api === "gateway",
    };
    const workload = new Workload("svcb", args, opts);
    new MeshRoutes("mesh-routes", { namespace: "apps", ...routes, workloads: new Map([["svcb", workload]]) }, opts);
  });
  return planWaves(collectObjects(resources, "dev"));
}

const kindOf = ({ object }: DesiredObject) => object.kind;
const keyOf = ({ kind, namespace = "", name }: InventoryEntry) => `${kind} ${namespace}/${name}`;

/** A model of a cluster's routing: the existing objects, each as last applied. */
class Cluster {
  readonly objects = new Map<string, any>();

  apply({ object }: DesiredObject): void {
    this.objects.set(`${object.kind} ${object.metadata.namespace ?? ""}/${object.metadata.name}`, object);
  }

  /** Every version that a route targets must have its subset or Service, and pods. */
  check(): void {
    const all = [...this.objects.values()];
    const pods = new Set(
      all.flatMap(({ kind, spec }) => (kind === "Deployment" ? [spec.selector.matchLabels.version] : [])),
    );
    const subsets = all.flatMap(({ kind, spec }) => (kind === "DestinationRule" ? (spec.subsets ?? []) : []));
    for (const route of all) {
      if (route.kind === "VirtualService")
        for (const { destination } of route.spec.http.flatMap(({ route: to }: any) => to)) {
          const subset = subsets.find(({ name }: any) => name === destination.subset);
          expect(subset, `a route names ${destination.subset}`).toBeDefined();
          expect(pods).toContain(subset.labels.version);
        }
      if (route.kind === "HTTPRoute")
        for (const { name } of route.spec.rules.flatMap(({ backendRefs }: any) => backendRefs)) {
          const service = this.objects.get(`Service apps/${name}`);
          expect(service, `a route names ${name}`).toBeDefined();
          expect(pods).toContain(service.spec.selector.version);
        }
    }
  }
}

/**
 * Applies object by object, like the direct engine; the run is interrupted at `until`.
 *
 * @returns the inventory at that point, which is written before anything is created, and the total number of steps
 */
function applyPlan(
  cluster: Cluster,
  before: readonly InventoryEntry[],
  after: readonly Wave[],
  until = Infinity,
): { readonly inventory: readonly InventoryEntry[]; readonly steps: number } {
  let steps = 0;
  const take = (work: () => void) => {
    if (steps++ >= until) return;
    work();
    cluster.check();
  };
  for (const { objects } of after) for (const desired of objects) take(() => cluster.apply(desired));
  const expected = entriesOf(after);
  const removals = withoutThose(before, expected).map((entry) => ({ entry, keptBecause: undefined }));
  for (const entry of deletions(removals)) take(() => void cluster.objects.delete(keyOf(entry)));
  return { inventory: until < steps ? unionOf(before, expected) : expected, steps };
}

/** Names of the objects that restrict which hosts a namespace's pods can reach, in the order in which the direct engine applies them. */
async function appliedInOrder(reach: readonly MeshObject[], preview: boolean): Promise<string[]> {
  const { resources } = await record(
    () => {
      const opts = { provider: new k8s.Provider("cluster", { context: "own" }) };
      runtime.registerStackTransformation(labelObjects("dev"));
      new MeshPolicies("policies", { namespace: "apps", authorization: [], reach }, opts);
    },
    { preview },
  );
  return planWaves(collectObjects(resources, "dev")).flatMap(({ objects }) =>
    objects.map(({ object }) => object.metadata.name),
  );
}

test.each([true, false])(
  "the Sidecar of a whole namespace is applied after those of its services (preview %s)",
  async (preview) => {
    const sidecar = (name: string, of: object) => {
      return { apiVersion: networking, kind: "Sidecar", name, spec: { ...of, egress: [{ hosts: ["kube-system/*"] }] } };
    };
    const own = (app: string) => sidecar(app, { workloadSelector: { labels: { app } } });
    const reach = [sidecar("default", {}), own("front"), own("svca")];
    expect(await appliedInOrder(reach, preview)).toEqual(["front", "svca", "default"]);
  },
);

describe("the order of routes and their targets", () => {
  test("a route is applied in a later call than the pods and rules that it refers to", async () => {
    const waveOf = (all: readonly Wave[], kind: string) =>
      all.findIndex(({ objects }) => objects.some((desired) => kindOf(desired) === kind));
    const weights = { "v0.1": 50, "v0.2": 50 };
    const istio = await waves({ weights, api: "istio", outliers: true, edge: false });
    expect(waveOf(istio, "VirtualService")).toBeGreaterThan(waveOf(istio, "DestinationRule"));
    expect(waveOf(istio, "VirtualService")).toBeGreaterThan(waveOf(istio, "Deployment"));
    const gateway = await waves({ weights, api: "gateway", outliers: false, edge: false });
    const services = gateway.findIndex(({ objects }) =>
      objects.some(({ object }) => object.metadata.name === "svcb-v0-2"),
    );
    expect(waveOf(gateway, "HTTPRoute")).toBeGreaterThan(services);
    expect(waveOf(gateway, "DestinationRule")).toBe(-1);
  });

  test("the edge gateway finds its versions, regardless of the internal route's API", async () => {
    for (const api of ["istio", "gateway"] as const) {
      const all = await waves({ weights: { "v0.1": 50, "v0.2": 50 }, api, outliers: false, edge: true });
      const cluster = new Cluster();
      applyPlan(cluster, [], all);
      expect([...cluster.objects.keys()]).toContain("VirtualService apps/edge.shop.example.com");
    }
  });

  test("no route refers to a missing target, wherever a run between any two states or the next run is interrupted", async () => {
    await fc.assert(
      fc.property(step, step, step, fc.nat(), async (from, to, next, end) => {
        const [first, second, third] = [await waves(from), await waves(to), await waves(next)];
        const cluster = new Cluster();
        const made = applyPlan(cluster, [], first).inventory;
        const { steps } = applyPlan(copyOf(cluster), made, second);
        const { inventory } = applyPlan(cluster, made, second, end % (steps + 1));
        applyPlan(cluster, inventory, third);
        const versions = [...cluster.objects.values()]
          .filter(({ kind }) => kind === "Deployment")
          .map(({ metadata }) => metadata.name);
        expect(versions.filter((name: string) => name.startsWith("svcb")).toSorted()).toEqual(
          Object.keys(next.weights)
            .map((name) => `svcb-${name.replace(".", "-")}`)
            .toSorted(),
        );
      }),
      { numRuns: 200 },
    );
  });
});

function copyOf(cluster: Cluster): Cluster {
  const copy = new Cluster();
  for (const [key, object] of cluster.objects) copy.objects.set(key, object);
  return copy;
}
