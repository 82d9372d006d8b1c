import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { runCommand } from "../support/commands/run-command.ts";

describe("the command line", () => {
  const cli = join(packageRoot, "src/cli/main.ts");
  const runWith = (env: Readonly<Record<string, string>>, ...args: string[]) =>
    runCommand(args, { env: { QUORUM_DEBUG: "", ...env } });
  const run = (...args: string[]) => runWith({}, ...args);

  test.each([
    [["--help"], /^All commands: npx quorum help --all$/m],
    [["help", "--all"], /^Every day:\n(.*\n)* {2}up +deploy a stack$/m],
    [["--version"], /^\d+\.\d+\.\d+\n$/],
    [["up", "-h"], /^deploy a stack\n\n {2}npx quorum up \[OPTIONS\]\n\n {2}-s, --stack NAME /],
    [["backup", "restore", "--help"], /--overwrite /],
  ])("%j prints help and exits with 0", async (args, text) => {
    expect(await run(...args)).toMatchObject({ code: 0, stderr: "", stdout: expect.stringMatching(text) });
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

  test("paths are relative to the user's directory, and ~ expands to the home directory", async () => {
    const home = temporaryDirectory();
    const env = { HOME: home, QUORUM_CALLED_FROM: join(home, "here") };
    const missing = (file: string) =>
      `quorum: --config-file is ${file}, but that file does not exist; set it to the stack file\n`;
    expect((await runWith(env, "plan", "--config-file", "none.yaml")).stderr).toBe(
      missing(join(home, "here/none.yaml")),
    );
    expect((await runWith(env, "plan", "--config-file=~/none.yaml")).stderr).toBe(missing(join(home, "none.yaml")));
  });

  test.each([
    [[], 1, /^quorum: no command\nUsage: /],
    [["deploy"], 1, /^quorum: "deploy" is not a command; did you mean npx quorum up\?\n$/],
    [["destroy"], 1, /; did you mean npx quorum down\?\n$/],
    [["restore"], 1, /; did you mean npx quorum backup restore\?\n$/],
    [["rendr"], 1, /^quorum: "rendr" is not a command; did you mean npx quorum render\?\n$/],
    [
      ["plan", "--stack", "prdo"],
      1,
      /^quorum: Pulumi\.prdo\.yaml was not found, so there is no stack "prdo"; did you mean prod\?\n$/,
    ],
    [["up", "--stak", "x"], 1, /^quorum: --stak is not an option; did you mean --stack\?\n$/],
    [
      ["up", "--colour"],
      1,
      /^quorum: --colour is not an option; up takes --stack, --config-file, --context, --engine, --timeout, --existing, --yes, --verbose, --registry, --allow-empty-volumes, --set-secrets, --skip-backup, --allow-older, --build, --rebuild, --target, --json, --images-from\n$/,
    ],
    [["render"], 1, /^quorum: render needs --out DIR/],
    [["plan", "--config-file", "."], 1, /^quorum: \. is a directory, but must be a file; use a file\n$/],
    [
      ["backup", "keygen", "/none/x.key"],
      1,
      /^quorum: \/none\/x\.key does not exist, or its directory does not; create it, or use another\n$/,
    ],
    [["control-plane", "renew", "--from", "x"], 1, /^quorum: --from is not an option of control-plane renew; /],
    [
      ["control-plane", "upgrade", "1.38"],
      1,
      /^quorum: the upgrade has 1 problem:\n {2}VERSION is "1\.38", but it must be a full version; set it, for example to 1\.37\.2\n$/,
    ],
    [["control-plane", "replace"], 1, /^quorum: an argument is missing; usage: control-plane replace HOST\n$/],
    [
      ["control-plane", "explode"],
      1,
      /^quorum: "explode" is not a subcommand of control-plane; use resize, restart, free-disk, endpoint, renew, replace, recover or upgrade\n$/,
    ],
  ])("%j fails with one message", async (args, code, message) => {
    const ended = await run(...args);
    expect(ended.stderr).toMatch(message);
    expect(ended.stderr).not.toMatch(/^\s+at /m);
    expect(ended.stdout).toMatch(/^(stack dev.*\n)?$/);
    expect(ended.code).toBe(code);
  });
});
