import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { collectObjects } from "../../../src/engine/runtime/collect-objects.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { trafficWarnings } from "../../../src/plan/mesh/routes/index.ts";
import { runProgram } from "../../support/run-program.ts";
import type { Sections } from "../../support/stack-sections.ts";
import { type Reached, TrafficModel } from "../../program/traffic-model.ts";
import "../../support/seed.ts";

const key = "quorum:services.web";
const maybe = <Value>(...values: Value[]) => fc.constantFrom(undefined, ...values);

/** Additional ports by name, with what the app really serves there. */
const others = {
  grpc: { port: 9090, serves: "http" },
  "http-admin": { port: 9091, serves: "http" },
  admin: { port: 9092, serves: "http" },
  "tcp-feed": { port: 9093, serves: "tcp" },
  feed: { port: 9094, serves: "tcp" },
  https: { port: 9095, serves: "tcp" },
  dns: { port: 9096, serves: "udp" },
} as const;

const canary = (at: number) => ({ to: "v3", steps: [10, 60, 100], at, judged: false });
/** Versions as a stack file has them, and the percentages that they mean. */
const releases = [
  { settings: {}, shares: { only: 100 } },
  { settings: { versions: { v1: {} } }, shares: { v1: 100 } },
  { settings: { versions: { v1: { weight: 100 }, v2: {} } }, shares: { v1: 100 } },
  { settings: { versions: { v1: { weight: 30, replicas: 3 }, v2: { weight: 70 } } }, shares: { v1: 30, v2: 70 } },
  ...[{ v1: 100 }, { v1: 90, v3: 10 }, { v1: 40, v3: 60 }, { v3: 100 }].map((shares, at) => ({
    settings: { versions: { v1: { weight: 100 }, v3: {} }, canary: canary(at) },
    shares,
  })),
  ...[
    { v1: 50, v2: 50 },
    { v1: 45, v2: 45, v3: 10 },
  ].map((shares, at) => ({
    settings: { versions: { v1: { weight: 50 }, v2: { weight: 50 }, v3: {} }, canary: canary(at) },
    shares,
  })),
] as { settings: object; shares: Record<string, number> }[];

const controllers = {
  traefik: { controller: "traefik" },
  nginx: { controller: "existing", annotations: "nginx", gateway: { namespace: "edge" } },
  other: { controller: "existing", gateway: { namespace: "edge" } },
  istio: { controller: "istio" },
} as const;

const stacks = fc.record({
  protocol: fc.constantFrom("http", "http2", "tcp"),
  ports: fc.subarray(Object.keys(others) as (keyof typeof others)[]),
  release: fc.constantFrom(...releases),
  controller: fc.constantFrom(...(Object.keys(controllers) as (keyof typeof controllers)[])),
  ingress: maybe("Ingress", "Ingress", "HTTPRoute"),
  expose: maybe<{ port: number; ownService?: boolean }>({ port: 8000 }, { port: 8000, ownService: true }),
  calledFrom: maybe({ namespace: "shop", mesh: true }, { namespace: "shop", mesh: false }),
  headless: fc.boolean(),
  route: maybe<{ timeoutMillis?: number; api?: string; connections?: { idleSeconds: number } }>(
    { timeoutMillis: 3000 },
    { timeoutMillis: 3000, api: "gateway" },
    { connections: { idleSeconds: 60 } },
    { connections: { idleSeconds: 28_800 } },
  ),
  isLimited: fc.boolean(),
});
type Stack = typeof stacks extends fc.Arbitrary<infer Value> ? Value : never;

/** Removes the combinations that a stack file must not have. */
function allowed(stack: Stack): Stack {
  const isTcp = stack.protocol === "tcp";
  const hasRequests = !isTcp || stack.ports.some((name) => others[name].serves === "http");
  const api = stack.controller === "istio" ? stack.ingress && "Ingress" : stack.ingress;
  return {
    ...stack,
    ingress: isTcp ? undefined : api,
    headless: stack.headless && stack.expose === undefined && stack.ingress === undefined,
    route: hasRequests || stack.route?.connections !== undefined ? stack.route : undefined,
    isLimited: stack.isLimited && hasRequests,
  };
}

