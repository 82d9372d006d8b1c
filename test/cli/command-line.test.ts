import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { allCommands as commands } from "../../tools/command-table.ts";
import { chooseEngine, describeEngine } from "../../src/engine/choose-engine.ts";
import { describeFailure, ExitError, exitCodeOf, Interrupted } from "../../src/system/errors.ts";
import { helpOf } from "../../src/cli/options/help.ts";
import { refuseKeptByNpm } from "../../src/cli/options/kept-by-npm.ts";
import type { OptionName } from "../../src/cli/options/option-table.ts";
import { readOptions, readWords } from "../../src/cli/options/options.ts";
import { readVerb } from "../../src/cli/options/verbs.ts";
import { failureOf } from "../support/failure.ts";
import { temporaryFolder } from "../support/temporary-files.ts";
import { root } from "../../src/system/paths.ts";

const all: OptionName[] = ["stack", "config-file", "context", "engine", "out", "json", "timeout"];

describe("options", () => {
  test("are parsed, with their defaults", () => {
    expect(readOptions("up", [], all)).toEqual({
      stack: "dev",
      configFile: undefined,
      context: undefined,
      engine: undefined,
      out: undefined,
      json: false,
      markdown: false,
      show: false,
      base: undefined,
      dead: [],
      profiles: [],
      timeoutSeconds: 300,
    });
    expect(readOptions("up", ["--stack", "prod", "--engine=cli", "--json", "--timeout", "7"], all)).toMatchObject({
      stack: "prod",
      engine: "cli",
      json: true,
      timeoutSeconds: 7,
    });
  });

  test.each([
    ["dev", "dev"],
    ["acme/dev", "dev"],
    ["acme/shop/dev", "dev"],
    ["../dev", "../dev"],
    ["a/b/c/dev", "a/b/c/dev"],
  ])("--stack %s is the stack %s", (given, stack) =>
    expect(readOptions("up", ["--stack", given], all)).toMatchObject({
      stack,
      ...(given.includes("/") && { fullStack: given }),
    }),
  );

  test.each<[string[], OptionName[], RegExp]>([
    [["--stak", "x"], ["stack"], /^--stak is not an option; did you mean --stack\?$/],
    [["--colour"], ["stack"], /^--colour is not an option; up takes --stack$/],
    [["--json"], ["stack"], /^--json is not an option of up; up takes --stack$/],
    [["prod"], ["stack"], /^"prod" is not an option; up takes --stack$/],
    [["--stack"], ["stack"], /--stack.*argument missing; up takes --stack$/],
    [["--stack", ""], all, /--stack is empty/],
    [["--engine", "docker"], all, /--engine is "docker", but it must be direct or cli/],
    [["--timeout", "soon"], all, /--timeout is "soon", but it must be a number of seconds/],
    [["--timeout", "0"], all, /--timeout is "0"/],
    [["--target", "web"], ["target"], /^--target is "web", but it must be KIND\/NAME .*such as Deployment\/web/],
    [["-t", "Job/a", "-t", ""], ["target"], /^--target is empty/],
  ])("%j is rejected", async (argv, allowed, message) => {
    expect(await failureOf(() => readOptions("up", argv, allowed))).toMatch(message);
  });
});

describe("positional arguments", () => {
  test("can appear anywhere among the options", () => {
    const { words, options } = readWords("backup", ["-s", "prod", "restore", "--yes", "shop/data"]);
    expect(words).toEqual(["restore", "shop/data"]);
    expect(options).toMatchObject({ stack: "prod", yes: true });
    expect(readVerb("job", ["--stack=prod", "run", "report"])).toMatchObject({ verb: "run", target: "report" });
  });

  test.each([
    [[], "the operation is missing; job list or job run NAME"],
    [["start"], '"start" is not an operation of job; job list or job run NAME'],
    [["rnu"], '"rnu" is not an operation of job; did you mean job run?'],
    [["run"], "job run needs a NAME; job list or job run NAME"],
    [["list", "report"], '"report" is not expected; job list or job run NAME'],
    [["run", "a", "b"], '"b" is not expected; job list or job run NAME'],
  ])("%j is rejected", async (argv, message) => {
    expect(await failureOf(() => readVerb("job", argv))).toBe(message);
  });

  test("a typographic dash instead of two hyphens is reported", async () => {
    expect(await failureOf(() => readOptions("up", ["–stack", "prod"]))).toMatch(
      /starts with a dash character; type two hyphens/,
    );
  });
});

