import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, it, vi } from "vitest";
import { Jobs, type JobsArgs } from "../../../components/jobs/jobs.ts";
import { callScript } from "../../../components/jobs/job-template.ts";
import { secretHash } from "../../../src/plan/util/hash.ts";
import { oneOffJobName } from "../../../src/plan/jobs/jobs.ts";
import { completeJob } from "../../../src/config/complete.ts";
import { jobSchema } from "../../../src/config/schema/jobs.ts";
import { type Recording, record } from "../../support/recorder.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- recorded inputs have no types of their own */

const wake = { schedule: "*/5 * * * *", timeZone: "Europe/Berlin", call: "web/wakeUp", history: { successful: 1 } };
const pi = { image: "perl", command: ["perl", "-e", "1"], ttlSeconds: 600, env: { A: "b" } };

interface More extends Partial<Omit<JobsArgs, "jobs">> {
  readonly preview?: boolean;
  readonly jobs?: Readonly<Record<string, Record<string, unknown>>>;
}

function make({ preview = false, jobs = { wake, pi }, ...more }: More = {}): Promise<Recording> {
  return record(
    () => {
      const web = new pulumi.ComponentResource("test:index:Web", "web");
      new k8s.core.v1.Pod("web-pod", { spec: { containers: [] } }, { parent: web });
      const parsed = Object.fromEntries(
        Object.entries(jobs).map(([name, job]) => [name, completeJob(jobSchema.parse(job))]),
      );
      new Jobs("jobs", {
        jobs: parsed,
        namespace: "apps",
        services: { web: { port: 8080 } },
        after: new Map([["web", web]]),
        image: (name) => `registry/${name}:1`,
        callImage: "registry/node:24",
        ...more,
      });
    },
    { preview },
  );
}

const cronSpec = async (more: More = {}) => (await make(more)).get("wake-cronjob").inputs["spec"] as any;
const onceOf = async (more: More = {}) => (await make(more)).get("pi-job").inputs as any;

describe("jobs", () => {
  it.each([true, false])("create the same objects (preview %s)", async (preview) => {
    const output = vi.spyOn(console, "log").mockImplementation(() => undefined);
    const recording = await make({ preview });
    output.mockRestore();
    expect(
      recording
        .names()
        .filter((name) => !name.includes("::web"))
        .slice(1)
        .sort(),
    ).toEqual([
      "kubernetes:batch/v1:CronJob::wake-cronjob",
      "kubernetes:batch/v1:Job::pi-job",
      "kubernetes:core/v1:ConfigMap::wake-call",
      "kubernetes:core/v1:ServiceAccount::pi-account",
      "kubernetes:core/v1:ServiceAccount::wake-account",
      "quorum:jobs:Jobs::jobs",
      "quorum:jobs:OneOffJob::pi",
      "quorum:jobs:ScheduledJob::wake",
    ]);
    expect(recording.get("wake-cronjob").parent).toBe(recording.get("wake", "ScheduledJob").urn);
    expect(recording.get("pi", "OneOffJob").parent).toBe(recording.get("jobs").urn);
  });

  it("depend on the services that they call", async () => {
    const recording = await make({ jobs: { wake, warm: { call: "web/warm" }, pi } });
    const { urn } = recording.get("web-pod");
    expect(recording.get("wake-cronjob").dependencies).toContain(urn);
    expect(recording.get("warm-job").dependencies).toContain(urn);
    expect(recording.get("pi-job").dependencies).not.toContain(urn);
  });

  it("have pods that meet Pod Security restricted, and a ServiceAccount without permissions", async () => {
    for (const { spec } of [(await cronSpec()).jobTemplate.spec.template, (await onceOf()).spec.template]) {
      expect(spec).toMatchObject({
        automountServiceAccountToken: false,
        enableServiceLinks: false,
        restartPolicy: "Never",
        securityContext: { runAsNonRoot: true, runAsUser: 10_001, seccompProfile: { type: "RuntimeDefault" } },
      });
      expect(spec.containers[0].securityContext).toMatchObject({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"] },
      });
      expect(spec.containers[0].resources.limits).toMatchObject({ memory: "128Mi", "ephemeral-storage": "256Mi" });
      expect(spec).not.toHaveProperty("priorityClassName");
    }
    expect((await make()).get("wake-account").inputs["automountServiceAccountToken"]).toBe(false);
    expect((await onceOf({ priorityClassName: "quorum-batch" })).spec.template.spec.priorityClassName).toBe(
      "quorum-batch",
    );
  });

  it("have the labels that network policies and users select them by", async () => {
    const labels = { app: "wake", "quorum.dev/job": "wake" };
    const spec = await cronSpec();
    expect((await make()).get("wake-cronjob").inputs["metadata"]).toMatchObject({
      name: "wake",
      namespace: "apps",
      labels,
    });
    expect(spec.jobTemplate.metadata.labels).toEqual(labels);
    expect(spec.jobTemplate.spec.template.metadata.labels).toEqual(labels);
  });
});

