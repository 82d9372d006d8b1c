import * as k8s from "@pulumi/kubernetes";
import { expect, test } from "vitest";
import { deploy, type DeployOptions } from "../../src/program/deploy.ts";
import { objectsOf } from "../support/run-program.ts";
import { record } from "../support/recorder.ts";

const config = {
  images: { registry: "registry.example.com/team" },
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
