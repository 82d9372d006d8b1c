import { expect, it } from "vitest";
import { postgresRow } from "../../../src/cli/app/postgres-status.ts";
import { readinessOf } from "../../../src/engine/kubernetes/readiness.ts";
import { object } from "../../support/engine-objects.ts";

const cluster = (healthy: number[], status: object = {}) => ({
  apiVersion: "postgresql.cnpg.io/v1",
  kind: "Cluster",
  metadata: { name: "db", namespace: "apps" },
  spec: { instances: 3, postgresql: { synchronous: { number: 1 } } },
  status: {
    ...{ phase: "a phase", currentPrimary: "db-1", targetPrimary: "db-1" },
    instancesStatus: { healthy: healthy.map((number) => `db-${number}`) },
    ...status,
  },
});
const readyPods = (numbers: number[]) =>
  numbers.map((number) =>
    object("Pod", `db-${number}`, { status: { conditions: [{ type: "Ready", status: "True" }] } }),
  );
const failing = (type: string, reason = "Failed") => ({
  conditions: [{ type, status: "False", reason, message: "403" }],
});

it.each<[string, string, boolean, number[], object?]>([
  ["all instances", "ready", true, [1, 2, 3]],
  ["a lost replica", "degraded", true, [1, 2]],
  ["no synchronous replica", "down", false, [1]],
  ["a lost primary", "down", false, [2, 3]],
  ["a switchover", "down", false, [1, 2, 3], { targetPrimary: "db-2" }],
  ["no first instance", "starting", false, [], { currentPrimary: undefined }],
  ["a failing archive", "not archiving", true, [1, 2, 3], failing("ContinuousArchiving")],
  ["a failed backup", "backup failed", true, [1, 2, 3], failing("LastBackupSucceeded")],
  ["a running backup", "ready", true, [1, 2, 3], failing("LastBackupSucceeded", "BackupStarted")],
])("with %s, status shows %s, and up sees it as ready: %s", (_, state, ready, healthy, status) => {
  const row = postgresRow(cluster(healthy, status), readyPods(healthy), undefined);
  expect([row.state, row.problems.length === 0]).toEqual([state, state === "ready"]);
  expect(readinessOf(cluster(healthy, status)).ready).toBe(ready);
});

it("up waits until the operator has nothing left to do for a single instance", () => {
  const isReady = (phase: string) => readinessOf({ ...cluster([1], { phase }), spec: { instances: 1 } }).ready;
  expect(["Setting up primary", "Cluster in healthy state"].map(isReady)).toEqual([false, true]);
});

it("does not believe an operator that is down", () => {
  expect(postgresRow(cluster([1, 2, 3]), readyPods([2, 3]), undefined).problems[0]).toBe(
    "db takes no writes: 2 of 3 instances ready (the operator has not noticed yet)",
  );
});
