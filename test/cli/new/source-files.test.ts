import { expect, it } from "vitest";
import { withCluster } from "../../../src/cli/new/new-stack.ts";
import { valueAt } from "../../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const Dockerfile = "FROM scratch\n";

it("names a nested Compose file next to a Dockerfile", () => {
  expect(imported({ Dockerfile, "docker/compose.dev.yml": "" }).said).toContain("such as docker/compose.dev.yml");
});

it("builds the only Dockerfile, whatever its name", () => {
  const files = { "Dockerfile.live": Dockerfile, "app/package.json": "{}" };
  expect(imported(files).sections["images"]).toEqual({
    builds: { web: { context: ".", dockerfile: "Dockerfile.live" } },
  });
});

it("builds the Dockerfile if its manifests have several variants", () => {
  const { said } = imported({ Dockerfile, "deploy/a/kustomization.yaml": "", "deploy/b/kustomization.yaml": "" });
  expect(said).toContain("several variants, so only the Dockerfile is read");
});

it("a service gets the hostname that the code uses, or the file is named", () => {
  const { sections, said } = imported({
    Dockerfile,
    "src/db.js": 'connect("redis://shop-cache"); connect({ host: "shop_queue" });',
    "compose.yaml": `services:
  web: { build: ., environment: { CACHE_HOST: cache } }
  cache: { image: "redis:8", container_name: shop-cache }
  queue: { image: "redis:8", container_name: shop_queue }
  other: { image: "redis:8", container_name: shop-other }
`,
  });
  expect(sections["services"]).toMatchObject({
    web: { env: { CACHE_HOST: "shop-cache" }, calls: ["shop-cache", "queue", "other"] },
  });
  expect(said).toContain("src/db.js contains shop_queue, whose name is queue here");
});

it.each([
  ...["orbstack", "colima", "rancher-desktop", "minikube"].map((context) => [context, undefined] as const),
  ["eks", "linux/arm64"] as const,
])("a build for the ARM nodes of %s has the platform %s", (context, platform) => {
  const stack = withCluster(imported({ Dockerfile }).sections, { context, registry: "r", platforms: ["linux/arm64"] });
  expect(valueAt(stack, ["images", "builds", "web", "platform"])).toBe(platform);
});

it.each([
  ["ops/image/app/main.c", { image: { context: "ops/image" } }],
  ["app/main.c", { web: { context: ".", dockerfile: "ops/image/Dockerfile" } }],
  ["../app/main.c", { image: { context: "ops/image" } }],
])("a Dockerfile's context is where its repository has what it copies: %s", (path, builds) => {
  const text = "FROM gcc AS make\nCOPY app /app\nFROM scratch\nCOPY --from=make /out /";
  const { sections } = imported({ ".git/HEAD": "", "ops/image/Dockerfile": text, [path]: "" }, "ops/image/Dockerfile");
  expect(sections["images"]).toMatchObject({ builds });
});

it("a Dockerfile in docker/ that copies everything gets the directory above", () => {
  const files = { ".git/HEAD": "", "docker/Dockerfile": `${Dockerfile}COPY . .` };
  expect(imported({ ...files, "docker/main.js": "" }).sections).toHaveProperty(
    "images.builds.docker.context",
    "docker",
  );
  const { sections } = imported(files);
  expect(sections["images"]).toEqual({ builds: { web: { context: ".", dockerfile: "docker/Dockerfile" } } });
});

it("names the missing files of the stages that the image needs", () => {
  const stages = ["one", "two", "unused"].map((name) => `FROM gcc AS ${name}\nCOPY ${name}.c /\n`).join("");
  const { said } = imported({ Dockerfile: `${stages}FROM scratch\nCOPY --from=0 /a /\nCOPY --link --from=two /b /` });
  expect(said).toContain("copies one.c, two.c, which does not exist");
});

it("proposes each variant of a Compose file", () => {
  expect(() => imported({ "compose.dev.yml": "", "compose.live.yml": "" })).toThrow(/dev.yml or .*live.yml$/);
});

const withServices = (services: object, files: Readonly<Record<string, string>> = {}) =>
  imported({ Dockerfile, "compose.yaml": JSON.stringify({ services }), ...files });

