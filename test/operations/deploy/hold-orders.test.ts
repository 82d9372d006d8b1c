import dns from "node:dns/promises";
import { afterEach, expect, test, vi } from "vitest";
import { holdOrders } from "../../../src/operations/deploy/hold-orders.ts";
import { type Config, parseConfig } from "../../../src/config/parse.ts";
import { ApiError } from "../../../src/engine/kubernetes/kubectl.ts";
import { hostPortAddresses, ingressOffer } from "../../../src/plan/ingress/index.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiRequest, items, ok } from "../../support/fake-api/requests.ts";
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
  readonly certificates?: object[];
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
  ["a certificate that exists", false, { ipv4: [own, other], certificates: [issued] }],
  ["edition 3", false, { ipv4: [own, other], keys: { edition: 3 } }],
])("with %s, the order is held: %s", async (_, isHeld, { ipv4, ipv6 = [], keys, certificates = [] }) => {
  const resolve4 = vi.spyOn(dns.Resolver.prototype, "resolve4");
  if (typeof ipv4 === "string") resolve4.mockRejectedValue({ code: ipv4 });
  else resolve4.mockResolvedValue(ipv4);
  vi.spyOn(dns.Resolver.prototype, "resolve6").mockResolvedValue(ipv6);
  const client = fakeClient(({ resource }) => (resource === "certificates" ? items(certificates) : undefined));
  const kubectl = Object.assign(client, { get: () => Promise.resolve([{}]), apply: vi.fn(), remove: vi.fn() });
  await holdOrders(kubectl, { ...config, ...keys });
  expect(JSON.stringify(kubectl.apply.mock.calls).includes("pay.example.com")).toBe(isHeld);
});

test("a tenant reads only its namespaces and has its own policy, which its CI need not be able to create", async () => {
  vi.spyOn(dns.Resolver.prototype, "resolve4").mockResolvedValue([own, other]);
  const offered = ingressOffer(config, "ingress");
  const annotations = { "quorum.dev/offer": JSON.stringify({ stack: "prod", ingress: offered }) };
  vi.spyOn(dns.Resolver.prototype, "resolve6").mockResolvedValue([]);
  const lists: ApiRequest[] = [];
  const client = fakeClient((request) => {
    if (request.verb === "list") lists.push(request);
    return request.verb === "get" ? ok({ metadata: { annotations } }) : undefined;
  });
  const kubectl = Object.assign(client, {
    get: () => Promise.resolve([]),
    apply: vi.fn().mockRejectedValue(new ApiError({ reason: "Forbidden" })),
  });
  const ingress = { ...config.ingress, acme: undefined, offered };
  const tenant = { ...config, ingress, controlPlane: { mode: "existing" } } as Config;
  const [record] = await holdOrders(kubectl, tenant);
  expect(record?.text).toContain(` A ${own}`);
  expect(JSON.stringify(kubectl.apply.mock.calls)).toContain("quorum-acme-hold.apps");
  expect(lists).not.toEqual([]);
  expect(lists.filter(({ namespace }) => namespace === undefined)).toEqual([]);
});