function sectionsOf({ ports, release, controller, ingress, calledFrom, isLimited, ...service }: Stack): Sections {
  const named = ports.map((name) => [name, others[name].serves === "udp" ? "9096/UDP" : others[name].port]);
  const web = {
    ...service,
    ...release.settings,
    image: "registry.example.com/app:1",
    port: 8080,
    ports: Object.fromEntries(named) as object,
    ingress: ingress && { hostname: "shop.example.com", api: ingress },
    calledFrom: calledFrom && [calledFrom],
  };
  const client = {
    image: "registry.example.com/app:1",
    calls: [isLimited ? { service: "web", methods: ["GET"] } : "web"],
  };
  return {
    controlPlane: { mode: "existing", context: "own" },
    images: { registry: "registry.example.com", digests: "allowed" },
    monitoring: { prometheus: { enabled: false } },
    services: JSON.parse(JSON.stringify({ web, client })) as Record<string, unknown>,
    ingress: controllers[controller],
    mesh: { mode: controller === "istio" ? "install" : "existing" },
  };
}

const wavesOf = async (stack: Stack) =>
  planWaves(collectObjects((await runProgram(sectionsOf(stack))).resources, "dev"));
const rounded = (reached: Reached) =>
  Object.entries(reached)
    .map(([to, percent]) => `${to} ${Math.round(percent)}`)
    .sort();
const versionOf = (destination: string) => destination.split(":")[0] ?? "";

test("each traffic setting has its effect at every port and for every client, or a warning says where it has none", async () => {
  await fc.assert(
    fc.property(stacks.map(allowed), async (stack) => {
      const { shares } = stack.release;
      const model = new TrafficModel(
        (await wavesOf(stack)).flatMap(({ objects }) => objects.map(({ object }) => object)),
      );
      const warnings = trafficWarnings(parseConfig(sectionsOf(stack)));
      const about = (setting: RegExp, where: string) =>
        warnings.find((text) => setting.test(text) && text.includes(where));

      /** @param where how a warning names this client or port */
      const checkShares = (reached: Reached, port: number, where: string) => {
        for (const destination of Object.keys(reached)) {
          expect(destination, where).toMatch(new RegExp(`:${port}$`));
          expect(Object.keys(shares), where).toContain(versionOf(destination));
        }
        expect(
          Object.values(reached).reduce((sum, percent) => sum + percent, 0),
          where,
        ).toBeCloseTo(100);
        const warning = about(/cannot set the shares/, where);
        const expected = Object.entries(shares).map(([version, percent]) => `${version}:${port} ${percent}`);
        if (warning === undefined) return expect(rounded(reached), where).toEqual(expected);
        for (const [destination, percent] of Object.entries(reached)) {
          const share = percent === 100 ? "gets every request" : `(gets |about )?${Math.round(percent)} %`;
          expect(warning).toMatch(new RegExp(`${versionOf(destination)} ${share}`));
        }
      };
      const checkDirect = (reached: Reached, port: number, client: string) => {
        checkShares(reached, port, `${key}.${client}`);
        const { timeoutMillis, connections } = stack.route ?? {};
        if (timeoutMillis !== undefined || connections?.idleSeconds === 60)
          expect(about(/route sets (timeoutMillis|connections.idleSeconds)/, `${key}.${client}`)).toBeDefined();
      };

      const main = {
        dialled: stack.expose?.port ?? 8080,
        port: 8080,
        serves: stack.protocol === "tcp" ? "tcp" : "http",
      };
      for (const { dialled, port, serves } of [
        main,
        ...stack.ports.map((name) => ({ ...others[name], dialled: others[name].port })),
      ]) {
        const transport = serves === "udp" ? "UDP" : "TCP";
        if (stack.calledFrom?.mesh === false)
          checkDirect(model.direct("web", dialled, transport), port, "calledFrom.0");
        if (serves === "udp") {
          checkShares(model.direct("web", dialled, transport), port, `${dialled}/UDP`);
          continue;
        }
        const { reached, timeout, idle } = model.meshed(dialled, serves === "http");
        checkShares(reached, port, serves === "http" ? "no warning" : ` ${dialled}`);
        if (stack.calledFrom?.mesh === true)
          expect(model.meshed(dialled, serves === "http", "shop").reached).toEqual(reached);

        // Nothing in the stack file says that the port feed is not HTTP.
        if (stack.route?.timeoutMillis !== undefined && port !== others.feed.port)
          expect([timeout, about(/route sets timeoutMillis, without effect at/, ` ${dialled}`) !== undefined]).toEqual(
            serves === "http" ? ["3s", false] : [undefined, true],
          );
        const { idleSeconds = 3600 } = stack.route?.connections ?? {};
        expect(new Set(idle)).toEqual(new Set([`${idleSeconds}s`]));
        if (serves === "tcp") expect(Math.min(...model.serverIdle())).toBeGreaterThanOrEqual(idleSeconds);

        const isDenied = about(/so this client is denied there/, ` ${dialled}`) !== undefined;
        expect(isDenied).toBe(stack.isLimited && (serves === "tcp" || port === others.admin.port));
        expect([model.allows(port, "GET"), model.allows(port, "POST")]).toEqual([!isDenied, !stack.isLimited]);
      }
      if (stack.expose !== undefined)
        checkDirect(model.direct(stack.expose.ownService === true ? "web-outside" : "web", 8000), 8080, "expose");
      if (stack.ingress === undefined) return;
      const visitors = model.visitor(stack.controller !== "other");
      const isWeighted =
        stack.ingress === "HTTPRoute" || (stack.controller !== "other" && Object.keys(shares).length <= 2);
      if (stack.controller === "istio") checkShares(visitors, 8080, "no warning");
      else checkDirect(visitors, 8080, "ingress");
      if (isWeighted) checkShares(visitors, 8080, "no warning");
    }),
    { numRuns: 70 },
  );
});

