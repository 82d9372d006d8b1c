import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { installedRoot } from "../../support/commands/modules.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { type CommandRun, installedCopy, projectText } from "../../support/installed-copy.ts";

const runInClone = installedCopy();
const unchanged = "0 to be created, 0 to be changed, 0 to be deleted";

async function run(line: string, project: string, team: string): Promise<CommandRun> {
  const stack = {
    ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
    namespaces: { apps: `${team}-apps`, monitoring: `${team}-monitoring` },
    monitoring: { prometheus: { enabled: false } },
    services: { web: { image: `busybox@sha256:${"a".repeat(64)}`, port: 8000 } },
  };
  const files = { "Pulumi.yaml": project, "Pulumi.dev.yaml": stack, "cluster.dev.yaml": "format: 1\n" };
  const result = await runInClone(`${line} --stack dev --verbose`, files, { CI: "" });
  expect(result.code, result.text).toBe(0);
  return result;
}

test("a fork gets its own owner for its stack dev on the same cluster, and changes and deletes only its own objects", async () => {
  const { cluster } = await fakeKubectl();
  const original = projectText(installedRoot);
  await run("up", original, "shop");
  const before = cluster.objects;

  const created = await run("up", original.replace(/^config:.*\n/m, ""), "team");
  expect(created.text).toMatch(/[1-9]\d* created, 0 changed, 0 deleted/);
  const fork = readFileSync(join(created.root, "Pulumi.yaml"), "utf8");
  expect(fork).toMatch(/^config:\n {2}quorum:owner: (?!shop-1$)/m);
  expect((await run("preview", original, "shop")).text).toContain(unchanged);
  expect((await run("preview", fork, "team")).text).toContain(unchanged);

  expect((await run("down --yes", fork, "team")).text).toMatch(/[1-9]\d* deleted, 0 kept/);
  expect(cluster.objects).toEqual(before);
});
