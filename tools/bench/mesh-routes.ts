import { planConnections, planNetworkPolicies } from "../../src/plan/connections/index.ts";
import { istioRoutes } from "../../src/plan/mesh/routes/index.ts";
import { planTraffic } from "../../src/plan/mesh/index.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { stackSections } from "../../test/support/stack-sections.ts";
import { median } from "./measure.ts";
import { type Row, spread } from "./table.ts";

const size = 1000;
const defaultRounds = 5;

/**
 * Time to check the configuration of 1,000 services with two versions each, where each service calls the next, and to
 * plan all authorization policies and routes. In process: no resource is registered and nothing is written.
 */
export function benchRoutes(rounds = defaultRounds): Row[] {
  const sections = routedServices();
  const plans = Array.from({ length: rounds }, () => planOnce(sections));
  const totals = plans.map(({ total }) => total);
  const checks = median(plans.map(({ checked }) => checked)) ?? 0;
  return [
    {
      ...spread(`mesh: plan ${size} services, 2 versions each`, totals),
      remark: `${plans[0]?.objects ?? 0} mesh objects; checks of the configuration ${checks.toFixed(2)} s of it`,
    },
  ];
}

function planOnce(sections: Readonly<Record<string, unknown>>) {
  const startedAt = performance.now();
  const config = parseConfig(sections);
  const checked = performance.now();
  const connections = planConnections(config);
  const policies = planNetworkPolicies(connections, config.namespaces);
  const traffic = planTraffic(connections, config);
  if (traffic === undefined) throw new Error("the configuration has no mesh");
  const routes = traffic.tables.flatMap((table) => {
    const { destinations, route } = istioRoutes(table, traffic.visibleIn);
    return [...destinations, ...(route === undefined ? [] : [route])];
  });
  // Serialize as a render does, so that everything has to be built in full.
  JSON.stringify([policies, traffic, routes]);
  const endedAt = performance.now();
  return {
    total: (endedAt - startedAt) / 1000,
    checked: (checked - startedAt) / 1000,
    objects: traffic.authorization.length + traffic.reach.length + routes.length,
  };
}

function routedServices(): Record<string, unknown> {
  const name = (index: number) => `s${index}`;
  const services = Object.fromEntries(
    Array.from({ length: size }, (_, index) => [
      name(index),
      {
        image: "app",
        role: "web",
        calls: index + 1 < size ? [{ service: name(index + 1), methods: ["GET"] }] : [],
        versions: { "v0.1": { weight: 90 }, "v0.2": { weight: 10 } },
        route: { timeoutMillis: 2000, matches: [{ headers: { "x-tester": { exact: "yes" } }, to: "v0.2" }] },
      },
    ]),
  );
  const base = stackSections("dev");
  const loki = { enabled: false };
  const prometheus = { ...(base["monitoring"]?.["prometheus"] as object), storageGiB: 1000, memoryMiB: 32_768 };
  const monitoring = { ...base["monitoring"], prometheus, loki };
  return { ...base, services, jobs: {}, mesh: { mode: "existing" }, monitoring };
}
