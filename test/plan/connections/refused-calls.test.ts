import { describe, expect, it } from "vitest";
import { planConnections } from "../../../src/plan/connections/connections.ts";
import { remoteCalls, type IngressPolicy, refusalOf } from "../../../src/plan/connections/refused-calls.ts";
import { aService, connectionSettings } from "./connection-settings.ts";

const settings = connectionSettings({ services: { shop: aService({ calls: ["redis.data:6379"] }) } });
const [call] = remoteCalls(planConnections(settings));
const policy = (
  ingress: IngressPolicy["spec"]["ingress"],
  more: Partial<IngressPolicy["spec"]> = {},
): IngressPolicy => ({
  metadata: { name: "closed" },
  spec: { podSelector: {}, policyTypes: ["Ingress"], ...(ingress && { ingress }), ...more },
});
const named = (name: string) => ({ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } });
const refused = (...policies: IngressPolicy[]) => refusalOf(call!, { app: "redis" }, policies, "shop");

describe("a call into another namespace", () => {
  it.each<[string, IngressPolicy[]]>([
    ["default deny", [policy(undefined)]],
    ["only other callers", [policy([{ from: [named("bank")] }])]],
    ["only the pods of that namespace", [policy([{ from: [{ podSelector: {} }] }])]],
    [
      "other pods of the caller's namespace",
      [policy([{ from: [{ ...named("shop"), podSelector: { matchLabels: { app: "x" } } }] }])],
    ],
    ["the caller on another port", [policy([{ from: [named("shop")], ports: [{ port: 80 }] }])]],
  ])("is denied by a policy for %s, and the warning names the policy", (_, policies) => {
    expect(refused(...policies)).toBe(
      "quorum:services.shop.calls refers to redis in data, but the NetworkPolicy closed there allows no connections from shop at port 6379; the owner of that namespace must add one that does",
    );
  });

  it.each<[string, IngressPolicy[]]>([
    ["no policy", []],
    ["a policy for other pods", [policy(undefined, { podSelector: { matchLabels: { app: "web" } } })]],
    ["an egress policy", [policy(undefined, { policyTypes: ["Egress"] })]],
    [
      "a rule for the caller next to a deny policy",
      [policy(undefined), policy([{ from: [named("shop")], ports: [{ port: 6000, endPort: 7000 }] }])],
    ],
    [
      "a rule with a label that only the cluster knows",
      [policy([{ from: [{ namespaceSelector: { matchLabels: { team: "a" } } }] }])],
    ],
    ["a rule for everyone", [policy([{}])]],
  ])("is allowed with %s", (_, policies) => {
    expect(refused(...policies)).toBeUndefined();
  });
});
