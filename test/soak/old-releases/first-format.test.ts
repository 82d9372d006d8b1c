import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { runProcess } from "../../../src/system/process.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, list } from "../../e2e/support/quorum.ts";
import { checkOutRelease, firstRelease } from "../support/first-release.ts";
import { projectRoot } from "../../../src/system/paths.ts";

const stack = new OwnStack("first-format");
const port = 9481;
const directory = mkdtempSync(join(tmpdir(), "quorum-first-format-"));

const sections: Sections = {
  // With a build, the first release would start a Docker daemon of its own.
  images: { ...stack.images, builds: {} },
  monitoring: {
    prometheus: {
      scrapeIntervalSeconds: 5,
      retentionDays: 1,
      storageGiB: 1,
      expose: { port },
      cpuMillis: 20,
      memoryMiB: 192,
    },
    metricsServer: { enabled: false },
    alertmanager: { enabled: true, cpuMillis: 10, unattended: true },
  },
};

afterAll(async () => {
  await stack.down();
  rmSync(directory, { recursive: true, force: true });
});

/** Deploys the stack with the first release, with the images in the local registry. */
async function upByFirstRelease(): Promise<void> {
  checkOutRelease(directory);
  const read = (file: string) => parse(readFileSync(file, "utf8")) as Record<string, { tag: string }>;
  const file = join(directory, "data/images.yaml");
  const [old, current] = [read(file), read(join(projectRoot, "data/images.yaml"))];
  for (const [name, image] of Object.entries(old)) image.tag = current[name]?.tag ?? image.tag;
  writeFileSync(file, stringify(old));
  const args = ["engine/cli.ts", "up", ...stack.flags(sections)];
  const { code, stdout, stderr } = await runProcess(process.execPath, args, { cwd: directory });
  if (code !== 0) throw new Error(`up of ${firstRelease} ended with ${code}\n${stdout}\n${stderr}`);
}

const claims = async () =>
  (await list("persistentvolumeclaims", stack.monitoring)).map(({ metadata }) => [metadata.name, metadata.uid]).sort();

/** How many self-scrapes Prometheus had until then. */
async function scrapesUntil(time: number): Promise<number> {
  const query = encodeURIComponent('sum(count_over_time(up{job="prometheus"}[1h]))');
  const answer = await fetch(`http://localhost:${port}/api/v1/query?query=${query}&time=${time}`);
  const { data } = (await answer.json()) as { data: { result: { value: [number, string] }[] } };
  return Number(data.result[0]?.value[1] ?? 0);
}

const silences = async () => {
  const path = `/api/v1/namespaces/${stack.monitoring}/services/alertmanager:9093/proxy/api/v2/silences`;
  return (JSON.parse(await kubectl(["get", "--raw", path])) as { comment: string }[]).map(({ comment }) => comment);
};

test("a stack of the first format keeps its claims, samples and silences under the current release", async () => {
  await upByFirstRelease();
  const before = await claims();
  expect(before.map(([name]) => name)).toEqual(["data-alertmanager-0", "data-prometheus-0"]);
  const time = await eventually("Prometheus scrapes itself", 60, async () => {
    const now = Date.now() / 1000;
    return (await scrapesUntil(now)) >= 3 ? now : undefined;
  });
  const scrapes = await scrapesUntil(time);
  const amtool = ["amtool", "silence", "add", "alertname=Any", "--duration=1h", "--author=somebody", "--comment=kept"];
  const pod = ["exec", "--namespace", stack.monitoring, "alertmanager-0", "--"];
  await kubectl([...pod, ...amtool, "--alertmanager.url=http://localhost:9093"]);

  // That release records no owner, so it is specified once.
  await stack.up(sections, "--existing", "mine");
  expect(await claims()).toEqual(before);
  expect(await eventually("the samples are there", 60, async () => (await scrapesUntil(time)) || undefined)).toBe(
    scrapes,
  );
  expect(await silences()).toEqual(["kept"]);
});