describe("the secrets of a job", () => {
  const secrets = { env: { TOKEN: "hunter2" }, generated: { DB: "shop-database/password" } };
  const jobs = { nightly: { schedule: "@daily", image: "app", env: { LEVEL: "all" }, secrets } };

  it("are in a dedicated Secret, and not in the CronJob", async () => {
    const recording = await make({ jobs });
    const own = recording.get("nightly-secret-env");
    expect(own.inputs).toMatchObject({
      metadata: { name: "nightly-env", namespace: "apps", labels: { app: "nightly" } },
      data: { TOKEN: Buffer.from("hunter2").toString("base64") },
    });
    expect(own.secretPaths.map(([field]) => field)).toContain("data");
    const cronJob = recording.get("nightly-cronjob");
    const [container] = (cronJob.inputs["spec"] as any).jobTemplate.spec.template.spec.containers;
    expect(container.env).toEqual([
      { name: "LEVEL", value: "all" },
      { name: "TOKEN", valueFrom: { secretKeyRef: { name: "nightly-env", key: "TOKEN" } } },
      { name: "DB", valueFrom: { secretKeyRef: { name: "shop-database", key: "password" } } },
    ]);
    expect(cronJob.secretPaths).toEqual([]);
    expect(cronJob.dependencies).toContain(own.urn);
  });

  it("wait for secrets that are generated in the cluster", async () => {
    const withSecrets = "apps-with-secrets";
    const namespace = async (of: object) =>
      (
        (await make({ jobs: { nightly: { ...jobs.nightly, secrets: of } }, withSecrets })).get("nightly-cronjob")
          .inputs["metadata"] as any
      ).namespace;
    expect(await namespace(secrets)).toBe(withSecrets);
    expect(await namespace({ env: secrets.env })).toBe("apps");
  });
});

