import * as fc from "fast-check";
import type { Files } from "./imported.ts";

/** A project in Git. Each value that Git does not have contains the word `hidden`, and no other does. */
export interface TestApp {
  readonly tracked: Files;
  readonly untracked: Files;
  readonly shell: Files;
}

const one = fc.constantFrom;
const name = one(
  "MODE",
  "ROUTING_KEY",
  "API_TOKEN",
  "DB_PASSWORD",
  "PUBLIC_DSN",
  "JAVA_OPTS",
  "NEO4J_AUTH",
  "USER_UID",
  "PORT",
  "SITE_URL",
);
const shapes = [
  "X",
  "X X",
  "redis://:X@cache.example.org:6380",
  "-Dpw=X",
  "http://localhost:5432/X",
  "/X/X",
  "X$(HOME)",
  "k=X;b=2",
];
const valueOf = (word: string) =>
  fc.oneof(
    {
      weight: 4,
      arbitrary: fc
        .tuple(one(...shapes), fc.nat(99))
        .map(([shape, number]) => shape.replaceAll("X", `${word}${number}`)),
    },
    { weight: 1, arbitrary: one("true", "8080", "web", "") },
  );
const variables = (word: string) => fc.dictionary(name, valueOf(word), { maxKeys: 4, noNullPrototype: true });
const envFile = (values: Files) =>
  Object.entries(values)
    .map(([key, value]) => `${key}='${value}'\n`)
    .join("");
const literal = (word: string) => valueOf(word).map((text) => text.replaceAll("$", () => "$$"));
const reference = fc
  .tuple(one("${N}", "${N:-open}", "open-${N}-open", "${N}${SITE_URL}"), name)
  .map(([text, key]) => text.replace("N}", `${key}}`).replace("{N:", `{${key}:`));
const text = fc.oneof(literal("open"), reference);
const record = <Fields extends Record<string, fc.Arbitrary<unknown>>>(fields: Fields) =>
  fc.record(fields, { requiredKeys: [], noNullPrototype: true });

const settings = record({
  environment: fc.dictionary(name, fc.oneof(text, fc.constant(null)), { maxKeys: 4, noNullPrototype: true }),
  env_file: fc.subarray(["tracked.env", "local.env", ".env"], { minLength: 1 }),
  command: fc.oneof(
    fc.array(text, { minLength: 1, maxLength: 3 }).map((words) => ["serve", ...words]),
    one("serve --as ${WORD} ${WORDS}"),
  ),
  user: one("1234", "1234:99", "root"),
  healthcheck: one(
    { test: ["CMD", "check", "${WORD}"] },
    { test: "check --as ${WORD} || exit 1" },
    { test: ["CMD", "curl", "-f", "http://localhost:8080/library"] },
    { test: ["CMD", "curl", "-f", "http://localhost:9464/${WORD}"] },
  ),
  ports: one(["80:8080"], ["${SMALL}:8080"]),
  labels: one({ "traefik.http.routers.a.rule": "Host(`${WORD}`)" }),
  working_dir: one("/srv", "/srv/${WORD}"),
  extra_hosts: one(["${WORD}:192.0.2.7"]),
  volumes: fc.subarray([
    "./tracked.conf:/etc/tracked.conf",
    "./local.conf:/etc/local.conf",
    "data:/data",
    "./${WORD}:/files",
  ]),
  configs: one(["inline"]),
});
const source = fc.oneof(
  one({ image: "example/app:1" }, { image: "example/app:${WORD}" }, { image: "example/reports-mysql:1" }),
  record({ args: fc.dictionary(name, fc.oneof(text, fc.constant(null)), { maxKeys: 2, noNullPrototype: true }) }).map(
    (build) => ({ build: { context: ".", ...build } }),
  ),
  one({ build: { dockerfile_inline: "FROM example/app:1\nRUN login ${WORD}" } }),
);
const service = fc.tuple(source, settings, one([], [".:/srv"])).map(([image, keys, code]) => ({
  ...image,
  ...keys,
  volumes: [...((keys["volumes"] ?? []) as string[]), ...("build" in image ? code : [])],
}));

export const apps: fc.Arbitrary<TestApp> = fc
  .record({
    services: fc.record(
      { web: service, worker: service, db: one({ image: "postgres:18", env_file: ".env" }) },
      { requiredKeys: ["web"], noNullPrototype: true },
    ),
    override: fc.option(
      record({
        environment: fc.dictionary(name, literal("hidden"), { noNullPrototype: true, maxKeys: 3 }),
        command: one("serve hidden1 hidden2"),
      }),
    ),
    ofImage: one("", "USER 7\n", 'HEALTHCHECK CMD ["/check"]\n'),
    tracked: variables("open"),
    local: variables("hidden"),
    dotenv: variables("hidden"),
    shell: variables("hidden"),
  })
  .map(({ services, override, ofImage, tracked, local, dotenv, shell }) => ({
    tracked: {
      "compose.yaml": JSON.stringify({
        services,
        volumes: { data: {} },
        configs: { inline: { content: "as ${WORD}" } },
      }),
      Dockerfile: `FROM example/app:1\nWORKDIR /srv\nCOPY . .\nEXPOSE 8080\n${ofImage}`,
      "tracked.env": envFile(tracked),
      "tracked.conf": "open",
    },
    untracked: {
      ".env": envFile({
        ...dotenv,
        WORD: "hidden",
        WORDS: "hidden3 hidden4",
        SMALL: "81",
        POSTGRES_PASSWORD: "hidden5",
      }),
      "local.env": envFile(local),
      "local.conf": "hidden",
      ...(override !== null && { "compose.override.yaml": JSON.stringify({ services: { web: override } }) }),
    },
    shell,
  }));

/** Files that tempt a guess. */
export const documentsAndSources: fc.Arbitrary<Files> = fc
  .subarray<[string, string]>(
    [
      [
        "README.md",
        "docker run -p 81:81 -e AUTH_DISABLED=true -v data:/data web\nRun cp sample.vars .env, and open http://localhost:3000",
      ],
      ["fly.toml", "internal_port = 81\nrelease_command = 'migrate'\ndestination = '/data'"],
      [".env.example", "DEBUG=true\nMODE=demo\nSESSION_SECRET=0000"],
      ["manage.py", "ALLOWED_HOSTS = []\nMEDIA_ROOT = '/srv/media'"],
      ["config.ru", "run App"],
      ["pom.xml", "spring-boot-starter-web eureka-client"],
      ["go.mod", "require github.com/joho/godotenv v1"],
      [
        "src/main.js",
        'connect("postgres://postgres:hidden5@worker:81"); mail("smtp.example.org:587"); open("shop.db")',
      ],
      ["shop.db", ""],
      ["uploads/.gitkeep", ""],
      ["data/rates.json", "{}"],
      ["api/Dockerfile", "FROM scratch\nEXPOSE 99"],
      ["compose.prod.yaml", "services: { web: { environment: { MODE: live } } }"],
    ],
    { minLength: 4 },
  )
  .map((files) => Object.fromEntries(files));
