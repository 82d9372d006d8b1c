import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { withRecord } from "../../../src/config/record-file.ts";
import { readCliStack, readStack, secretVariable } from "../../../src/engine/stack-file/read-stack.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const project = "name: quorum\nconfig:\n  quorum:color:\n    default: red\n";

function workspaceWith(stack: string, projectFile = project) {
  return temporaryWorkspace({ "Pulumi.yaml": projectFile, "Pulumi.dev.yaml": stack });
}

describe("a stack's configuration", () => {
  test("is flattened for the SDK: strings unchanged, numbers and booleans as strings, maps and lists as JSON", () => {
    const workspace = workspaceWith(`config:
  quorum:text: hello
  quorum:number: 3
  quorum:flag: true
  quorum:map: {a: [1, two]}
  other:key: value
`);
    expect(readStack(workspace, { stack: "dev", env: {} })).toEqual({
      project: "quorum",
      stack: "dev",
      values: withRecord(
        {
          "quorum:color": "red",
          "quorum:text": "hello",
          "quorum:number": "3",
          "quorum:flag": "true",
          "quorum:map": '{"a":[1,"two"]}',
          "other:key": "value",
        },
        join(workspace.root, "cluster.dev.yaml"),
      ),
      secretKeys: [],
    });
  });

  test("rejects secrets in Kubernetes fields, which are visible in the object", async () => {
    const file = (services: string) => workspaceWith(`config:\n  services: { web: ${services} }\n`);
    const inPod = file("{ container: { env: [{ name: TOKEN, value: { secure: unset } }] } }");
    const message =
      /quorum:services\.web\.container\.env\.0\.value is \{ secure: … \}, but would be visible in the object; move it to secrets/;
    expect(await failureOf(() => readStack(inPod, { stack: "dev", env: {} }))).toMatch(message);
    expect(await failureOf(() => readCliStack(inPod, { stack: "dev", env: {} }))).toMatch(message);
    const beside = file("{ secrets: { env: { TOKEN: { secure: unset } } } }");
    expect(readStack(beside, { stack: "dev", secrets: "placeholder" }).secretKeys).toEqual(["quorum:services"]);
    // No Secret could replace these.
    const others = file("{ container: { args: [{ secure: unset }] } }");
    expect(readStack(others, { stack: "dev", secrets: "placeholder" }).secretKeys).toEqual(["quorum:services"]);
  });

  test("a value in the stack file overrides the project's default, and a key without a namespace is the project's", () => {
    const { values } = readStack(workspaceWith("config:\n  color: blue\n"), { stack: "dev", env: {} });
    expect(Object.entries(values).filter(([key]) => key.startsWith("quorum:"))).toEqual([["quorum:color", "blue"]]);
  });

  test("--context replaces the control plane; unavailable images are added to the stack's list", () => {
    const workspace = workspaceWith(
      "config:\n  quorum:controlPlane: {mode: kubeadm}\n  quorum:images: {registry: r, unavailable: [a]}\n",
    );
    const { values } = readStack(workspace, { stack: "dev", context: "kind", unavailableImages: ["b", "a"], env: {} });
    expect(JSON.parse(values["quorum:controlPlane"] ?? "")).toEqual({ mode: "existing", context: "kind" });
    expect(JSON.parse(values["quorum:images"] ?? "")).toEqual({ registry: "r", unavailable: ["a", "b"] });
  });

  test.each<[string, string, boolean, boolean]>([
    [
      "a stack with local hosts keeps its mirror if the local registry runs",
      "{mode: kubeadm, local: true}",
      true,
      true,
    ],
    ["it loses the mirror if the registry does not run", "{mode: kubeadm, local: true}", false, false],
    ["any other stack keeps its own mirror", "{mode: kubeadm}", false, true],
  ])("with --context, %s", (_title, controlPlane, localRegistryRuns, kept) => {
    const workspace = workspaceWith(
      `config:\n  quorum:controlPlane: ${controlPlane}\n  quorum:images: {registry: r, mirror: m}\n`,
    );
    const { values } = readStack(workspace, { stack: "dev", context: "kind", localRegistryRuns, env: {} });
    const images = { registry: "r", ...(kept && { mirror: "m" }) };
    expect(JSON.parse(values["quorum:images"] ?? "")).toEqual(images);
  });

  test.each([
    ["replaces the local registry, also as the mirror", true, "other", { registry: "other" }],
    ["keeps the local mirror if it names that", true, "m", { registry: "m", mirror: "m" }],
    ["keeps any other mirror", false, "other", { registry: "other", mirror: "m" }],
  ])("--registry %s", (_title, local, registry, images) => {
    const workspace = workspaceWith(
      `config:\n  quorum:controlPlane: {mode: kubeadm, local: ${local}}\n  quorum:images: {registry: r, mirror: m}\n`,
    );
    const { values } = readStack(workspace, { stack: "dev", context: "remote", registry, env: {} });
    expect(JSON.parse(values["quorum:images"] ?? "")).toEqual(images);
  });

  test.each([
    [
      "no such stack",
      {},
      "other",
      /Pulumi\.other\.yaml was not found, so there is no stack "other"; use dev, or create one with npx quorum new other/,
    ],
    ["an invalid stack name", {}, "../x", /--stack is "\.\.\/x", but a stack's name has only letters/],
  ])("%s", async (_title, options, stack, message) => {
    const workspace = workspaceWith("config: {}\n");
    expect(await failureOf(() => readStack(workspace, { stack, ...options }))).toMatch(message);
  });

  test.each([
    ["config: [1]\n", /Pulumi\.dev\.yaml: config is a list, but it must be a mapping/],
    ["config: {a: [}\n", /Pulumi\.dev\.yaml is not valid YAML: .*line 1/s],
    ["environment: [base]\n", /environment \(Pulumi ESC\) needs the Pulumi CLI; install it/],
  ])("%j is rejected", async (content, message) => {
    const workspace = workspaceWith(content);
    expect(await failureOf(() => readStack(workspace, { stack: "dev", env: {} }))).toMatch(message);
  });
});

describe("settings that would be silently ignored are rejected", () => {
  test.each([
    ["a section next to config:", "config: {}\nquorum:jobs: {}\n", /quorum:jobs is next to config:, .*; indent it/],
    [
      "a misspelled prefix",
      "config: { qourum:jobs: {} }\n",
      /qourum:jobs is not a key of quorum; did you mean quorum:jobs\?/,
    ],
    ["a capital letter", "config: { Quorum:jobs: {} }\n", /did you mean quorum:jobs\?/],
    ["a misspelled prefix next to config:", "config: {}\nQourum:jobs: {}\n", /Qourum:jobs is next to config:/],
    ["a section without a prefix next to config:", "config: {}\njobs: {}\n", /jobs is next to config:/],
    [
      "a misspelled config:",
      "Config: { quorum:jobs: {} }\n",
      /Config is not a key of a stack file; did you mean config\?/,
    ],
    [
      "a separator other than a colon",
      "config: { quorum.jobs: {} }\n",
      /quorum\.jobs is not a key of quorum; did you mean quorum:jobs\?/,
    ],
    [
      "a section below the prefix",
      "config:\n  quorum:\n    jobs: {}\n",
      /quorum is incomplete, .*; write quorum:services/,
    ],
    [
      "a section twice",
      "config: { quorum:services: {}, services: {} }\n",
      /services is the same key as quorum:services/,
    ],
    [
      "pulumi config set without --path",
      "config: { quorum:services.web.replicas: 3 }\n",
      /web\.replicas belongs into quorum:services; with pulumi config set, add --path/,
    ],
  ])("%s", async (_title, content, message) => {
    const workspace = workspaceWith(content);
    expect(await failureOf(() => readStack(workspace, { stack: "dev", env: {} }))).toMatch(message);
  });

  test("keys of other programs are allowed, and so are YAML anchors next to config:", () => {
    const workspace = workspaceWith(
      "services: &shared { web: {} }\nx-more: 1\nconfig: { aws:region: eu-central-1, other:a.b: 1, other:c: { env: { PIN: 0042 } }, services: *shared }\n",
    );
    expect(readStack(workspace, { stack: "dev", env: {} }).values).toMatchObject({ "aws:region": "eu-central-1" });
  });

  test.each(["Pulumi.shop.yml", "pulumi.shop.yaml", "Pulumi.shop.yaml.txt"])("a stack file named %s", async (name) => {
    const workspace = workspaceWith("");
    writeFileSync(join(workspace.root, name), "config: {}\n");
    expect(await failureOf(() => readStack(workspace, { stack: "shop" }))).toBe(
      `Pulumi.shop.yaml was not found, but ${name} exists; rename it to Pulumi.shop.yaml`,
    );
  });

  test("the file given with --config-file must exist", async () => {
    const failure = await failureOf(() => readStack(workspaceWith(""), { stack: "dev", configFile: "/none.yaml" }));
    expect(failure).toBe("--config-file is /none.yaml, but that file does not exist; set it to the stack file");
  });
});

describe("environment variables that YAML would alter", () => {
  const read = (services: string) => () =>
    readStack(workspaceWith(`config:\n  quorum:services: { web: ${services} }\n`), { stack: "dev", env: {} });

  test.each(["0042", "+5", "1e3", "0x1F", "1.50", "12345678901234567890"])("%s needs quotes", async (typed) => {
    const message = /quorum:services\.web\.env\.PIN is a number in YAML, .*; put it in quotes/;
    expect(await failureOf(read(`{ env: { PIN: ${typed} } }`))).toMatch(message);
    expect(await failureOf(read(`{ env: [{ name: PIN, value: ${typed} }] }`))).toMatch(message);
    expect(read(`{ env: { PIN: "${typed}" } }`)).not.toThrow();
  });

  test.each(["8080", "true", "True", "-1", "1.5", "no", "2024-01-01"])("%s does not", (typed) => {
    expect(read(`{ env: { PORT: ${typed} } }`)).not.toThrow();
  });
});

test("chart values that only Helm reads as booleans are reported", async () => {
  const chart = (enabled: string) => () =>
    readStack(workspaceWith(`config: { quorum:charts: { redis: { values: { auth: { enabled: ${enabled} } } } } }\n`), {
      stack: "dev",
    });
  expect(await failureOf(chart("no"))).toMatch(
    /quorum:charts\.redis\.values\.auth\.enabled is no, a boolean to Helm and a string to Pulumi; write true or false/,
  );
  for (const clear of ["false", '"no"', "none"]) expect(chart(clear)).not.toThrow();
});

describe("a stack file's non-ASCII characters are preserved", () => {
  const text = "config: { quorum:greeting: Grüezi }\n";
  test.each([
    ["UTF-8", Buffer.from(text)],
    ["UTF-8 with a byte-order mark", Buffer.from(`\uFEFF${text}`)],
    ["UTF-16, as PowerShell writes it", Buffer.from(`\uFEFF${text}`, "utf16le")],
    ["big-endian UTF-16", Buffer.from(`\uFEFF${text}`, "utf16le").swap16()],
  ])("in %s", (_title, bytes) => {
    const workspace = workspaceWith("");
    writeFileSync(join(workspace.root, "Pulumi.dev.yaml"), bytes);
    expect(readStack(workspace, { stack: "dev", env: {} }).values["quorum:greeting"]).toBe("Grüezi");
  });

  test("or the file is rejected with the line, as in Windows-1252", async () => {
    const workspace = workspaceWith("");
    writeFileSync(join(workspace.root, "Pulumi.dev.yaml"), Buffer.from(`# a\n${text}`, "latin1"));
    expect(await failureOf(() => readStack(workspace, { stack: "dev", env: {} }))).toBe(
      "Pulumi.dev.yaml is not valid UTF-8 from line 2 on; save it as UTF-8",
    );
  });
});

describe("secrets", () => {
  const stack = `config:
  quorum:token: {secure: v1:abc}
  quorum:images:
    builds: {app: {credentials: {username: me, password: {secure: v1:def}}}}
    list: [{secure: v1:ghi}]
`;

  test.each([
    ["token", "QUORUM_SECRET_TOKEN"],
    ["images.builds.app.credentials.password", "QUORUM_SECRET_IMAGES_BUILDS_APP_CREDENTIALS_PASSWORD"],
    ["images.list[0]", "QUORUM_SECRET_IMAGES_LIST_0"],
    ["other:key", "QUORUM_SECRET_OTHER_KEY"],
  ])("%s is looked up in %s", (key, variable) => expect(secretVariable(key)).toBe(variable));

  test("come from the environment or a private file, and make their whole key secret", () => {
    const workspace = workspaceWith(stack);
    const file = join(workspace.stateDir, "secrets.dev.yaml");
    writeFileSync(file, "images.builds.app.credentials.password: from-file\nimages.list[0]: 7\n", { mode: 0o600 });
    const config = readStack(workspace, { stack: "dev", env: { QUORUM_SECRET_TOKEN: "from-env" } });
    expect(config.values["quorum:token"]).toBe("from-env");
    expect(JSON.parse(config.values["quorum:images"] ?? "")).toEqual({
      builds: { app: { credentials: { username: "me", password: "from-file" } } },
      list: ["7"],
    });
    expect(config.secretKeys).toEqual(["quorum:token", "quorum:images"]);
  });

  test("that are missing are listed together, each with both of its sources", async () => {
    const workspace = workspaceWith(stack);
    const message = await failureOf(() => readStack(workspace, { stack: "dev", env: { QUORUM_SECRET_TOKEN: "x" } }));
    expect(message).toContain(
      "images.builds.app.credentials.password: QUORUM_SECRET_IMAGES_BUILDS_APP_CREDENTIALS_PASSWORD, or the line",
    );
    expect(message).toContain("images.list[0]: QUORUM_SECRET_IMAGES_LIST_0");
    expect(message).toContain(join(workspace.stateDir, "secrets.dev.yaml"));
    expect(message).not.toContain("token:");
  });

  test("a file that others can read is rejected", async () => {
    const workspace = workspaceWith(stack);
    const file = join(workspace.stateDir, "secrets.dev.yaml");
    writeFileSync(file, "token: x\n");
    chmodSync(file, 0o644);
    expect(await failureOf(() => readStack(workspace, { stack: "dev", env: {} }))).toMatch(/has mode 644.*chmod 600/);
  });

  test("a render puts a placeholder for each and reads none, present or not", () => {
    const workspace = workspaceWith(stack);
    const env = { QUORUM_SECRET_TOKEN: "hush" };
    const config = readStack(workspace, { stack: "dev", secrets: "placeholder", env });
    expect(config.values["quorum:token"]).toBe("unset:token");
    expect(config.values["quorum:images"]).toContain("unset:images.builds.app.credentials.password");
    expect(JSON.stringify(config)).not.toContain("hush");
  });
});

describe("the stack as it is passed to the Pulumi CLI", () => {
  test("a file that the CLI has encrypted is passed unchanged", () => {
    const workspace = workspaceWith("encryptionsalt: s\nconfig:\n  quorum:token: {secure: v1:abc}\n");
    const { document, secrets } = readCliStack(workspace, { stack: "dev", env: {} });
    expect(document).toEqual({ encryptionsalt: "s", config: { "quorum:token": { secure: "v1:abc" } } });
    expect(secrets).toEqual([]);
  });

  test("secrets of an unencrypted file are set individually, and written to no file", () => {
    const workspace = workspaceWith("config:\n  quorum:a: {b: 1, 'c.d': {secure: x}}\n  quorum:t: {secure: y}\n");
    const env = { QUORUM_SECRET_A_C_D: "one", QUORUM_SECRET_T: "two" };
    const { document, secrets } = readCliStack(workspace, { stack: "dev", env });
    expect(document).toEqual({ config: { "quorum:a": { b: 1 } } });
    expect(secrets).toEqual([
      { path: 'quorum:a["c.d"]', value: "one" },
      { path: "quorum:t", value: "two" },
    ]);
  });
});
