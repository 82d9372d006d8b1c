import { cpSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { withCluster } from "../../src/import/stack/cluster-choice.ts";
import { stackText } from "../../src/import/stack/stack-file-text.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { imported, type Importing } from "./imported.ts";
import { resources, translateText } from "./translate-text.ts";

/** A copy outside Git, so that the result does not depend on this checkout. */
function translateProject(project: string, file: string) {
  const directory = join(temporaryDirectory(), project);
  cpSync(join(import.meta.dirname, "compose", project), directory, { recursive: true });
  return imported(directory, { from: file, stack: "STACK", images: undefined, hasRegistry: false });
}

/** The service of a Compose file that has only these keys. */
function translateService(keys: string, answers?: Importing) {
  const result = translateText(`services:\n  app:\n${keys.replace(/^/gm, "    ")}\n`, {}, answers);
  return { ...result, app: result.services["app"] };
}

describe.each([
  ["shop", "compose.yaml"],
  ["blog", "docker-compose.yml"],
  ["odd", "compose.yml"],
])("the Compose file of %s", (project, file) => {
  it("becomes the stack that a user would have written", async () => {
    const { sections, todos } = translateProject(project, file);
    const text = stackText([], sections, todos);
    await expect(text).toMatchFileSnapshot(`stacks/${project}.yaml`);
    const read = parse(text) as { config: Record<string, unknown> };
    expect(read.config).toEqual(
      Object.fromEntries(Object.entries(sections).map(([name, value]) => [`quorum:${name}`, value])),
    );
  });
});

it("the resulting stack is valid without changes", () => {
  const { sections } = translateProject("blog", "docker-compose.yml");
  const whole = withCluster(sections, { context: "kind-x", registry: "localhost:5001" });
  const { services } = parseConfig({ ...whole, images: { ...whole.images, digests: "allowed" } });
  expect(Object.keys(services)).toEqual(["wordpress", "mysql"]);
});

it("unsupported settings are a comment at their service, with a workaround", () => {
  const told = translateProject("odd", "compose.yml").said.split("\n");
  for (const start of [
    "agent: privileged is skipped; if it needs it: container: { securityContext: { privileged: true } } and",
    "agent: Kubernetes has no Docker socket",
    "dns: it is not on the host network; if it needs that:",
    "dns: the ID of the user coredns is only known in the image",
    "relay: no value is set for RELAY_VERSION",
    "relay: ulimits is skipped; if it needs it: the node's container runtime sets them",
  ])
    expect(told).toContainEqual(expect.stringContaining(start));
});

describe("secrets", () => {
  it("a literal secret is hidden, and a flag is not a secret", () => {
    const { app } = translateService(
      "image: x/y:1\nenvironment: { SECRET_KEY: abc, TOKEN_TTL: 3600, USE_TOKEN: true, DB_PASSWORD_FILE: /run/secrets/db }",
    );
    expect(app).toEqual({
      image: "x/y:1",
      env: { TOKEN_TTL: "3600", USE_TOKEN: "true", DB_PASSWORD_FILE: "/run/secrets/db" },
      secrets: { env: { SECRET_KEY: { secure: "unset" } } },
    });
  });
});

describe("a secret in the file", () => {
  it.each([
    "base64:2fl+Ktvkfl+Fuz4Qp/A75G2RTiWVA/ZoKZvp6fiiM10=",
    "0d7fe1b3c5a0e9a10d7fe1b3c5a0e9a1",
    "XBGMENBZUVzT3VUSFErTzQzKw==",
    "eyJhbGciOiJIUzI1NiJ9.e30.c2ln",
    "$argon2id$v=19$m=65540,t=3,p=4$bXBG$T9m7",
  ])("with a specific format is kept: %s", (value) => {
    const { app, secrets } = translateService(
      `image: x/y:1\nenvironment: { APP_KEY: '${value.replaceAll("$", "$$$$")}' }`,
    );
    expect(app?.["secrets"]).toEqual({ env: { APP_KEY: { secure: "unset" } } });
    expect(secrets).toEqual({ "services.app.secrets.env.APP_KEY": value });
  });
});

it.each([
  ["postgres:17", { env: { PGDATA: "/var/lib/postgresql/data/pgdata" } }, "/var/lib/postgresql/data"],
  ["postgres:18-alpine", {}, "/var/lib/postgresql"],
  ["postgres", {}, "/var/lib/postgresql"],
])("a new volume is mounted where %s expects it", (image, keys, mountPath) => {
  const { services } = translateText(`services:
  db: { image: "${image}", volumes: ["db:/var/lib/postgresql/data"] }
`);
  const name = image.includes(":") ? image : `${image}:latest`;
  const shm = { mountPath: "/dev/shm", emptyDir: { medium: "Memory" } };
  expect(services).toEqual({ db: { image: name, ...keys, volumes: { db: { mountPath, storageGiB: 10 }, shm } } });
});

it("a job has the same access as in Compose, and a migration is not retried", () => {
  const web = 'web: { image: "x/shop", depends_on: { migrate: { condition: service_completed_successfully } } }';
  const { jobs } = translateText(`services:\n  migrate: { image: "x/shop" }\n  ${web}\n`);
  const waiting = translateText(
    `services:\n  migrate: { image: "x/shop", depends_on: [db] }\n  db: { image: "redis:8" }\n  ${web}\n`,
  );
  expect(waiting.jobs).toMatchObject({ migrate: { calls: ["db"], before: ["web"] } });
  expect(waiting.jobs).not.toHaveProperty("migrate.backoffLimit");
  expect(jobs).toEqual({
    migrate: {
      image: "x/shop:latest",
      env: { HOME: "/tmp" },
      writable: ["/"],
      before: ["web"],
      resources: { requests: { memory: "128Mi" }, limits: { memory: "1Gi" } },
    },
  });
});

describe("a process runs as the user", () => {
  it.each([
    ["FROM ruby\nUSER 1000:1000\n", "1000"],
    ["FROM ruby\nRUN useradd rails --uid 1001 && useradd --uid 1002 --create-home app\nUSER app:app\n", "1002"],
    ["FROM node:24\nUSER node\n", "1000"],
    ["FROM x\nUSER 1001:0\n", "1001:0"],
    ["FROM node:24 AS build\nUSER node\nFROM x\n", undefined],
    ["FROM x\nARG UID=10005\nRUN adduser \\\n  # a comment\n  --gecos '' --uid \"${UID}\" app\nUSER app\n", "10005"],
    ["FROM x\nRUN addgroup -g 70 -S web && adduser -S -G web -u 71 app\nUSER app\n", "71:70"],
    ["FROM x\nRUN <<EOF\nuseradd -ms /bin/bash app\nEOF\nUSER app\n", "1000"],
    ["FROM x\nRUN useradd -r app\nUSER app\n", "999"],
    ["FROM x\nUSER someone\n", undefined],
  ])("that its Dockerfile specifies: %j", (dockerfile, user) => {
    const { services } = translateText("services:\n  web: { build: . }\n", { Dockerfile: dockerfile });
    expect(services).toEqual({ web: { image: "web", resources, ...(user !== undefined && { user }) } });
  });

  it.each([
    "FROM node:24 AS build\nFROM nginx:1.29-alpine\nCOPY --from=build /app/dist /usr/share/nginx/html\n",
    "ARG SERVER=nginx\nFROM ${SERVER}:1.29 AS base\nFROM base\n",
  ])("and with the writable directories of its known base image: %j", (dockerfile) => {
    const { services } = translateText("services:\n  web: { build: . }\n", { Dockerfile: dockerfile });
    const [user, writable] = ["101:101", ["/", "/run", "/var/cache/nginx"]];
    expect(services).toEqual({ web: { image: "web", port: 80, user, writable } });
  });

  it("of the build stage that is the target", () => {
    const dockerfile = "FROM x AS web\nUSER 5\nFROM x AS worker\nUSER 6\n";
    const { services } = translateText("services:\n  web: { build: { context: ., target: web } }\n", {
      Dockerfile: dockerfile,
    });
    expect(services).toEqual({ web: { image: "web", resources, user: "5" } });
  });

  it.each([
    ["image: 'lscr.io/linuxserver/sonarr:4'\nenvironment: { PUID: 1000 }", "baseline"],
    ["image: 'gitea/gitea:1.24-rootless'", undefined],
  ])("that it switches to after starting as root: %s", (keys, podSecurity) => {
    const { app } = translateService(keys);
    expect([app?.["podSecurity"], app?.["user"]]).toEqual([podSecurity, podSecurity && "root"]);
  });
});

it("a service that shares a volume with one that starts as root is in the same namespace", () => {
  const { services } = translateText(`services:
  files: { image: "nextcloud:31-fpm", volumes: ["html:/var/www/html"] }
  web: { image: "nginx:1.29", volumes: ["html:/var/www/html", "cache:/cache"] }
  warmer: { image: "x/warmer:1", volumes: ["cache:/cache"] }
  other: { image: "x/other:1", volumes: ["other:/cache"] }
`);
  const levels = Object.values(services ?? {}).map((one) => (one as { podSecurity?: string }).podSecurity);
  expect(levels).toEqual(["baseline", "baseline", "baseline", undefined]);
});

describe("a service is reachable", () => {
  it("by its new name, if the old one is invalid in Kubernetes", () => {
    const { services, remarks } = translateText(
      `services:
  web_app:
    image: x/web:1
    command: [serve, --db-host, my_db, --cache, "redis://my_cache:6379"]
    environment: { DB_HOST: my_db, DB_NAME: my_db, URL: "postgres://my_db:5432/my_db", HOSTS: "my_db,my_cache" }
    volumes: ["./site.conf:/etc/site.conf"]
  my_db: { image: "postgres:18" }
  my_cache: { image: "redis:8" }
`,
      { "./site.conf": "upstream db { server my_db:5432; }" },
    );
    expect(services).toMatchObject({
      "web-app": {
        args: ["serve", "--db-host", "my-db", "--cache", "redis://my-cache:6379"],
        env: { DB_HOST: "my-db", DB_NAME: "my_db", URL: "postgres://my-db:5432/my_db", HOSTS: "my-db,my-cache" },
        calls: ["my-db", "my-cache"],
      },
    });
    expect(remarks).toEqual(["/etc/site.conf contains my_db, whose name is my-db here; change it in the file"]);
  });

  it("or a remark warns that an image might use the old name", () => {
    const { remarks } = translateText(`services:
  web: { image: "x/web:1", depends_on: [my_db] }
  my_db: { image: "postgres:18" }
`);
    expect(remarks).toEqual(["its hostname is my-db, not my_db; change code that has the old one"]);
  });

  it("or a remark reports names that nothing in the file uses", () => {
    const { remarks } = translateText(`services:
  web: { image: "x/web:1", ports: [80], links: ["api:backend"] }
  api: { image: "x/api:1", ports: [80] }
  thinker: { image: "x/thinker:1" }
`);
    expect(remarks).toEqual(["its hostname is api, not backend; change code that has the old one"]);
  });

  it("by all its other Compose names", () => {
    const { services } = translateText(`services:
  web: { image: "x/web:1", environment: { A_HOST: shop-db, B_HOST: store, C_URL: "redis://fast" }, links: ["db:store"] }
  db: { image: "postgres:18", container_name: shop-db }
  cache: { image: "redis:8", networks: { default: { aliases: [fast] } } }
`);
    expect(services).toMatchObject({
      web: { env: { A_HOST: "db", B_HOST: "db", C_URL: "redis://cache" }, calls: ["db", "cache"] },
    });
  });

  it("by users, if its image is user-facing", () => {
    const { services } = translateText(`services:
  chat: { image: "mattermost/mattermost-team-edition:10.5", ports: ["80:8065"] }
  broker: { image: "apache/kafka:4.1.0", ports: ["9092:9092"] }
`);
    expect(services).toEqual({
      chat: { image: "mattermost/mattermost-team-edition:10.5", expose: { port: 80 } },
      broker: {
        image: "apache/kafka:4.1.0",
        resources: { requests: { memory: "128Mi" }, limits: { memory: "1536Mi" } },
      },
    });
  });

  it("by its peers, at their cluster ports", () => {
    const { services } = translateText(`services:
  es01: { image: "elasticsearch:9.1.3", environment: ["discovery.seed_hosts=es02"] }
  es02: { image: "elasticsearch:9.1.3", environment: ["discovery.seed_hosts=es01"] }
`);
    for (const name of ["es01", "es02"])
      expect(services?.[name]).toMatchObject({ port: 9200, ports: { "tcp-9300": 9300 } });
  });

  it("at every port that other services use", () => {
    const { services } = translateText(`services:
  app: { image: "x/app:1", environment: { BROKER: "kafka:29092", QUEUE: "amqp://rabbit", DB_HOST: db, DB_PORT: 3306 } }
  kafka: { image: "example/kafka:1", ports: ["9092:9092"] }
  rabbit: { image: "rabbitmq:4-management", ports: ["15672:15672"] }
  db: { image: "example/mysql:8" }
  cache: { image: "redis:8", command: redis-server --port 6380, ports: ["6380:6380"] }
`);
    expect(services).toMatchObject({
      app: { calls: ["kafka", "rabbit", "db", "cache"] },
      kafka: { port: 9092, ports: { "tcp-29092": 29_092 } },
      rabbit: { port: 5672, ports: { "tcp-15672": 15_672 } },
      db: { port: 3306 },
      cache: { port: 6380 },
    });
  });
});

describe("ports", () => {
  it.each([
    ["8080:80", { port: 80, expose: { port: 8080 } }],
    ["80", { port: 80 }],
    ["127.0.0.1:8080:80", { port: 80 }],
    ["'[::1]:8080:80'", { port: 80 }],
    ["0.0.0.0:8080:80", { port: 80, expose: { port: 8080 } }],
    ["53:53/udp", { port: 53, protocol: "udp", expose: { port: 53 } }],
    [
      "8000-8001:9000-9001",
      {
        port: 9000,
        ports: { "tcp-9001": 9001 },
        expose: { port: 8000, ports: [{ port: 8001, targetPort: 9001 }] },
      },
    ],
    ["{ target: 80, published: 8080 }", { port: 80, expose: { port: 8080 } }],
    ["{ target: 80, published: 8080, host_ip: 127.0.0.1 }", { port: 80 }],
  ])("%s", (port, keys) =>
    expect(translateService(`image: x/y:1\nports: [${port}]`).app).toEqual({ image: "x/y:1", ...keys }),
  );

  it("a port that only the local machine can reach is reported, unless a proxy calls it", () => {
    const { todos } = translateText(`services:
  web: { image: "x/web:1", ports: ["127.0.0.1:3000:3000"] }
  site: { image: "x/site:1", ports: ["127.0.0.1:4000:4000"] }
  proxy: { image: "nginx:1.29", ports: ["80:80"], links: [site] }
  db: { image: "postgres:18", ports: ["127.0.0.1:5432:5432"] }
`);
    expect(todos.filter(({ text }) => text.includes("npx quorum open"))).toEqual([
      { service: "web", text: expect.stringMatching(/expose: \{ port: 3000 \} or ingress$/) },
    ]);
  });

  it("other services connect to the container port, regardless of the published port", () => {
    const { services } = translateText(`services:
  web: { image: "x/web:1", ports: ["8080:3000"], environment: { API: "http://api:5000", CHAT: "http://chat:8065" } }
  api: { image: "x/api:1", ports: ["81:5000"] }
  chat: { image: "mattermost/mattermost-team-edition:10.5", ports: ["80:8065"] }
`);
    expect(services).toMatchObject({
      api: { port: 5000, servicePort: 5000, expose: { port: 81 } },
      chat: { servicePort: 8065, expose: { port: 80 } },
    });
    expect(services?.["web"]).not.toHaveProperty("servicePort");
    const { app } = translateService('image: x/y:1\nports: ["9001:9000", "9002:9001"]');
    expect(app).toMatchObject({ servicePort: 9000, ports: { "tcp-9001": 9001 }, expose: { port: 9001 } });
  });

  it("a user-facing port takes precedence over internal ports", () => {
    const { app } = translateService('image: x/mail:1\nports: ["25:25", "8080:80", "443:443"]');
    expect(app).toMatchObject({ port: 80, expose: { port: 8080 } });
  });

  it("an unknown port of a called service is prompted for, and the answer is used", () => {
    const text = "services:\n  web: { image: x/web:1, depends_on: [api] }\n  api: { image: x/api:1 }\n";
    expect(translateText(text).open.ports).toEqual(["web", "api"]);
    expect(translateText(text, {}, { ports: { api: 7000 } }).sections["services"]).toEqual({
      web: { image: "x/web:1", after: ["api"], calls: ["api"] },
      api: { image: "x/api:1", port: 7000 },
    });
  });
});

describe("variables", () => {
  it.each([
    ["$$X", "$X", []],
    ["${X}", "1", []],
    ["$X-a", "1-a", []],
    ["${Y:-b}", "b", []],
    ["${EMPTY:-b}", "b", []],
    ["${EMPTY-b}", "", []],
    ["${Y:-${X}2}", "12", []],
    ["${X:+set}", "set", []],
    ["${Y}", "", ["Y"]],
  ])("%s", (written, value, unset) => {
    const { app, remarks } = translateService(`image: x/y:1\nenvironment: { A: '${written}' }`, {
      shell: { X: "1", EMPTY: "" },
    });
    expect(app?.["env"]).toEqual({ A: value });
    expect(remarks).toEqual(unset.map((name) => expect.stringContaining(`no value is set for ${name}`)));
  });
});

it("an env file can refer to other variables, as in Compose", () => {
  const files = {
    ".env": `NAME=shop
PASS=x7-letters
URL=postgres://\${NAME}:\${PASS}@db/shop
A="$NAME \\$NAME"
B='$NAME'
C=\${NONE}-`,
    "more.env": "D=${NAME}2",
  };
  const text = `services:
  web: { image: "x/web:1", env_file: more.env, environment: [URL, A, B, C] }
  db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "\${PASS}" } }
`;
  const { services, remarks } = translateText(text, files, { untracked: {} });
  expect(services).toMatchObject({
    web: { env: { URL: "postgres://shop:$(DB_PASSWORD)@db/shop", A: "shop $NAME", B: "$NAME", C: "-", D: "shop2" } },
  });
  expect(remarks).toEqual([expect.stringContaining("no value is set for NONE")]);
});

it.each([
  ["healthcheck: { test: curl -f http://localhost:8080/up || exit 1 }", { port: 8080, probes: "/up" }],
  ["healthcheck: { test: [CMD, /check] }", { probes: { command: ["/check"] } }],
  ["healthcheck: { test: [CMD, /check], timeout: 5s }", { probes: { command: ["/check"] } }],
  ["healthcheck: { test: [CMD, /check], interval: 1m }", { probes: { command: ["/check"], periodSeconds: 60 } }],
  ["healthcheck: { test: [CMD, /check], timeout: 2m }", { probes: { command: ["/check"], timeoutSeconds: 120 } }],
  [
    "healthcheck: { test: [CMD, curl, -f, 'http://localhost:80/up'], timeout: 5s }",
    { port: 80, probes: { path: "/up", timeoutSeconds: 5 } },
  ],
  ["healthcheck: { test: [NONE] }", {}],
  ["command: sh -c \"echo '$$(HOME)' && sleep 1\"", { args: ["sh", "-c", "echo '$$(HOME)' && sleep 1"] }],
  ["user: '0'", { user: "root", podSecurity: "baseline" }],
  ["user: 1000:0", { user: "1000:0" }],
  ["tmpfs: [/run, /var/cache:size=1m]", { writable: ["/", "/run", "/var/cache"] }],
  [
    "mem_limit: 1.5g\ncpus: 2",
    { resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { cpu: "2", memory: "1536Mi" } } },
  ],
  [
    "environment: [JAVA_OPTS=-Xms1g -Xmx4g]",
    { env: { JAVA_OPTS: "-Xms1g -Xmx4g" }, resources: { requests: { memory: "128Mi" }, limits: { memory: "6Gi" } } },
  ],
  ["stop_grace_period: 1m30s", { gracePeriodSeconds: 90 }],
  [
    "cap_add: [CAP_CHOWN, SYS_ADMIN]",
    { podSecurity: "baseline", container: { securityContext: { capabilities: { add: ["CHOWN"] } } } },
  ],
])("%s", (keys, result) =>
  expect(translateService(`image: x/y:1\n${keys}`).app).toEqual({ image: "x/y:1", ...result }),
);

