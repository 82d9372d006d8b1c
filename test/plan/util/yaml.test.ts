import { describe, expect, it, test, vi } from "vitest";
import { readManifests } from "../../../src/plan/manifests/manifests.ts";
import { parseYaml, parseYamlStream } from "../../../src/plan/util/yaml.ts";

test("plain scalars are parsed as by the Go parsers of Pulumi, Kubernetes and Prometheus", () => {
  const text = "mode: 0644\nsame: 0o644\nplain: 10\nword: no\nquoted: '0644'\n";
  expect(parseYaml(text, "a.yaml")).toEqual({ mode: 0o644, same: 0o644, plain: 10, word: "no", quoted: "0644" });
});

test("Kubernetes objects use YAML 1.1 booleans", () => {
  const text = "a: yes\nb: Off\nc: 'no'\nd: north\n";
  expect(parseYamlStream(text, "a.yaml")).toEqual([{ a: true, b: false, c: "no", d: "north" }]);
});

test.each([
  [
    "a:\u00a01\nb: 2\n",
    "line 1, column 3: this is a special space character, as in text copied from a web page; retype it",
  ],
  ["```yaml\na: 1\n```\n", "line 1, column 1: ``` is Markdown from the page that this was copied from; remove it"],
  ["a: 1\nb: */5 * * * *\n", "line 2, column 4: a string that starts with * needs quotes"],
])("%j is rejected as a copying or typing mistake", (text, fault) => {
  expect(() => parseYaml(text, "a.yaml")).toThrow(`a.yaml is not valid YAML: ${fault}`);
});

test("merge keys are merged, and Windows line endings appear in no string", () => {
  const text = "a: &a { x: 1, y: 1 }\r\nb: { <<: *a, y: 2 }\r\nscript: |\r\n  one\r\n  two\r\n";
  expect(parseYaml(text, "a.yaml")).toMatchObject({ b: { x: 1, y: 2 }, script: "one\ntwo\n" });
});

describe("a large file", () => {
  const services = Array.from({ length: 2000 }, (_, index) => `  s${index}: { <<: *base, env: *env }\n`).join("");
  const anchors = "env: &env { A: b }\nbase: &base { port: 80, labels: *env }\n";

  it("can use an anchor for each service, also in a manifest", () => {
    const { services: read } = parseYaml(`${anchors}services:\n${services}`, "file") as { services: object };
    expect(Object.values(read)).toEqual(Array(2000).fill({ port: 80, labels: { A: "b" }, env: { A: "b" } }));
    const text = `apiVersion: example.com/v1\nkind: Shop\nmetadata: { name: a }\n${anchors}spec:\n${services}`;
    expect(readManifests("key", [{ path: "a.yaml", text }], "apps").problems).toEqual([]);
  });

  it("is rejected if nested aliases multiply", () => {
    const levels = Array.from({ length: 9 }, (_, at) => `l${at + 1}: &l${at + 1} [${`*l${at}, `.repeat(9)}]\n`);
    expect(() => parseYaml(`l0: &l0 [a]\n${levels.join("")}`, "file")).toThrow("there are too many aliases");
  });

  it("has its keys compared with a set, not with each other", () => {
    const some = vi.spyOn(Array.prototype, "some");
    parseYaml(Array.from({ length: 500 }, (_, index) => `V${index}: a\n`).join(""), "file");
    const searched = some.mock.contexts.filter((items) => (items as unknown[]).length === 500);
    some.mockRestore();
    expect(searched).toHaveLength(0);
  });

  it.each(["a: 1\nb: { c: 1, c: 2 }\na: 2\n", 'a: 1\n"a": 2\n', "- x: 1\n  x: 2\n"])(
    "rejects the duplicate of %j",
    (text) => {
      expect(() => parseYaml(text, "file")).toThrow(/line 2.*this key is a duplicate/s);
      const { problems } = readManifests("key", [{ path: "a.yaml", text }], "apps");
      expect(problems[0]?.text).toContain("not valid YAML from line 2 on");
    },
  );
});
