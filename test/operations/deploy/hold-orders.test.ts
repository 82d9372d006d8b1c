import dns from "node:dns/promises";
import { afterEach, expect, test, vi } from "vitest";
import { holdOrders } from "../../../src/operations/deploy/hold-orders.ts";
import { type Config, parseConfig } from "../../../src/config/parse.ts";
import { type Kubectl, KubectlError } from "../../../src/engine/kubernetes/kubectl.ts";
import { hostPortAddresses, ingressOffer } from "../../../src/plan/ingress/index.ts";
import { stackSections } from "../../support/stack-sections.ts";

const config = parseConfig({ ...stackSections("rented"), edition: 4 });
const [own = ""] = hostPortAddresses(config) ?? [];
const other = "198.51.100.7";
const proxied = { ingress: { ...config.ingress, trustedProxies: ["198.51.100.0/24"] } };
const issued = {
  kind: "Certificate",
  spec: { dnsNames: ["pay.example.com"] },
  status: { conditions: [{ type: "Ready", status: "True" }] },
};

afterEach(() => void vi.restoreAllMocks());

interface Case {
  /** The addresses, or the code of an error. */
  readonly ipv4: string[] | string;
  readonly ipv6?: string[];
  readonly keys?: Partial<Config>;
  readonly items?: object[];
}

test.each<[string, boolean, Case]>([
  ["one of the hosts", false, { ipv4: [own] }],
  ["no record", false, { ipv4: "ENOTFOUND" }],
  ["an old server", false, { ipv4: [other], ipv6: ["2001:db8::1"] }],
  ["an old server besides", true, { ipv4: [own, other] }],
  ["an AAAA record", true, { ipv4: [own], ipv6: ["2001:db8::1"] }],
  ["a silent resolver", false, { ipv4: "ETIMEOUT" }],
  ["a proxy", false, { ipv4: [other], ipv6: ["2001:db8::1"], keys: proxied }],
  ["a proxy without a record", false, { ipv4: "ENOTFOUND", keys: proxied }],
  ["a certificate that exists", false, { ipv4: [own, other], items: [issued] }],
  ["edition 3", false, { ipv4: [own, other], keys: { edition: 3 } }],
])("with %s, the order is held: %s", async (_, isHeld, { ipv4, ipv6 = [], keys, items = [] }) => {
  const resolve4 = vi.spyOn(dns.Resolver.prototype, "resolve4");
  if (typeof ipv4 === "string") resolve4.mockRejectedValue({ code: ipv4 });
  else resolve4.mockResolvedValue(ipv4);
  vi.spyOn(dns.Resolver.prototype, "resolve6").mockResolvedValue(ipv6);
  const kubectl = {
    get: () => Promise.resolve([{}]),
    call: () => Promise.resolve(JSON.stringify({ items })),
    apply: vi.fn(),
    remove: vi.fn(),
  };
  await holdOrders(kubectl as unknown as Kubectl, { ...config, ...keys });
  expect(JSON.stringify(kubectl.apply.mock.calls).includes("pay.example.com")).toBe(isHeld);
});

test("a tenant reads only its namespaces and has its own policy, which its CI need not be able to create", async () => {
  vi.spyOn(dns.Resolver.prototype, "resolve4").mockResolvedValue([own, other]);
  const offered = ingressOffer(config, "ingress");
  const annotations = { "quorum.dev/offer": JSON.stringify({ stack: "prod", ingress: offered }) };
  vi.spyOn(dns.Resolver.prototype, "resolve6").mockResolvedValue([]);
  const kubectl = {
    get: () => Promise.resolve([]),
    call: vi.fn().mockResolvedValue(JSON.stringify({ items: [], metadata: { annotations } })),
    apply: vi.fn().mockRejectedValue(new KubectlError(["Error from server (Forbidden)"])),
  };
  const ingress = { ...config.ingress, acme: undefined, offered };
  const tenant = { ...config, ingress, controlPlane: { mode: "existing" } } as Config;
  const [record] = await holdOrders(kubectl as unknown as Kubectl, tenant);
  expect(record?.text).toContain(` A ${own}`);
  expect(JSON.stringify(kubectl.apply.mock.calls)).toContain("quorum-acme-hold.apps");
  expect(JSON.stringify(kubectl.call.mock.calls)).not.toContain("--all-namespaces");
});
