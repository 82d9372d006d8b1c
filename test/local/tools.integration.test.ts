import { existsSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

/** A module that hides the network and this machine's programs, which quorum also finds outside the PATH. */
const isolation = (directory: string) => `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
const { existsSync } = fs;
const isHidden = (path) => /\\/(helm|kubectl|micromamba|mamba|conda)$/.test(path) && !path.startsWith(${JSON.stringify(directory)});
fs.existsSync = (path) => !isHidden(path) && existsSync(path);
syncBuiltinESMExports();
globalThis.fetch = () => Promise.reject(new Error("offline"));
`;

describe("a machine with Go, an empty cache and no network", () => {
  /** @param programs the scripts on the PATH, other than go */
  function createMachine(programs: Readonly<Record<string, string>> = {}) {
    const directory = temporaryDirectory();
    const called = join(directory, "go-was-called");
    for (const [name, script] of Object.entries({ go: `echo >${called}; exit 1`, ...programs }))
      writeFileSync(join(directory, name), `#!/bin/bash\n${script}\n`, { mode: 0o755 });
    const PATH = `${directory}${delimiter}${process.env["PATH"] ?? ""}`;
    const env = { PATH, XDG_CACHE_HOME: directory, QUORUM_NOTHING_BUILT: "", QUORUM_MAY_COMPILE: "" };
    const preload = `data:text/javascript,${encodeURIComponent(isolation(directory))}`;
    const node = (...args: string[]) =>
      runProcess(process.execPath, ["--import", preload, ...args], { env, cwd: packageRoot });
    return {
      directory,
      quorum: (...args: string[]) => node("src/cli/main.ts", ...args),
      evaluate: (code: string) =>
        node("--input-type=module", "--eval", `import { toolPath } from "./src/local/tools.ts"; ${code}`),
      hasCalledGo: () => existsSync(called),
    };
  }

  test("render of a mesh names helm, and compiles nothing", async () => {
    const { directory, quorum, hasCalledGo } = createMachine();
    const { code, stderr } = await quorum("render", "--stack", "mesh", "--out", join(directory, "out"));
    expect(stderr).toMatch(
      /helm was not found on the PATH, and helm v3\S+ cannot be downloaded \(get\.helm\.sh: .*; none of micromamba, mamba, conda is on the PATH\); install it \(helm\.sh\/docs\/intro\/install\)/,
    );
    expect([code, hasCalledGo()]).toEqual([1, false]);
  });

  test("a command on a cluster names kubectl, and compiles nothing", async () => {
    const { quorum, hasCalledGo } = createMachine();
    const { code, stderr } = await quorum("job", "list");
    expect(stderr).toMatch(/^stack dev.*\nquorum: kubectl was not found on the PATH, .*; install it \(kubernetes\.io/);
    expect([code, hasCalledGo()]).toEqual([1, false]);
  });

  test("the attempt to download a program does not wait for the process that compiles it", async () => {
    const { stdout, stderr } = await createMachine().evaluate(`
      import { fetchPart, partDir } from "./src/local/toolchain/index.ts";
      import { withLock } from "./src/system/lock.ts";
      import { cacheDir, ensureDir } from "./src/system/paths.ts";
      ensureDir(cacheDir + "/bin");
      console.log(await withLock(partDir("kubernetes") + ".lock", () => fetchPart("kubernetes", console.log)));`);
    expect(stdout, stderr).toBe("false\n");
  });

  test.each(["helm", "kubectl"])("%s is taken from conda-forge, once", async (name) => {
    const micromamba = `mkdir -p "$5/bin"; echo >"$5/bin/${name}"`;
    const { directory, evaluate, hasCalledGo } = createMachine({ micromamba });
    const first = await evaluate(`console.log(await toolPath("${name}"))`);
    expect(first.stderr).toMatch(new RegExp(`^${name} v\\S+ downloaded from conda-forge`));
    expect([first.stdout.startsWith(directory), existsSync(first.stdout.trim()), hasCalledGo()]).toEqual([
      true,
      true,
      false,
    ]);
    expect(await evaluate(`console.log(await toolPath("${name}"))`)).toMatchObject({
      stdout: first.stdout,
      stderr: "",
    });
  });

  test("helm is compiled for a command that allows it", async () => {
    const { evaluate, hasCalledGo } = createMachine();
    await evaluate(`(await import("./src/local/toolchain/index.ts")).allowCompiling(); await toolPath("helm")`);
    expect(hasCalledGo()).toBe(true);
  });
});
