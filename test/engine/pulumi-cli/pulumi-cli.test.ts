import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { runtime } from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { withRecord } from "../../../src/config/record-file.ts";
import { withRunner } from "../../../src/config/runner.ts";
import type { Workspace } from "../../../src/system/files.ts";
import { parse } from "yaml";
import type { PushedImage } from "../../../src/engine/images/image.ts";
import { type DataLoss, lossLines } from "../../../src/engine/inventory/data-loss.ts";
import type { DeletionSummary } from "../../../src/engine/inventory/delete-data.ts";
import { createImportFile, withProgramInputs } from "../../../src/engine/pulumi-cli/import-file.ts";
import { openPulumi } from "../../../src/engine/pulumi-cli/pulumi-cli.ts";
import { backendAddress, fileBackendUrl } from "../../../src/program/project/backend.ts";
import { preparePulumiProject } from "../../../src/engine/pulumi-cli/pulumi-project.ts";
import { readPulumiState, withSshKey, withUndoneSteps } from "../../../src/engine/pulumi-cli/pulumi-state.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { type Registration, unknown } from "../../../src/engine/runtime/registration.ts";
import { readTarget, type Target } from "../../../src/engine/targets.ts";
import { kubernetes, object, registration } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { loginTo } from "../../support/pulumi-login.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { type ApiRequest, isWrite, lineOf, refuse } from "../../support/fake-api/requests.ts";
import { deployWith, previewWith } from "../../support/run-engine.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const files = {
  "Pulumi.yaml": "name: quorum\nruntime:\n  name: nodejs\n  options: {typescript: false}\nmain: index.ts\n",
  "Pulumi.dev.yaml": "config:\n  quorum:images: {registry: r}\n  quorum:token: {secure: x}\n",
};
const secret = { QUORUM_SECRET_TOKEN: "hush" };

/** The values that its program gets in addition to the stack's. */
const asRun = ({ root }: Workspace, values: object) =>
  withRunner("cli", withRecord({ ...values }, join(root, "cluster.dev.yaml")));

describe("where the Pulumi CLI runs", () => {
  test("without the user's own backend, in a separate directory, with local state and a passphrase that is generated once", () => {
    const workspace = temporaryWorkspace(files);
    const env = secret;
    const project = preparePulumiProject(workspace, { stack: "dev", env }, "own", env);
    expect(project.directory).toBe(join(workspace.stateDir, "pulumi"));
    expect(project.env["PULUMI_BACKEND_URL"]).toBe(pathToFileURL(join(workspace.stateDir, "state")).href);
    const passphrase = project.env["PULUMI_CONFIG_PASSPHRASE_FILE"] ?? "";
    expect(statSync(passphrase).mode & 0o777).toBe(0o600);
    const first = readFileSync(passphrase, "utf8");
    expect(first.length).toBeGreaterThan(32);
    preparePulumiProject(workspace, { stack: "dev", env }, "own", env);
    expect(readFileSync(passphrase, "utf8")).toBe(first);
    expect(parse(readFileSync(join(project.directory, "Pulumi.yaml"), "utf8"))).toMatchObject({
      name: "quorum",
      main: join(workspace.root, "index.ts"),
    });
    expect(project.secrets).toEqual([{ path: "quorum:token", value: "hush" }]);
    expect(readFileSync(join(project.directory, "Pulumi.dev.yaml"), "utf8")).not.toContain("hush");
  });

  test("the copy quotes strings that the CLI would parse as dates or numbers", () => {
    const values = { since: "2026-01-01", size: "1_000", tls: "no" };
    const workspace = temporaryWorkspace({
      ...files,
      "Pulumi.dev.yaml": JSON.stringify({ config: { "quorum:x": values } }),
    });
    const { directory } = preparePulumiProject(workspace, { stack: "dev" }, "own", {});
    const text = readFileSync(join(directory, "Pulumi.dev.yaml"), "utf8");
    expect(parse(text, { version: "1.1" })).toMatchObject({ config: { "quorum:x": values } });
  });

  test("the copy has a file's text on one line, as the CLI changes folded text when it sets a secret", () => {
    const script = `if ${"a long condition ".repeat(8)}; then\n  echo "yes"\nfi\n`;
    const workspace = temporaryWorkspace({
      ...files,
      "Pulumi.dev.yaml": JSON.stringify({ config: { "quorum:x": { script } } }),
    });
    const { directory } = preparePulumiProject(workspace, { stack: "dev" }, "own", {});
    expect(readFileSync(join(directory, "Pulumi.dev.yaml"), "utf8")).toContain(JSON.stringify(script));
  });

  test("only the locks of killed runs are removed", () => {
    const workspace = temporaryWorkspace(files);
    const env = secret;
    const locks = join(workspace.stateDir, "state/.pulumi/locks/organization/quorum/dev");
    mkdirSync(locks, { recursive: true });
    const { pid: ended } = spawnSync(process.execPath, ["--version"]);
    for (const [name, pid] of Object.entries({ ended, running: process.pid })) {
      writeFileSync(join(locks, `${name}.json`), JSON.stringify({ pid }));
      writeFileSync(join(locks, `${name}.json.attrs`), "{}");
    }
    preparePulumiProject(workspace, { stack: "dev", env }, "own", env);
    expect(readdirSync(locks)).toEqual(["running.json", "running.json.attrs"]);
  });

  test("the salt that the CLI wrote into the copy is kept, and the user's file is unchanged", () => {
    const workspace = temporaryWorkspace(files);
    const env = { PULUMI_CONFIG_PASSPHRASE: "p", ...secret };
    const { directory, env: variables } = preparePulumiProject(workspace, { stack: "dev", env }, "own", env);
    expect(variables).not.toHaveProperty("PULUMI_CONFIG_PASSPHRASE_FILE");
    writeFileSync(join(directory, "Pulumi.dev.yaml"), "encryptionsalt: s\nconfig: {}\n");
    preparePulumiProject(workspace, { stack: "dev", env }, "own", env);
    expect(parse(readFileSync(join(directory, "Pulumi.dev.yaml"), "utf8"))).toEqual({
      encryptionsalt: "s",
      config: asRun(workspace, { "quorum:images": { registry: "r" } }),
    });
    expect(readFileSync(join(workspace.root, "Pulumi.dev.yaml"), "utf8")).toBe(files["Pulumi.dev.yaml"]);
  });

  test("in the checkout with the user's backend; in a copy if the command line overrides the stack", () => {
    const workspace = temporaryWorkspace({
      ...files,
      "Pulumi.dev.yaml": "encryptionsalt: s\nconfig:\n  quorum:token: {secure: v1:x}\n",
    });
    expect(preparePulumiProject(workspace, { stack: "dev" }, "user", {})).toEqual({
      directory: workspace.root,
      env: {},
      secrets: [],
    });
    const { directory, env: variables } = preparePulumiProject(
      workspace,
      { stack: "dev", context: "kind" },
      "user",
      {},
    );
    expect(variables).toEqual({});
    expect(parse(readFileSync(join(directory, "Pulumi.dev.yaml"), "utf8"))).toEqual({
      encryptionsalt: "s",
      config: asRun(workspace, {
        "quorum:token": { secure: "v1:x" },
        "quorum:controlPlane": { mode: "existing", context: "kind" },
      }),
    });
    expect(existsSync(join(workspace.stateDir, "state"))).toBe(false);
  });

  test("values that Pulumi Cloud encrypted stay encrypted in a copy, although the file has no key; unset ones are required", () => {
    const cloud = "AAABAFkE2w1LZ8uTqv0b8sQ3kq3C1mP5+6H7dQ==";
    const workspace = temporaryWorkspace({
      ...files,
      "Pulumi.dev.yaml": `config:\n  quorum:token: {secure: ${cloud}}\n  quorum:other: {secure: unset}\n`,
    });
    const options = { stack: "dev", context: "kind", env: { QUORUM_SECRET_OTHER: "hush" } };
    const { directory, secrets } = preparePulumiProject(workspace, options, "user", {});
    expect(parse(readFileSync(join(directory, "Pulumi.dev.yaml"), "utf8"))).toMatchObject({
      config: { "quorum:token": { secure: cloud } },
    });
    expect(secrets).toEqual([{ path: "quorum:other", value: "hush" }]);
  });

  test("a renamed project gets the overrides where the program reads them", () => {
    const workspace = temporaryWorkspace({ ...files, "Pulumi.yaml": "name: shop\nruntime: nodejs\n" });
    const { directory } = preparePulumiProject(workspace, { stack: "dev", context: "kind", env: secret }, "own", {});
    expect(parse(readFileSync(join(directory, "Pulumi.dev.yaml"), "utf8"))).toMatchObject({
      config: { "quorum:controlPlane": { mode: "existing", context: "kind" } },
    });
  });

  test("lists each secret to set if only the CLI stores them", () => {
    const stack = `config:
  quorum:token: { secure: unset }
  quorum:services: { web: { secrets: { files: { "a.key": { secure: unset } }, env: { SET: { secure: v1:x } } } } }
  quorum:controlPlane: { ssh: { privateKey: { secure: unset } } }
`;
    const workspace = temporaryWorkspace({ ...files, "Pulumi.dev.yaml": stack });
    expect(() => preparePulumiProject(workspace, { stack: "dev" }, "user", {})).toThrow(
      `secrets of stack dev are { secure: unset } in Pulumi.dev.yaml, but the Pulumi CLI needs each encrypted; run npx quorum secret set KEY for each, or:
  pulumi config set --secret --path 'quorum:token' --stack dev
  pulumi config set --secret --path 'quorum:services.web.secrets.files["a.key"]' --stack dev
  pulumi config set --secret --path 'quorum:controlPlane.ssh.privateKey' --stack dev`,
    );
    writeFileSync(join(workspace.root, "Pulumi.dev.yaml"), `encryptionsalt: s\n${stack}`);
    // Another cluster does not need the hosts' SSH key.
    const elsewhere = () => preparePulumiProject(workspace, { stack: "dev", context: "kind" }, "user", {});
    expect(elsewhere).toThrow(/quorum:token/);
    expect(elsewhere).not.toThrow(/privateKey/);
  });
});

