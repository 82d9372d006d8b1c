import { describe, expect, test } from "vitest";
import { allCommands as commands } from "../../tools/command-table.ts";
import { describeFailure, ExitError, exitCodeOf, Interrupted } from "../../src/system/errors.ts";
import type { Command } from "../../src/cli/command-table.ts";
import { helpOf } from "../../src/cli/options/help.ts";
import { refuseConsumedByNpm } from "../../src/cli/options/consumed-by-npm.ts";
import type { OptionName } from "../../src/cli/options/option-table.ts";
import { readOptions, readWords } from "../../src/cli/options/options.ts";
import { readVerb } from "../../src/cli/options/verbs.ts";
import { failureOf } from "../support/failure.ts";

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
      stackOrigin: "default",
      hasEngine: true,
      hasTimeout: false,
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

  test.each([
    ["local remove mesh --stack none", '"mesh" is not expected; to choose that stack, use --stack mesh'],
    ["local status all", '"all" is not expected; local start, '],
    ["local remove --stack none --json", "--json is not an option of local remove; "],
    ["backup keygen k.key --to vault", "--to is not an option of backup keygen; "],
    ["backup keygen", "backup keygen needs a FILE; backup keygen FILE"],
    ["backup open a.age b.age", '"b.age" is not expected; backup open ARCHIVE'],
    ["backup run etcd --replace", "--replace is not an option of backup run etcd; "],
    ["backup list etcd --from prod", "--from is not an option of backup list etcd; "],
    ["backup fetch etcd --key k.key", "--key is not an option of backup fetch etcd; "],
    ["backup fetch db/data", 'backup fetch does not take "db/data"; backup fetch etcd [ARCHIVE]'],
    ["backup drill db/data --snapshot 12ab", "--snapshot is not an option of backup drill; "],
    ["backup restore  --yes", "an argument is empty; "],
    ["ephemeral prune pr-12", '"pr-12" is not expected; '],
    ["secret list --secret-only", "--secret-only is not an option of secret list; "],
    ["ui password --duration 1h", "--duration is not an option of ui password; "],
    ["supply-chain verify --key k.pem", "--key is not an option of supply-chain verify; "],
  ])("%s is rejected, as a part of it would be ignored", async (line, message) => {
    const [name = "", ...argv] = line.split(" ");
    const handler = await commands[name]?.load();
    expect(await failureOf(() => handler?.(argv))).toContain(message);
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
    for (const word of command.words ?? []) expect(lines.join("\n")).toContain(` ${word}`);
  });
});

test("the help of a verb has only its usages and options", () => {
  const help = helpOf("backup", commands["backup"] as Command, "open");
  expect(help.match(/npx quorum .*/g)).toEqual(["npx quorum backup open ARCHIVE [OPTIONS]"]);
  expect(help).toContain("--to DIR");
  expect(help).not.toContain("--overwrite");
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
    expect(await failureOf(() => refuseConsumedByNpm("plan", plan, argv, env))).toBe(message);
  });

  test("excludes settings from npm's own files, and options that the command does not have", () => {
    refuseConsumedByNpm("plan", plan, [], {
      npm_config_registry: "https://registry.example.com",
      npm_config_context: "kind",
    });
  });
});
