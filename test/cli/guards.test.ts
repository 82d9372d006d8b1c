import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { stringify } from "yaml";
import { commands } from "../../src/cli/command-table.ts";
import { planChanges } from "../../src/engine/planner/changes.ts";
import { plainHome } from "../../src/engine/inventory/stack-home.ts";
import { planWaves } from "../../src/engine/runtime/waves.ts";
import { readTarget } from "../../src/engine/targets.ts";
import { desired, object } from "../support/engine-objects.ts";
import { failureOf } from "../support/failure.ts";
import { FakeCluster } from "../support/fake-kubectl.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";
import type { StoredObject } from "../support/stored-cluster.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const image = `busybox@sha256:${"a".repeat(64)}`;
const config = {
  "quorum:owner": "shop-1234",
  "quorum:platform": "shared",
  "quorum:controlPlane": { mode: "existing", context: "test" },
  "quorum:images": { registry: "localhost:5001" },
  "quorum:services": {
    store: {
      image,
      secrets: { generated: { KEY: "app/password" } },
      volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } },
    },
  },
  "quorum:jobs": {
    tidy: {
      image,
      schedule: "0 3 * * *",
      volumes: { data: { mountPath: "/data", persistentVolumeClaim: { claimName: "store-data" } } },
    },
  },
  "quorum:security": { generatedSecrets: { app: {} } },
  "quorum:backup": { repository: "rest:http://backups.example.com:8000/", password: "correct horse battery staple" },
};
const own = { "quorum.dev/stack": "prod", "quorum.dev/owner": "shop-1234" };

let printed = "";
beforeEach(() => {
  printed = "";
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, "write").mockImplementation((text) => Boolean((printed += String(text)))),
  );
  return () => spies.forEach((spy) => spy.mockRestore());
});

/**
 * Runs a command for stack prod on a cluster with the namespace `apps` and these workloads.
 *
 * @returns its exit code or its error, and its requests other than reads
 */
async function run(line: string, labels: object, workloads: readonly StoredObject[] = []) {
  const directory = temporaryDirectory();
  const at = (name: string) => join(directory, name);
  writeFileSync(at("stack.yaml"), stringify({ config }));
  const { cluster, writes } = await fakeKubectl();
  const claim = object("PersistentVolumeClaim", "store-data", { namespace: "apps" });
  cluster.put(object("Namespace", "apps", { metadata: { labels } }), claim, ...workloads);
  const [name = "", ...words] = line.replace("DIR", directory).split(" ");
  const handler = await commands[name]?.load();
  const result = await handler?.([...words, "--stack", "prod", "--config-file", at("stack.yaml")]).catch(
    (error: unknown) => (error as Error).message,
  );
  return { result, writes: writes.join("\n") };
}

describe("in a namespace of another stack", () => {
  test.each([
    ...["status", "logs", "exec store ls", "run store ls", "restart store", "open store", "ui token"],
    ...["job list", "job run tidy", "secret list", "secret rotate app", "fill store/data DIR --yes"],
    ...["backup list", "backup run all", "backup check", "backup drill all", "backup run etcd"],
    "backup restore store/data --overwrite --yes",
  ])("%s is refused, and names that stack", async (line) => {
    expect(await run(line, { ...own, "quorum.dev/stack": "staging" })).toEqual({
      result:
        "stack prod is not deployed in the namespace apps, which belongs to stack staging; use --stack staging, or give stack prod another one in quorum:namespaces.apps, and run npx quorum up",
      writes: "",
    });
  });

  test.each([
    [{ ...own, "quorum.dev/owner": "blog-5678" }, "belongs to the stack prod of another repository"],
    [{}, "belongs to no stack"],
    [own, "store is not deployed; run npx quorum up"],
    [{ "quorum.dev/stack": "prod" }, "store is not deployed; run npx quorum up"],
  ])("the labels %j give: %s", async (labels, message) => {
    expect((await run("exec store ls", labels)).result).toContain(message);
  });
});