it.each([[[]], [""], [[""]]])("the entrypoint %j removes that of the image", (entrypoint) => {
  const { sections } = withServices({ web: { build: ".", entrypoint, command: "work --all" } });
  expect(valueAt(sections, ["services", "web", "command"])).toEqual(["work", "--all"]);
  expect(valueAt(sections, ["services", "web", "args"])).toBeUndefined();
});

it.each([
  ["CMD ./start", {}, 4096],
  ["CMD ./start", { mem_limit: "1g" }, 1024],
  ["CMD ./start", { mem_reservation: "6g" }, 6144],
  ["FROM nginx:1.29", {}, undefined],
  ["ENV OPTS=-Xmx8g", {}, 12_288],
  ["ENV OPTS=-Xmx8g", { environment: { OPTS: "-Xmx4g" } }, 6144],
  ["CMD java -Xmx8g Main", {}, 12_288],
  ["CMD java -Xmx8g Main", { command: "tidy" }, 4096],
])("%s with %j gives the memory limit %s", (instruction, keys, limit) => {
  const { sections } = withServices({ web: { build: ".", ...keys } }, { Dockerfile: Dockerfile + instruction });
  expect(valueAt(sections, ["services", "web", "resources", "memoryLimitMiB"])).toBe(limit);
});

it.each(["", "shop"])("MongoDB only gets a password with a user: %j", (user) => {
  const environment = { MONGO_INITDB_ROOT_USERNAME: "$LOGIN", MONGO_INITDB_ROOT_PASSWORD: "$PASS" };
  const { sections } = withServices({ db: { image: "mongo:8", environment } }, { ".env": `LOGIN=${user}\nPASS=` });
  expect("security" in sections).toBe(user !== "");
});

it("a long key keeps its length, and replaced values are named unless a database has them", () => {
  const { sections, said } = withServices({
    web: { build: ".", environment: { SIGNING_KEY: "xy".repeat(32), BANK_TOKEN: "issued", DB_PASSWORD: "sesame" } },
    db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "sesame" } },
  });
  expect(sections["security"]).toEqual({
    generatedSecrets: { db: {}, web: { keys: ["bank-token"] }, "web-64": { keys: ["signing-key"], length: 64 } },
  });
  expect(said).toContain("random values replace those of SIGNING_KEY, BANK_TOKEN;");
});

it.each([
  [["4000", "5005"], [], { port: 4000, ownService: true }],
  [[{ target: 4000 }], [], { port: 4000 }],
  [["127.0.0.1::4000", "5005"], [], undefined],
  [["4000"], ["80:80"], undefined],
])("built code with the ports %j, whose client has %j, exposes %j", (own, ports, expose) => {
  const { sections } = withServices({
    web: { build: ".", ports: own },
    client: { build: ".", ports, depends_on: ["web"] },
  });
  expect(valueAt(sections, ["services", "web", "expose"])).toEqual(expose);
});

it("names all ports of built code that a load balancer gets, if there are several", () => {
  const { said } = withServices({ web: { build: ".", ports: ["80:4000", "5000:5000", "127.0.0.1:6060:6060"] } });
  expect(said).toContain("which may be public, has the ports 80, 5000;");
});

const withCode = { Dockerfile: `${Dockerfile}WORKDIR /srv\nCOPY . .` };

it("says that services no longer share their mounted code", () => {
  const web = { build: ".", volumes: [".:/srv"] };
  expect(withServices({ web, styles: web }, withCode).said).toContain(". is no longer shared by web, styles;");
  expect(withServices({ web }, withCode).said).not.toContain("no longer shared");
});

it("names a working directory that stays empty", () => {
  const web = { build: ".", volumes: ["./site:/srv", "./uploads:/uploads"] };
  const { said } = withServices({ web }, { Dockerfile: `${Dockerfile}WORKDIR /srv` });
  expect(said.match(/\S+ has no files/g)).toEqual(["./site has no files"]);
});