it("blocked internet access is reported if a process might need it", () => {
  const remarks = (image: string) => translateService(`image: ${image}\nexpose: [80]`).todos.map(({ text }) => text);
  expect(remarks("x/y:1")).toEqual([expect.stringMatching(/cannot connect to the internet.*outbound:/)]);
  expect(remarks("postgres:18")).toEqual([]);
});

it("a setting that always applies here is not reported as lost", () => {
  const remarks = (option: string) =>
    translateText(`services: { web: { image: "x/y:1", security_opt: ["${option}"] } }`).remarks;
  expect(remarks("no-new-privileges:true")).toEqual([]);
  expect(remarks("seccomp:unconfined")).toHaveLength(1);
});

it("an image is built with the arguments that .env sets", () => {
  const { sections } = translateProject("shop", "compose.yaml");
  expect(sections["images"]).toMatchObject({ builds: { web: { args: { NODE_VERSION: "24" } } } });
  const { sections: own } = translateService("build: { context: ., args: [BASE, NONE] }", {
    shell: { BASE: "1.2" },
  });
  expect(own["images"]).toEqual({ builds: { app: { context: ".", args: { BASE: "1.2" } } } });
});

it("services with the same image and files call the same databases", () => {
  const { services } = translateText(`services:
  web: { image: "x/web:1", volumes: ["sites:/sites"], environment: { CACHE: "redis://cache" }, links: [api] }
  clock: { image: "x/web:1", volumes: ["sites:/sites"], command: tick }
  api: { image: "x/api:1", ports: [80] }
  cache: { image: "redis:8" }
`);
  expect(services).toMatchObject({ web: { calls: ["api", "cache"] }, clock: { calls: ["cache"] } });
});

it("a service without an image is skipped", () => {
  const { services, remarks } = translateText(
    'services: { web: { image: "x/y:1" }, proxy: { environment: { A: b } } }',
  );
  expect(Object.keys(services ?? {})).toEqual(["web"]);
  expect(remarks).toEqual([expect.stringMatching(/^proxy is skipped, as it has no image/)]);
});

it("a service becomes a job if the user says so at the prompt", () => {
  const { sections } = translateService("image: x/y:1", { jobs: ["app"] });
  expect(Object.keys(sections)).toEqual(["jobs"]);
});

it("a profile is skipped unless it is selected", () => {
  const keys = 'image: x/y:1\nprofiles: [debug]\nenvironment: { A: "${B}" }';
  expect(translateService(keys)).toMatchObject({ app: undefined, remarks: [] });
  expect(translateService(keys, { profiles: ["debug"] }).app).toEqual({ image: "x/y:1", env: { A: "" } });
});