describe("where the state is stored", () => {
  const ask = (more: Record<string, string>, env: Record<string, string> = {}) => {
    const workspace = temporaryWorkspace({ ...files, ...more });
    const paths = Object.entries(env).map(([name, value]) => [name, value.replace("~", workspace.root)] as const);
    return backendAddress(workspace, { HOME: workspace.root, ...Object.fromEntries(paths) });
  };
  const cloud = "https://api.pulumi.com";
  const login = JSON.stringify({ current: cloud });

  test.each<[string, string | undefined, Parameters<typeof ask>]>([
    ["the environment names a backend", "s3://b", [{}, { PULUMI_BACKEND_URL: "s3://b/?region=a" }]],
    ["its URL has a password", "postgres://db/state", [{}, { PULUMI_BACKEND_URL: "postgres://u:hidden@db/state" }]],
    ["there is an access token", cloud, [{}, { PULUMI_ACCESS_TOKEN: "t" }]],
    ["the project names a backend", "s3://b", [{ "Pulumi.yaml": 'name: quorum\nbackend: {url: "s3://b"}\n' }]],
    ["a user is logged in", cloud, [{ ".pulumi/credentials.json": login }]],
    ["that login is in PULUMI_HOME", cloud, [{ "p/credentials.json": login }, { PULUMI_HOME: "~/p" }]],
    ["it is in its own directory", cloud, [{ "c/credentials.json": login }, { PULUMI_CREDENTIALS_PATH: "~/c" }]],
    ["no one is logged in", undefined, [{}, { AI_AGENT: "1" }]],
    ["the user has logged out", undefined, [{ ".pulumi/credentials.json": '{"accounts": {}}' }]],
    ["CI passes empty variables", undefined, [{}, { PULUMI_ACCESS_TOKEN: "", PULUMI_BACKEND_URL: "" }]],
  ])("when %s", (_title, backend, asked) => expect(ask(...asked)).toBe(backend));

  test("is undecided if the login is unreadable", () => {
    expect(() => ask({ ".pulumi/credentials.json": "{" })).toThrow(
      /credentials\.json cannot be read, so the location of the stack's state is unknown; run pulumi login/,
    );
  });

  test("is a URL that the CLI understands on Windows too", () => {
    expect(fileBackendUrl("C:\\shop\\.quorum\\state", true)).toBe("file://C:/shop/.quorum/state");
    expect(fileBackendUrl("/shop/state", false)).toBe("file:///shop/state");
  });
});