const withDatabase = {
  web: { build: ".", environment: { DB_PASS: "$DB_PASS" } },
  db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: "$DB_PASS" } },
};
const withExample = { ...withCode, ".env.example": "DB_PASS=sesame", "README.md": "Start with .env.example." };

it.each([
  [{}, "DB_PASS=sesame", "sesame", []],
  [{ ".dockerignore": ".env*" }, undefined, undefined, []],
  [{ ".env": "DB_PASS=barley" }, undefined, "barley", []],
  [{ Dockerfile: `${Dockerfile}COPY .env /` }, undefined, "sesame", [[".env", ".env.example"]]],
])("with an example and %j, .env is mounted as %s and the password stays %s", (files, text, password, created) => {
  const { secrets, copies } = withServices(withDatabase, { ...withExample, ...files });
  expect(secrets['services.web.secrets.files["/srv/.env"]']).toBe(text);
  expect(secrets["services.db.secrets.env.POSTGRES_PASSWORD"]).toBe(password);
  expect(copies).toEqual(created);
});

it("code gets the generated password that its .env leaves empty", () => {
  const { sections } = withServices(
    { ...withDatabase, web: { build: "." } },
    { ...withExample, ".env.example": "DB_PASS=" },
  );
  expect(sections).toHaveProperty("services.web.secrets.generated.DB_PASS", "db/password");
});

it.each([
  ['"csrf-token": "^2.0.0"', "config"],
  ['"resolved": "https://ci:sesame@packages.example/a.tgz"', "secrets"],
])("a mounted lock file with %s is in %s", (line, key) => {
  const web = { build: ".", volumes: ["./package-lock.json:/srv/package-lock.json"] };
  const { sections } = withServices({ web }, { "package-lock.json": `{\n${line}\n}` });
  expect(sections).toHaveProperty(["services", "web", key]);
});

it.each([
  ["BANK_CLIENT_SECRET", "fill-in", { BANK_CLIENT_ID: "7" }, "env"],
  ["STORE_SECRET_ACCESS_KEY", "fill-in", { STORE_ACCESS_KEY_ID: "7" }, "env"],
  ["STORE_SECRET_ACCESS_KEY", "sesame99", { STORE_ACCESS_KEY_ID: "7" }, "generated"],
  ["RELAY_PASSWORD", "fill-in", { RELAY_HOST: "relay.example.org" }, "env"],
  ["BANK_KEY", "rk_test_1", {}, "env"],
  ["APP_SECRET", "fill-in", { APP_ID: "7", APP_HOST: "shop.example.org" }, "generated"],
])("%s=%s next to %j is in secrets.%s", (name, value, others, kind) => {
  const { sections } = withServices({
    web: { build: ".", environment: { [name]: value, ...others, COOKIE_SECRET: "fill-in" } },
    store: { image: "minio/minio", environment: { MINIO_ROOT_PASSWORD: "sesame99" } },
  });
  expect(sections).toHaveProperty(`services.web.secrets.${kind}.${name}`);
  expect(sections).toHaveProperty("services.web.secrets.generated.COOKIE_SECRET");
});

const variant = "services: { web: { build: . } }";

it.each([
  [{ "ops/Dockerfile": Dockerfile }, "ops/Dockerfile"],
  [{ "Dockerfile.linux": Dockerfile, "Dockerfile.windows": Dockerfile }, "Dockerfile.linux"],
  [{ "Dockerfile.dev": Dockerfile, "Dockerfile.prod": Dockerfile }, "Dockerfile.prod"],
  [{ "compose.local.yml": variant, "compose.prod.yml": variant }, "compose.local.yml"],
  [{ ".docker/Dockerfile": Dockerfile }, ".docker/Dockerfile"],
  [{ ".docker/php/Dockerfile": Dockerfile, "api/Dockerfile": Dockerfile }, "api/Dockerfile"],
  [{ Dockerfile, "compose.local.yml": variant, "compose.prod.yml": "services: { web: {} }" }, "compose.local.yml"],
  [{ "ops/Dockerfile": Dockerfile, "ops/compose.yaml": variant }, "ops/compose.yaml"],
  [{ Dockerfile, "compose.test.yml": variant }, "only the Dockerfile"],
])("of %j, %s is read", (files, file) => {
  expect(imported(files).said).toContain(`${file} is read`);
});

