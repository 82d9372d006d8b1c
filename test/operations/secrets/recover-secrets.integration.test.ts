import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { secretVariable } from "../../../src/engine/stack-file/stack-secrets.ts";
import { copiedSecretsInBackup, secretStoreInBackup } from "../../../src/plan/platform/index.ts";
import { valueAt } from "../../../src/plan/util/index.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { isMissing } from "../../support/missing-program.ts";
import { resticDirectory } from "../../support/real-restic.ts";
import { openRepository } from "../../support/restic-repository.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { serveAppendOnly } from "../../support/stores.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const unset = { secure: "unset" };
const password = "correct horse battery staple";
const [ofDb, ofWeb] = ["services.db.secrets.env.KEY", "services.web.secrets.env.KEY"];
const ofReceiver = "monitoring.alertmanager.receivers.team.slack.apiUrl";
const values = { [ofDb]: "value-db", [ofWeb]: "value-web", [ofReceiver]: "https://hooks.example.com/value-hook" };
const image = `busybox@sha256:${"a".repeat(64)}`;

/** A stack whose secrets are in three namespaces, of which one has a volume. Each command runs in a new clone. */
async function shop(allSecrets: boolean) {
  const { cluster, writes } = await fakeKubectl();
  const { at, succeed, write } = openRepository();
  const repository = await serveAppendOnly(at());
  // Without a cache, the commands find the test's kubectl.
  const machine = { XDG_CACHE_HOME: temporaryDirectory(), PATH: `${process.env["PATH"] ?? ""}:${resticDirectory}` };
  const up = async (secrets: Readonly<Record<string, string>>, env: object = { KEY: unset }) => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      images: { registry: "registry.example.com", digests: "allowed" },
      monitoring: { alertmanager: { enabled: true, receivers: { team: { slack: { apiUrl: unset, channel: "#a" } } } } },
      services: {
        // The fake cluster runs no pods, and a paused service has no first backup.
        db: {
          image,
          replicas: 0,
          secrets: { env: { KEY: unset } },
          volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } },
        },
        web: { image, port: 8000, podSecurity: "baseline", secrets: { env } },
      },
      backup: { repository, password: unset, allSecrets },
    };
    const variables = Object.fromEntries(Object.entries(secrets).map(([key, value]) => [secretVariable(key), value]));
    writes.length = 0;
    const files = { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n" };
    // A variable of the user's own backups must not count.
    const result = await runInClone("up --stack live", files, {
      ...machine,
      ...variables,
      RESTIC_PASSWORD_COMMAND: "false",
    });
    expect(result.text + writes.join()).not.toMatch(/value-\w|horse/);
    return result;
  };
  const entry = (name: string, key: string, namespace = "apps") => {
    const secret = cluster.objects.find(({ metadata }) => metadata.name === name && metadata.namespace === namespace);
    return atob(String(valueAt(secret, ["data", key])));
  };
  const first = await up({ ...values, "backup.password": password });
  expect(first.code, first.text).toBe(0);
  mkdirSync(at("secrets", "_store"), { recursive: true });
  writeFileSync(at("secrets", secretStoreInBackup), entry("quorum-secrets-live", "secrets.json"));
  writeFileSync(at("secrets", copiedSecretsInBackup), entry("copies.quorum-secrets-live", "secrets.json"));
  write("rows");
  await succeed("backup", { SECRETS_PATH: at("secrets") });
  renameSync(at("prod.db-data"), at("live.db-data"));
  return { up, entry, writes, lose: () => cluster.remove(...cluster.objects) };
}

describe.skipIf([join(resticDirectory, "restic"), "rclone"].some(isMissing))("after the loss of a cluster", () => {
  it("the password of the backups brings back all other secrets, and nothing is deployed without them", async () => {
    const { up, lose, entry, writes } = await shop(true);
    lose();
    expect((await up({})).text).toContain("if stack live was lost, set only backup.password: ");
    const wrong = await up({ "backup.password": "another" });
    expect(wrong).toMatchObject({ code: 1, text: expect.stringContaining("quorum:backup.password is wrong") });
    expect(writes).toEqual([]);

    const recovered = await up({ "backup.password": password });
    expect(recovered).toMatchObject({ code: 0, text: expect.stringMatching(/: from the backup of 20\d\d-/) });
    expect([entry("db-env", "KEY"), entry("web-env", "KEY", "apps-baseline")]).toEqual(["value-db", "value-web"]);
    const next = await up({});
    expect(next).toMatchObject({ code: 0, text: expect.stringContaining("nothing to change") });
    expect(next.text).not.toContain("from the backup");
  });

  it("a secret that developers may not read is in no backup unless the stack says so, and is asked for", async () => {
    const { up, lose, entry, writes } = await shop(false);
    expect(entry("copies.quorum-secrets-live", "secrets.json")).not.toContain("value-hook");
    lose();
    expect((await up({})).text).toContain(`set only ${ofReceiver} and backup.password: `);
    const lacking = await up({ "backup.password": password });
    expect(lacking).toMatchObject({ code: 1, text: expect.stringContaining(`the latest backup lacks ${ofReceiver}`) });
    expect(writes).toEqual([]);
    await up({ "backup.password": password, [ofReceiver]: values[ofReceiver], [ofWeb]: "value-new" });
    expect([entry("db-env", "KEY"), entry("web-env", "KEY", "apps-baseline")]).toEqual(["value-db", "value-new"]);
  });

  it("a running stack takes no value from a backup, which may have one that was removed", async () => {
    const { up } = await shop(true);
    const { code, text } = await up({}, { KEY: unset, NEW: unset });
    expect(text).toMatch(/^(?![^]*backup of)(?![^]*backup lacks)[^]*are missing[^]*env\.NEW/);
    expect(code).toBe(1);
  });
});