describe("the CLI's state", () => {
  const sig = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270" };
  const stackResource = { urn: "urn:pulumi:dev::quorum::pulumi:pulumi:Stack::quorum-dev", type: "pulumi:pulumi:Stack" };
  const provider = (inputs: object) => ({
    urn: "urn:pulumi:dev::quorum::pulumi:providers:kubernetes::cluster",
    type: "pulumi:providers:kubernetes",
    inputs,
  });
  const exported = (...resources: object[]) => JSON.stringify({ version: 3, deployment: { resources } });

  test.each([
    [
      "nothing",
      JSON.stringify({ deployment: {} }),
      { isEmpty: true, isStale: false, kubeconfig: undefined, context: undefined, images: [] },
    ],
    [
      "only the stack",
      exported(stackResource),
      { isEmpty: true, isStale: false, kubeconfig: undefined, context: undefined, images: [] },
    ],
    [
      "a secret kubeconfig",
      exported(stackResource, provider({ kubeconfig: { ...sig, plaintext: '"the kubeconfig"' } })),
      { isEmpty: false, isStale: false, kubeconfig: "the kubeconfig", context: undefined, images: [] },
    ],
    [
      "a context",
      exported(stackResource, provider({ context: "kind", kubeconfig: "" })),
      { isEmpty: false, isStale: false, kubeconfig: undefined, context: "kind", images: [] },
    ],
    [
      "an interrupted run",
      JSON.stringify({ deployment: { resources: [provider({ context: "kind" })], pending_operations: [{}] } }),
      { isEmpty: false, isStale: true, kubeconfig: undefined, context: "kind", images: [] },
    ],
  ])("with %s", (_title, text, expected) => expect(readPulumiState(text)).toEqual(expected));

  test("gets the user's own SSH key in the steps of the control plane, and keeps it secret", () => {
    const step = (privateKey: string, parent = "urn:pulumi:dev::quorum::quorum:control-plane:ControlPlane::cp") => {
      const login = { host: "a", privateKey, proxy: { host: "jump", privateKey } };
      const inputs = { create: "true", connection: { ...sig, plaintext: JSON.stringify(login) } };
      return { urn: "urn:step", type: "command:remote:Command", parent, inputs, outputs: { ...inputs, stdout: "x" } };
    };
    const foreign = step("theirs", stackResource.urn);
    const changed = JSON.stringify(withSshKey(exported(step("earlier"), foreign), "mine"));
    expect(changed).toBe(exported(step("mine"), foreign));
    expect(withSshKey(changed, "mine")).toBeUndefined();
  });

  describe("after an operation on the hosts", () => {
    const parent = "urn:pulumi:dev::quorum::quorum:control-plane:ControlPlane::control-plane";
    const step = (name: string) => ({
      urn: `urn:pulumi:dev::quorum::quorum:control-plane:ControlPlane$command:remote:Command::control-plane-${name}`,
      type: "command:remote:Command",
      parent,
      inputs: { create: `make ${name}`, update: `change ${name}` },
      outputs: { create: `make ${name}`, update: `change ${name}`, stdout: "said" },
    });
    const full = [stackResource, step("b-join"), step("a-b-join"), step("b-node"), provider({ context: "kind" })];
    const resourcesOf = (state: object | undefined) =>
      (state as { deployment: { resources: ReturnType<typeof step>[] } }).deployment.resources;

    test("has a changed script only for invalidated steps, so that the next run updates them", () => {
      const resources = resourcesOf(withUndoneSteps(exported(...full), ["b-join", "b-node", "kubeconfig"]));
      const changed = resources.filter((resource, index) => JSON.stringify(resource) !== JSON.stringify(full[index]));
      expect(changed.map(({ urn }) => urn.split("::").at(-1))).toEqual([
        "control-plane-b-join",
        "control-plane-b-node",
      ]);
      for (const { inputs, outputs } of changed) {
        expect(inputs.update).not.toMatch(/^change/);
        // A changed trigger or a removed step would replace it, as if on a new machine.
        expect({ ...inputs, update: "" }).toEqual({ create: inputs.create, update: "" });
        expect(outputs).toEqual({ ...inputs, stdout: "said" });
      }
    });

    test("still needs a refresh after an interrupted run, which an import alone would forget", () => {
      const ended = JSON.stringify({ deployment: { resources: full, pending_operations: [{}] } });
      const once = withUndoneSteps(ended, ["b-join"]);
      const imported = exported(...resourcesOf(once));
      expect(readPulumiState(imported).isStale).toBe(true);
      expect(readPulumiState(exported(...resourcesOf(withUndoneSteps(imported, ["b-join"])))).isStale).toBe(true);
      expect(readPulumiState(exported(...full)).isStale).toBe(false);
    });

    test("needs a refresh once the cluster was restored to an earlier time", () => {
      expect(
        readPulumiState(exported(...resourcesOf(withUndoneSteps(exported(...full), ["b-join"], true)))).isStale,
      ).toBe(true);
      expect(readPulumiState(exported(...resourcesOf(withUndoneSteps(exported(...full), ["b-join"])))).isStale).toBe(
        false,
      );
    });

    test("is unchanged if it has none of the steps", () => {
      expect(withUndoneSteps(exported(stackResource), ["b-join"])).toBeUndefined();
      expect(withUndoneSteps("{}", ["b-join"])).toBeUndefined();
    });
  });
});