it("does not choose between the Dockerfiles of two directories", () => {
  expect(() => imported({ "a/Dockerfile": Dockerfile, "b/Dockerfile.prod": Dockerfile })).toThrow("name a file");
});

it("a Dockerfile gets the variables of the example that it does not set itself", () => {
  const { sections, said } = imported({
    Dockerfile: `${Dockerfile}ENV MODE=live\nEXPOSE 80`,
    ".env.example": "MODE=debug\nHOST=localhost\nPORT=3000\nCOOKIE_SECRET=fill-in\nQUEUE=amqp://localhost",
  });
  expect(sections).toHaveProperty("services.web.env", { HOST: "0.0.0.0", PORT: "80", QUEUE: "amqp://localhost" });
  expect(sections).toHaveProperty("services.web.secrets.generated.COOKIE_SECRET");
  expect(said).toContain("localhost in QUEUE is the pod itself");
});

const backing = {
  db: { image: "postgres:18", ports: ["127.0.0.1:6543:5432"], environment: { POSTGRES_PASSWORD: "sesame" } },
  cache: { image: "redis:8", networks: ["back"] },
};
const server = { Dockerfile: `${withCode.Dockerfile}\nEXPOSE 4000` };

it("adds the app to a Compose file that only has what it needs, without exposing it", () => {
  const example = [
    "DB=postgres://postgres:sesame@localhost:6543/shop",
    "CACHE=redis://localhost",
    "SELF=http://localhost:4000",
    "MAIL_HOST=127.0.0.1",
    "MAIL_PORT=2525",
  ];
  const mail = { image: "example/mail", ports: ["2525:25"] };
  const { sections } = withServices({ ...backing, mail }, { ...server, ".env.example": example.join("\n") });
  expect(valueAt(sections, ["services", "app"])).toMatchObject({
    port: 4000,
    calls: ["db", "cache", "mail"],
    env: {
      DB: "postgres://postgres:$(DB_PASSWORD)@db:5432/shop",
      CACHE: "redis://cache",
      SELF: "http://localhost:4000",
      MAIL_HOST: "mail",
      MAIL_PORT: "25",
    },
  });
  expect(sections).not.toHaveProperty("services.app.expose");
});

it.each([[["80:4000"]], [[]]])("adds no app next to an image that may be its own, with the ports %j", (ports) => {
  const { sections } = withServices({ ...backing, shop: { image: "example/shop", ports } }, server);
  expect(sections).not.toHaveProperty("services.app");
});

it.each([
  ["npm ci --omit=dev", "production"],
  ["npm ci", "development"],
])("after %s, the example's NODE_ENV is %s", (command, mode) => {
  const { sections, said } = imported({
    Dockerfile: `${Dockerfile}RUN ${command}`,
    ".env.example": "NODE_ENV=development",
  });
  expect(sections).toHaveProperty("services.web.env.NODE_ENV", mode);
  expect(said.includes(`NODE_ENV=${mode} is set`)).toBe(mode === "production");
});

it("a token's lifetime is no secret, and an empty key is named", () => {
  const example = "TOKEN_AGE=15m\nTOKEN_SECONDS=3600\nTOKEN_SECRET=123456\nSIGNING_KEY_PEM=";
  const { sections, said } = imported({ Dockerfile, ".env.example": example });
  expect(sections).toHaveProperty("services.web.env", { TOKEN_AGE: "15m", TOKEN_SECONDS: "3600", SIGNING_KEY_PEM: "" });
  expect(said).toContain("has no value for SIGNING_KEY_PEM;");
});

it("variables correct the addresses in the code's own .env", () => {
  const { sections } = withServices(
    { web: { build: "." }, the_cache: { image: "redis:8" } },
    { ...withCode, ".env": "QUEUE=redis://localhost:6379\nCACHE_HOST=the_cache\nMODE=fast" },
  );
  expect(sections).toHaveProperty("services.web.env", { QUEUE: "redis://the-cache:6379", CACHE_HOST: "the-cache" });
});