test("a stack can be specified by its file", () => {
  expect(readOptions("up", ["--stack", "Pulumi.prod.yaml"]).stack).toBe("prod");
});

describe("engine selection", () => {
  const surroundings = (env: Record<string, string>) => ({ env, platform: "linux" as const });

  function withProgram(folder: string): string {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "pulumi"), "");
    return folder;
  }

  test("picks the Pulumi CLI if it is on the PATH", () => {
    const folder = withProgram(temporaryFolder());
    const choice = chooseEngine(undefined, surroundings({ PATH: `/nowhere:${folder}`, PULUMI_HOME: "/nowhere" }));
    expect(choice).toMatchObject({ engine: "cli", pulumi: join(folder, "pulumi") });
    expect(describeEngine(choice)).toBe(`engine: Pulumi CLI (found: ${join(folder, "pulumi")})`);
  });

  test("also searches PULUMI_HOME, latest version first", () => {
    const home = temporaryFolder();
    withProgram(join(home, "versions", "3.99.0", "bin"));
    withProgram(join(home, "versions", "3.270.0", "bin"));
    const choice = chooseEngine("cli", surroundings({ PATH: "", PULUMI_HOME: home }));
    expect(choice.pulumi).toBe(join(home, "versions", "3.270.0", "bin", "pulumi"));
  });

  test("ignores executables from npm packages", () => {
    const folder = withProgram(join(temporaryFolder(), "node_modules", ".bin"));
    expect(chooseEngine(undefined, surroundings({ PATH: folder, PULUMI_HOME: "/nowhere" })).engine).toBe("direct");
  });

  test("picks the direct engine otherwise or on request, and explains why", async () => {
    const none = surroundings({ PATH: "/nowhere", PULUMI_HOME: "/none" });
    expect(describeEngine(chooseEngine(undefined, none))).toBe(
      "engine: direct (the Pulumi CLI is neither on the PATH nor in /none/versions)",
    );
    const folder = withProgram(temporaryFolder());
    expect(chooseEngine("direct", surroundings({ PATH: folder }))).toEqual({
      engine: "direct",
      reason: "set by --engine",
    });
    expect(await failureOf(() => chooseEngine("cli", none))).toMatch(
      /--engine is cli, but the Pulumi CLI is neither.*use --engine direct/,
    );
  });
});

