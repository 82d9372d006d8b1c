import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { kubeconfig, kubectl, list } from "../../e2e/support/quorum.ts";
import { sourceCopy } from "../../support/installed-copy.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { removeRemains } from "../support/remove-remains.ts";
import { noMonitoring } from "../support/small-sections.ts";

const pulumi = join(import.meta.dirname, "../../e2e/support/real-engine/pulumi.ts");
const ways = [
  { name: "the direct engine", stack: "migrate-direct", line: "up --engine direct" },
  { name: "quorum up on a backend", stack: "migrate-backend", line: "up --engine cli" },
  { name: "plain pulumi up", stack: "migrate-plain", line: "up --yes --skip-preview", script: pulumi },
];

const runInClone = sourceCopy();
const cli = new RealCli();
const state = mkdtempSync(join(tmpdir(), "migrations-"));

beforeAll(async () => {
  await ensureImages(["busybox"], console.log);
});
afterAll(() => {
  cli.stop();
  rmSync(state, { recursive: true });
});

describe.each(ways)("$name:", ({ stack, line, script }) => {
  const { "current-context": context } = parse(readFileSync(kubeconfig, "utf8")) as { "current-context": string };
  const env = { ...cli.env, KUBECONFIG: kubeconfig, PULUMI_BACKEND_URL: `file://${state}` };

  function up(release: string, job: object = {}): ReturnType<typeof runInClone> {
    const web = { image: "localhost:5000/library/busybox:1.37.0", port: 8080, env: { RELEASE: release } };
    const sections = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context } },
      namespaces: { apps: stack, monitoring: `${stack}-monitoring` },
      images: { registry: "localhost:5000", mirror: "localhost:5000", digests: "allowed" },
      monitoring: noMonitoring,
      services: {
        web: { ...web, command: ["httpd", "-f", "-p", "8080"], pod: { shareProcessNamespace: true } },
        worker: { like: "web", command: ["sleep", "9999"], gracePeriodSeconds: 10 },
      },
      jobs: {
        migrate: {
          like: "web",
          before: ["web"],
          command: ["sh", "-c", "echo schema $RELEASE; test $RELEASE != bad"],
          ...job,
        },
        billing: { like: "web", schedule: "@yearly", command: ["true"] },
      },
    };
    return runInClone(`${line} --stack ${stack}`, { [`Pulumi.${stack}.yaml`]: sections }, env, script);
  }

  const uids = async () => (await list("jobs,deployments,services", stack)).map(({ metadata }) => metadata.uid);
  const get = (what: string, path: string) => kubectl(["get", what, "-n", stack, "-o", `jsonpath=${path}`]);
  const releases = () => get("deployments,cronjobs", "{..env[?(@.name=='RELEASE')].value}");

  if (!line.endsWith("direct")) beforeAll(() => cli.start());
  afterAll(() => removeRemains(stack));

  test("the first deployment succeeds", async () => {
    if (script !== undefined) await runInClone(`stack init ${stack}`, {}, env, script);
    const { code, text } = await up("one");
    expect([code, await releases()], text).toEqual([0, "one one one"]);
  });

  test("a migration that has succeeded is not replaced after an update", async () => {
    const before = await uids();
    for (const turn of [1, 2]) {
      const { code, text } = await up("one", { backoffLimit: 1 });
      expect([turn, code, await uids()], text).toEqual([turn, 0, before]);
    }
  });

  test("a failed migration holds back the worker and the schedule, however often up runs", async () => {
    const { code, text } = await up("bad");
    expect([code === 0, await releases()], text).toEqual([false, "one one one"]);
    if (line.endsWith("direct")) expect(text.match(/\| schema bad/g), text).toHaveLength(1);
    const before = await uids();
    for (const turn of [1, 2]) {
      const again = await up("bad");
      expect([turn, again.code === 0, await uids()], again.text).toEqual([turn, false, before]);
    }
  });

  test("up waits for an earlier migration, with its log, and names the worker that it kills", async () => {
    const [{ metadata }] = (await list("jobs", stack)) as [Awaited<ReturnType<typeof list>>[number]];
    const spec = JSON.parse(await get(`job/${metadata.name}`, "{.spec.template.spec}")) as { containers: object[] };
    const command = ["sh", "-c", "echo still migrating; until [ -e /tmp/end ]; do sleep 1; done"];
    const template = {
      metadata: { labels: metadata.labels },
      spec: { ...spec, containers: [{ ...spec.containers[0], command }] },
    };
    const earlier = {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: "earlier", labels: metadata.labels },
      spec: { template },
    };
    await kubectl(["create", "-n", stack, "-f", "-"], JSON.stringify(earlier));
    await kubectl(["wait", "job/earlier", "-n", stack, "--for=jsonpath={.status.ready}=1", "--timeout=300s"]);
    const before = await uids();
    const deployed = up("two");
    const leases = () => kubectl(["get", "leases", "-n", "quorum-system", "-o", "name"]);
    await expect.poll(leases, { timeout: 300_000, interval: 2000 }).toContain(stack);
    await new Promise((resolve) => setTimeout(resolve, 15_000));
    expect(await uids()).toEqual(before);
    await kubectl(["exec", "job/earlier", "-n", stack, "--", "touch", "/tmp/end"]);
    const { code, text } = await deployed;
    expect([code, await releases()], text).toEqual([0, "two two two"]);
    expect(text).toContain("migrate | still migrating");
    expect(text).toMatch(/an old pod of worker was killed.*quorum:services.worker.gracePeriodSeconds/);
    expect(text).not.toContain("an old pod of web");
  });
});