describe("the import file", () => {
  const stackResource = registration({
    urn: "urn:pulumi:dev::quorum::pulumi:pulumi:Stack::quorum-dev",
    type: "pulumi:pulumi:Stack",
    name: "quorum-dev",
    custom: false,
  });
  const outer = registration({
    urn: "urn:outer",
    type: "quorum:a:Outer",
    name: "outer",
    custom: false,
    parent: stackResource.urn,
  });
  const inner = registration({
    urn: "urn:inner",
    type: "quorum:b:Inner",
    name: "inner",
    custom: false,
    parent: outer.urn,
  });
  const provider = registration({
    urn: "urn:provider",
    type: "pulumi:providers:kubernetes",
    name: "cluster",
    inputs: { kubeconfig: "the kubeconfig", enableServerSideApply: "true" },
    secretPaths: [["kubeconfig"]],
    version: "4.34.2",
  });
  const web = kubernetes(object("Service", "web", { namespace: "apps" }), {
    urn: "urn:web",
    parent: inner.urn,
    provider: "urn:provider::direct",
    version: "4.34.2",
  });
  const space = kubernetes(object("Namespace", "apps"), {
    urn: "urn:space",
    parent: stackResource.urn,
    provider: "urn:provider::direct",
  });
  const resources = [stackResource, outer, inner, provider, web, space];

  test("has the objects with their ids, parents and provider, and every parent before its children", () => {
    const file = createImportFile(resources, [
      { urn: "urn:web", id: "apps/web" },
      { urn: "urn:space", id: "apps" },
    ]);
    expect(file.nameTable).toEqual({ "provider-0": "urn:provider" });
    expect(file.resources).toEqual([
      { type: "quorum:a:Outer", name: "urn:outer", logicalName: "outer", component: true },
      { type: "quorum:b:Inner", name: "urn:inner", logicalName: "inner", parent: "urn:outer", component: true },
      {
        type: "kubernetes:v1:Service",
        name: "urn:web",
        logicalName: "web",
        parent: "urn:inner",
        id: "apps/web",
        provider: "provider-0",
        version: "4.34.2",
      },
      { type: "kubernetes:v1:Namespace", name: "urn:space", logicalName: "apps", id: "apps", provider: "provider-0" },
    ]);
  });

  test("keeps the provider's secrets secret", () => {
    const { providerInputs } = createImportFile(resources, [{ urn: "urn:web", id: "apps/web" }]);
    expect(providerInputs).toEqual({
      "provider-0": {
        kubeconfig: {
          "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
          plaintext: '"the kubeconfig"',
        },
        enableServerSideApply: "true",
        version: "4.34.2",
      },
    });
  });

  test("omits objects that the cluster does not have, and parents of only those", () => {
    const file = createImportFile(resources, [{ urn: "urn:space", id: "apps" }]);
    expect(file.resources.map(({ logicalName }) => logicalName)).toEqual(["apps"]);
  });
});

