import { withRecord } from "../../../src/config/record-file.ts";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStack } from "../../../src/engine/stack-file/read-stack.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { loginTo } from "../../support/pulumi-login.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const file =
  "environment: [acme/base]\nconfig:\n  quorum:services: { web: { port: 1, secrets: { env: { T: { secure: v1:x } } } } }\n";
const services = (token: string) => ({ web: { port: 1, secrets: { env: { T: token } } } });
const plain = {
  "quorum:images": { value: '{"registry":"r"}', objectValue: { registry: "r" }, secret: false },
  "quorum:services": { value: JSON.stringify(services("hush")), objectValue: services("hush"), secret: true },
  "aws:region": { value: "eu-central-1", secret: false },
};

/**
 * Fakes the CLI's two config output formats; only the human-readable one shows parts of a value that contains a secret.
 */
function withPulumi(name = "quorum") {
  const workspace = temporaryWorkspace({ "Pulumi.yaml": `name: ${name}\nruntime: nodejs\n`, "Pulumi.dev.yaml": file });
  loginTo("https://api.pulumi.com");
  const calls = join(workspace.stateDir, "calls");
  const elided = { ...plain, "quorum:services": { secret: true } };
  const key = name === "quorum" ? "services" : "quorum:services";
  fakeProgram(
    "pulumi",
    `echo "$*" >>${calls}
case "$*" in
  "config --json --show-secrets --stack dev --non-interactive") echo '${JSON.stringify(plain)}';;
  "config --json --stack dev --non-interactive") echo '${JSON.stringify(elided)}';;
  "config --stack dev --non-interactive")
    echo 'KEY              VALUE'
    echo 'images           {"registry":"r"}'
    echo '${key.padEnd(17)}${JSON.stringify(services("[secret]"))}';;
  *) exit 9;;
esac`,
  );
  return { workspace, calls: () => (existsSync(calls) ? readFileSync(calls, "utf8").trim().split("\n") : []) };
}

test("values of ESC environments come from the Pulumi CLI, which is queried once", () => {
  const { workspace, calls } = withPulumi();
  const read = () => readStack(workspace, { stack: "dev", env: {} });
  expect(read()).toEqual({
    project: "quorum",
    stack: "dev",
    values: withRecord(
      {
        "quorum:images": '{"registry":"r"}',
        "quorum:services": JSON.stringify(services("hush")),
        "aws:region": "eu-central-1",
      },
      join(workspace.root, "cluster.dev.yaml"),
    ),
    secretKeys: ["quorum:services"],
  });
  read();
  expect(calls()).toHaveLength(1);
});

test("environments are also found under a quoted key", () => {
  const { workspace } = withPulumi();
  writeFileSync(join(workspace.root, "Pulumi.dev.yaml"), file.replace("environment:", '"environment":'));
  expect(readStack(workspace, { stack: "dev", env: {} }).values["aws:region"]).toBe("eu-central-1");
});

test.each(["quorum", "shop"])("a render of project %s reads none of their secrets", (name) => {
  const { workspace, calls } = withPulumi(name);
  const { values, secretKeys } = readStack(workspace, { stack: "dev", secrets: "placeholder" });
  expect(JSON.parse(values["quorum:services"] ?? "")).toEqual(services("unset:services.web.secrets.env.T"));
  expect(values["quorum:images"]).toBe('{"registry":"r"}');
  expect(secretKeys).toEqual(["quorum:services"]);
  expect(calls().join()).not.toContain("--show-secrets");
});

test("the CLI's error about an environment that cannot be opened is reported", async () => {
  const workspace = temporaryWorkspace({ "Pulumi.yaml": "name: quorum\nruntime: nodejs\n", "Pulumi.dev.yaml": file });
  loginTo("https://api.pulumi.com");
  fakeProgram("pulumi", "echo \"error: [404] environment 'acme/base' not found\" >&2; exit 1");
  expect(await failureOf(() => readStack(workspace, { stack: "dev", env: {} }))).toBe(
    "Pulumi.dev.yaml: the values of its environment are unavailable (error: [404] environment 'acme/base' not found); pulumi config --stack dev must work",
  );
});

test("the CLI is not run without a login, as it could create a temporary account", async () => {
  const { workspace, calls } = withPulumi();
  loginTo(undefined);
  expect(await failureOf(() => readStack(workspace, { stack: "dev", env: {} }))).toMatch(
    /needs a login; run pulumi login/,
  );
  expect(calls()).toEqual([]);
});
