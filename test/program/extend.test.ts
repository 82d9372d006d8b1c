import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import type { DeployOptions } from "../../src/program/deploy-types.ts";
import { objectsOf } from "../support/run-program.ts";
import { record } from "../support/recorder.ts";

// run-program.ts must first replace the reads of the cluster.
const { deploy } = await import("../../src/program/deploy.ts");

const config = {
  images: { registry: "registry.example.com/team", digests: "allowed" },
  monitoring: { prometheus: { enabled: false } },
  controlPlane: { mode: "existing", context: "my-cluster" },
  patches: { "ConfigMap apps/flags": { data: { checkout: "on" } } },
};
const run = (options: DeployOptions) => record(async () => ({ ...(await deploy(options)) }), { stack: "dev", config });

test("an object of `extend` is in the stack's namespace, with its labels and its patch", async () => {
  const recording = await run({
    extend: ({ provider, namespace }) =>
      new k8s.core.v1.ConfigMap(
        "flags",
        { metadata: { name: "flags", namespace }, data: { cart: "off" } },
        { provider },
      ),
  });
  expect(objectsOf(recording).find(({ metadata }) => metadata.name === "flags")).toMatchObject({
    metadata: { namespace: "apps", labels: { "quorum.dev/stack": "dev" } },
    data: { cart: "off", checkout: "on" },
  });
});

test("without that object, the patch is rejected", async () => {
  await expect(run({})).rejects.toThrow("ConfigMap apps/flags");
});

describe("values of the program", () => {
  const services = {
    web: { image: "nginx:1.29", env: { DB_HOST: "localhost", MODE: "web" } },
    worker: { like: "web", command: ["work"], env: { MODE: "worker" } },
  };
  const withValues = (options: DeployOptions) =>
    record(async () => ({ ...(await deploy(options)) }), {
      stack: "dev",
      config: { ...config, patches: {}, services },
    });

  test("reach a service and what is like it, secrets only through a Secret", async () => {
    const env = { DB_HOST: pulumi.output("db.example.com"), DB_PORT: pulumi.output(5432), MODE: "api" };
    const secrets = { env: { DB_PASSWORD: pulumi.output("s3cret-value") } };
    const objects = objectsOf(await withValues({ services: { web: { env, secrets } } }));
    const text = (kind: string, name: string) =>
      JSON.stringify(objects.find((object) => object.kind === kind && object.metadata.name === name));
    for (const [name, mode] of Object.entries({ web: "api", worker: "worker" })) {
      const deployment = text("Deployment", name);
      expect(deployment).toContain('{"name":"DB_HOST","value":"db.example.com"}');
      expect(deployment).toContain('{"name":"DB_PORT","value":"5432"}');
      expect(deployment).toContain(`{"name":"MODE","value":"${mode}"}`);
      expect(deployment).toContain("DB_PASSWORD");
      expect(deployment).not.toContain("s3cret-value");
      expect(text("Secret", `${name}-env`)).toContain("DB_PASSWORD");
    }
  });

  test("are rejected for an unknown service, and for a key that decides which objects exist", async () => {
    const options = { services: { wep: { env: {} }, web: { replicas: 3 } } } as DeployOptions;
    await expect(withValues(options)).rejects.toThrow(
      /services\.wep is not in quorum:services; did you mean web\?.*services\.web\.replicas is not an argument of deploy\(\)/s,
    );
  });
});