test("while a release replaces another, every client is served, and a new version without a share gets no request", async () => {
  const clients = fc.record({
    controller: fc.constantFrom("traefik", "other"),
    ingress: maybe("Ingress", "HTTPRoute"),
    expose: maybe({ port: 8000 }),
  });
  const release = fc.constantFrom(...releases);
  await fc.assert(
    fc.property(clients, release, release, async (client, from, to) => {
      const common = {
        ...client,
        protocol: "http",
        ports: [],
        calledFrom: undefined,
        headless: false,
        route: undefined,
        isLimited: false,
      } satisfies Partial<Stack>;
      const keyOf = ({ kind, metadata }: KubeObject) => `${kind} ${metadata.namespace} ${metadata.name}`;
      const before = (await wavesOf({ ...common, release: from })).flatMap(({ objects }) => objects);
      const live = new Map(before.map(({ object }) => [keyOf(object), object]));
      const starting = new Set<string>();
      const existed = Object.keys((from.settings as { versions?: object }).versions ?? {});
      const reachable = [...existed, ...Object.keys({ ...from.shares, ...to.shares })];
      const requests = (objects: readonly KubeObject[]) => {
        const model = new TrafficModel(objects);
        const port = client.expose?.port ?? 8080;
        return [
          model.meshed(port, true).reached,
          ...(client.expose === undefined ? [] : [model.direct("web", port)]),
          ...(client.ingress === undefined ? [] : [model.visitor(client.controller === "traefik")]),
        ];
      };
      for (const { objects, gates } of await wavesOf({ ...common, release: to })) {
        for (const { object } of objects) {
          if (object.kind === "Deployment" && !live.has(keyOf(object))) starting.add(keyOf(object));
          live.set(keyOf(object), object);
        }
        // New pods may become ready at once, or only when the engine waits for them.
        const ready = [...live].flatMap(([name, object]) => (starting.has(name) ? [] : object));
        for (const reached of requests(ready))
          expect(Object.values(reached).reduce((sum, percent) => sum + percent, 0)).toBeCloseTo(100);
        for (const reached of requests([...live.values()]))
          expect(reachable).toEqual(expect.arrayContaining(Object.keys(reached).map(versionOf)));
        for (const { object } of gates) starting.delete(keyOf(object));
      }
    }),
    { numRuns: 30 },
  );
});
