import * as fc from "fast-check";

/** The files of a Compose project, the shell's variables, and the values of `--profile`. */
export interface TestProject {
  readonly files: Readonly<Record<string, string>>;
  readonly shell?: Readonly<Record<string, string>>;
  readonly profiles?: readonly string[];
}

const one = fc.constantFrom;
const some = (item: fc.Arbitrary<string>, separator: string, maxLength = 3) =>
  fc.array(item, { minLength: 1, maxLength }).map((items) => items.join(separator));
const joined = (...parts: (string | fc.Arbitrary<string>)[]) =>
  fc.tuple(...parts.map((part) => (typeof part === "string" ? fc.constant(part) : part))).map((all) => all.join(""));

const name = one("A", "B", "C", "D");
const word = one("x", "1.50", "a b", "p:q", "k=v", "#f80", "é");
function template(depth: number): fc.Arbitrary<string> {
  const flat = [word, joined("$", name, "/"), joined("${", name, "}"), fc.constant("$$")];
  if (depth === 0) return fc.oneof(...flat);
  const other = fc.oneof(template(depth - 1), fc.constant('{"a":1}'));
  return some(fc.oneof(...flat, joined("${", name, one(":-", "-", ":+", "+"), other, "}")), "", 2);
}

const envValue = fc.oneof(
  template(3),
  joined(template(1), one(" # note", "  ", "#no")),
  joined("'", some(one("$A", "it\\'s", "\\n", '"', "a\nb", " #"), ""), "'", one("", " # note")),
  joined('"', some(one("$A/", "\\$B", "\\d+", "\\n", '\\"', "\\\\", "'", "a\nb", "${C:-c}"), ""), '"'),
  fc.constant(""),
);
const envLine = fc.oneof(
  joined(one("", "export ", "  "), name, one("=", " = ", ": "), envValue),
  name,
  one("# note", ""),
);
const envFile = joined(some(envLine, "\n", 5), "\n");

const text = template(3).map((item) => JSON.stringify(item));
const listOf = (item: fc.Arbitrary<string>) =>
  fc.uniqueArray(item, { minLength: 1, maxLength: 2 }).map((items) => `[${items.join(", ")}]`);
const environment = fc.oneof(
  listOf(
    fc.oneof(
      name,
      joined(name, "=", template(2)).map((item) => JSON.stringify(item)),
    ),
  ),
  fc.dictionary(name, fc.oneof(text, fc.constant("null"))).map(
    (all) =>
      `{ ${Object.entries(all)
        .map((pair) => pair.join(": "))
        .join(", ")} }`,
  ),
);
const fields = {
  environment,
  env_file: one("a.env", "[b.env, a.env]", "[{ path: raw.env, format: raw }]", "[{ path: none.env, required: false }]"),
  command: fc.oneof(listOf(text), one("run 'a b'", "null")),
  ports: listOf(one('"80:8000"', '"${PORT:-81}:8001"', "{ target: 8002, published: '82' }")),
  volumes: joined(
    "[",
    one('"./one:/data"', '"${DIRECTORY:-./two}:/data:ro"', '"../three:${TARGET:-/data}"'),
    one("]", ', "./four:/more"]', ', "./six:/data"]'),
  ),
  build: one("./app", "{ context: ./other }", "{ context: ., target: last }"),
  tmpfs: one("/run", "[/cache]"),
};
const field = fc.oneof(
  ...Object.entries(fields).map(([key, value]) =>
    joined(`${key}: `, one("", "", "", "!override ", "!reset "), value).map((line) => [key, line] as const),
  ),
);
/** Compose reads `!override null` as a string. */
const service = (...fixed: (string | fc.Arbitrary<string>)[]) =>
  joined(
    "{ ",
    ...fixed,
    fc
      .array(field, { maxLength: 4 })
      .map((all) => [...new Map(all).values()].join(", ").replace("!override null", "null")),
    " }",
  );
const image = 'image: "x/y:${TAG:-1}", ';

/** Projects with an override file, an included one and one that is extended, each directory with its own env files. */
export const projects: fc.Arbitrary<TestProject> = fc.record({
  files: fc.record({
    "compose.yaml": joined(
      "include: [",
      one(
        "part/compose.yaml",
        "{ path: part/compose.yaml, env_file: part/b.env }",
        "{ path: part/compose.yaml, project_directory: . }",
      ),
      "]\nservices:\n  web: ",
      service(image, one("", "extends: { file: part/base.yaml, service: base }, ")),
      "\n  worker: ",
      service("extends: web, ", one("", "profiles: [work], ")),
    ),
    "compose.override.yaml": joined("services:\n  web: ", service(), "\n  store: ", service()),
    "part/compose.yaml": joined("services:\n  store: ", service(image)),
    "part/base.yaml": joined("services:\n  base: ", service()),
    ".env": joined(envFile, one("", "TAG=2\n", "COMPOSE_PROFILES=other,work\n", "COMPOSE_FILE=compose.yaml\n")),
    "part/.env": joined(envFile, one("", "TAG=3\n", "DIRECTORY=./five\n")),
    ...Object.fromEntries(["a.env", "b.env", "part/a.env", "part/b.env"].map((path) => [path, envFile])),
    ...Object.fromEntries(
      ["raw.env", "part/raw.env"].map((path) => [path, joined(name, "=", one('"$A" # x', "'b'"), "\n")]),
    ),
  }),
  shell: fc.dictionary(one("A", "B", "TAG"), one("", "shell", "4")),
  profiles: one([], [], ["work"], ["other"], ["*"]),
});
