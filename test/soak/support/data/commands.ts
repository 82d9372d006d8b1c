import { expect } from "vitest";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import type { Step } from "../journey/journey.ts";
import type { OnServers } from "../journey/on-servers.ts";
import { paymentKey } from "../journey/shop.ts";

/** The commands with which a team looks into its running app. */
export function commandSteps(step: Step, { shop }: OnServers): void {
  const get = (what: string, path: string) => shop.kubectl(`get ${what} -n apps -o 'jsonpath=${path}'`);
  const runPods = () => get("pods -l quorum.dev/run", "{.items[*].status.podIP}");
  const webPods = async () => (await get("pods -l app=web", "{.items[*].metadata.name}")).split(" ");
  const workload = async (name: string) => (await shop.status()).workloads.find((each) => each.name === name);

  step("exec and run have the service's secrets and connections, and return the exit code", async () => {
    const script = `require("./query.cjs")("SELECT 1").then(() => { console.log(process.env.PAYMENT_KEY, "$(HOME) $$"); process.exit(7) })`;
    for (const verb of ["exec", "run"])
      expect(await shop.exits(7, `npx quorum ${verb} web -- node -e ${shellQuote(script)}`)).toContain(
        `${paymentKey} $(HOME) $$`,
      );
    await expect.poll(runPods, { timeout: 30_000, interval: 500 }).toBe("");
    expect(await shop.typed("npx quorum exec web -- node --help")).toContain("Usage: node");
  });

  step("the pod of run gets no requests, blocks no eviction, is no problem, and ends with Ctrl-C", async () => {
    const run = shop.start("npx quorum run web -- node web.cjs");
    await run.until(() => run.output().includes("the shop is open"));
    const endpoints = "{.items[*].endpoints[?(@.conditions.ready==true)].addresses[0]}";
    const served = (await get("endpointslices -l kubernetes.io/service-name=web", endpoints)).split(" ");
    expect(served).toHaveLength(2);
    expect(served).not.toContain(await runPods());
    expect(await get("pdb web", "{.status.disruptionsAllowed}")).toBe("1");
    expect(await workload("web")).toMatchObject({ ready: 2, desired: 2, problems: [] });
    await run.signal("INT");
    await expect.poll(runPods, { timeout: 30_000, interval: 500 }).toBe("");
  });

  step("restart replaces the pods, while logs --follow and open go on, and leaves nothing for up to do", async () => {
    const before = await webPods();
    const [logs, open] = [shop.start("npx quorum logs web -f"), shop.start("npx quorum open web --port 18080")];
    const starts = () => logs.output().match(/the shop is open/g)?.length;
    await logs.until(() => starts() === 2);
    await shop.shown("npx quorum restart web");
    const remaining = async () => (await webPods()).filter((name) => before.includes(name));
    await expect.poll(remaining, { timeout: 120_000, interval: 1000 }).toEqual([]);
    await shop.typed(
      `curl -sS --retry 20 --retry-delay 1 --retry-all-errors 'http://127.0.0.1:18080/log?${paymentKey}'`,
    );
    await logs.until(() => logs.output().includes("visitor says"));
    expect(logs.output()).not.toContain(paymentKey);
    expect(starts()).toBe(4);
    expect([await logs.signal("INT"), await open.signal("INT")]).toEqual([0, 0]);
    const restarted = await webPods();
    for (const name of restarted) expect(logs.output()).toContain(name.slice(-5));
    // The checkout has a newer commit of the same code than the release that serves.
    await shop.shown("npx quorum up");
    expect(await webPods()).toEqual(restarted);
  });

  step("replicas: 0 pauses a service and keeps its data, which run can then use", async () => {
    const version = "cat /var/lib/postgresql/18/docker/PG_VERSION";
    await shop.exits(1, "npx quorum run copy -- true");
    await shop.withKeys({ "services/copy/replicas": 0 }, async () => {
      await shop.shown("npx quorum up");
      expect(await workload("copy")).toMatchObject({ ready: 0, desired: 0, problems: [] });
      expect(await shop.typed(`npx quorum run copy -- ${version}`)).toBe("18\n");
    });
    await shop.shown("npx quorum up");
    await shop.typed("npx quorum exec copy -- psql -U postgres staging -c 'TABLE products'");
  });
}