describe("up with the Pulumi CLI", () => {
  const sig = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270" };
  const full = JSON.stringify({
    deployment: {
      resources: [
        { urn: "u", type: "kubernetes:core/v1:ConfigMap" },
        {
          urn: "p",
          type: "pulumi:providers:kubernetes",
          inputs: { kubeconfig: { ...sig, plaintext: '"apiVersion: v1\\nkind: Config\\n"' } },
        },
      ],
    },
  });

  /** A fake pulumi that records its calls and responds from files, and a fake cluster with the given objects. */
  async function openOn(options: {
    exports: string[];
    live: KubeObject[];
    /** The program's objects. @default two ConfigMaps */
    objects?: object[];
    importFails?: boolean;
    /** Whether the cluster accepts the state's kubeconfig before the first `up`. @default true */
    kubeconfigWorks?: boolean;
    /** The Deployment apps/web after an `up`, which then fails. */
    liveAfterFailure?: KubeObject;
    /** Whether there is a prompt about losses, which is declined. @default false */
    prompts?: boolean;
    /** @default 1 */
    edition?: number;
    /** An error of the API server for each object with this text in it. */
    rejects?: readonly [text: string, error: string];
    /** Whether the callback for pushed images fails. @default false */
    pushFails?: boolean;
  }) {
    const workspace = temporaryWorkspace({ ...files, "Pulumi.dev.yaml": "config:\n  quorum:token: {secure: x}\n" });
    loginTo(undefined);
    const read = (name: string) => readFileSync(join(workspace.stateDir, name), "utf8");
    const [rejected = "nothing is rejected", rejection = ""] = options.rejects ?? [];
    const writes: ApiRequest[] = [];
    const { cluster, path: kubectl } = await fakeKubectl((request) => {
      if (options.kubeconfigWorks === false && !/^up /m.test(read("calls"))) return refuse("Unauthorized");
      const failed = join(workspace.stateDir, "failed");
      if (options.liveAfterFailure !== undefined && existsSync(failed)) {
        rmSync(failed);
        cluster.put(options.liveAfterFailure);
      }
      if (isWrite(request)) writes.push(request);
      return request.dryRun && JSON.stringify(request.body).includes(rejected)
        ? refuse("Invalid", rejection)
        : undefined;
    });
    cluster.put(...options.live);
    options.exports.forEach((text, index) => writeFileSync(join(workspace.stateDir, `export-${index}`), text));
    const pulumi = fakeProgram(
      "pulumi",
      `cd ${workspace.stateDir}
# Questions that change nothing are not noted.
case "$1 $2" in
  "config --json") echo '{}'; exit;;
esac
echo "$*|$PULUMI_K8S_UPSERT_EXISTING_OBJECTS" >>calls
echo "$QUORUM_DATA_CHECKED" >"checked-$1"
case "$1 $2" in
  "stack init") echo "error: stack 'dev' already exists" >&2; exit 255;;
  "config set") cat >secret;;
  "stack export") n=$(cat exported 2>/dev/null || echo 0); echo $((n + 1)) >exported; cat export-$n;;
  "stack output") echo '{"urls": {"app": "u"}}';;
  "up --yes") ${options.liveAfterFailure === undefined ? "true" : "touch failed; exit 255"};;
  "stack import") cp "$4" new-state;;
  "preview --stack") if [ -e preview-error ]; then cat preview-error; exit 255; fi;;
  "import --file") cp "$3" imported; ${options.importFails === true ? "echo 'error: no such provider' >&2; exit 1" : "true"};;
esac`,
    );
    const lines: string[] = [];
    const pushed: PushedImage[] = [];
    const session = {
      workspace,
      config: {
        project: "quorum",
        stack: "dev",
        values: {
          "quorum:context": "kind",
          "quorum:edition": String(options.edition ?? 1),
          "quorum:objects": JSON.stringify(options.objects ?? expected),
        },
        secretKeys: [],
      },
      program: join(import.meta.dirname, "../fixtures/generic.ts"),
      tools: { kubectl: () => Promise.resolve(kubectl), docker: () => Promise.reject(new Error("no Docker here")) },
      timeoutSeconds: 1,
      log: (line: string) => lines.push(line),
    };
    const settings = {
      program: pulumi,
      backend: "own" as const,
      workspace,
      stack: { stack: "dev", env: secret },
      session: () => Promise.resolve(session),
      pushed: (image: PushedImage) => {
        pushed.push(image);
        return options.pushFails === true ? Promise.reject(new Error("registry r answered 403")) : Promise.resolve();
      },
      log: session.log,
    };
    const asked: (readonly DataLoss[])[] = [];
    const confirm = (losses: readonly DataLoss[]) => (asked.push(losses), Promise.reject(new Error("no")));
    const asks = { ...settings, ...(options.prompts === true && { confirm }) };
    const opened = await openPulumi(asks);
    const cli = {
      ...opened,
      up: async (targets?: Target[]) => (await deployWith(opened.deployer(targets), asks)).outputs,
      preview: (json: boolean, targets?: Target[], expectsNoChange?: boolean) =>
        previewWith(opened.deployer(targets), json, expectsNoChange),
    };
    return {
      cli,
      cluster,
      writes,
      asked,
      lines,
      pushed,
      read,
      calls: () => read("calls").trim().split("\n"),
      workspace,
    };
  }

  const expected = [
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "here", namespace: "apps" } },
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "new", namespace: "apps" } },
  ];
  const inventory = object("ConfigMap", "quorum-inventory-dev", {
    namespace: "quorum-system",
    data: { "objects.json": "[]" },
  });
  const here = object("ConfigMap", "here", { namespace: "apps", metadata: { labels: { "quorum.dev/stack": "dev" } } });

  test("creates the stack, sets its secrets without showing them, and stores the kubeconfig", async () => {
    const { cli, calls, read, workspace } = await openOn({ exports: [full, full], live: [] });
    expect(await cli.up()).toEqual({ urls: { app: "u" } });
    expect(calls()).toEqual([
      "stack init dev --no-select --non-interactive|",
      "config set --secret --path quorum:token --stack dev --non-interactive|",
      "stack export --show-secrets --stack dev --non-interactive|",
      "up --yes --skip-preview --stack dev --non-interactive|",
      "stack export --show-secrets --stack dev --non-interactive|",
      "stack output --json --stack dev --non-interactive|",
    ]);
    expect(read("secret")).toBe("hush\n");
    expect(read("dev.kubeconfig")).toBe("apiVersion: v1\nkind: Config\n");
    expect(statSync(join(workspace.stateDir, "dev.kubeconfig")).mode & 0o777).toBe(0o600);
  });

  const labels = { "quorum.dev/stack": "dev" };
  const inApps = (kind: string, name: string, more: Record<string, unknown> = {}) =>
    object(kind, name, {
      apiVersion: /Set$|^Deployment/.test(kind) ? "apps/v1" : "v1",
      namespace: "apps",
      metadata: { labels },
      ...more,
    });
  /** A state that has these objects, as Pulumi wrote them. */
  const stateWith = (...objects: (KubeObject | readonly [KubeObject, object])[]) => {
    const resources = objects.map((given) => {
      const [live, options] = "kind" in given ? [given, {}] : given;
      const type = `kubernetes:${live.apiVersion}:${live.kind}`;
      const urn = `urn:pulumi:dev::quorum::${type}::${live.kind.toLowerCase()}-${live.metadata.name}`;
      return { urn, type, id: `apps/${live.metadata.name}`, inputs: live, outputs: live, ...options };
    });
    const { deployment } = JSON.parse(full) as { deployment: { resources: object[] } };
    return JSON.stringify({ deployment: { resources: [...deployment.resources, ...resources] } });
  };
  const claim = (name: string) => inApps("PersistentVolumeClaim", name, { spec: { volumeName: name } });
  const database = (whenDeleted: string, more: object = {}) =>
    inApps("StatefulSet", "db", {
      spec: {
        replicas: 1,
        volumeClaimTemplates: [{ metadata: { name: "data" } }],
        persistentVolumeClaimRetentionPolicy: { whenDeleted },
        ...more,
      },
      status: { replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 },
    });
  const ups = (calls: () => string[]) => calls().filter((call) => call.startsWith("up "));

  test.each([
    ["an earlier", full],
    ["no", JSON.stringify({ deployment: {} })],
  ])("fails after the CLI's success if a workload is not available, with %s state", async (_title, first) => {
    const worker = inApps("Deployment", "worker", { status: { replicas: 1, updatedReplicas: 1, readyReplicas: 1 } });
    const { cli } = await openOn({ exports: [first, full], objects: [worker], live: [worker] });
    expect(await failureOf(() => cli.up())).toContain("apps/worker: 0 of 1 replicas available");
  });

  describe("with a changed immutable field", () => {
    const rejects = [
      "OrderedReady",
      'The StatefulSet "db" is invalid: spec.podManagementPolicy: field is immutable',
    ] as const;
    const open = (whenDeleted: string, edition: number, change: object = { podManagementPolicy: "OrderedReady" }) => {
      const state = stateWith(database(whenDeleted));
      const live = [database(whenDeleted), claim("data-db-0")];
      return openOn({ exports: [state, state], objects: [database(whenDeleted, change)], live, edition, rejects });
    };

    test.each([
      ["if the replacement deletes a claim", "Delete", 3, undefined],
      ["always in edition 4", "Retain", 4, undefined],
      ["also if only the provider thinks so", "Delete", 3, { revisionHistoryLimit: 2 }],
    ])("changes nothing %s", async (_title, whenDeleted, edition, change) => {
      const { cli, calls } = await open(whenDeleted, edition, change);
      expect(await failureOf(() => cli.up())).toMatch(
        /StatefulSet apps\/db: spec\.\w+ is immutable; delete it without its claims/,
      );
      expect(ups(calls)).toEqual([]);
    });

    test("warns before edition 4 if no data are lost", async () => {
      const { cli, calls, lines } = await open("Retain", 3);
      await cli.up();
      expect(lines.join("\n")).toContain("warning: Pulumi replaces apps/v1 StatefulSet apps/db");
      expect(ups(calls)).toHaveLength(1);
    });
  });

  test("does not refuse an object for a value that only Pulumi's run will know", async () => {
    const live = inApps("ConfigMap", "here");
    const { cli, calls } = await openOn({
      exports: [stateWith(live), full],
      objects: [{ ...live, immutable: runtime.unknownValue }],
      live: [live],
      rejects: ["immutable", 'ConfigMap "here" is invalid: expected boolean'],
    });
    await cli.up();
    expect(ups(calls)).toHaveLength(1);
  });

  test("refuses an object of others", async () => {
    const foreign = await openOn({ exports: [full], live: [object("ConfigMap", "new", { namespace: "apps" })] });
    expect(await failureOf(() => foreign.cli.up())).toContain("does not belong to the stack");
    expect(ups(foreign.calls)).toEqual([]);
  });

  test("detaches the claims of a removed StatefulSet before Pulumi deletes it", async () => {
    const live = [database("Delete"), claim("data-db-0")];
    const { cli, lines, writes } = await openOn({ exports: [stateWith(database("Delete")), full], live });
    await cli.up();
    expect(writes.map((write) => `${lineOf(write)} ${JSON.stringify(write.body)}`).join("\n")).toMatch(
      /patch statefulsets apps\/db .*"whenDeleted":"Retain"/,
    );
    expect(lines.join("\n")).toContain("claim data-db-0 in apps is kept with its data");
  });

  describe("after changes outside of Pulumi", () => {
    const file = (name: string, value: string, resourceVersion = "1") =>
      inApps("ConfigMap", name, { metadata: { labels, resourceVersion }, data: { value } });
    const job = inApps("Job", "migrate", { apiVersion: "batch/v1" });
    const state = stateWith(file("deleted", "a"), file("edited", "a"), file("intended", "a"), job);
    const objects = [file("deleted", "a"), file("edited", "a"), file("intended", "b"), job];
    const open = () =>
      openOn({ exports: [state, state], objects, live: [file("edited", "b", "2"), file("intended", "a")] });
    const namesAfter = (flag: string, call = "") =>
      [...call.matchAll(new RegExp(`${flag} \\S+::(\\S+)`, "g"))].map(([, name]) => name);

    test("refreshes those objects, but no Job that its TTL has deleted", async () => {
      const { cli, calls } = await open();
      await cli.up();
      const refresh = calls().findIndex((call) => call.startsWith("refresh"));
      expect(namesAfter("--target", calls()[refresh])).toEqual(["configmap-deleted", "configmap-edited"]);
      expect(calls()[refresh + 1]).toMatch(/^up --yes --skip-preview --stack/);
    });

    test("reports them as drift", async () => {
      const { cli, calls, lines } = await open();
      expect(await failureOf(() => cli.preview(false, [], true))).toContain("stack dev differs from its cluster");
      expect(lines.map((line) => /apps\/(\w+)/.exec(line)?.[1])).toEqual(["deleted", "edited"]);
      expect(namesAfter("--exclude", calls().at(-1))).toEqual(["job-migrate"]);
    });
  });

  test("changes only what --target selects, by URN", async () => {
    const { cli, calls } = await openOn({ exports: [full, full, full], live: [] });
    const given = "urn:pulumi:dev::quorum::a:b:C::**";
    await cli.up([readTarget("ConfigMap/n*"), readTarget(given)]);
    const urn = "urn:pulumi:dev::quorum::kubernetes:v1:ConfigMap::configmap-new";
    expect(calls()).toContain(
      `up --yes --skip-preview --target ${given} --target ${urn} --stack dev --non-interactive|`,
    );
    expect(await failureOf(() => cli.up([readTarget("ConfigMap/none")]))).toMatch(/the stack has no such object/);
  });

  test.each(["up", "down"] as const)(
    "%s prompts before deleting data, and changes nothing without a yes",
    async (command) => {
      const live = ["old", "protected", "retained"].map(claim);
      const state = stateWith(
        claim("old"),
        [claim("protected"), { protect: true }],
        [claim("retained"), { retainOnDelete: true }],
      );
      const { cli, asked, calls } = await openOn({ exports: [state], live, prompts: true });
      expect(await failureOf(() => cli[command]())).toBe("no");
      expect(asked.map(lossLines)).toEqual([["  v1 PersistentVolumeClaim apps/old: a volume"]]);
      expect(calls().filter((call) => /^(up|destroy) /.test(call))).toEqual([]);
    },
  );

  test("down with data deletes the stack's protected claims once confirmed, and protects those of others", async () => {
    const foreign = inApps("PersistentVolumeClaim", "foreign", { spec: { volumeName: "foreign" } });
    const live = [claim("own"), { ...foreign, metadata: { ...foreign.metadata, labels: { "quorum.dev/stack": "b" } } }];
    const state = stateWith([claim("own"), { protect: true, retainOnDelete: true }], foreign);
    const { cli, cluster, calls, read } = await openOn({ exports: [state, state], live });
    const claims = () => cluster.objects.filter(({ kind }) => kind === "PersistentVolumeClaim");
    const decline = ({ losses }: DeletionSummary) => Promise.reject(new Error(lossLines(losses).join()));
    expect(await failureOf(() => cli.down(undefined, decline))).toBe("  v1 PersistentVolumeClaim apps/own: a volume");
    expect([claims().length, calls().filter((call) => /^(destroy|stack import) /.test(call))]).toEqual([2, []]);
    await cli.down(undefined, () => Promise.resolve());
    expect(claims()).toMatchObject([{ metadata: { name: "foreign" } }]);
    const { deployment } = JSON.parse(read("new-state")) as { deployment: { resources: object[] } };
    expect(deployment.resources.slice(-2)).toMatchObject([
      { protect: false, retainOnDelete: false },
      { protect: true },
    ]);
    expect(calls().at(-1)).toMatch(/^destroy /);
  });

  test.each([
    { retainOnDelete: true, effect: "keep them with their data" },
    { retainOnDelete: false, effect: "let Pulumi delete them" },
  ])("changes nothing if it would fail at a protected resource, and says how to $effect", async (given) => {
    const options = { protect: true, retainOnDelete: given.retainOnDelete };
    const state = stateWith([claim("removed"), options], [claim("aliased"), options]);
    const urn = /urn:[^"]*removed/.exec(state)?.[0] ?? "";
    const { cli, calls, workspace } = await openOn({ exports: [state, state], live: [] });
    writeFileSync(join(workspace.stateDir, "preview-error"), `error: resource "${urn}" cannot be deleted\n`);
    expect((await failureOf(() => cli.up())).split("\n")).toEqual([
      expect.stringContaining(given.effect),
      `  pulumi state unprotect --stack dev ${urn}`,
    ]);
    expect(calls().filter((call) => call.startsWith("up "))).toEqual([]);
  });

  test("adopts a stack from the direct engine only as a whole", async () => {
    const { cli, calls } = await openOn({ exports: [full], live: [inventory, here] });
    expect(await failureOf(() => cli.up([readTarget("ConfigMap/here")]))).toMatch(/run up once without --target$/);
    expect(calls().filter((call) => call.startsWith("up "))).toEqual([]);
  });

  test("reports the images that the stack has built, with the user who pushed them", async () => {
    const digest = `sha256:${"a".repeat(64)}`;
    const image = {
      urn: "i",
      type: "docker:index/image:Image",
      inputs: {
        imageName: "localhost:1/quorum/app:dev",
        build: { context: "app" },
        registry: { server: "localhost:1", username: "me", password: { ...sig, plaintext: '"hush"' } },
      },
      outputs: { repoDigest: `localhost:1/quorum/app@${digest}` },
    };
    const built = JSON.stringify({ deployment: { resources: [image] } });
    expect(readPulumiState(built).images[0]?.credentials).toEqual({ username: "me", password: "hush" });
    const { cli, pushed, workspace } = await openOn({ exports: [full, built], live: [] });
    await cli.up();
    const context = join(workspace.root, "app");
    expect(pushed).toEqual([expect.objectContaining({ name: "localhost:1/quorum/app", digest, context })]);
    const failing = await openOn({ exports: [full, built], live: [], pushFails: true });
    await expect(failing.cli.up()).rejects.toThrow(
      "the stack is deployed, but its image localhost:1/quorum/app has no SBOM or signature: registry r answered 403",
    );
  });

  test("imports the direct engine's objects into an empty state, and then deletes its inventory", async () => {
    const { cli, calls, cluster, read, lines, workspace } = await openOn({
      exports: ["{}", full, full],
      live: [inventory, here],
    });
    await cli.up();
    expect(calls().some((line) => line.startsWith("stack import --file"))).toBe(true);
    expect(lines[0]).toMatch(/the direct engine created this stack: importing 1 resource/);
    const imported = JSON.parse(read("imported")) as { resources: { logicalName: string; id?: string }[] };
    expect(imported.resources.map(({ logicalName, id }) => [logicalName, id])).toEqual([
      ["configmap-here", "apps/here"],
    ]);
    expect(calls().find((line) => line.startsWith("import"))).toMatch(
      /--yes --skip-preview --protect=false --generate-code=false --stack dev/,
    );
    expect(calls().filter((line) => line.startsWith("up"))).toEqual([
      "up --yes --skip-preview --stack dev --non-interactive|true",
      // So that the state has no trace of the adoption, which the next preview would show as a change.
      "up --yes --skip-preview --stack dev --non-interactive|",
    ]);
    expect(cluster.objects).toEqual([here]);
    expect(existsSync(join(workspace.stateDir, "dev.import.json"))).toBe(false);
  });

  test("continues if the import fails: the objects are adopted individually", async () => {
    const { cli, calls, lines } = await openOn({ exports: ["{}", full], live: [inventory, here], importFails: true });
    await cli.up();
    expect(lines.join("\n")).toContain("the import failed (error: no such provider)");
    expect(calls().some((line) => line.startsWith("up ") && line.endsWith("|true"))).toBe(true);
  });

  describe("after an earlier deployment of the stack", () => {
    const kept = (name: string) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name, namespace: "apps" },
      options: { retainOnDelete: true },
    });
    const of = (stack: string, name: string) =>
      object("ConfigMap", name, { namespace: "apps", metadata: { labels: { "quorum.dev/stack": stack } } });

    test("imports only the objects that it left behind", async () => {
      const { cli, calls, read, lines } = await openOn({
        exports: ["{}", full, full],
        objects: [...expected, kept("left")],
        live: [of("dev", "left"), of("dev", "here")],
      });
      await cli.up();
      const imported = JSON.parse(read("imported")) as { resources: { logicalName: string }[] };
      expect(imported.resources.map(({ logicalName }) => logicalName)).toEqual(["configmap-left"]);
      expect(lines[0]).toMatch(/1 object of the stack remained in the cluster when it was deleted: importing/);
      expect(calls().find((line) => line.startsWith("up"))).toBe(
        "up --yes --skip-preview --stack dev --non-interactive|",
      );
    });

    test("imports nothing if it left nothing", async () => {
      const { cli, calls } = await openOn({ exports: ["{}", full, full], objects: [kept("left")], live: [] });
      await cli.up();
      expect(calls().some((line) => line.startsWith("import"))).toBe(false);
    });
  });

  test("refreshes a state that is older than the direct engine's last run", async () => {
    const { cli, calls } = await openOn({ exports: [full, full], live: [inventory] });
    await cli.up();
    expect(calls().find((line) => line.startsWith("up"))).toBe(
      "up --yes --skip-preview --refresh --stack dev --non-interactive|true",
    );
  });

  test("rolls back an opted-in workload when up fails, and also reports up's failure", async () => {
    const web = (image: string, ready: number) =>
      object("Deployment", "web", {
        apiVersion: "apps/v1",
        namespace: "apps",
        metadata: { labels: { "quorum.dev/stack": "dev" }, annotations: { "quorum.dev/rollback": "true" } },
        spec: { replicas: 1, template: { spec: { containers: [{ image }] } } },
        status: { replicas: 1, updatedReplicas: 1, availableReplicas: ready },
      });
    const { cli, cluster, writes, lines } = await openOn({
      exports: [full],
      objects: [web("i:bad", 0)],
      live: [web("i:good", 1)],
      liveAfterFailure: web("i:bad", 0),
    });
    await expect(cli.up()).rejects.toThrow(
      /^pulumi up exited with code 255[^]*0 of 1 replicas available[^]*apps\/web was rolled back to its last working revision \(image i:good\)/,
    );
    expect(lines.at(-1)).toMatch(/apps\/web back to its last working revision/);
    expect(
      writes.map(({ verb, query }) => [verb, query.get("fieldValidation"), query.get("fieldManager")]),
    ).toContainEqual(["update", "Ignore", "pulumi-kubernetes"]);
    expect(cluster.objects.map(({ spec }) => spec)).toEqual([
      { replicas: 1, template: { spec: { containers: [{ image: "i:good" }] } } },
    ]);
  });

  test("refreshes an interrupted run's state after up if the stored kubeconfig no longer works", async () => {
    const ended = JSON.stringify({
      deployment: { ...(JSON.parse(full) as { deployment: object }).deployment, pending_operations: [{}] },
    });
    const upsWith = async (kubeconfigWorks: boolean) => {
      const { cli, calls } = await openOn({ exports: [ended, full], live: [], kubeconfigWorks });
      await cli.up();
      return ups(calls);
    };
    const plain = "up --yes --skip-preview --stack dev --non-interactive|";
    const refreshing = "up --yes --skip-preview --refresh --stack dev --non-interactive|";
    expect(await upsWith(true)).toEqual([refreshing]);
    expect(await upsWith(false)).toEqual([plain, refreshing]);
  });

  test("leaves the checks of a cluster that cannot be read yet to the program", async () => {
    const { cli, read } = await openOn({ exports: [full, full], live: [], kubeconfigWorks: false });
    await cli.up();
    expect(read("checked-up")).toBe("policy\n");
  });

  test("invalidates control-plane steps, so that the next up runs them", async () => {
    const name = "control-plane";
    const parent = `urn:pulumi:dev::quorum::quorum:control-plane:ControlPlane::${name}`;
    const urn = `urn:pulumi:dev::quorum::quorum:control-plane:ControlPlane$command:remote:Command::${name}-h2-join`;
    const step = { urn, type: "command:remote:Command", parent, inputs: { update: "join" } };
    const state = JSON.stringify({ version: 3, deployment: { resources: [step] } });
    const { cli, calls, read, workspace } = await openOn({ exports: [state, full], live: [] });
    await cli.forget(["h2-join"], false);
    expect(calls().slice(2)).toEqual([
      "stack export --stack dev --non-interactive|",
      expect.stringMatching(/^stack import --file \S+ --stack dev --non-interactive\|$/),
    ]);
    const { version, deployment } = JSON.parse(read("new-state")) as {
      version: number;
      deployment: { resources: object[] };
    };
    expect([version, deployment.resources.length]).toEqual([3, 1]);
    expect(read("new-state")).not.toContain('"join"');
    expect(existsSync(join(workspace.stateDir, "dev.state.json"))).toBe(false);
    await cli.forget(["h2-join"], false);
    expect(calls().filter((line) => line.startsWith("stack import"))).toHaveLength(1);
  });

  test("removes the objects from its state, and keeps host steps, providers and a backup", async () => {
    const [object, step] = ["urn:a::kubernetes:core/v1:ConfigMap::a", "urn:a::command:remote:Command::b"];
    const resources = [
      { urn: object, type: "kubernetes:core/v1:ConfigMap" },
      { urn: "p", type: "pulumi:providers:kubernetes" },
      {
        urn: step,
        type: "command:remote:Command",
        dependencies: [object, "p"],
        propertyDependencies: { create: [object], update: null },
      },
    ];
    const state = JSON.stringify({ version: 3, deployment: { resources } });
    const { cli, calls, read } = await openOn({ exports: [state, full], live: [] });
    await cli.release();
    const { deployment } = JSON.parse(read("new-state")) as { deployment: { resources: object[] } };
    expect(deployment.resources).toEqual([
      { urn: "p", type: "pulumi:providers:kubernetes" },
      {
        urn: step,
        type: "command:remote:Command",
        dependencies: ["p"],
        propertyDependencies: { create: [], update: [] },
      },
    ]);
    expect(read("dev.state-before-handover.json")).toBe(state);
    expect(calls().some((line) => /^(up|destroy) /.test(line))).toBe(false);
  });

  test("down keeps protected resources; preview can print JSON", async () => {
    const { cli, calls } = await openOn({ exports: [full, full], live: [] });
    await cli.preview(true);
    await cli.down();
    expect(calls().filter((call) => !/^(stack|config) /.test(call))).toEqual([
      "preview --json --stack dev --non-interactive|",
      "destroy --yes --skip-preview --exclude-protected --stack dev --non-interactive|",
    ]);
  });
});

