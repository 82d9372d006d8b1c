import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { TestProject } from "vitest/node";
import { programDirectories } from "../../src/local/packages.ts";

/** What every contributor's Linux has: Node with npm, Git, a shell and its utilities. */
const allowed = `
  node npm git sh bash [ awk base64 basename cat chgrp chmod chown cksum cmp comm cp cut date dd df diff dirname du echo
  env expr false find flock grep gzip head hostname id install kill ln ls mkdir mkfifo mktemp mv nice nproc od
  openssl paste printenv printf ps readlink realpath rm rmdir sed seq sha256sum sleep sort stat sync tail tar tee
  test timeout touch tr true uname uniq wc xargs`.split(/\s+/);

/**
 * The global setup of the unit tests, which must pass on a machine that has nothing installed or built. They get empty caches, and
 * every other program of this machine is shadowed by one that fails the run, even if the caller ignores its exit code.
 */
export default function hidePrograms({ config }: TestProject): () => void {
  const directory = mkdtempSync(join(tmpdir(), "quorum-unit-"));
  const [bin, stub, calls] = [join(directory, "bin"), join(directory, "stub"), join(directory, "calls")];
  const script = ['call="a unit test ran ${0##*/} $*"', `echo "$call" >>'${calls}'`, 'echo "$call" >&2', "exit 127"];
  writeFileSync(stub, `#!/bin/sh\n${script.join("\n")}\n`, { mode: 0o755 });
  mkdirSync(bin);
  const installed = programDirectories()
    .filter((one) => existsSync(one))
    .flatMap((one) => readdirSync(one));
  for (const name of new Set(installed)) if (!allowed.includes(name)) symlinkSync(stub, join(bin, name));
  Object.assign(config.env, {
    PATH: `${bin}${delimiter}${process.env["PATH"] ?? ""}`,
    XDG_CACHE_HOME: join(directory, "cache"),
    // Without it, a program with builds would ask this machine's Docker for its context.
    DOCKER_HOST: `unix://${join(directory, "docker.sock")}`,
    npm_config_cache: join(directory, "npm"),
    npm_config_offline: "true",
  });
  return () => {
    const called = existsSync(calls) ? readFileSync(calls, "utf8") : "";
    rmSync(directory, { recursive: true });
    if (called !== "") throw new Error(`${called}use fakeProgram, or move the test to a file *.integration.test.ts`);
  };
}
