import { describe, expect, it } from "vitest";
import { readWords } from "../../src/cli/options/options.ts";
import { readEnvFile } from "../../src/import/compose/env-file.ts";
import { type Files, imported as importedWith } from "./imported.ts";

function imported(files: Files, shell: Record<string, string> = {}, from = ["."], envFiles: string[] = []) {
  const app = importedWith(files, { shell, from, envFiles, images: undefined });
  return { ...app, remarks: app.todos };
}

it.each([
  ["A='it\\'s open'", "it's open"],
  ['A="^\\d+"', "^\\d+"],
  ["A=#ff8800", "#ff8800"],
  ["A: north", "north"],
  ['A=${J:-{"a":1}}', '{"a":1}'],
  ["A=${X:-${Y:-${Z:-x}}}", "x"],
  ["A=1 # one\r\n", "1"],
])("an env file has %j", (line, value) => {
  expect(readEnvFile(line)).toMatchObject({ values: { A: value }, invalidLines: [] });
});

it("a line that is not understood is reported without its text", () => {
  const { remarks } = imported({
    "compose.yaml": "services: { a: { image: x/a } }",
    ".env": "A=1\nnot hunter22\nB='open",
  });
  expect(remarks.slice(0, 2).map(({ text }) => text.slice(0, 32))).toEqual([
    "line 2 of .env is not understood",
    "line 3 of .env is not understood",
  ]);
  expect(JSON.stringify(remarks)).not.toContain("hunter22");
});

describe("several files", () => {
  const files = {
    "base.yaml": 'services: { a: { image: "x/a:${TAG}", ports: ["5678:5678"], command: [debug] } }',
    "prod.yaml": 'services:\n  a:\n    ports: !override ["80:8000"]\n    command: !reset null\n    privileged: true\n',
  };

  it.each([
    [["base.yaml", "prod.yaml"], {}],
    [["."], { ".env": "COMPOSE_FILE=base.yaml:prod.yaml" }],
  ])("are merged from %j", (from, more) => {
    const { services, remarks } = imported({ ...files, ...more }, { TAG: "2" }, from);
    expect(services["a"]).toMatchObject({ image: "x/a:2", port: 8000, expose: { port: 80 } });
    expect(JSON.stringify(services)).not.toMatch(/5678|debug/);
    expect(remarks.find(({ text }) => text.includes("privileged"))).toMatchObject({
      service: "a",
      text: expect.stringContaining("privileged is skipped"),
    });
  });

  it("must all be Compose files", () => {
    expect(() => imported(files, {}, ["base.yaml", "."])).toThrow(
      /several must all be Compose files or all Dockerfiles/,
    );
  });

  it("and profiles are given by repeating their option", () => {
    const { options } = readWords("new", ["shop", "--from=/a", "--from=/b", "--profile=c,d", "--profile=e"]);
    expect(options).toMatchObject({ sources: ["/a", "/b"], profiles: ["c", "d", "e"] });
  });
});

describe("--env-file", () => {
  const files = { ".env": "A=1\nB=1", "one.env": "A=2", "two.env": "A=3" };

  it.each([".", "compose.yaml"])("replaces .env for %s, and the last one takes precedence", (from) => {
    const text = 'services: { a: { image: "x/a:${A}${B:-0}" } }';
    const { services } = imported({ ...files, "compose.yaml": text }, {}, [from], ["one.env", "two.env"]);
    expect(services["a"]).toMatchObject({ image: "x/a:30" });
  });

  it("sets the variables of a Dockerfile's container; without it, .env is named", () => {
    const project = { ...files, Dockerfile: "FROM scratch" };
    expect(Object.values(imported(project, {}, ["."], ["one.env"]).services)).toMatchObject([{ env: { A: "2" } }]);
    expect(JSON.stringify(imported(project).remarks)).toContain(".env is not read");
  });

  it("must exist", () => {
    expect(() => imported({ Dockerfile: "" }, {}, ["."], ["no.env"])).toThrow(/--env-file is .*no.env, but/);
  });
});

it("a missing .env that is mounted does not become a volume", () => {
  const { services, remarks } = imported({
    "compose.yaml": "services: { a: { image: x/a, volumes: [./.env:/a/.env] } }",
  });
  expect(services["a"]).not.toHaveProperty("volumes");
  expect(JSON.stringify(remarks)).toMatch(/.env does not exist, so it is not mounted/);
});

it("a limit of 0 is none", () => {
  const text = 'services: { a: { image: "x/a:1", deploy: { resources: { limits: { cpus: "0", memory: "0" } } } } }';
  expect(imported({ "compose.yaml": text }).services["a"]).not.toHaveProperty("resources");
});
