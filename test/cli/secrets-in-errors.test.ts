import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { readManifests } from "../../src/plan/manifests/manifests.ts";
import { dashboardProblems } from "../../src/plan/monitoring/dashboards.ts";
import { ruleFileProblems } from "../../src/plan/monitoring/rules/rule-files.ts";
import { planChart } from "../../src/plan/objects/chart.ts";
import { readObject } from "../../src/program/cluster/cluster-reads.ts";
import { Kubectl } from "../../src/engine/kubernetes/kubectl.ts";
import { getMany, getOne } from "../../src/engine/kubernetes/read-objects.ts";
import { describeFailure } from "../../src/system/errors.ts";
import { KubectlClient } from "../../src/system/kubectl.ts";
import { readPulumiState } from "../../src/engine/pulumi-cli/pulumi-state.ts";
import { dockerCredentials } from "../../src/oci/credentials.ts";
import { readStack } from "../../src/engine/stack-file/read-stack.ts";
import { fakeClient } from "../support/fake-api/client.ts";
import { ok } from "../support/fake-api/requests.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../support/temporary-files.ts";

const secret = "kWqZtRvXyPbN";
const project = "name: quorum\n";
const stack = `config:
  quorum:pin: { secure: unset }
  quorum:services:
    web: { image: shop, env: { PASSWORD: ${secret}, OTHER: "${secret}" } }
`;
const kubeSecret = JSON.stringify({ kind: "Secret", data: { password: secret }, items: [] }, null, 2);

/** Each parser of a format in which users or their tools store secrets, with a valid example. */
const readers: Record<string, { readonly text: string; readonly read: (text: string) => unknown }> = {
  "a stack's file": {
    text: stack,
    read: (text) => {
      const workspace = temporaryWorkspace({ "Pulumi.yaml": project, "Pulumi.dev.yaml": text });
      return readStack(workspace, { stack: "dev", secrets: "placeholder" });
    },
  },
  "a secrets file": {
    text: `# of the test account\npin: ${secret}\nother: "${secret}"\nkey: |\n  ${secret}\n`,
    read: (text) => {
      const workspace = temporaryWorkspace({ "Pulumi.yaml": project, "Pulumi.dev.yaml": stack });
      writeFileSync(join(workspace.stateDir, "secrets.dev.yaml"), text, { mode: 0o600 });
      return readStack(workspace, { stack: "dev", env: {} });
    },
  },
  "Pulumi.yaml": {
    text: `${project}config:\n  quorum:token: { value: ${secret} }\n  quorum:other: ${secret}\n`,
    read: (text) => readStack(temporaryWorkspace({ "Pulumi.yaml": text, "Pulumi.dev.yaml": "" }), { stack: "dev" }),
  },
  "docker login's file": {
    text: JSON.stringify({ auths: { "r.example.com": { identitytoken: secret } } }, null, 2),
    read: (text) => {
      const directory = temporaryDirectory();
      writeFileSync(join(directory, "config.json"), text);
      dockerCredentials("r.example.com", directory);
    },
  },
  "a rule file": {
    text: `groups:\n  - name: shop\n    rules:\n      - alert: ShopDown\n        expr: up == 0\n        labels: { severity: info }\n        annotations: { summary: "${secret}", link: https://example.com/${secret} }\n`,
    read: (text) => {
      throw new Error(JSON.stringify(ruleFileProblems([{ file: "rules/a.yaml", text, shipped: false }])));
    },
  },
  "a dashboard": {
    text: JSON.stringify(
      { uid: "shop", title: "Shop", panels: [{ id: 1, description: secret }], links: [secret] },
      null,
      2,
    ),
    read: (text) => {
      throw new Error(JSON.stringify(dashboardProblems([{ file: "a.json", folder: "own", text }])));
    },
  },
  "a chart's objects": {
    text: `apiVersion: v1\nkind: Secret\nmetadata: { name: a }\nstringData:\n  password: ${secret}\n  other: "${secret}"\n`,
    read: (text) => planChart("shop", text, text, "apps"),
  },
  "the user's manifests": {
    text: `apiVersion: v1\nkind: Secret\nmetadata: { name: a }\nstringData:\n  password: ${secret}\n  other: "${secret}"\n`,
    read: (text) => {
      throw new Error(JSON.stringify(readManifests("quorum:manifests.a", [{ path: "a.yaml", text }], "apps").problems));
    },
  },
  "an object as the API server gives it": {
    text: kubeSecret,
    read: (text) =>
      getOne(
        fakeClient(() => ok(text)),
        "secrets",
        "apps",
        "a",
      ),
  },
  "objects as the API server gives them": {
    text: kubeSecret,
    read: (text) =>
      getMany(
        fakeClient(() => ok(text)),
        "secrets",
        "apps",
      ),
  },
  "a Pulumi state": {
    text: JSON.stringify({ deployment: { resources: [{ urn: "a", outputs: { password: secret } }] } }, null, 2),
    read: readPulumiState,
  },
};

