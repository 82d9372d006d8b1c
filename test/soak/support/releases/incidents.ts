import { expect, onTestFinished } from "vitest";
import type { Step } from "../journey/journey.ts";
import type { OnLocalCluster } from "../journey/on-local-cluster.ts";
import { advisedIn, paymentKey } from "../journey/shop.ts";
import { uidsOf, type Way } from "./releases.ts";

/** What on call does by hand, and what deployments then keep. */
export function incidentSteps(step: Step, { shop, site }: OnLocalCluster, { name, up, failure }: Way): void {
  const get = (what: string, path: string) => shop.kubectl(`get ${what} -o 'jsonpath=${path}'`);
  const pods = (service: string) => get(`deployment/${service}`, "{.spec.replicas}");
  const setKey = async (code: number, ...services: string[]) => {
    const key = `${paymentKey}-${Date.now()}`;
    shop.write({
      "../keys.env": services.map((service) => `services.${service}.secrets.env.PAYMENT_KEY=${key}\n`).join(""),
    });
    const output = await shop.exits(code, "npx quorum secret set --env-file ../keys.env");
    expect(await shop.typed("npx quorum exec web -- printenv PAYMENT_KEY")).toBe(`${key}\n`);
    return output;
  };

  step(`${name}: a new key leaves containment and edits by hand alone, and up reverts only the edits`, async () => {
    await shop.shown("npx quorum scale worker 0\nnpx quorum job suspend billing");
    await shop.kubectl("scale deployment/web --replicas=2");
    await shop.kubectl("set env deployment/web FEATURE=off");
    await shop.kubectl("rollout status deployment/web");
    const state = () => Promise.all([pods("worker"), get("cronjob/billing", "{.spec.suspend}"), pods("web")]);
    const edited = async () => (await shop.status()).workloads.flatMap(({ kubectlFields = [] }) => kubectlFields);
    await setKey(0, "web");
    expect([await state(), await edited()]).toEqual([
      ["0", "true", "2"],
      ["replicas", "env[FEATURE]"],
    ]);

    shop.edit({ "services/worker/replicas": 2 });
    await shop.release(`${name} contained`);
    const output = await shop.shown(up);
    for (const line of ["web has replicas from kubectl", "worker is stopped"]) expect(output).toContain(line);
    expect([await state(), await edited()]).toEqual([["0", "true", "1"], []]);
    await shop.shown("npx quorum scale worker reset\nnpx quorum job resume billing");
    expect(await state()).toEqual(["2", "false", "1"]);
    site.expectRelease(`${name} contained`);
  });

  step(`${name}: a stop in the middle of a deployment lasts, and a migration that hangs is cancelled`, async () => {
    await shop.sql("DROP TABLE IF EXISTS gate; CREATE TABLE gate ()");
    onTestFinished(async () => void (await shop.sql("INSERT INTO gate DEFAULT VALUES")));
    const gated = (id: string) =>
      `DO $$ BEGIN /* ${id} */ WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.5); END LOOP; END $$`;
    shop.edit({ "services/worker/replicas": undefined });
    await shop.release(`${name} hanging`, gated(`first-${Date.now()}`));
    const hanging = shop.start(up);
    await hanging.until(() => hanging.output().includes("job cancel migrate"));
    const [warning = ""] = (await shop.status()).workloads.flatMap(({ warnings = [] }) => warnings);
    expect(warning).toContain("pg_sleep");
    await shop.shown(advisedIn(warning, "job cancel"));
    expect(await hanging.ended).not.toBe(0);

    await shop.release(`${name} late`, gated(`second-${Date.now()}`));
    const running = shop.start(up);
    await running.until(() => running.output().includes("second-"));
    await shop.shown("npx quorum scale worker 0");
    await shop.sql("INSERT INTO gate DEFAULT VALUES");
    expect([await running.ended, await pods("worker")]).toEqual([0, "0"]);
    await shop.shown(`${up}\nnpx quorum scale worker reset`);
    expect(await pods("worker")).toBe("1");
    site.expectRelease(`${name} late`);
  });

  step(
    `${name}: beside a worker that is down, a hotfix and a new key stay, and the advice ends the failures`,
    async () => {
      await shop.sql("CREATE TABLE IF NOT EXISTS poison ()");
      const problems = async () => (await shop.status()).workloads.find((each) => each.name === "worker")?.state;
      await expect.poll(problems, { timeout: 120_000, interval: 1000 }).toBe("crashing");
      await shop.release(`${name} hotfix`);
      const output = await shop.exits(failure, up);
      await expect.poll(() => site.page(), { timeout: 30_000, interval: 500 }).toBe(`${name} hotfix`);
      await setKey(1, "web", "worker");
      await shop.shown(`${advisedIn(output, "scale worker 0")}\n${up}`);
      await shop.sql("DROP TABLE poison");
      await shop.shown("npx quorum scale worker reset");
      site.expectRelease(`${name} hotfix`);
    },
  );

  step(`${name}: after an older dump is loaded, the same migration runs once more, and no other job`, async () => {
    const [began, table] = [Date.now(), `prices_${Date.now()}`];
    const hasTable = () => shop.sql(`SELECT to_regclass('${table}') IS NOT NULL`);
    await shop.typed("npx quorum exec db -- pg_dump -U postgres -Fc shop >../older.dump");
    await shop.release(`${name} prices`, `CREATE TABLE IF NOT EXISTS ${table} ()`);
    await shop.shown(up);
    await site.withRestore("database", began, () =>
      shop.shown("npx quorum fill db/data ../older.dump --overwrite --yes"),
    );
    const seed = await uidsOf(shop, "jobs -l quorum.dev/job=seed");
    expect(await hasTable()).toBe("f");
    await shop.shown(up);
    expect([await hasTable(), await uidsOf(shop, "jobs -l quorum.dev/job=seed")]).toEqual(["t", seed]);
    const jobs = await uidsOf(shop, "jobs");
    await shop.shown(`${up}\n${name === "plain" ? "pulumi" : "npx quorum"} preview --expect-no-changes`);
    expect(await uidsOf(shop, "jobs")).toBe(jobs);
    site.expectRelease(`${name} prices`);
  });
}
