import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { file, internet } from "../../../e2e/support/rented/internet.ts";
import type { Step } from "../journey/journey.ts";
import { notify, pay, times } from "../pay-chain.ts";
import { msgd, patiently, type Sample } from "./sample.ts";

const refused = /^(error ECONNRESET|error UND_ERR_SOCKET|502 )/;
const denied = "403 RBAC: access denied";

/** A service outside the mesh, which only NetworkPolicies protect. */
const plainService = (calls: readonly string[]) => ({
  image: "busybox:1.37.0",
  command: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 & wait"],
  ...{ port: 8080, protocol: "http", replicas: 1, mesh: false, calls, probes: { command: ["true"] } },
  resources: { cpuMillis: 5, memoryMiB: 16 },
});

/** The hosts of outside.mjs, behind the egress gateway. */
const behindGateway = (port: number, more: object = {}) => ({
  address: internet,
  gateway: true,
  port,
  protocol: "http",
  ...more,
});
const gatewayHosts = {
  bank: behindGateway(9987, { timeoutMillis: 3000, retries: { attempts: 1 } }),
  other: behindGateway(9988),
  echo: behindGateway(9986, { protocol: "tcp" }),
  secure: behindGateway(9985, { tls: { plainPort: 8085, sni: "secure.example.com" } }),
};

