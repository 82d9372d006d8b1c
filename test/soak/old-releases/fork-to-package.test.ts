import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { projectRoot } from "../../../src/system/paths.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, objectsOf } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";

const release = "8f6fe22a";
const stack = new OwnStack("forked");
const fork = new UserRepository("fork");

afterAll(async () => {
  await fork.tryShell(`npx --no quorum down --yes --stack ${stack.name}`);
  fork.remove();
});

const sections = stack.sections({
  edition: 2,
  images: { ...stack.images, builds: {} },
  services: {
    store: {
      image: "busybox",
      command: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 -h /data & wait"],
      port: 8080,
      resources: { cpuMillis: 10 },
      secrets: { generated: { PASSWORD: "store/password" } },
      volumes: { data: { mountPath: "/data", storageGiB: 1 } },
    },
  },
  jobs: { tick: { schedule: "0 3 * * *", call: "store/" } },
  security: { generatedSecrets: { store: {} } },
  monitoring: {
    prometheus: { storageGiB: 1, retentionDays: 1, cpuMillis: 20, memoryMiB: 192 },
    metricsServer: { enabled: false },
  },
});

/** Pods, and what controllers make for them, come and go with a new version. */
async function uids(): Promise<Record<string, string>> {
  const passing = ["Pod", "ReplicaSet", "ControllerRevision", "Job"];
  const objects = (await objectsOf(stack.name)).filter(({ kind }) => !passing.includes(kind));
  return Object.fromEntries(
    objects.map(({ kind, metadata }) => [`${kind} ${metadata.namespace}/${metadata.name}`, metadata.uid]),
  );
}

async function inStore(script: string): Promise<string> {
  const pod = await kubectl(["get", "pods", "--namespace", stack.apps, "--selector", "app=store", "--output", "name"]);
  return kubectl(["exec", "--namespace", stack.apps, pod.trim(), "--", "sh", "-c", script]);
}

test("a fork with a running stack moves to the package by the page's commands, and keeps its objects and data", async () => {
  await fork.shell(`git clone --quiet ${projectRoot} . && git checkout --quiet -B main ${release}`);
  symlinkSync(join(projectRoot, "node_modules"), join(fork.directory, "node_modules"));
  // The local registry has today's images.
  const today = parse(readFileSync(join(projectRoot, "data/images.yaml"), "utf8")) as Record<string, { tag: string }>;
  const images = parse(fork.read("data/images.yaml")) as typeof today;
  for (const [name, image] of Object.entries(images)) image.tag = today[name]?.tag ?? image.tag;
  fork.write({ "data/images.yaml": stringify(images), [`Pulumi.${stack.name}.yaml`]: stringify({ config: sections }) });
  await fork.shell(`${process.execPath} engine/cli.ts up --stack ${stack.name}`);
  await fork.shell("echo node_modules >> .git/info/exclude && git add -A && git commit --quiet -m 'our stack'");
  const data = await inStore('echo "$PASSWORD" > /data/kept; cat /data/kept');
  const before = await uids();
  expect(Object.keys(before).length).toBeGreaterThan(20);

  const [, page = ""] = readFileSync(join(projectRoot, "docs/upgrading-forks.md"), "utf8").split(
    "## Move a fork to the package",
  );
  fork.env = { RELEASE: release, ARCHIVE: await packageArchive(), STACK: stack.name };
  const blocks = [...page.matchAll(/```sh\n(.*?)```/gs)];
  expect(blocks).toHaveLength(2);
  for (const [, commands = ""] of blocks) await fork.shell(commands);

  expect(await uids()).toMatchObject(before);
  expect(await inStore('cat /data/kept; echo "$PASSWORD"')).toBe(data + data);
  expect(await fork.shell("git ls-files | grep -v ^app/ | wc -l")).toMatch(/^\d\n$/);
});
