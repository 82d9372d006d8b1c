import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { fakePulumi } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";

const runInClone = installedCopy();
const login = { PULUMI_BACKEND_URL: "file:///state" };
const print = (value: object) => `printf %s ${shellQuote(JSON.stringify(value))}`;

const sections = (version: string) => ({
  "quorum:controlPlane": { context: "of-the-program" },
  "quorum:services": { api: { env: { VERSION: version }, secrets: { env: { KEY: { secure: "in the program" } } } } },
});
const secrets = { "quorum:services.api.secrets.env.KEY": "hidden-key" };

/** Program record 1, as `pulumi stack export --show-secrets` prints it. */
function state(format = 1) {
  const inputs = {
    format,
    config: JSON.stringify(sections("deployed")),
    secrets: { plaintext: JSON.stringify(JSON.stringify(secrets)) },
  };
  const type = "quorum:stack:ProgramConfig";
  return print({
    deployment: { resources: [{ urn: `urn:pulumi:live::shop::${type}::program-config`, type, inputs }] },
  });
}

const reporting = (report: object) =>
  `[ -z "$QUORUM_REPORT_ARGUMENTS" ] || ${print({ variables: {}, isPartial: false, ...report })} >"$QUORUM_REPORT_ARGUMENTS"`;

function run(line: string, env: Record<string, string> = login, files = {}) {
  const stack = {
    platform: "shared",
    controlPlane: { mode: "existing" },
    services: { api: { image: `registry.example.com/api:1@sha256:${"a".repeat(64)}` } },
    monitoring: { prometheus: { enabled: false } },
  };
  const project = {
    "Pulumi.yaml": "name: shop\nruntime: nodejs\nmain: index.cjs\nconfig: { quorum:owner: shop-1 }\n",
    "index.cjs": 'throw new Error("only Pulumi runs this");',
    "cluster.live.yaml": "format: 1\n",
  };
  return runInClone(`${line} --stack live`, { ...project, "Pulumi.live.yaml": stack, ...files }, env);
}

test("a new clone reads the program's values from Pulumi's state, and prints no secret", async () => {
  fakePulumi({ "stack export": state() });
  const { code, text } = await run("config");
  expect(text).toMatch(/on context of-the-program/);
  expect(text).toMatch(/VERSION: deployed.*the program's deploy/);
  expect(text).not.toContain("hidden-key");
  expect(code).toBe(0);
});

test("without a login, a missing value points to the program", async () => {
  expect((await run("restart api", {})).text).toMatch(/context is missing[^]*needs pulumi login/);
});

test("a record of a newer quorum is refused", async () => {
  fakePulumi({ "stack export": state(2) });
  expect(await run("config")).toMatchObject({ code: 1, text: expect.stringContaining("in format 2") });
});

test("while the backend is down, the values that were last read apply", async () => {
  fakePulumi({ "stack export": state() });
  const copy = ".quorum/live.program.json";
  const read = readFileSync(join((await run("config")).root, copy), "utf8");
  expect(read).not.toContain("hidden-key");
  fakePulumi({ "stack export": "echo 'no route' >&2; exit 1" });
  expect((await run("config", login, { [copy]: read })).text).toMatch(/VERSION: deployed[^]*warning: .*no route/);
});

test("preview checks the checkout's values without loading the program", async () => {
  await fakeKubectl();
  fakePulumi({ "stack export": state(), preview: reporting({ record: { sections: sections("checkout"), secrets } }) });
  const { code, text, root } = await run("preview");
  expect(code, text).toBe(0);
  const given = readFileSync(join(root, ".quorum/pulumi/Pulumi.live.yaml"), "utf8");
  expect(given).toContain('VERSION: "checkout"');
  expect(given).not.toContain("hidden-key");
});

test("up leaves an unknown value to Pulumi, fails with it, and drops no option silently", async () => {
  fakePulumi({ preview: reporting({ unknown: { line: "an address is unknown" } }), up: 'echo "$*" >ran; exit 255' });
  const { code, root } = await run("up");
  expect([code, readFileSync(join(root, "ran"), "utf8")]).toEqual([1, "up --stack live --yes\n"]);
  expect((await run("up --target Deployment/api")).text).toContain("does not take quorum's --target");
});

test("a program that fails before deploy() is reported with Pulumi's error", async () => {
  fakePulumi({ preview: `${print({ diagnostics: [{ severity: "error", message: "no cloud login" }] })}; exit 255` });
  expect((await run("up")).text).toMatch(/fails in pulumi preview.*\nno cloud login/);
});
