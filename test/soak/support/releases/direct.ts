import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { KubeObject } from "../../../../src/engine/runtime/objects.ts";
import type { Step } from "../journey/journey.ts";
import type { OnLocalCluster } from "../journey/on-local-cluster.ts";
import { paymentKey, type Shop } from "../journey/shop.ts";
import { apiService, uidsOf } from "./releases.ts";

const up = "npx quorum up";

interface Moment {
  readonly name: string;
  /** Whether the moment has come, by the objects' names. */
  readonly hasCome: (names: string) => boolean;
  /** Whether the killed run removes the two services, instead of adding them. */
  readonly removes?: boolean;
  /** Whether the next run repeats the change, instead of undoing it. */
  readonly isRepeated?: boolean;
}

const moments: readonly Moment[] = [
  { name: "before it has a plan", hasCome: () => true },
  { name: "with the Lease", hasCome: (names) => /^lease\S*shop/m.test(names), isRepeated: true },
  { name: "after its first object", hasCome: (names) => /[/-](one|two)$/m.test(names) },
  { name: "during the rollout", hasCome: (names) => names.includes("pod/one-"), isRepeated: true },
  { name: "as it removes services", hasCome: (names) => !names.includes("deployment.apps/one"), removes: true },
];

/** The app's objects, without what differs after a change and its undoing. */
async function objectsOf(shop: Shop): Promise<unknown> {
  const kinds = "deployments,cronjobs,services,serviceaccounts,configmaps,networkpolicies,pdb,pvc,resourcequotas";
  const { items } = JSON.parse(await shop.kubectl(`get ${kinds} -o json`)) as { items: KubeObject[] };
  return items.map(({ kind, metadata: { name, uid, labels }, spec, data }) => ({
    kind,
    name,
    uid,
    labels,
    spec,
    data,
  }));
}

/** What depends on the direct engine, or is the same for both. */
export function directSteps(step: Step, { shop, site }: OnLocalCluster): void {
  const template = () => shop.kubectl("get deployment/web -o 'jsonpath={.spec.template}'");
  const greeting = () => shop.kubectl("get configmap/web-config -o 'jsonpath={.data.*}'");

  step(
    "a release that crashes fails with its log, the old pods keep serving, and its change stays pending",
    async () => {
      const state = () => Promise.all([template(), greeting(), uidsOf(shop, "pods -l app=web")]);
      const before = await state();
      shop.edit({ "services/web/config": { "/greeting.txt": "bad day" } });
      await shop.release("crashing");
      expect(await shop.exits(1, up)).toContain("no payment module");
      await expect.poll(state, { timeout: 60_000, interval: 1000 }).toEqual(before);
      const { objects } = await shop.json<{ objects: object[] }>("preview");
      expect(objects).toContainEqual(expect.objectContaining({ kind: "Deployment", name: "web", action: "update" }));
    },
  );

  step("its fix is deployed, a new secret reaches the pods, and an older clone undoes neither", async () => {
    // A repetition of this step needs another release and another key.
    const [older, fixed] = [await shop.quickClone(), `fixed-${Date.now()}`];
    await shop.release(fixed);
    await shop.shown(up);
    site.expectRelease(fixed);
    expect(await greeting()).toBe("bad day");
    const key = `${paymentKey}-${Date.now()}`;
    shop.write({ "../key": key });
    expect(await shop.shown("npx quorum secret set web.secrets.env.PAYMENT_KEY <../key")).not.toContain(key);
    const before = await template();
    await older.exits(3, up);
    await older.shown(`git pull --quiet && ${up}`);
    expect([await template(), await shop.typed("npx quorum exec web -- printenv PAYMENT_KEY")]).toEqual([
      before,
      `${key}\n`,
    ]);
  });

  step("after SIGKILL of an up, the next one converges to the same objects, and leaves no orphans", async () => {
    const seed = Number(process.env["QUORUM_SEED"] ?? Date.now() % 1000);
    const { name, hasCome, removes = false, isRepeated = false } = moments[seed % moments.length] ?? expect.fail();
    console.log(`QUORUM_SEED=${seed} kills it ${name}`);
    const clean = await objectsOf(shop);
    const service = { ...apiService, probes: { command: ["true"] }, config: { "/round.txt": "1" } };
    const withTwoMore = <Result>(work: () => Promise<Result>) =>
      shop.withKeys({ "services/one": service, "services/two": { ...service } }, work);
    const names = () => shop.kubectl("get leases,serviceaccounts,networkpolicies,deployments,pods -A -o name");
    const killUp = async (): Promise<void> => {
      const running = shop.start(up);
      await sleep(1000);
      await running.until(async () => hasCome(await names()));
      expect(await running.signal("KILL")).toBe(137);
    };
    if (removes) await withTwoMore(() => shop.shown(up));
    await (removes ? killUp() : withTwoMore(killUp));
    if (isRepeated) {
      await withTwoMore(() => shop.shown(up));
      expect(await shop.kubectl("get deployments one two -o 'jsonpath={..readyReplicas}'")).toMatch(/^\d+ \d+$/);
    }
    await shop.shown(up);
    expect(await objectsOf(shop)).toEqual(clean);
  });

  step("after a handover, up and rollback change nothing, and the everyday commands work", async () => {
    shop.edit({ "delivery/source": { repository: "https://git.example.com/shop/deploy.git" } });
    await shop.commit();
    await shop.shown("npx quorum handover argocd --yes");
    const before = await template();
    expect(await shop.json("history")).toMatchObject({ deliveredBy: "argocd" });
    await shop.exits(1, "npx quorum rollback");
    await shop.withKeys({ "services/web/env/MODE": "handed over" }, () => shop.shown(up));
    expect(await template()).toBe(before);
    expect((await shop.status()).workloads[0]).toMatchObject({ problems: [] });
    expect(await shop.typed("npx quorum logs web")).toContain("the shop is open");
    expect(await shop.typed("npx quorum run web -- echo ran")).toBe("ran\n");
    await shop.shown("npx quorum restart api");
    await shop.shown(`npx quorum handover quorum --yes\n${up}`);
    expect(await shop.history()).toHaveLength(1);
  });
}
