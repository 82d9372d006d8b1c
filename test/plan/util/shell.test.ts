import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { asRoot, indent, lines, prelude, putFile, shellQuote, shellText } from "../../../src/plan/util/shell.ts";

const directory = mkdtempSync(join(tmpdir(), "shell-"));
afterAll(() => rmSync(directory, { recursive: true }));
const sh = (script: string) => execFileSync("sh", ["-c", script], { encoding: "utf8", stdio: "pipe" });

/** What a command line can carry: any string without a zero byte. */
const text = fc.string({ unit: fc.constantFrom("a", "'", '"', "$", "`", "\\", " ", "\n", "é", "!", "*", "(", "#") });

describe("quoting", () => {
  it("passes any string as one argument", async () => {
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 5 }), (words) => {
        expect(sh(`for word in ${words.map(shellQuote).join(" ")}; do printf '%s\\0' "$word"; done`)).toBe(
          words.map((word) => `${word}\0`).join(""),
        );
      }),
      { numRuns: 40 },
    );
  });

  it("leaves plain words readable", () => {
    expect([shellQuote("a-b_c.d/e:1"), shellQuote(""), shellQuote("it's")]).toEqual([
      "a-b_c.d/e:1",
      "''",
      `'it'\\''s'`,
    ]);
  });
});

describe("a script for root", () => {
  const run = (id: number) => {
    const programs = `id() { echo ${id}; }; sudo() { echo "sudo $1"; shift; "$@"; }`;
    const script = asRoot('read -r line; echo "got $line"; cat <<END\nit\'s $((1 + 1))\nEND\nexit 3');
    const { status, stdout } = spawnSync("sh", ["-c", `${programs}\n${script}`], {
      input: "a ticket\n",
      encoding: "utf8",
      env: { ...process.env, TMPDIR: directory },
    });
    return { status, stdout };
  };

  it("gets the caller's input, passes on its exit code, and leaves no file", () => {
    expect(run(1000)).toEqual({ status: 3, stdout: "sudo -n\ngot a ticket\nit's 2\n" });
    expect(run(0)).toEqual({ status: 3, stdout: "got a ticket\nit's 2\n" });
    expect(readdirSync(directory).filter((name) => name.startsWith("tmp."))).toEqual([]);
  });
});

describe("a file", () => {
  it("is written verbatim, regardless of its content", async () => {
    const content = fc.oneof(text, fc.constant("QUORUM_FILE\n$HOME `id`\nQUORUM_FILE_\n"));
    await fc.assert(
      fc.property(content, (body) => {
        const path = join(directory, "deep/er", "it's a file");
        sh(lines(prelude, putFile(path, "640", body)));
        expect(readFileSync(path, "utf8")).toBe(body.endsWith("\n") ? body : `${body}\n`);
        expect(statSync(path).mode & 0o777).toBe(0o640);
        expect(readdirSync(join(directory, "deep/er"))).toEqual(["it's a file"]);
      }),
      { numRuns: 30 },
    );
  });
});

describe("the environment of a step", () => {
  it("has no proxy variables, which kubeadm would pass to the control plane", () => {
    const login = `export HTTPS_PROXY='http://a b:3128' no_proxy='*' All_Proxy=x`;
    expect(sh(lines(login, prelude, "env | grep -i _proxy= || echo none"))).toBe("none\n");
    expect(sh(lines(login, prelude, 'eval "$proxies"; printenv HTTPS_PROXY no_proxy'))).toBe("http://a b:3128\n*\n");
  });
});

describe("waiting", () => {
  it("succeeds as soon as the command succeeds, and fails after its attempts", () => {
    const counter = join(directory, "count");
    const wait = (tries: number, needed: number) =>
      sh(
        lines(
          prelude.replace("sleep 1", ":"),
          `rm -f ${counter}`,
          `try() { echo x >> ${counter}; [ "$(wc -l < ${counter})" -ge ${needed} ]; }`,
          `if wait_for ${tries} try; then echo yes; else echo no; fi`,
          `wc -l < ${counter}`,
        ),
      )
        .trim()
        .split(/\s+/);
    expect(wait(5, 3)).toEqual(["yes", "3"]);
    expect(wait(2, 3)).toEqual(["no", "2"]);
  });
});

it("indents non-empty lines", () => {
  expect(indent("a\n\nb\n")).toBe("  a\n\n  b");
});

it("a host script reports a missing value", () => {
  expect(() => shellText("hosts/static-pods.sh", { host: "a" })).toThrow(
    "hosts/static-pods.sh needs a value for @held@",
  );
});
