import * as pulumi from "@pulumi/pulumi";
import { describe, expect, it } from "vitest";
import { oneOffPod } from "../../src/cli/app/one-off-pod.ts";
import { podSpecOf, specOf, templateOf } from "../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { type Container, processOf } from "../support/container-process.ts";
import { record } from "../support/recorder.ts";
import { objectsOf } from "../support/run-program.ts";

// After run-program.ts, which replaces the reads of a cluster.
const { deploy } = await import("../../src/program/deploy.ts");

describe.each(["yy$$x$(Q)", "$$", "$(Q)", "a$$$b$", "$(open $$ $é", "$2b$10$abc"])("the secret %s", (secret) => {
  const env = { Q: "plain", KEY: secret, URL: "db://$(Q):$(KEY)" };
  const variables = Object.entries(env).map(([name, value]) => ({ name, value }));
  const sidecar = (name: string) => ({ name, image: "busybox:1.37", env: variables, args: [secret] });
  const pod = { containers: [sidecar("side")], initContainers: [sidecar("init")] };
  const config = {
    images: { registry: "registry.example.com/team", digests: "allowed" },
    monitoring: { prometheus: { enabled: false } },
    controlPlane: { mode: "existing", context: "my-cluster" },
    services: {
      web: { image: "nginx:1.29", env, args: [secret], pod },
      worker: { like: "web", args: [secret] },
      coded: { image: "nginx:1.29", args: [secret] },
    },
    jobs: { nightly: { image: "nginx:1.29", schedule: "@daily", env, args: [secret] } },
  };
  const encrypted = ["services.web.env.KEY", "jobs.nightly.env.KEY"].map((path) => path.split("."));

  it("reaches each process unchanged, while plain variables still refer to others", async () => {
    const values = { services: { coded: { env: { ...env, KEY: pulumi.secret(secret) } } } };
    const recording = await record(async () => ({ ...(await deploy(values)) }), {
      stack: "dev",
      config,
      secretSections: ["services", "jobs"],
      encrypted,
    });
    const workloads = objectsOf(recording).filter(({ kind }) => /^(Deployment|CronJob)$/.test(kind));
    const web = workloads.find(({ metadata }) => metadata.name === "web") as KubeObject;
    const specs = [
      ...workloads.map((workload) => templateOf(specOf(workload)["jobTemplate"] ?? workload).spec),
      podSpecOf(oneOffPod(web, [], new Date())),
    ];
    const containers = specs.flatMap((spec) => [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]);
    const processes = (containers as Container[]).map((container) => processOf(container, objectsOf(recording)));
    expect(processes).toHaveLength(9);
    for (const process of processes) expect(process).toMatchObject({ KEY: secret, URL: `db://plain:${secret}` });
    expect(new Set(processes.map(({ args }) => args))).toEqual(new Set([secret, ""]));
  });
});
