import { describe, expect, it, vi } from "vitest";
import { record } from "../../support/recorder.ts";
import { runnableSections } from "../../support/stack-sections.ts";

const cluster = vi.hoisted(() => ({ asked: [] as string[] }));
vi.mock("../../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({ path: "kubectl", args: [] }),
  readAll: (_kubectl: unknown, kind: string, namespace: string) => {
    cluster.asked.push(`${kind} ${namespace}`);
    return Promise.resolve([{ metadata: { name: "closed" }, spec: { podSelector: {} } }]);
  },
  readObject: (_kubectl: unknown, { name }: { name: string }) =>
    Promise.resolve(name === "redis" ? { spec: { selector: { app: "redis" } } } : undefined),
}));
// Modules cached by an earlier test file would query another cluster.
vi.resetModules();

const sections = (calls: string[]) => ({
  ...runnableSections("dev"),
  services: { shop: { image: "app", role: "web", calls } },
  jobs: {},
  controlPlane: { mode: "existing", context: "none" },
});
let runs = 0;

describe("a stack that calls into another namespace", () => {
  it("is warned about the policy that denies it and about a missing Service, and continues", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    const made = await record(() => import(/* @vite-ignore */ `../../../index.ts?refused=${++runs}`), {
      stack: "dev",
      config: sections(["redis.data:6379", "mail.data"]),
    });
    const output = warn.mock.calls.flat().join("\n");
    warn.mockRestore();
    expect(made.get("shop-deployment")).toBeDefined();
    expect(cluster.asked).toEqual(["networkpolicies data", "networkpolicies data"]);
    expect(output).toContain("the NetworkPolicy closed there allows no connections from apps at port 6379");
    expect(output).toContain("quorum:services.shop.calls refers to mail, but data has no such Service");
  });
});