/** Typing and copying mistakes: inserted, replaced or omitted characters, and truncation. */
const slips = fc.array(
  fc.record({
    at: fc.double({ min: 0, max: 1, noNaN: true }),
    put: fc.constantFrom(
      "",
      "'",
      '"',
      ":",
      ": ",
      "\n",
      "{",
      "}",
      "[",
      "]",
      ",",
      "&",
      "*",
      "!",
      "|",
      "%",
      "@",
      "`",
      "\t",
      " ",
      " #",
      "\\",
      "---\n",
      "<<: ",
    ),
    gone: fc.constantFrom(0, 0, 1, 1, 2, Infinity),
  }),
  { minLength: 1, maxLength: 3 },
);

const withSlips = (text: string, made: readonly { at: number; put: string; gone: number }[]) =>
  made.reduce((before, { at, put, gone }) => {
    const from = Math.floor(at * before.length);
    return before.slice(0, from) + put + before.slice(from + gone);
  }, text);

/** Five consecutive characters already reveal too much. */
const parts = Array.from({ length: secret.length - 4 }, (_, from) => secret.slice(from, from + 5));

test.each(Object.entries(readers))(
  "%s never shows its secret in an error, however it is corrupted",
  async (_name, { text, read }) => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
    await fc.assert(
      fc.property(slips, async (made) => {
        try {
          await read(withSlips(text, made));
        } catch (error) {
          const shown = [
            inspect(error, { depth: 10 }),
            describeFailure(error, true),
            describeFailure(error, false),
          ].join("\n");
          expect(parts.filter((part) => shown.includes(part))).toEqual([]);
        }
      }),
      { numRuns: 300 },
    );
    expect(warn).not.toHaveBeenCalled();
    warn.mockRestore();
  },
);

const brokenKubeconfig = `cat >&2 <<'END'
error: error loading config file "/k": yaml: unknown anchor '${secret}' referenced
END
exit 1`;
const askedFor = { apiVersion: "v1", kind: "Secret", name: "a" };

test.each<[string, string, (program: string) => unknown]>([
  [
    "the output of Docker's credential helper",
    `echo '{"Username": "me", "Secret": "${secret}'`,
    () => {
      const directory = temporaryDirectory();
      writeFileSync(join(directory, "config.json"), JSON.stringify({ credsStore: "broken" }));
      return dockerCredentials("r.example.com", directory);
    },
  ],
  [
    "an object that the API server returns to the program",
    "",
    () =>
      readObject(
        fakeClient(() => ok(`{"data": {"password": "${secret}"}`)),
        askedFor,
        "apps",
      ),
  ],
  [
    "a kubeconfig that kubectl cannot read, in the program",
    brokenKubeconfig,
    (path) => readObject(new KubectlClient({ path, access: { context: "a" } }), askedFor, "apps"),
  ],
  [
    "the same kubeconfig in the engine",
    brokenKubeconfig,
    (path) => new Kubectl({ path, access: { context: "a" }, cacheDir: temporaryDirectory() }).list("pods"),
  ],
])("%s is not shown either", async (_title, script, read) => {
  const path = fakeProgram("docker-credential-broken", script);
  const failure = await Promise.resolve()
    .then(() => read(path))
    .catch((error: unknown) => inspect(error, { depth: 10 }));
  expect(failure).toMatch(/is not valid JSON: line \d|error loading config file \\?"\/k\\?": yaml: unknown anchor …/);
  expect(parts.filter((part) => String(failure).includes(part))).toEqual([]);
});