describe("failures", () => {
  test("print their message, and their stack trace only with QUORUM_DEBUG", () => {
    const error = new Error("the key is wrong; set it right");
    expect(describeFailure(error, false)).toBe("the key is wrong; set it right");
    expect(describeFailure(error, true)).toMatch(/\n\s+at /);
    expect(describeFailure(new TypeError("x is undefined"), false)).toMatch(/x is undefined \(a defect in quorum/);
  });

  test("have an exit code", () => {
    expect([new Error("x"), new ExitError("x", 2), new Interrupted()].map(exitCodeOf)).toEqual([1, 2, 130]);
  });
});

describe("the help of a command", () => {
  test.each(Object.entries(commands))("%s has a line for each usage and each option", (name, command) => {
    const lines = helpOf(name, command).split("\n");
    for (const option of command.options)
      expect(
        lines.filter((line) => new RegExp(`^ {2}(-\\w,| {3}) --${option}( \\S+)? {2,}\\S`).test(line)),
      ).toHaveLength(1);
    for (const word of command.words ?? []) expect(lines.join("\n")).toContain(` -- ${word}`);
  });
});

describe("options that npm consumes", () => {
  const plan = { options: ["stack", "json", "registry"] } as const;
  test.each([
    [
      { npm_config_stack: "prod" },
      [],
      "npm interpreted --stack=prod itself; put -- before it: npm run plan -- --stack=prod",
    ],
    [
      { npm_config_stack: "true" },
      ["prod"],
      "npm interpreted --stack itself; put -- before it: npm run plan -- --stack prod",
    ],
  ])("%j is rejected", async (env, argv, message) => {
    expect(await failureOf(() => refuseKeptByNpm("plan", plan, argv, env))).toBe(message);
  });

  test("excludes settings from npm's own files, and options that the command does not have", () => {
    refuseKeptByNpm("plan", plan, [], {
      npm_config_registry: "https://registry.example.com",
      npm_config_context: "kind",
    });
  });
});

describe("the command line", () => {
  const cli = join(root, "src/cli/main.ts");
  const runWith = (env: Readonly<Record<string, string>>, ...args: string[]) =>
    spawnSync(process.execPath, [cli, ...args], {
      encoding: "utf8",
      env: { ...process.env, QUORUM_DEBUG: "", ...env },
    });
  const run = (...args: string[]) => runWith({}, ...args);

  test.each([
    [["--help"], /^ {2}start /],
    [["up", "-h"], /^deploy a stack\n\n {2}npm run up -- \[OPTIONS\]\n\n {2}-s, --stack NAME /],
    [["backup", "restore", "--help"], /--overwrite /],
  ])("%j prints help and exits with 0", (args, text) => {
    expect(run(...args)).toMatchObject({ status: 0, stderr: "", stdout: expect.stringMatching(text) });
  });

  test("a closed output pipe is not a failure", () => {
    const { status, stderr } = spawnSync(
      "bash",
      ["-c", 'set -o pipefail; "$0" "$1" --help | true', process.execPath, cli],
      {
        encoding: "utf8",
      },
    );
    expect([status, stderr]).toEqual([0, ""]);
  });

  test("paths are relative to the user's directory, and ~ expands to the home directory", () => {
    const home = temporaryFolder();
    const env = { HOME: home, QUORUM_CALLED_FROM: join(home, "here") };
    const missing = (file: string) =>
      `quorum: --config-file is ${file}, but that file does not exist; set it to the stack file\n`;
    expect(runWith(env, "plan", "--config-file", "none.yaml").stderr).toBe(missing(join(home, "here/none.yaml")));
    expect(runWith(env, "plan", "--config-file=~/none.yaml").stderr).toBe(missing(join(home, "none.yaml")));
  });

  test.each([
    [[], 1, /^quorum: no command; the commands are:\n {2}start/],
    [["deploy"], 1, /^quorum: "deploy" is not a command; there are:/],
    [["rendr"], 1, /^quorum: "rendr" is not a command; did you mean npm run render\?\n$/],
    [
      ["plan", "--stack", "prdo"],
      1,
      /^quorum: Pulumi\.prdo\.yaml was not found, so there is no stack "prdo"; did you mean prod\?\n$/,
    ],
    [["up", "--stak", "x"], 1, /^quorum: --stak is not an option; did you mean --stack\?\n$/],
    [
      ["up", "--colour"],
      1,
      /^quorum: --colour is not an option; up takes --stack, --config-file, --context, --engine, --timeout, --existing, --yes, --allow-empty-volumes, --target\n$/,
    ],
    [["render"], 1, /^quorum: render needs --out DIR/],
    [["plan", "--config-file", "."], 1, /^quorum: \. is a directory, but must be a file; use a file\n$/],
    [
      ["backup", "keygen", "/none/x.key"],
      1,
      /^quorum: \/none\/x\.key does not exist, or its directory does not; create it, or use another\n$/,
    ],
    [["control-plane", "renew", "--from", "x"], 1, /^quorum: --from is not an option of control-plane renew; /],
    [["lint", "--fix"], 1, /^quorum: "--fix" is not expected, as lint/],
    [
      ["control-plane", "upgrade", "1.38"],
      1,
      /^quorum: the upgrade has 1 problem:\n {2}VERSION is "1\.38", but it must be a full version; set it, for example to 1\.37\.2\n$/,
    ],
    [["control-plane", "replace"], 2, /^quorum: usage: npm run control-plane -- replace HOST\n$/],
    [
      ["control-plane", "explode"],
      2,
      /^quorum: "explode" is not an operation of control-plane; the operations are endpoint, renew, replace HOST, resize .*, recover .*, upgrade VERSION\n$/,
    ],
  ])("%j fails with one message", (args, code, message) => {
    const ended = run(...args);
    expect(ended.stderr).toMatch(message);
    expect(ended.stderr).not.toMatch(/^\s+at /m);
    expect(ended.stdout).toBe("");
    expect(ended.status).toBe(code);
  });
});