it("names the other Compose file that has a service's host", () => {
  const files = { "compose.data.yml": JSON.stringify({ services: backing }) };
  const { said } = withServices({ web: { build: ".", environment: { DB_HOST: "db" } } }, files);
  expect(said).toContain("the host db is only in compose.data.yml;");
});

it("an added app gets the port and the release command of fly.toml", () => {
  const { sections } = withServices(backing, {
    ...withCode,
    "fly.toml": "internal_port = 81\nrelease_command = 'migrate up'",
  });
  expect(sections).toMatchObject({
    services: { app: { port: 81 } },
    jobs: { "app-release": { args: ["migrate", "up"], before: ["app"] } },
  });
});

it("a command that expects PORT gets one", () => {
  const { sections } = imported({ Dockerfile: `${Dockerfile}CMD serve --on $PORT` });
  expect(sections).toMatchObject({ services: { web: { port: 8080, env: { PORT: "8080" } } } });
});

it("code that insists on a .env gets one", () => {
  const { sections } = imported({ Dockerfile, "go.mod": "require github.com/joho/godotenv v1", ".env.example": "A=b" });
  expect(sections).toHaveProperty(["services", "web", "config", "/.env"]);
});

it.each([
  ["linux/x86_64", "linux/amd64"],
  ["linux/aarch64", "linux/arm64"],
])("the platform %s is %s", (platform, name) => {
  expect(withServices({ web: { build: ".", platform } }).sections).toHaveProperty("images.builds.web.platform", name);
});

it.each([
  ["RUN setcap 'cap_net_bind_service=+ep' /server", [], ["NET_BIND_SERVICE"]],
  ["RUN true && setcap CAP_CHOWN,CAP_SYS_ADMIN+pie /server", [], ["CHOWN"]],
  ["FROM mcr.microsoft.com/mssql/server", [], ["NET_BIND_SERVICE"]],
  ["RUN setcap cap_chown=ep /server", ["ALL"], undefined],
  ["RUN setcap cap_chown=-ep /server", [], undefined],
])("%s with cap_drop %j gets the capabilities %j", (line, dropped, added) => {
  const { sections } = withServices(
    { web: { build: ".", cap_drop: dropped } },
    { Dockerfile: `${Dockerfile}${line}\nUSER 7` },
  );
  expect(valueAt(sections, ["services", "web", "container", "securityContext", "capabilities", "add"])).toEqual(added);
});

it.each([
  ["VOLUME /tmp/work", "image"],
  ["ENV TMPDIR=/tmp/work", "image"],
  ["RUN mkdir -p /data /tmp/uploads && chmod 777 /tmp/uploads", "image"],
  ['ENV METRICS=/tmp/metrics\nRUN mkdir "$METRICS"', "image"],
  ["RUN touch /tmp/app.log", "image"],
  ["RUN mkdir /app/tmp/pids && rm -rf /tmp/*", undefined],
  ["VOLUME /tmp/", undefined],
])("with %s, tmp is %s", (line, tmp) => {
  expect(valueAt(imported({ Dockerfile: Dockerfile + line }).sections, ["services", "web", "tmp"])).toBe(tmp);
});

it("names the ports of a Dockerfile that are not exposed", () => {
  expect(imported({ Dockerfile: `${Dockerfile}EXPOSE 2525 8000` }).said).toMatch(
    /port 8000 is not available outside .* expose.ports/,
  );
  expect(imported({ Dockerfile: `${Dockerfile}EXPOSE 8000` }).said).not.toContain("is not available");
});

it("names variables and build arguments with the local URL of a published port", () => {
  const environment = { ORIGIN: "http://localhost", AGENT: "http://localhost:9", SITE: "http://localhost.test" };
  const { said } = withServices({
    api: { build: ".", ports: ["81:3000"], environment },
    page: { build: { context: ".", args: { API: "http://127.0.0.1:81/v1" } }, ports: ["80:80"] },
  });
  expect(said).toContain("localhost in ORIGIN, API is the machine that runs Compose;");
});

