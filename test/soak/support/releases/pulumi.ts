import { expect, onTestFinished } from "vitest";
import { parse, stringify } from "yaml";
import type { Step } from "../journey/journey.ts";
import type { OnLocalCluster } from "../journey/on-local-cluster.ts";
import { databasePassword, paymentKey, secretKeys } from "../journey/shop.ts";
import { apiService, uidsOf } from "./releases.ts";

interface Preview {
  readonly changeSummary: Readonly<Record<string, number>>;
}

/** Logs in, and creates the stack with its secrets. */
export async function openBackend(fixture: OnLocalCluster, keys: Readonly<Record<string, string>> = {}): Promise<void> {
  const { shop } = fixture;
  fixture.logIn();
  await shop.typed("pulumi stack select --create dev");
  for (const key of secretKeys) {
    const payment = keys[key.split(".")[1] ?? ""] ?? paymentKey;
    const value = key.endsWith("PAYMENT_KEY") ? payment : databasePassword;
    await shop.typed(`pulumi config set --secret --path quorum:${key} ${value}`);
  }
}

export function moveToPulumi(step: Step, fixture: OnLocalCluster): void {
  const { shop } = fixture;
  const variables = () => shop.kubectl("get deployment/api -o 'jsonpath={..env[*].name}'");

  step("the running stack moves into a backend, where a variable of the direct engine can be dropped", async () => {
    shop.edit({ "services/api/env/REMOVED": "1" });
    await shop.commit();
    await shop.shown("npx quorum up");
    // Pulumi keeps secrets in the stack file, and does not read those of the cluster.
    const keyOf = async (service: string) =>
      (await shop.typed(`npx quorum exec ${service} -- printenv PAYMENT_KEY`)).trim();
    await openBackend(fixture, { web: await keyOf("web"), worker: await keyOf("worker") });
    await shop.commit();
    const before = await uidsOf(shop, "jobs,replicasets");
    expect(await shop.json("up --engine cli")).toMatchObject({
      engine: "cli",
      outputs: { controlPlane: { mode: "existing" }, urls: { web: "http://127.0.0.1:8080" } },
    });
    expect(await uidsOf(shop, "jobs,replicasets")).toBe(before);
    expect(await shop.typed("npx quorum output controlPlane.mode")).toBe("existing\n");
    expect(await variables()).toContain("REMOVED");
    await shop.shown("pulumi preview --expect-no-changes");

    shop.edit({ "services/api/env": undefined });
    await shop.commit();
    const { same, ...changes } = (await shop.json<Preview>("preview")).changeSummary;
    expect([Number(same) > 0, changes]).toEqual([true, { update: 1 }]);
    await shop.shown("npx quorum up");
    expect(await variables()).not.toContain("REMOVED");
  });
}

export function newPulumiStack(step: Step, { shop }: OnLocalCluster): void {
  step("a new stack is previewed before it exists, and comes up as previewed", async () => {
    const stack = "--stack trial --engine cli";
    const { config } = parse(shop.read("Pulumi.dev.yaml"));
    const kept = Object.entries(config).filter(([key]) => /^quorum:(edition|controlPlane|platform|storage)$/.test(key));
    const own = {
      "quorum:namespaces": { apps: "shop-trial", monitoring: "shop-trial-monitoring" },
      "quorum:images": { ...config["quorum:images"], builds: {} },
      "quorum:monitoring": { prometheus: { enabled: false } },
      "quorum:services": { api: { ...apiService, probes: { command: ["true"] } } },
    };
    shop.write({ "Pulumi.trial.yaml": stringify({ config: { ...Object.fromEntries(kept), ...own } }) });
    onTestFinished(async () => void (await shop.shown(`npx quorum down --yes ${stack}\nrm *.trial.yaml`)));
    const { create } = (await shop.json<Preview>(`preview ${stack}`)).changeSummary;
    expect(await shop.kubectl("get namespaces -o name")).not.toContain("shop-trial");
    await shop.shown(`npx quorum up ${stack}`);
    const [{ resourceChanges }] = JSON.parse(await shop.typed("pulumi stack history --json --stack trial"));
    expect(resourceChanges).toEqual({ create });
    // The direct engine would only adopt objects that already match the program.
    const { objects } = await shop.json<{ objects: { action: string }[] }>("preview --stack trial --engine direct");
    expect(objects.filter(({ action }) => action !== "adopt")).toEqual([]);
  });
}
