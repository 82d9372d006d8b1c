import { expect, it } from "vitest";
import { hasAddresses, publishAddresses } from "../../components/programs/service-addresses.mjs";
import { checkPolicy } from "../../policy/check-policy.ts";
import { violationLine } from "../../policy/format.ts";
import { policyFacts } from "../../policy/policy-facts.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { hostServiceWarnings } from "../../src/plan/ingress/index.ts";
import { merge } from "../../src/plan/objects/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const image = "nginx:1.29";
const base = {
  edition: 4,
  images: { registry: "registry.example.com", digests: "allowed" },
  services: {
    web: { image, ingress: { hostname: "shop.example.com" }, outbound: [{ subnet: "0.0.0.0/0", port: 443 }] },
    mail: { image, outbound: [{ subnet: "198.51.100.0/24", port: 443 }] },
  },
  monitoring: { alertmanager: { unattended: true } },
  ingress: { controller: "traefik", expose: { hostPorts: true } },
  controlPlane: {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "shop",
    ssh: { agent: true },
    hosts: { a: { address: "192.0.2.11" } },
  },
};
const stack = (more: Record<string, unknown> = {}) => merge(base, more) as Sections;
const withWorker = (b: object) => ({ controlPlane: { hosts: { b: { role: "worker", ...b } } } });

/* eslint-disable @typescript-eslint/no-explicit-any -- objects of many kinds */
async function render(more?: Record<string, unknown>): Promise<Record<string, any>> {
  const objects = objectsOf(await runProgram(stack(more)));
  return Object.fromEntries(objects.map((object) => [`${object.kind} ${object.metadata.name}`, object]));
}
const [before, after] = [await render({ edition: 3 }), await render()];

it("edition 4 adds a Service for the running pods, and replaces them by a surge", () => {
  const [old, next] = [before, after].map((objects) => objects["DaemonSet traefik"].spec);
  expect(JSON.stringify(old)).toContain("hostPort");
  expect(JSON.stringify(next)).not.toContain("hostPort");
  expect(next.selector).toEqual(old.selector);
  expect(next.updateStrategy.rollingUpdate.maxUnavailable).toBe(0);
  expect(next.template.spec.initContainers).toMatchObject([{ name: "namespace-proxy" }, { args: ["wait"] }]);
  expect(after["Service traefik-hosts"].spec).toMatchObject({
    type: "LoadBalancer",
    externalTrafficPolicy: "Local",
    selector: old.selector.matchLabels,
  });
  expect(after["Service traefik"]).toEqual(before["Service traefik"]);
  expect(after["NetworkPolicy part-traefik-hosts"].spec.egress).toContainEqual(
    expect.objectContaining({ ports: [{ port: 6443, protocol: "TCP" }] }),
  );
});

it("its namespace is restricted, and passes the policy", async () => {
  expect(after["Namespace ingress"].metadata.labels["pod-security.kubernetes.io/enforce"]).toBe("restricted");
  const config = parseConfig(stack());
  const resources = objectsOf(await runProgram(stack())).map((object) => ({ object }));
  const { violations } = checkPolicy({ facts: policyFacts(config, "prod"), resources }, config.policy, "2026-11-23");
  expect(violations.map(violationLine).filter((line) => line.includes("traefik"))).toEqual([]);
});

it("a new host gets into the status of the Service, and restarts no pod", async () => {
  const grown = await render(withWorker({ address: "192.0.2.12" }));
  expect(grown["DaemonSet traefik"]).toEqual(after["DaemonSet traefik"]);
  let service = after["Service traefik-hosts"];
  const call = (method: string, url: string, body?: unknown) => {
    if (`${method} ${url}` === "PUT /service/status") service = body;
    return Promise.resolve({ status: 200, body: service });
  };
  expect(await hasAddresses("/service", call)).toBe(false);
  await publishAddresses("/service", call);
  expect(await hasAddresses("/service", call)).toBe(true);
  service = { ...service, ...grown["Service traefik-hosts"] };
  await publishAddresses("/service", call);
  expect(service.status.loadBalancer.ingress).toMatchObject([{ ip: "192.0.2.11" }, { ip: "192.0.2.12" }]);
  expect(await publishAddresses("/service", call)).toBeUndefined();
});

it("private addresses are served, but not published", async () => {
  const objects = await render(withWorker({ address: "10.0.0.12", sshAddress: "192.0.2.12" }));
  expect(objects["Service traefik-hosts"].metadata.annotations["quorum.dev/addresses"]).toBe(
    "10.0.0.12,192.0.2.11,192.0.2.12",
  );
  expect(JSON.stringify(objects["DaemonSet traefik"])).toContain("publishStatusAddress=192.0.2.11,192.0.2.12");
});

it("a host whose public address is not in the file gets a warning", () => {
  const warnings = (more: object) =>
    hostServiceWarnings(parseConfig(stack(withWorker({ address: "10.0.0.12", sshAddress: "b.example.com", ...more }))));
  expect(warnings({})).toEqual([expect.stringContaining("on b only at 10.0.0.12")]);
  expect(warnings({ addresses: [] })).toEqual([]);
});

it("only a service that may connect to the public URL reaches Traefik's pods", () => {
  const toTraefik = (name: string) =>
    (after[`NetworkPolicy service-${name}`].spec.egress as object[]).filter((rule) =>
      JSON.stringify(rule).includes("traefik"),
    );
  expect(toTraefik("web")).toMatchObject([{ ports: [{ port: 443 }] }]);
  expect(toTraefik("mail")).toEqual([]);
});

it("from edition 4 on, and on a single server, dashboards, logs and traces have a lower priority than the app, and Traefik and alerts a higher one", async () => {
  const below = (objects: Record<string, any>) => {
    const priorityOf = (name: string) =>
      Number(objects[`PriorityClass ${objects[name].spec?.template?.spec.priorityClassName}`]?.value);
    return Object.keys(objects)
      .filter((name) => priorityOf(name) < priorityOf("Deployment web"))
      .map((name) => name.split(" ")[1])
      .sort();
  };
  expect(below(await render({ edition: 3, ...withWorker({ address: "192.0.2.12" }) }))).toEqual([]);
  expect(below(before)).toEqual(below(after));
  expect(below(after)).toEqual(["grafana", "loki", "otel-events", "otel-gateway", "zipkin"]);
});

it.each([
  [{ controlPlane: { kubeProxy: { mode: "ipvs" } } }, /hostPorts is true.*mode ipvs/],
  [{ ingress: { trustedProxies: ["0.0.0.0/0"] } }, /trustedProxies .*every client/],
  [{ ingress: { trustedProxies: ["cloudflare"] } }, /trustedProxies.*an IPv4 range/],
  [
    { ingress: { controller: "existing", trustedProxies: ["192.0.2.0/24"] } },
    /trustedProxies .*only configures Traefik/,
  ],
])("%j is rejected", (more, message) => {
  expect(() => parseConfig(stack(more))).toThrow(message);
});
