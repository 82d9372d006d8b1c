import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { renderObjects } from "../../../src/engine/session/render-program.ts";
import { record } from "../../support/recorder.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { packageRoot } from "../../../src/system/paths.ts";

const cluster = vi.hoisted(() => ({ pods: undefined as number | undefined, failure: "", asked: [] as string[] }));
vi.mock("../../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({ path: "kubectl", args: [] }),
  readObject: (_kubectl: unknown, { kind, name }: { kind: string; name: string }, namespace: string) => {
    cluster.asked.push(`${kind} ${namespace}/${name}`);
    if (cluster.failure !== "") return Promise.reject(new Error(cluster.failure));
    return Promise.resolve(cluster.pods === undefined ? undefined : { spec: { replicas: cluster.pods } });
  },
}));

// Modules cached by an earlier test file would query another cluster.
vi.resetModules();
afterEach(() => void Object.assign(cluster, { pods: undefined, failure: "", asked: [] }));

const database = { image: "app", role: "db", kind: "StatefulSet" };
const volumes = { data: { mountPath: "/data", storageGiB: 1 } };
const sectionsWith = (db: object) => ({
  ...runnableSections("dev"),
  services: { db: { ...database, ...db } },
  jobs: {},
  controlPlane: { mode: "existing", context: "none" },
});
let runs = 0;
const run = (db: object, preview: boolean) =>
  record(() => import(/* @vite-ignore */ `../../../index.ts?data=${++runs}`), {
    stack: "dev",
    preview,
    config: sectionsWith(db),
  });

describe("a StatefulSet with volumes and no replica count", () => {
  it.each([true, false])("keeps its running pods until the count is set (preview %s)", async (preview) => {
    cluster.pods = 2;
    await expect(run({ volumes }, preview)).rejects.toThrow(
      "quorum:services.db.replicas is missing, but the cluster runs 2 pods of it, each with its own data, and the default is one; set replicas: 2 to keep them, or replicas: 1 after checking the data of the others (data-db-1): no volume is deleted",
    );
    expect(cluster.asked).toEqual(["StatefulSet apps/db"]);
    for (const replicas of [1, 2]) await run({ volumes, replicas }, preview);
    expect(cluster.asked).toHaveLength(1);
  });

  it.each([undefined, 0, 1])("has one pod if the cluster has no more than one (%s)", async (pods) => {
    cluster.pods = pods;
    const made = (await run({ volumes }, false)).get("db-stateful-set").inputs;
    expect(made["spec"]).toMatchObject({ replicas: 1 });
  });

  it("stops up if the cluster is unreachable; a preview warns and continues", async () => {
    cluster.failure = "no route to host";
    await expect(run({ volumes }, false)).rejects.toThrow("no route to host");
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    await run({ volumes }, true);
    expect(warn.mock.calls.flat().join("\n")).toContain("the number of pods of db is unknown: no route to host");
    warn.mockRestore();
  });

  it("is rendered without a cluster", async () => {
    cluster.pods = 2;
    const values = Object.fromEntries(
      Object.entries(sectionsWith({ volumes })).map(([name, value]) => [`quorum:${name}`, JSON.stringify(value)]),
    );
    const config = { project: "quorum", stack: "dev", values, secretKeys: [] };
    const program = join(packageRoot, "index.ts");
    const objects = await renderObjects({ config, program, log: () => undefined });
    expect(objects.map(({ key }) => key).join("\n")).toContain("StatefulSet");
    expect(cluster.asked).toEqual([]);
  });
});
