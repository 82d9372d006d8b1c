import * as fc from "fast-check";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { toManifest } from "../../../src/engine/runtime/manifest.ts";
import { render } from "../../../src/engine/session/render-program.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

describe("a manifest", () => {
  test("is conventionally formatted YAML", () => {
    const text = toManifest({
      data: { "a.yml": "one: 1\n\ntwo:\n  - 2\n", "no-end": "a\nb", empty: "" },
      kind: "ConfigMap",
      metadata: { name: "x", labels: { on: "yes", port: "80" }, finalizers: [], annotations: {} },
      spec: {
        containers: [{ name: "a", args: ["--x", "y: z", ["deep"]] }, "plain"],
        count: 1,
        flag: true,
        nothing: null,
      },
      apiVersion: "v1",
    });
    expect(text).toBe(`apiVersion: v1
kind: ConfigMap
metadata:
  name: x
  labels:
    "on": "yes"
    port: "80"
  finalizers: []
  annotations: {}
data:
  a.yml: |
    one: 1

    two:
      - 2
  no-end: |-
    a
    b
  empty: ""
spec:
  containers:
    - name: a
      args:
        - "--x"
        - "y: z"
        -
          - deep
    - plain
  count: 1
  flag: true
  nothing: null
`);
  });

  const texts = fc.oneof(
    fc.string(),
    fc.string({ unit: "binary" }),
    fc
      .array(fc.constantFrom("", " ", "a", "  b", "- c", "# d", "e: f", "\t", "g ", "---", "é"), { maxLength: 5 })
      .map((lines) => lines.join("\n")),
    fc.constantFrom(
      "yes",
      "null",
      "1e3",
      "0x1",
      "2024-01-01",
      "~",
      "=",
      "<<",
      "a:",
      "|",
      "\n",
      "a\n\n",
      "\r\n",
      "\u2028",
    ),
  );
  const values = fc.letrec((tie) => ({
    value: fc.oneof(
      { depthSize: "small" },
      texts,
      fc.integer(),
      fc.double({ noNaN: true, noDefaultInfinity: true }).filter((n) => !Object.is(n, -0)),
      fc.boolean(),
      fc.constant(null),
      fc.array(tie("value"), { maxLength: 4 }),
      fc.dictionary(
        texts.filter((key) => key !== "__proto__"),
        tie("value"),
        { maxKeys: 4, noNullPrototype: true },
      ),
    ),
  })).value;

  test("has only characters that YAML 1.1 allows and does not read as a line break, whatever the text", () => {
    const all = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code));
    const data = all.map((char) => ({ [`a${char}`]: `a${char}b`, lines: `a\nb${char}c\n` }));
    const text = toManifest({ data });
    expect(/[^\n\x20-\x7e\xa0-\ud7ff\ue000-\ufffd]|[\u2028\u2029\ufeff]|\\ud[89a-f]/.exec(text)?.[0]).toBeUndefined();
    const special = { data: "\x7f\x85\x9f\u2028\u2029\ufeff\uffff😀\n" };
    expect(parse(toManifest(special))).toEqual(special);
  });

  test.each(["1.1", "1.2"] as const)("round-trips any content through a YAML %s parser", async (version) => {
    await fc.assert(
      fc.property(values, (value) => {
        const object = { apiVersion: "v1", kind: "Thing", value };
        expect(parse(toManifest(object), { version })).toEqual(object);
      }),
      { numRuns: 1000 },
    );
  });
});

describe("a render", () => {
  const program = join(import.meta.dirname, "../fixtures/objects.ts");
  const config = {
    project: "quorum",
    stack: "dev",
    values: { "quorum:password": "unset:password" },
    secretKeys: ["quorum:password"],
  };
  const run = (out: string) => render({ config, program, log: () => undefined }, out);

  test("is one file per object in apply order, with placeholders for values that are unknown until up", async () => {
    const out = join(temporaryDirectory(), "new");
    await run(out);
    expect(readdirSync(out).sort()).toEqual([
      ".quorum-render",
      "001-configmap-apps-settings.yaml",
      "002-secret-apps-token.yaml",
      "003-deployment-apps-web.yaml",
    ]);
    const read = (name: string) => readFileSync(join(out, name), "utf8");
    expect(read("003-deployment-apps-web.yaml")).toContain(
      `image: "localhost:5000/quorum/app@sha256:${"0".repeat(64)}"`,
    );
    expect((parse(read("002-secret-apps-token.yaml")) as { data: unknown }).data).toEqual({
      password: Buffer.from("unset:password").toString("base64"),
    });
  });

  test("replaces the files of an earlier render", async () => {
    const out = temporaryDirectory();
    await run(out);
    const first = Object.fromEntries(readdirSync(out).map((name) => [name, readFileSync(join(out, name), "utf8")]));
    const marker = JSON.parse(first[".quorum-render"] ?? "") as { files: string[] };
    writeFileSync(join(out, "004-job-apps-old.yaml"), "old");
    writeFileSync(
      join(out, ".quorum-render"),
      JSON.stringify({ ...marker, files: [...marker.files, "004-job-apps-old.yaml"] }),
    );
    await run(out);
    expect(existsSync(join(out, "004-job-apps-old.yaml"))).toBe(false);
    expect(Object.fromEntries(readdirSync(out).map((name) => [name, readFileSync(join(out, name), "utf8")]))).toEqual(
      first,
    );
  });

  test("does not touch a directory that contains other files", async () => {
    const out = temporaryDirectory();
    writeFileSync(join(out, "mine.txt"), "");
    expect(await failureOf(() => run(out))).toMatch(/contains other files \(mine\.txt\); use an empty directory/);
    expect(readdirSync(out)).toEqual(["mine.txt"]);
  });
});
