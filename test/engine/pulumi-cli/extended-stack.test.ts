import { expect, test } from "vitest";
import { type PulumiSettings, sessionWithSecrets } from "../../../src/engine/pulumi-cli/pulumi-stack.ts";
import { readStack, readStackSource } from "../../../src/engine/stack-file/read-stack.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

test("the checks for the Pulumi CLI get the inherited settings of a stack, with its secrets as they are", async () => {
  const workspace = temporaryWorkspace({
    "Pulumi.yaml": "name: shop\nruntime: nodejs\n",
    "base.yaml": "config: { quorum:services: { web: { image: web, env: { OF: '${stack}' } } } }",
    "Pulumi.qa.yaml":
      "config: { quorum:extends: base.yaml, quorum:services: { web: { env: { KEY: { secure: v1:a } } } } }",
  });
  const stack = { stack: "qa", source: readStackSource(workspace, { stack: "qa" }) };
  const session = async () => ({ config: readStack(workspace, { ...stack, secrets: "placeholder" }) });
  const stdout = JSON.stringify({
    "quorum:extends": { value: "base.yaml", secret: false },
    "quorum:services": { value: '{"web":{"env":{"KEY":"a${stack}"}}}', secret: true },
  });
  const onStack = async () => ({ code: 0, stdout, stderr: "" });
  const { values } = (await sessionWithSecrets({ stack, session } as unknown as PulumiSettings, onStack)).config;
  expect(JSON.parse(values["quorum:services"] ?? "")).toEqual({
    web: { image: "web", env: { OF: "qa", KEY: "a${stack}" } },
  });
});
