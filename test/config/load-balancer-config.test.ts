import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { InputError } from "../../src/plan/util/problems.ts";

type Raw = Record<string, unknown>;

const hosts = { a: { address: "192.0.2.11" } };
const kubeadm = { mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "test", hosts, ssh: { agent: true } };
const stack = (addresses: readonly string[], more: Raw = {}): Raw => ({
  images: { registry: "localhost:5000", builds: { app: { context: "app" } } },
  services: {},
  monitoring: { alertmanager: { unattended: true } },
  controlPlane: kubeadm,
  loadBalancer: { addresses },
  ...more,
});
const pool = ["192.0.2.200-192.0.2.220"];
const metallb = (raw: Raw) => parseConfig(raw).charts["metallb"];

function problems(raw: Raw): string[] {
  try {
    parseConfig(raw);
    return [];
  } catch (error) {
    if (error instanceof InputError) return error.problems.map(({ key, text }) => `${key} ${text}`);
    throw error;
  }
}

describe("quorum:loadBalancer", () => {
  it("adds MetalLB's chart, with a pool that is announced in layer 2", () => {
    const chart = metallb(stack([...pool, "192.0.2.230", "192.0.2.240/30"]));
    expect(chart).toMatchObject({ chart: "metallb", namespace: "metallb-system", podSecurity: "privileged" });
    const addresses = [...pool, "192.0.2.230-192.0.2.230", "192.0.2.240-192.0.2.243"];
    expect(chart?.objects).toMatchObject([
      { kind: "IPAddressPool", metadata: { name: "quorum" }, spec: { addresses } },
      { kind: "L2Advertisement", spec: { ipAddressPools: ["quorum"] } },
    ]);
    expect(metallb(stack(pool, { loadBalancer: undefined }))).toBeUndefined();
  });

  it("announces from control-plane hosts unless they run no pods", () => {
    expect(metallb(stack(pool))?.values).toMatchObject({ speaker: { ignoreExcludeLB: true } });
    const apart = { a: { ...hosts.a, schedulable: false }, w: { address: "192.0.2.12", role: "worker" } };
    const chart = metallb(stack(pool, { controlPlane: { ...kubeadm, hosts: apart } }));
    expect(chart?.values).toMatchObject({ speaker: { ignoreExcludeLB: false } });
  });

  it("accepts a copy of the chart, and value overrides", () => {
    const loadBalancer = { addresses: pool, chart: "vendor/metallb", values: { speaker: { logLevel: "debug" } } };
    const chart = metallb(stack(pool, { loadBalancer }));
    expect(chart).toMatchObject({
      chart: "vendor/metallb",
      values: { speaker: { logLevel: "debug", ignoreExcludeLB: true } },
    });
    expect(chart?.repository).toBeUndefined();
  });

  const exposed = (address: string) => ({
    services: { shop: { image: "app", role: "web", expose: { port: 80, address } } },
  });
  const balancer = { kind: "haproxy", address: "192.0.2.210" };
  it.each<[string, Raw, RegExp]>([
    ["no address", stack([]), /addresses .*at least one address/],
    [
      "a range that ends before it starts",
      stack(["192.0.2.220-192.0.2.200"]),
      /addresses\.0 is "192.*for example to 192\.0\.2\.200-192\.0\.2\.220/,
    ],
    [
      "a host's address",
      stack(["192.0.2.0/24"]),
      /must not overlap 192\.0\.2\.11, which is quorum:controlPlane\.hosts\.a\.address; /,
    ],
    [
      "the API's address",
      stack(pool, { controlPlane: { ...kubeadm, balancer } }),
      /which is quorum:controlPlane\.balancer\.address/,
    ],
    ["addresses in the pod range", stack(["10.244.3.1"]), /which is quorum:controlPlane\.network\.podSubnet/],
    [
      "an address twice",
      stack([...pool, "192.0.2.220"]),
      /addresses\.1 is 192\.0\.2\.220, .* which is quorum:loadBalancer\.addresses\.0/,
    ],
    [
      "a Service outside of the pool",
      stack(pool, exposed("192.0.2.80")),
      /shop\.expose\.address is 192\.0\.2\.80, but it must be in/,
    ],
    [
      "a second MetalLB",
      stack(pool, { charts: { metallb: { chart: "vendor/metallb" } } }),
      /^quorum:charts\.metallb has the name of/,
    ],
    [
      "local hosts",
      stack(pool, { controlPlane: { ...kubeadm, local: true } }),
      /Services of local hosts are forwarded/,
    ],
    [
      "a shared cluster",
      stack(pool, { platform: "shared", controlPlane: { mode: "existing", context: "x" } }),
      /quorum:platform is shared/,
    ],
  ])("rejects %s", (_, raw, message) => {
    expect(problems(raw)).toEqual([expect.stringMatching(message)]);
  });

  it("accepts a Service in the pool", () => {
    expect(problems(stack(pool, exposed("192.0.2.220")))).toEqual([]);
  });
});
