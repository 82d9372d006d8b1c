import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { diffObjects, showChange } from "../../../src/engine/runtime/object-diff.ts";
import { keepLive, parsePath, showPath } from "../../../src/engine/runtime/field-path.ts";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { object } from "../../support/engine-objects.ts";

const lines = (
  from: Record<string, unknown>,
  to: Record<string, unknown>,
  secretPaths: string[][] = [],
  kind = "ConfigMap",
) => diffObjects(object(kind, "x", from), object(kind, "x", to), secretPaths).map(showChange);

describe("the diff of two objects", () => {
  test.each<[string, Record<string, unknown>, Record<string, unknown>, string[]]>([
    ["nothing", { spec: { a: [1, { b: 2 }] } }, { spec: { a: [1, { b: 2 }] } }, []],
    ["a number", { spec: { replicas: 2 } }, { spec: { replicas: 3 } }, ["spec.replicas: 2 → 3"]],
    [
      "no count of a DaemonSet's templates",
      { metadata: { annotations: { "deprecated.daemonset.template.generation": "1", note: "a" } } },
      { metadata: { annotations: { "deprecated.daemonset.template.generation": "2", note: "b" } } },
      ["metadata.annotations.note: a → b"],
    ],
    ["an added field", { spec: {} }, { spec: { paused: true } }, ["spec.paused: (none) → true"]],
    ["a removed field", { data: { a: "x" } }, { data: {} }, ["data.a: x → (none)"]],
    ["a key that is not an identifier", { data: { "a.b": "x" } }, { data: { "a.b": "" } }, ['data["a.b"]: x → ""']],
    [
      "a named element",
      { spec: { containers: [{ name: "a", image: "i:1" }, { name: "b" }] } },
      { spec: { containers: [{ name: "a", image: "i:2" }, { name: "b" }] } },
      ["spec.containers[a].image: i:1 → i:2"],
    ],
    [
      "a removed element, in full",
      {
        env: [
          { name: "A", value: "1" },
          { name: "B", value: "2" },
        ],
      },
      { env: [{ name: "B", value: "2" }] },
      ['env[A]: {"name":"A","value":"1"} → (none)'],
    ],
    [
      "the order of named elements",
      { c: [{ name: "a" }, { name: "b" }] },
      { c: [{ name: "b" }, { name: "a" }] },
      ['c (order): ["a","b"] → ["b","a"]'],
    ],
    [
      "elements without names, by position",
      { args: ["a", "b"] },
      { args: ["a", "c", "d"] },
      ["args[1]: b → c", "args[2]: (none) → d"],
    ],
    [
      "a multi-line string, by its changed lines",
      { t: "a\nb\n" },
      { t: "a\nc\nd\n" },
      ["t: line 2: b → c; line 3: (none) → d (3 → 4 lines)"],
    ],
    [
      "a line added at the top, without the shifted lines",
      { t: "a\nb\nc" },
      { t: "new\na\nb\nc" },
      ["t: line 1: (none) → new (3 → 4 lines)"],
    ],
    [
      "significant lines after an insignificant one",
      { t: "# v1\nauth: required\na\nb\nc" },
      { t: "# v2\nauth: none\nx\ny\nc" },
      ["t: line 1: # v1 → # v2; line 2: auth: required → auth: none; line 3: a → x; and 1 more (5 → 5 lines)"],
    ],
    ["swapped lines", { t: "a\nb" }, { t: "b\na" }, ["t: the same lines in a different order (2 → 2 lines)"]],
    ["a value known only later", { image: "a" }, { image: unknown }, ["image: a → (known after up)"]],
    ["another type", { a: { b: 1 } }, { a: [1] }, ['a: {"b":1} → [1]']],
    ["a long value, truncated", { a: "x" }, { a: "y".repeat(200) }, [`a: x → ${"y".repeat(100)}…`]],
    [
      "long values, around the first difference",
      { a: `${"y".repeat(200)} old ${"z".repeat(200)}` },
      { a: `${"y".repeat(200)} new ${"z".repeat(200)}` },
      [`a: …${"y".repeat(19)} old ${"z".repeat(76)}… → …${"y".repeat(19)} new ${"z".repeat(76)}…`],
    ],
  ])("%s", (_title, from, to, expected) => expect(lines(from, to)).toEqual(expected));

  test("ignores server-managed fields", () => {
    const from = {
      status: { a: 1 },
      metadata: { resourceVersion: "1", uid: "a", generation: 1, managedFields: [1], creationTimestamp: "t" },
    };
    const to = {
      status: { a: 2 },
      metadata: { resourceVersion: "2", uid: "b", generation: 2, managedFields: [], creationTimestamp: "u" },
    };
    expect(lines(from, to)).toEqual([]);
  });

  test("masks secrets: a Secret's data, and any value that the program marks as secret", () => {
    expect(lines({ data: { p: "b2xk" } }, { data: { p: "bmV3", q: "eA==" } }, [], "Secret")).toEqual([
      "data.p: (secret) → (another secret)",
      "data.q: (none) → (another secret)",
    ]);
    const env = (value: string) => ({ spec: { containers: [{ name: "c", env: [{ name: "P", value }] }] } });
    const secretPaths = [["spec", "containers", "0", "env", "0", "value"]];
    const shown = lines(env("old"), env("new"), secretPaths);
    expect(shown).toEqual(["spec.containers[c].env[P].value: (secret) → (another secret)"]);
    const gone = lines(env("old"), { spec: { containers: [{ name: "c", env: [] }] } }, secretPaths).join();
    expect(gone).toContain("env[P].value: (secret) → (none)");
    expect(gone).not.toContain("old");
  });

  const values = fc.letrec((tie) => ({
    value: fc.oneof(
      { depthSize: "small" },
      fc.string(),
      fc.integer(),
      fc.boolean(),
      fc.array(tie("value")),
      fc.dictionary(fc.string(), tie("value")),
    ),
  })).value;

  test("treats a key of Object.prototype like any other key", () => {
    expect(lines({ data: {} }, { data: { constructor: "x" } })).toEqual(["data.constructor: (none) → x"]);
    expect(lines({ data: { toString: "x" } }, { data: {} })).toEqual(["data.toString: x → (none)"]);
  });

  test("distinguishes an empty object from an empty list", () => {
    expect(lines({ a: {} }, { a: [] })).toHaveLength(1);
  });

  test("is empty for equal objects, and not empty for different ones", async () => {
    await fc.assert(
      fc.property(values, values, (a, b) => {
        expect(lines({ a }, { a: structuredClone(a) })).toEqual([]);
        if (JSON.stringify(a) === JSON.stringify(b)) return;
        // Key order is ignored.
        const same = fc.stringify(sorted(a)) === fc.stringify(sorted(b));
        expect(lines({ a }, { a: b }).length > 0).toBe(!same);
      }),
    );
  });
});

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  // A Map, because `{}` must differ from a list, and an object would treat the key `__proto__` specially.
  return new Map(entries.map(([key, item]) => [key, sorted(item)]));
}

