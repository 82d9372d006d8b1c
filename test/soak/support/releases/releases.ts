import { gunzipSync } from "node:zlib";
import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import type { OnLocalCluster } from "../journey/on-local-cluster.ts";
import { databasePassword, paymentKey, type Shop } from "../journey/shop.ts";

/** A way to deploy. */
export interface Way {
  readonly name: string;
  readonly up: string;
  /** The exit code of a deployment that fails. */
  readonly failure: number;
}

export const ways = {
  direct: { name: "direct", up: "npx quorum up", failure: 1 },
  plain: { name: "plain", up: "pulumi up --yes --skip-preview", failure: 1 },
} as const satisfies Record<string, Way>;

const busybox = { image: "busybox:1.37.0", resources: { cpuMillis: 10, memoryMiB: 16 } };
export const apiService = { ...busybox, command: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 & wait"], port: 8080 };

/** Besides the Compose file's services: one that `web` calls, a one-off job, a schedule and a file. */
export const moreKeys = {
  "services/api": { ...apiService, probes: { command: ["true"] } },
  "services/web/calls": ["db", "api"],
  "services/web/config": { "/greeting.txt": "hello" },
  "jobs/seed": { ...busybox, command: ["true"] },
  "jobs/billing": { like: "web", schedule: "@yearly", command: ["true"] },
};

export const uidsOf = (shop: Shop, what: string): Promise<string> =>
  shop.kubectl(`get ${what} -o 'jsonpath={.items[*].metadata.uid}'`);

/** What `history`, `rollback` and `secret set` do with either engine. */
export function releaseSteps(step: Step, { shop, site }: OnLocalCluster, { name, up }: Way): void {
  const inWeb = async (script: string) => (await shop.typed(`npx quorum exec web -- bash -c '${script}'`)).trim();
  const settings = () => inWeb('echo $MODE $(timeout 3 bash -c "</dev/tcp/api/8080" && echo connected)');
  const expectSettings = (text: string) => expect.poll(settings, { timeout: 60_000, interval: 1000 }).toBe(text);

  step(`${name}: a release is recorded without secrets, and a new clone rolls it back, but runs no job`, async () => {
    const [[previous], page, mode] = await Promise.all([shop.history(), site.page(), inWeb("echo $MODE")]);
    const lasting = () => Promise.all(["pods -l app=db", "jobs -l quorum.dev/job=seed"].map((of) => uidsOf(shop, of)));
    const before = await lasting();
    shop.edit({ "services/web/env/MODE": name, "services/web/calls": ["db"] });
    await shop.release(`${name} release`);
    await shop.shown(`${up}\n${up}`);
    await expectSettings(name);
    const number = (previous?.number ?? 0) + 1;
    expect((await shop.history())[0]).toMatchObject({
      ...{ number, result: "deployed" },
      changes: expect.arrayContaining(["services.web.env.MODE"]),
    });
    const records = await shop.kubectl("get configmaps -n quorum-system -l quorum.dev/release-of=dev -o json");
    const unpacked = [...records.matchAll(/\.gz": "(.*)"/g)].map(([, data = ""]) =>
      gunzipSync(Buffer.from(data, "base64")),
    );
    expect(unpacked.join()).toContain("MODE");
    expect(records + unpacked.join()).not.toMatch(new RegExp(`${paymentKey}|${databasePassword}`));

    const migrations = await uidsOf(shop, "pods -l quorum.dev/job=migrate");
    await (await shop.quickClone()).shown("npx quorum rollback");
    await expectSettings(`${mode} connected`.trim());
    expect(await inWeb("printenv PAYMENT_KEY")).toContain(paymentKey);
    expect((await shop.history())[0]).toMatchObject({ number: number + 1, rollbackTo: previous?.number });
    expect(migrations).toContain(await uidsOf(shop, "pods -l quorum.dev/job=migrate"));
    expect(await lasting()).toEqual(before);
    site.expectRelease(page);
    if (previous?.number === 1) await shop.exits(1, "npx quorum rollback");
  });

  step(`${name}: the next deployment has the code again, and repeats no one-off job`, async () => {
    const seed = await uidsOf(shop, "jobs -l quorum.dev/job=seed");
    shop.edit({ "services/web/calls": ["db", "api"] });
    await shop.commit();
    await shop.shown(up);
    await expectSettings(`${name} connected`);
    expect(await uidsOf(shop, "jobs -l quorum.dev/job=seed")).toBe(seed);
    site.expectRelease(`${name} release`);
  });

  step(`${name}: up removes what kubectl has added, but not a restart or another controller's field`, async () => {
    const injected = { spec: { template: { metadata: { annotations: { "example.com/injected": name } } } } };
    for (const command of [
      "rollout pause deployment/web",
      "set env deployment/web DEBUG=typed-by-hand",
      `patch deployment/web --field-manager=an-operator -p '${JSON.stringify(injected)}'`,
      "rollout resume deployment/web",
      "rollout restart deployment/web",
    ])
      await shop.kubectl(command);
    const edited = async () => (await shop.status()).workloads.flatMap(({ kubectlFields = [] }) => kubectlFields);
    expect(await edited()).toEqual(["env[DEBUG]"]);
    const preview = await shop.shown("npx quorum preview");
    expect(preview).toContain("env[DEBUG]");
    expect(preview).not.toMatch(/typed-by-hand|restartedAt|injected/);
    await shop.shown("npx quorum up");
    const template = await shop.kubectl("get deployment/web -o 'jsonpath={.spec.template}'");
    expect(template).not.toContain("DEBUG");
    expect(template).toMatch(/injected.*restartedAt/);
    expect(await edited()).toEqual([]);
  });
}