describe("a job with a schedule", () => {
  it("forbids concurrent runs, and has a starting deadline and an active deadline", async () => {
    expect(await cronSpec()).toMatchObject({
      schedule: "*/5 * * * *",
      timeZone: "Europe/Berlin",
      concurrencyPolicy: "Forbid",
      suspend: false,
      startingDeadlineSeconds: 200,
      successfulJobsHistoryLimit: 1,
      failedJobsHistoryLimit: 3,
      jobTemplate: { spec: { backoffLimit: 3, activeDeadlineSeconds: 600 } },
    });
  });

  it("applies the configured settings", async () => {
    const jobs = {
      wake: {
        ...wake,
        suspend: true,
        startingDeadlineSeconds: 30,
        activeDeadlineSeconds: 90,
        backoffLimit: 0,
        ttlSeconds: 5,
        history: { successful: 0, failed: 1 },
      },
    };
    expect(await cronSpec({ jobs })).toMatchObject({
      suspend: true,
      startingDeadlineSeconds: 30,
      successfulJobsHistoryLimit: 0,
      failedJobsHistoryLimit: 1,
      jobTemplate: { spec: { backoffLimit: 0, activeDeadlineSeconds: 90, ttlSecondsAfterFinished: 5 } },
    });
  });

  it("sends the request with a Node script from a ConfigMap", async () => {
    const recording = await make();
    expect(recording.get("wake-call").inputs["data"]).toEqual({ "call.mjs": callScript });
    const { containers, volumes } = (await cronSpec()).jobTemplate.spec.template.spec;
    expect(containers[0]).toMatchObject({
      image: "registry/node:24",
      command: ["node", "/etc/quorum-call/call.mjs"],
      volumeMounts: expect.arrayContaining([{ name: "call", mountPath: "/etc/quorum-call", readOnly: true }]),
    });
    expect(containers[0].env).toContainEqual({ name: "CALL_URL", value: "http://web:8080/wakeUp" });
    expect(volumes).toContainEqual({ name: "call", configMap: { name: "wake-call" } });
  });

  it("does not count a drained pod as failed", async () => {
    expect((await cronSpec()).jobTemplate.spec.podFailurePolicy.rules).toEqual([
      { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
    ]);
  });

  it.each([
    [
      {},
      /^info: \[runtime\] job wake \(\*\/5 \* \* \* \*\) runs next at (\d{4}-\d\d-\d\d \d\d:\d[05](, )?){3} Europe\/Berlin$/,
    ],
    [{ suspend: true }, /job wake \(\*\/5 \* \* \* \*\) is suspended$/],
    [{ schedule: "@every 90m" }, /job wake runs @every 90m after the previous run$/],
  ])("logs its next runs only in a preview: %j", async (more, line) => {
    const output = vi.spyOn(console, "log").mockImplementation(() => undefined);
    try {
      await make({ jobs: { wake: { ...wake, ...more } } });
      expect(output).not.toHaveBeenCalled();
      await make({ jobs: { wake: { ...wake, ...more } }, preview: true });
      expect(output).toHaveBeenCalledExactlyOnceWith(expect.stringMatching(line));
    } finally {
      output.mockRestore();
    }
  });
});

describe("a job that runs once", () => {
  const nameOf = async (change: Record<string, unknown> = {}, more: More = {}) =>
    (await onceOf({ jobs: { pi: { ...pi, ...change } }, ...more })).metadata.name as string;

  it("runs with the configured settings", async () => {
    const { spec, metadata } = await onceOf();
    expect(metadata.name).toMatch(/^pi-[0-9a-f]{10}$/);
    expect(spec).toMatchObject({ backoffLimit: 3, activeDeadlineSeconds: 600, ttlSecondsAfterFinished: 600 });
    expect(spec.template.spec.containers[0]).toMatchObject({
      image: "registry/perl:1",
      command: ["perl", "-e", "1"],
      env: [{ name: "A", value: "b" }],
    });
  });

  it.each([
    { command: ["perl", "-e", "2"] },
    { image: "python" },
    { env: { A: "c" } },
    { resources: { memoryMiB: 256 } },
    { secrets: { env: { TOKEN: "t" } } },
    { secrets: { generated: { TOKEN: "database/password" } } },
  ])("gets a new name when its content changes: %j", async (change) =>
    expect(await nameOf(change)).not.toBe(await nameOf()),
  );

  it.each([{ ttlSeconds: 60 }, { activeDeadlineSeconds: 60 }, { backoffLimit: 0 }])(
    "keeps its name when only its limits change: %j",
    async (change) => expect(await nameOf(change)).toBe(await nameOf()),
  );

  it("ignores changes of a Job's immutable fields", async () => {
    expect((await make()).get("pi-job").ignoreChanges).toEqual(["spec.template", "spec.podFailurePolicy"]);
  });

  it("reruns when a secret changes, without making the secret guessable from its name", async () => {
    const named = (TOKEN: string) => nameOf({ env: {}, secrets: { env: { TOKEN } } });
    const [first, second, again] = [await named("t1"), await named("t2"), await named("t1")];
    expect(second).not.toBe(first);
    expect(again).toBe(first);
    const { command, resources } = completeJob(jobSchema.parse(pi));
    const hash = (env: unknown) => oneOffJobName("pi", { image: "registry/perl:1", env, command, resources });
    expect([hash({ TOKEN: "t1" }), hash({ "secrets/TOKEN": "t1" }), hash("t1")]).not.toContain(first);
    expect(hash(secretHash({ "secrets/TOKEN": "t1" }, "pi"))).toBe(first);
  });

  it("keeps a secret environment value secret, and its name readable", async () => {
    const recording = await record(() => {
      const job = { ...completeJob(jobSchema.parse(pi)), env: { TOKEN: pulumi.secret("t") } };
      new Jobs("jobs", { jobs: { pi: job }, namespace: "apps", services: {}, image: (name) => name, callImage: "n" });
    });
    const job = recording.get("pi-job");
    expect(job.secretPaths.map((path) => path.join("."))).toEqual(["spec.template.spec.containers.0.env.0.value"]);
    expect((job.inputs["metadata"] as any).name).toMatch(/^pi-[0-9a-f]{10}$/);
  });
});