it("names a health check that has no effect in Compose", () => {
  const web = { build: ".", ports: ["80:80"], healthcheck: { test: "curl -f http://localhost/up" } };
  const worker = { build: ".", depends_on: { web: { condition: "service_healthy" } } };
  expect(withServices({ web }).said).toContain("web does not start while its health check fails");
  expect(withServices({ web, worker }).said).not.toContain("while its health check fails");
});

it("the name that a build gives its image adds no capabilities", () => {
  const image = "mcr.microsoft.com/mssql/server";
  const { sections } = withServices({ built: { build: ".", image: `${image}:own` }, pulled: { image } });
  expect(sections).not.toHaveProperty("services.built.container.securityContext");
  expect(sections).toHaveProperty("services.pulled.container.securityContext.capabilities.add", ["NET_BIND_SERVICE"]);
});

it.each([
  [".env", { env_file: ".env" }, false],
  [".env", {}, false],
  ["config/.env", { environment: { CACHE_HOST: "cache" } }, false],
  ["config/.env", { environment: { OTHER_HOST: "cache" } }, true],
])("a hostname in %s of a service with %j has to be changed: %s", (path, keys, isNamed) => {
  const { said } = withServices(
    { web: { build: ".", ...keys }, cache: { image: "redis:8", container_name: "shop_cache" } },
    { Dockerfile: `${Dockerfile}COPY . /app`, [path]: "CACHE_HOST=shop_cache\n" },
  );
  expect(said.includes(`${path} contains shop_cache`)).toBe(isNamed);
});

it.each([
  [{ SERVER_PORT: "4000" }, ["5005:5005", "4000:4000"], 4000],
  [{ OPTIONS: "--inspect=0.0.0.0:5005" }, ["4000:4000", "5005:5005"], 4000],
  [{ SERVER_PORT: "4001" }, ["4000:4000", "127.0.0.1:4001:4001"], 4000],
])("built code with %j and the ports %j has the main port %i", (environment, ports, port) => {
  expect(withServices({ web: { build: ".", environment, ports } }).sections).toHaveProperty("services.web.port", port);
});

it.each([
  ["RUN true\nVOLUME /srv/data", "/srv/data", "web:/srv/data gets the image's files only once"],
  ["RUN true\nVOLUME /srv", undefined, "add directories with data to volumes"],
  ["VOLUME /srv/data", undefined, "add directories with data to volumes"],
])("%j after a copy of the code gives the volume %s", (instructions, path, remark) => {
  const files = { Dockerfile: `${withCode.Dockerfile}\n${instructions}`, "data/first.json": "{}" };
  const { sections, said } = withServices({ web: { build: "." } }, files);
  expect(valueAt(sections, ["services", "web", "volumes", "data", "mountPath"])).toBe(path);
  expect(valueAt(sections, ["services", "web", "pod", "initContainers"]) !== undefined).toBe(path !== undefined);
  expect(said).toContain(remark);
});

const pod = "apiVersion: v1\nkind: Pod\nmetadata: { name: web }\nspec: { containers: [{ name: web, image: web }] }\n";

it.each([
  [".drone.yml", "kind: pipeline\ntype: docker\n"],
  ["catalog-info.yaml", "apiVersion: backstage.io/v1alpha1\nkind: Component\n"],
  ["kind.yaml", "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n"],
])("%s next to a Dockerfile is not a manifest", (name, text) => {
  expect(Object.keys(imported({ Dockerfile, [name]: text }).sections)).toEqual(["images", "services"]);
  expect(imported({ Dockerfile, [name]: text, "pod.yaml": pod }).sections["manifests"]).toEqual({ web: "pod.yaml" });
});

it("builds the Dockerfile if the manifests next to it have no pods", () => {
  const files = { Dockerfile, "app.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\n" };
  expect(Object.keys(imported(files).sections)).toEqual(["images", "services"]);
});

it.each([
  "v1\nkind: List\nitems: [{ spec: { containers: [] } }]",
  "argoproj.io/v1alpha1\nkind: Rollout\nspec: { template: { spec: { containers: [] } } }",
])("any manifest with containers counts next to a Dockerfile: %j", (text) =>
  expect(imported({ Dockerfile, "app.yaml": `apiVersion: ${text}` }).sections).toHaveProperty("manifests"),
);