describe("property paths", () => {
  test.each<[string, (string | number)[]]>([
    ["spec.replicas", ["spec", "replicas"]],
    ['metadata.annotations["a.b/c"]', ["metadata", "annotations", "a.b/c"]],
    ["webhooks[0].clientConfig.caBundle", ["webhooks", 0, "clientConfig", "caBundle"]],
    ["webhooks[*].clientConfig", ["webhooks", "*", "clientConfig"]],
    ["data.*", ["data", "*"]],
  ])("%s", (path, parts) => expect(parsePath(path)).toEqual(parts));

  test("are printed in the usual notation", () => {
    expect(showPath(["spec", "containers", "[app]", "image"])).toBe("spec.containers[app].image");
    expect(showPath(["data", "a.b"])).toBe('data["a.b"]');
  });
});

describe("fields whose changes are ignored", () => {
  test.each<[string, unknown, unknown, string, unknown]>([
    [
      "keep the live value",
      { spec: { replicas: 2, x: 1 } },
      { spec: { replicas: 5 } },
      "spec.replicas",
      { spec: { replicas: 5, x: 1 } },
    ],
    ["are omitted if the cluster has none", { spec: { replicas: 2 } }, { spec: {} }, "spec.replicas", { spec: {} }],
    ["are added if only the cluster has them", { a: 1 }, { b: { c: 1, d: 2 } }, "b.c", { a: 1, b: { c: 1 } }],
    ["below a path that neither has", { a: 1 }, { a: 2 }, "b.c.d", { a: 1 }],
    ["below a value that is not a map", { a: 1 }, { a: 2 }, "a.b", { a: 1 }],
    ["in one element", [{ a: 1 }, { a: 2 }], [{ a: 8 }, { a: 9 }], "[1].a", [{ a: 1 }, { a: 9 }]],
    [
      "in every element",
      { w: [{ a: 1 }, { a: 2 }] },
      { w: [{ a: 8 }, { a: 9 }] },
      "w[*].a",
      { w: [{ a: 8 }, { a: 9 }] },
    ],
    ["a whole map", { data: { a: "1" } }, { data: { a: "2", b: "3" } }, "data", { data: { a: "2", b: "3" } }],
    ["every key", { data: { a: "1" } }, { data: { a: "2", b: "3" } }, "data.*", { data: { a: "2" } }],
  ])("%s", (_title, desired, live, path, expected) => {
    const before = structuredClone(desired);
    expect(keepLive(desired, live, parsePath(path))).toEqual(expected);
    expect(desired).toEqual(before);
  });
});