test("backup restore --overwrite without --yes says what it would replace, and changes nothing", async () => {
  const store = object("Deployment", "store", { apiVersion: "apps/v1", namespace: "apps", spec: { replicas: 1 } });
  expect(await run("backup restore store/data --overwrite", own, [store])).toEqual({ result: 0, writes: "" });
  expect(printed).toMatch(/stop deployment apps\/store[^]*REPLACE all of it[^]*nothing was changed; run it with --yes/);
});

test("backup check warns of a key that can destroy the backups", async () => {
  const store = createServer((_, response) => response.end());
  await once(store.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void store.close());
  const repository = `rest:http://127.0.0.1:${(store.address() as AddressInfo).port}/prod.store-data`;
  const data = { "repository.store-data": btoa(repository) };
  await run("backup check", own, [object("Secret", "quorum-volume-backup", { namespace: "apps", data })]);
  expect(printed).toMatch(/^warning: the key of quorum:backup can destroy the backups/m);
});

describe("while a restore is unfinished", () => {
  const command = "backup restore store/data --snapshot 12ab --overwrite --yes --stack prod";
  const stoppedBy = (annotations: object, replicas = 0) =>
    object("Deployment", "store", {
      apiVersion: "apps/v1",
      namespace: "apps",
      metadata: { labels: { ...own, app: "store" }, annotations },
      spec: {
        replicas,
        selector: { matchLabels: { app: "store" } },
        template: {
          metadata: { labels: { app: "store" } },
          spec: { containers: [], volumes: [{ name: "data", persistentVolumeClaim: { claimName: "store-data" } }] },
        },
      },
    });
  const ofEarlierRelease = { "quorum.dev/replicas-before-restore": "1" };
  const stopped = stoppedBy({
    ...ofEarlierRelease,
    "quorum.dev/unfinished-claims": JSON.stringify({ "store-data": command.split(" ") }),
  });
  const message = `deployment apps/store is stopped by an unfinished restore, so its volume may be incomplete\n  to finish it, run npx quorum ${command}\n`;

  test("status fails, and names the command that finishes it", async () => {
    expect((await run("status store", own, [stopped])).result).toBe(1);
    expect(printed).toMatch(/store +0\/0 .* restoring/);
    expect(printed).toContain(message);
  });

  test.each([
    ...["exec store ls", "run store ls", "restart store", "job run tidy", "secret rotate app"],
    ...["backup run all", "fill store/data DIR --overwrite --yes", "down"],
  ])("%s is refused", async (line) => {
    expect(await run(line, own, [stopped])).toEqual({ result: expect.stringContaining(message) as string, writes: "" });
  });

  const plan = (live: typeof stopped, ...targets: string[]) => {
    const settings = object("ConfigMap", "settings", { namespace: "apps" });
    const program = planWaves([desired(stoppedBy({}, 1)), desired(settings)]);
    return planChanges(
      new FakeCluster([live]).kubectl,
      plainHome("prod", "shop-1234"),
      program,
      targets.map(readTarget),
    );
  };

  test.each([
    [stopped, [], message],
    [stopped, ["Deployment/*"], message],
    [stoppedBy(ofEarlierRelease), [], "to finish it, run the same backup restore or fill again"],
  ])("no deployment starts the service (%#)", async (live, targets, expected) => {
    expect(await failureOf(() => plan(live, ...targets))).toContain(expected);
  });

  test("other objects can be deployed with --target", async () => {
    const { changes } = await plan(stopped, "ConfigMap/settings");
    expect(changes.map((change) => change.object.kind)).toEqual(["ConfigMap"]);
  });

  test("the annotation that an earlier release left on a running service stops nothing", async () => {
    expect((await plan(stoppedBy(ofEarlierRelease, 1))).changes).toHaveLength(2);
  });
});