/** The allowed callers of services in the mesh, of external hosts, and of services without a proxy. */
export function callSteps(step: Step, sample: Sample): void {
  const { shop, site } = sample.fixture;
  // The option -T crashes Debian's build of this wget.
  const fromLeft = (url: string): Promise<string> =>
    shop.typed(`npx quorum exec left -- sh -c 'timeout 3 wget -S -O - ${url} 2>&1 || true'`);
  const reachedByLeft = async (): Promise<string[]> => {
    const services = ["left", "right"];
    const answers = await Promise.all(services.map((service) => fromLeft(`http://${service}:8080`)));
    return services.filter((_, index) => answers[index]?.includes("HTTP/1"));
  };
  /** Runs some work without the Sidecars that limit what the proxy of a service knows. `up` brings them back. */
  async function withoutSidecars(service: string, work: () => Promise<void>): Promise<void> {
    await shop.kubectl(`delete sidecars.networking.istio.io default ${service} -n apps`);
    await work().finally(() => shop.shown("npx quorum up"));
  }
  const outside = (port: number) => `http://${internet}:${port}/send`;

  step("the running shop moves into a mesh, whose services reach nothing that they do not declare", async () => {
    await sample.add();
    shop.edit({ "services/left": plainService(["right"]), "services/right": plainService([]) });
    await shop.shown("npx quorum pull");
    await site.withOutage("database", () => sample.up({}));
    for (const service of ["web", "worker", "db", "quorum-exporter-db"])
      expect(await sample.podField(service, ".spec.initContainers[*].name")).toContain("istio-proxy");
    expect(await shop.kubectl("get namespace apps --show-labels")).toContain("enforce=restricted");
    expect(await sample.one("front", pay)).toMatch(/^502 /);
    expect(await sample.one("svcb/svcb-v0-1", outside(msgd.port))).toMatch(refused);
    expect(await reachedByLeft()).toEqual(["right"]);
  });

  step("only its declared callers reach an external host, and a removed call is denied", async () => {
    await sample.up({
      "mesh/external": { msgd, ...gatewayHosts },
      "mesh/egress": { replicas: 1, cpuMillis: 10 },
      "services/svcb/calls": ["msgd"],
      "services/front/calls": ["svca", "bank", "echo", "secure"],
      "services/stranger/calls": ["other"],
      "services/left/calls": ["left"],
    });
    const { seen } = await sample.ask("front", pay, { count: 20 });
    expect(times(seen, /^200 v0\.1 v0\.[12] outside$/), JSON.stringify(seen)).toBe(20);
    for (const from of ["front", "stranger", "svca"])
      expect(await sample.one(from, outside(msgd.port)), from).toMatch(refused);
    const { address } = sample.server;
    for (const from of ["svcb/svcb-v0-1", "front", "stranger", "svca"])
      for (const url of [`http://${internet}/v2/`, `https://${address}:6443/`, `http://${address}:10248/`])
        expect(await sample.one(from, url), `${from} to ${url}`).toMatch(refused);
    expect(await reachedByLeft()).toEqual(["left"]);
  });

  step("the egress gateway carries requests and streams, verifies TLS, and admits only declared callers", async () => {
    const hosts = shop.start(
      [process.execPath, join(import.meta.dirname, "outside.mjs"), file("site.crt"), file("site.key")].join(" "),
    );
    await hosts.until(() => hosts.output().includes("listening"));
    const passed = async (name: string, port: number, series: string): Promise<number> => {
      const filter = `stats?filter=outbound.${port}..${name}.external.quorum.internal.*${series}$`;
      const stats = await shop.kubectl(
        `exec -n istio-system deploy/istio-egress -- pilot-agent request GET '${filter}'`,
      );
      return Number(/: (\d+)\s*$/m.exec(stats)?.[1] ?? 0);
    };
    await expect.poll(() => sample.one("front", outside(9987)), patiently).toBe(`200 host ${internet}:9987`);
    const before = await passed("bank", 9987, "upstream_rq_total");
    expect((await sample.ask("front", outside(9987), { count: 20 })).seen).toEqual({
      [`200 host ${internet}:9987`]: 20,
    });
    expect((await passed("bank", 9987, "upstream_rq_total")) - before).toBe(20);

    const say = `exec 3<>/dev/tcp/${internet}/9986; printf hello >&3; timeout 8 cat <&3`;
    expect(await shop.typed(`npx quorum exec front -- bash -c ${shellQuote(say)}`)).toBe("echo hello");
    expect(await passed("echo", 9986, "upstream_cx_total")).toBeGreaterThan(0);

    expect(await sample.one("front", outside(8085))).toMatch(/^503 /);
    await expect.poll(hosts.output, { timeout: 10_000 }).toMatch(/name secure\.example\.com[^]*alert unknown ca/);

    expect(await sample.one("stranger", outside(9988))).toMatch(/^200 /);
    for (const [from, port] of [
      ["stranger", 9987],
      ["svca", 9987],
      ["front", 9984],
    ] as const)
      expect(await sample.one(from, outside(port)), `${from} to ${port}`).toMatch(refused);
    // Without the caller's own Sidecar, the next boundary holds.
    await withoutSidecars("stranger", async () => {
      await expect.poll(() => sample.one("stranger", outside(9987)), patiently).toBe(denied);
      expect(await sample.one("stranger", outside(9988))).toMatch(/^200 /);
    });
    expect(await shop.json("up")).toMatchObject({ summary: { created: 0, changed: 0, deleted: 0 } });
  });

  step("an undeclared request gets 403 at its target, even if the caller gets past its own proxy", async () => {
    expect(await sample.one("svca", notify)).toMatch(/^200 /);
    expect(await sample.one("svca", "http://svcb/health")).toBe(denied);
    expect(await sample.one("svca", notify, { method: "POST" })).toBe(denied);
    for (const from of ["front", "stranger"]) expect(await sample.one(from, notify), from).toMatch(refused);
    const policy = { podSelector: {}, ingress: [{}], egress: [{}], policyTypes: ["Ingress", "Egress"] };
    shop.write({
      "../open.json": JSON.stringify({
        ...{ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" },
        ...{ metadata: { name: "open", namespace: "apps" }, spec: policy },
      }),
    });
    await shop.kubectl("apply -f ../open.json");
    onTestFinished(async () => void (await shop.kubectl("delete -f ../open.json")));
    await withoutSidecars("front", async () => {
      await expect.poll(() => sample.one("front", notify), patiently).toBe(denied);
      const url = `http://${await sample.podField("svcb", ".status.podIP")}:8080/notify`;
      expect(await fromLeft(url)).toContain("reset");
    });
  });
}