describe("the state after an import", () => {
  const exportedWith = (noted: Record<string, object>) =>
    JSON.stringify({
      version: 3,
      deployment: {
        manifest: {},
        resources: Object.entries(noted).map(([urn, inputs]) => ({ urn, inputs, outputs: { __inputs: inputs, a: 1 } })),
      },
    });
  const inputsAfter = (noted: object, expected: Partial<Registration>) => {
    const state = withProgramInputs(exportedWith({ "urn:a": noted }), [registration({ urn: "urn:a", ...expected })]);
    const { deployment } = state as { deployment: { resources: { inputs: unknown; outputs: unknown }[] } };
    const [resource] = deployment.resources;
    expect(resource?.outputs).toEqual({ __inputs: resource?.inputs, a: 1 });
    return resource?.inputs;
  };

  test("has the program's inputs, so that server defaults do not show as changes", () => {
    const inputs = { spec: { ports: [{ port: 80 }] } };
    expect(inputsAfter({ spec: { clusterIP: "10.96.0.9", ports: [{ port: 80 }] } }, { inputs })).toEqual(inputs);
    const exported = exportedWith({ "urn:a": { spec: 1 } });
    expect(withProgramInputs(exported, [registration({ urn: "urn:b", inputs })])).toEqual(JSON.parse(exported));
  });

  test("keeps the imported values for secrets and unknowns", () => {
    const container = { image: "app@sha256:1", env: [{ name: "A", value: "hush" }], imagePullPolicy: "Always" };
    const expected = { containers: [{ image: unknown, env: [{ name: "A", value: "other" }] }] };
    const secretPaths = [["containers", "0", "env", "0", "value"]];
    expect(inputsAfter({ containers: [container], dnsPolicy: "Default" }, { inputs: expected, secretPaths })).toEqual({
      containers: [{ image: "app@sha256:1", env: [{ name: "A", value: "hush" }] }],
    });
    // Omitting the type would replace the Secret.
    const data = { sealed: "text" };
    const secret = { inputs: { kind: "Secret", stringData: { a: "b" } }, secretPaths: [["stringData"]] };
    expect(inputsAfter({ kind: "Secret", data, type: "Opaque" }, secret)).toEqual({ kind: "Secret", data });
  });
});
