import { existsSync } from "node:fs";
import { describe, expect, test, vi } from "vitest";
import { allCommands as commands } from "../../tools/command-table.ts";
import { describeFailure, ExitError, exitCodeOf, Interrupted } from "../../src/system/errors.ts";
import type { Command } from "../../src/cli/command-table.ts";
import { fullOverview, helpOf, overview } from "../../src/cli/options/help.ts";
import { refuseConsumedByNpm } from "../../src/cli/options/consumed-by-npm.ts";
import { readOptions, readWords } from "../../src/cli/options/options.ts";
import { synopsisOf, usagesOf } from "../../src/cli/options/usages.ts";
import { failureOf } from "../support/failure.ts";

/** Parses a command line, and returns its warnings too. */
function parse(line: string) {
  using write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const [name = "", ...argv] = line.split(" ");
  return { ...readWords(name, argv), warnings: write.mock.calls.map(([text]) => String(text)).join("") };
}

describe("options", () => {
  test("are parsed, with their defaults", () => {
    expect(readOptions("up", [])).toEqual({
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
    expect(readOptions("up", ["--stack", "prod", "--engine=cli", "--json", "--timeout", "7"])).toMatchObject({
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
    expect(readOptions("up", ["--stack", given])).toMatchObject({
      stack,
      ...(given.includes("/") && { fullStack: given }),
    }),
  );

  test.each<[string[], RegExp]>([
    [["--stak", "x"], /^--stak is not an option; did you mean --stack\?$/],
    [["--colour"], /^--colour is not an option; up takes --stack, /],
    [["--show"], /^--show is not an option of up; up takes --stack, /],
    [["prod"], /^"prod" is not expected; to choose that stack, use --stack prod$/],
    [["--stack"], /--stack.*argument missing; up takes --stack, /],
    [["--stack", ""], /--stack is empty/],
    [["--engine", "docker"], /--engine is "docker", but it must be direct or cli/],
    [["--timeout", "soon"], /--timeout is "soon", but it must be a number of seconds/],
    [["--timeout", "0"], /--timeout is "0"/],
    [["--target", "web"], /^--target is "web", but it must be KIND\/NAME .*such as Deployment\/web/],
    [["-t", "Job/a", "-t", ""], /^--target is empty/],
  ])("%j is rejected", async (argv, message) => {
    expect(await failureOf(() => readOptions("up", argv))).toMatch(message);
  });
});

describe("positional arguments", () => {
  test("can appear anywhere among the options", () => {
    expect(parse("backup -s prod restore --yes shop/data")).toMatchObject({
      subcommand: "restore",
      words: ["shop/data"],
      options: { stack: "prod", yes: true },
      warnings: "",
    });
    expect(parse("backup run --stack list etcd")).toMatchObject({ subcommand: "run etcd", words: [] });
    expect(parse("exec web -- ls --dry-run").words).toEqual(["web", "ls", "--dry-run"]);
  });

  test.each([
    ["job", "job needs a subcommand: list, run, cancel, suspend or resume"],
    ["job start", '"start" is not a subcommand of job; use list, run, cancel, suspend or resume'],
    ["job rnu", '"rnu" is not a subcommand of job; did you mean job run?'],
    ["job run", "an argument is missing; usage: job run NAME"],
    ["job run a b", '"b" is not expected; usage: job run NAME'],
    ["handover helm", 'handover does not take "helm"; use argocd, flux, kubectl or quorum'],
    ["completion fish", 'completion does not take "fish"; use bash or zsh'],
    ["backup restore  --yes", "an argument is empty; "],
    ["supply-chain verify --key k.pem", "--key is not an option of supply-chain verify; "],
    ["control-plane restart --member a", "--member is not an option of control-plane restart; "],
    ["up --dry-run=server", "--dry-run is not an option; did you mean npx quorum preview?"],
    ["control-plane --dry-run replace a", "did you mean --show?"],
    ["backup restore all --yes --dry-run", "without --yes, the command only shows its steps"],
    ["exec web ls -la", "-l is not an option; if it is one of your command, put -- before that: exec web -- ls …"],
    ["run -s prod web rails --json", "--json is not an option of run; if it is one of your command, put -- before"],
    ["exec web --stak prod ls", "--stak is not an option; did you mean --stack?"],
    ["down --dry-run", "down has no dry run"],
  ])("%s is rejected", (line, message) => expect(() => parse(line)).toThrow(message));

  test.each([
    ["local remove mesh", '"mesh" is not expected; to choose that stack, use --stack mesh'],
    ["local reset mesh", '"mesh" is not expected; '],
    ["ephemeral prune pr-12", '"pr-12" is not expected; '],
    ["backup restore db/data --overwrite --to copy", "--to is not an option of backup restore; "],
    ["backup keygen k.key --to vault", "--to is not an option of backup keygen; "],
    ["backup keygen k.key --key vault/k.key", "--key is not an option of backup keygen; "],
  ])("%s is rejected, as it would delete data or misplace a key", (line, message) =>
    expect(() => parse(line)).toThrow(message),
  );

  test.each([
    ["local status", "all"],
    ["local start", "mesh"],
    ["local remove", "--json"],
    ["backup keygen k.key", "--stack=prod"],
    ["backup run etcd", "--replace"],
    ["backup list etcd", "--from=prod"],
    ["backup fetch etcd", "--key=k.key"],
    ["backup drill db/data", "--snapshot=12ab"],
    ["ephemeral list", "-y"],
    ["secret list", "--secret-only"],
    ["ui password", "--duration=1h"],
  ])("%s still ignores %s, with a warning", (line, ignored) => {
    const warnings: unknown = expect.stringMatching(`^warning: .* ignores "?${ignored.replace(/=.*/, "")}"?; .*\n$`);
    expect(parse(`${line} ${ignored}`)).toEqual({ ...parse(line), warnings });
  });

  test("--from is a path only where its declaration says so", () => {
    expect(parse("backup drill etcd --from ~/a").options.from).not.toContain("~");
    expect(parse("backup list db/data --from ~/a").options.from).toBe("~/a");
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

const tooWide = (text: string) => text.split("\n").filter((line) => line.length > 80);

test("--help fits one screen, and names a manual that exists", () => {
  const help = overview(commands);
  expect(help.split("\n").length).toBeLessThan(24);
  for (const name of ["secret", "history", "restart"]) expect(help).toContain(`\n  ${name} `);
  expect(tooWide(help)).toEqual([]);
  expect(existsSync(/docs\/: (.*)/.exec(help)?.[1] ?? "")).toBe(true);
});

test("help --all lists every command but those that only Pulumi or kubectl runs", () => {
  const help = fullOverview(commands);
  expect(Object.keys(commands).filter((name) => !help.includes(`\n  ${name} `))).toEqual([
    "build-image",
    "ssh-login",
    "supervise",
  ]);
  expect(tooWide(help)).toEqual([]);
});

test.each(Object.entries(commands))("the help of %s has each subcommand and each option", (name, command) => {
  for (const usage of usagesOf(name, command)) {
    const help = helpOf(name, command, usage.subcommand.split(" "));
    expect(help.match(/(?<=^ {2}(-\w,| {3}) --)\S+(?=( \S+)? {2,}\S)/gm)).toEqual([...usage.options, "help"]);
    expect(help.replaceAll("\n", " ")).toContain(usage.summary);
    expect(helpOf(name, command).replace(" [OPTIONS]", "")).toContain(synopsisOf(usage).slice(name.length));
    if (command.group !== "maintainers") expect(tooWide(help)).toEqual([]);
  }
});

test("the help of a subcommand has only its usage and options", () => {
  const help = helpOf("backup", commands["backup"] as Command, ["open"]);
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

  test("include --dry-run, for a command that can lose data", () => {
    const env = { npm_config_dry_run: "true" };
    expect(() => refuseConsumedByNpm("down", { options: ["yes"] }, [], env)).toThrow("npm interpreted --dry-run");
    refuseConsumedByNpm("plan", plan, [], env);
  });

  test("excludes settings from npm's own files, and options that the command does not have", () => {
    refuseConsumedByNpm("plan", plan, [], {
      npm_config_registry: "https://registry.example.com",
      npm_config_context: "kind",
    });
  });
});
