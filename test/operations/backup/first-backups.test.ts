import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Run } from "../../../src/operations/stack/run.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { items, ok } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { stackSections } from "../../support/stack-sections.ts";

const config = { ...parseConfig(stackSections("dev")), backup: undefined };
const namespace = config.namespaces.agents;

const cronJob = (store: string, annotations = {}, suspend = false): KubeObject => ({
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name: "etcd-backup", namespace, annotations },
  spec: { suspend, jobTemplate: { spec: { template: { spec: { containers: [{ env: [{ value: store }] }] } } } } },
});
const secret = (key: string): KubeObject => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "etcd-archives", namespace, uid: "1" },
  data: { secretAccessKey: key },
});

let cluster: FakeCluster;
/** How the next Job ends, and its log. */
let end: { condition: "Complete" | "Failed" | "Running"; log: string };
let jobs: number;
let annotations: Record<string, string>;

/** Runs the step of `up` against a cluster whose Jobs end at once. @returns its output */
async function verify(store = "bucket"): Promise<string[]> {
  cluster.put(cronJob(store, annotations, store === "suspended"));
  const pod = { kind: "Pod", metadata: { name: "pod" }, spec: { containers: [] }, status: { phase: "Running" } };
  cluster.intercept = ({ verb, resource, body }) => {
    if (verb === "log") return ok(end.log);
    if (verb === "patch") Object.assign(annotations, body.metadata["annotations"]);
    if (verb === "create") {
      jobs += 1;
      cluster.put({ ...body, status: { conditions: [{ type: end.condition, status: "True" }] } });
    }
    if (resource === "pods") return verb === "list" ? items([pod]) : ok(pod);
    return undefined;
  };
  vi.resetModules();
  vi.doMock("../../../src/operations/stack/open-cluster.ts", () => ({
    openStackCluster: () => Promise.resolve({ config, kubectl: cluster.kubectl }),
  }));
  const { verifyBackups } = await import("../../../src/operations/deploy/phases/verify.ts");
  const lines: string[] = [];
  const log = (line: string) => void lines.push(line);
  await verifyBackups({ stack: { config: () => config }, options: { timeoutSeconds: 0 }, log } as unknown as Run);
  vi.doUnmock("../../../src/operations/stack/open-cluster.ts");
  return lines;
}

beforeEach(() => {
  cluster = new FakeCluster([secret("first")]);
  end = { condition: "Complete", log: "saving a member\nstored archive.tar, 1 bytes, in bucket" };
  [jobs, annotations] = [0, {}];
});

describe("the first archive of etcd", () => {
  it("is made once for each store and key", async () => {
    expect(await verify()).toEqual([
      "etcd: first backup with these settings",
      "etcd: stored archive.tar, 1 bytes, in bucket",
    ]);
    expect(await verify()).toEqual([]);
    await verify("other");
    cluster.put(secret("second"));
    await verify("other");
    expect(jobs).toBe(3);
  });

  it("fails each deployment until it is stored", async () => {
    end = { condition: "Failed", log: "etcd-backup: AccessDenied" };
    const message =
      "the stack is deployed, but its backups do not work (see docs/runbooks/etcd-backup.md):\netcd:\n  etcd-backup: AccessDenied";
    await expect(verify()).rejects.toThrow(message);
    await expect(verify()).rejects.toThrow(message);
  });

  it("fails the deployment if the store does not respond in time", async () => {
    end = { condition: "Running", log: "" };
    await expect(verify()).rejects.toThrow(/backups do not work[^]*has not finished after 0 s/);
  });

  it("is not repeated while it runs, nor once it has succeeded", async () => {
    end = { condition: "Running", log: "" };
    await expect(verify()).rejects.toThrow("has not finished");
    await expect(verify()).rejects.toThrow("has not finished");
    const job = [...cluster.objects.values()].find(({ kind }) => kind === "Job")!;
    cluster.put({ ...job, status: { conditions: [{ type: "Complete", status: "True" }] } });
    expect(await verify()).toEqual(["etcd: backed up"]);
    expect(jobs).toBe(1);
  });

  it("is not made while its CronJob is suspended", async () => {
    await verify("suspended");
    expect(jobs).toBe(0);
  });
});
