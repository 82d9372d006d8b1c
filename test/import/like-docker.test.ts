import { expect, it } from "vitest";
import { valueAt } from "../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const Dockerfile = "FROM scratch\nWORKDIR /srv\nCOPY . .\n";
const web = { build: ".", ports: ["80:4000"] };

function converted(compose: object, files: Readonly<Record<string, string>> = {}, stack = "dev") {
  const { sections, said } = imported({ Dockerfile, "compose.yaml": JSON.stringify(compose), ...files }, { stack });
  return { web: valueAt(sections, ["services", "web"]) as Record<string, unknown>, said };
}

it.each([
  ["dev", web, [80, 443], ""],
  ["dev", { ...web, networks: ["closed", "open"] }, [80, 443], ""],
  ["dev", { ...web, networks: ["closed"] }, undefined, ""],
  [
    "dev",
    { ...web, environment: { SMTP_HOST: "smtp.example.org", SMTP_PORT: "587" } },
    [80, 443],
    "{ subnet: 0.0.0.0/0, port: 587, reason:",
  ],
  [
    "dev",
    { ...web, environment: { SMTP_HOST: "192.0.2.25", SMTP_PORT: "587" } },
    [80, 443],
    "ADDRESS/32, port: 587 }; see docs/apps/mail.md",
  ],
  ["dev", { ...web, environment: { DB_HOST: "db", DB_PORT: "5432" } }, [80, 443], ""],
  ["dev", { image: "example/web" }, undefined, "web cannot connect to the internet"],
  ["prod-eu", web, undefined, "web cannot connect to the internet"],
])("in stack %s, %j can connect to the ports %j of the internet", (stack, keys, ports, remark) => {
  const app = converted({ services: { web: keys }, networks: { closed: { internal: true }, open: {} } }, {}, stack);
  expect((app.web["outbound"] as { port: number }[] | undefined)?.map(({ port }) => port)).toEqual(ports);
  expect(app.said).toContain(remark);
});

it.each([
  ["host=the_db user=shop", "host=the-db user=shop"],
  ["Server=the_db;User=the_db", "Server=the-db;User=the_db"],
  ["Data Source=the_db,1433", "Data Source=the-db,1433"],
])("the connection string %s gets the service's new name", (written, expected) => {
  const services = { web: { image: "example/web", environment: { STORE: written } }, the_db: { image: "postgres:18" } };
  expect(converted({ services }).web).toMatchObject({ env: { STORE: expected }, calls: ["the-db"] });
});

it.each(["localhost", "web.localhost"])("the alias %s names no service", (alias) => {
  const keys = { ...web, environment: { SITE: `http://${alias}:3000` }, networks: { default: { aliases: [alias] } } };
  const app = converted({ services: { web: keys } }, { "main.js": `fetch("http://${alias}:3000")` });
  expect(app.web["env"]).toEqual({ SITE: `http://${alias}:3000` });
});

it.each([
  ["curl -f http://localhost:4000/up", {}, "/up"],
  ["curl -f http://localhost/up", {}, { path: "/up", port: 80 }],
  ["curl -f http://localhost:9000/up", { ADMIN: ":9000" }, { path: "/up", port: 9000 }],
  ["wget -q $$SELF/up", { SELF: "http://web:4000" }, "/up"],
  [
    "curl -f localhost:4000/$${TOKEN}",
    { TOKEN: "sesame" },
    { command: ["sh", "-c", "curl -f localhost:4000/${TOKEN}"] },
  ],
  ["/bin/true", {}, undefined],
])("the health check %s with %j gives the probes %j", (test, environment, probes) => {
  expect(converted({ services: { web: { ...web, environment, healthcheck: { test } } } }).web["probes"]).toEqual(
    probes,
  );
});

it.each([
  [
    { web },
    { Dockerfile: `${Dockerfile}RUN echo 'me ALL=ALL' >> /etc/sudoers\nUSER 7` },
    "sudo does not work in a pod",
  ],
  [{ web: { ...web, ports: ["5000-5020:5000-5020/udp"] } }, {}, "only the first 20 ports"],
  [{ web: { ...web, volumes: ["./a.db:/srv/a.db"] } }, {}, "./a.db does not exist, so it is not mounted"],
])("%j with %j differs from Docker, and is told so", (services, files, remark) => {
  expect(converted({ services }, files).said).toContain(remark);
  expect(converted({ services: { web, db: { image: "postgres:18" } } }).said).not.toContain(remark);
});

const mounted = { ...web, volumes: [".:/srv"] };

it("a published image gets the code of its working directory, and can install its packages", () => {
  const keys = { image: "node:24", working_dir: "/srv", volumes: ["./code:/srv"], command: "sh -c 'npm i && node .'" };
  expect(converted({ services: { web: keys } }, { "code/index.js": "" }).web).toMatchObject({
    image: "web",
    outbound: [{ port: 80 }, { port: 443 }],
  });
});

it.each([
  ["mysql:5.7", ["--skip-name-resolve", "--ignore-db-dir=lost+found"]],
  ["mysql:5.5", ["--skip-name-resolve"]],
  ["mysql:8.4", ["--skip-name-resolve"]],
])("%s starts on a new disk with %j", (image, args) => {
  expect(converted({ services: { web: { image, command: "--skip-name-resolve" } } }).web["args"]).toEqual(args);
});

it.each([
  [{}, ["api"]],
  [{ UPSTREAM: "web:4000" }, undefined],
])("built code that depends on a service with %j starts after %j", (environment, after) => {
  const services = { web: { ...web, depends_on: ["api"] }, api: { image: "example/api", expose: [81], environment } };
  expect(converted({ services }).web["after"]).toEqual(after);
});

it("a dockerfile in lower case is read", () => {
  const { web: built } = converted(
    { services: { web: { build: "ui" } } },
    { "ui/dockerfile": "FROM scratch\nEXPOSE 81" },
  );
  expect(built["port"]).toBe(81);
});

it("a mounted directory of settings hides those of the image", () => {
  const services = { web: { image: "nginx:1.29", volumes: ["./sites:/etc/nginx/conf.d:ro"] } };
  expect(converted({ services }, { "sites/shop.conf": "server {}" }).web["writable"]).toContain("/etc/nginx/conf.d");
});

it("PostgreSQL gets a directory of the volume that PGDATA names", () => {
  const services = { web: { image: "postgres:17", environment: { PGDATA: "/pg" }, volumes: ["pg:/pg"] } };
  expect(converted({ services }).web["env"]).toEqual({ PGDATA: "/pg/pgdata" });
});

it("mounted sources in the working directory are code, however deep", () => {
  const services = { web: { ...web, volumes: ["./src:/srv/src"] } };
  const files = { Dockerfile: "FROM scratch\nWORKDIR /srv", "src/main/java/Main.java": "" };
  expect(converted({ services }, files).web).not.toHaveProperty("volumes");
});

it("Ruby keeps the /tmp of its image", () => {
  expect(converted({ services: { web } }, { Dockerfile: `${Dockerfile}ENV RUBY_VERSION=3.4` }).web["tmp"]).toBe(
    "image",
  );
});

it("code with a working directory stays visible, and its workers can read its env files", () => {
  const files = { ".env": "MODE=fast", ".env.local": "API_TOKEN=from-the-shop" };
  const app = converted({ services: { web: { ...mounted, working_dir: "/srv" } } }, files);
  expect(app.web).not.toHaveProperty("writable");
  expect(app.web).toHaveProperty(["secrets", "files", "/srv/.env.local"]);
  expect(app.web["pod"]).toEqual({ volumes: [{ name: "secrets-files", secret: { defaultMode: 0o444 } }] });
  expect(app.said).toContain("what the app writes to /srv is lost");
});

it("a debugger gets no load balancer", () => {
  const app = converted({ services: { web: { ...web, ports: ["80:4000", "9229:9229"] } } });
  expect(app.web["expose"]).toEqual({ port: 80, ownService: true });
  expect(app.said).toContain("port 9229 is only open inside the cluster");
});

it("a service's hostname is one of its names", () => {
  const services = { web: { ...web, environment: { PGHOST: "db" } }, store: { image: "postgres:18", hostname: "db" } };
  expect(converted({ services }).web["env"]).toEqual({ PGHOST: "store" });
});

it("a job creates the claim that it shares with a service that waits for it", () => {
  const migrate = { build: ".", volumes: [".:/srv", "static:/static"] };
  const waiting = { ...web, ...migrate, depends_on: { migrate: { condition: "service_completed_successfully" } } };
  expect(converted({ services: { web: waiting, migrate } }, { "upload/.keep": "" }).web["volumes"]).toEqual({
    static: { mountPath: "/static", persistentVolumeClaim: { claimName: "migrate-static" } },
  });
});

it("code does not wait for the web server in front of it", () => {
  const services = { web: { ...web, depends_on: ["site"] }, site: { image: "nginx:1.29" } };
  expect(converted({ services }).web).not.toHaveProperty("after");
});

it("an internal site leaves the published port as the main one", () => {
  const keys = {
    image: "nginx:1.29",
    ports: ["80:80"],
    expose: [8080],
    volumes: ["./a.conf:/etc/nginx/conf.d/a.conf"],
  };
  expect(converted({ services: { web: keys } }, { "a.conf": "listen 8080;" }).web["expose"]).toEqual({
    port: 80,
    ownService: true,
  });
});

it.each([
  [["HOST", "5432"]],
  [["sh", "-c", "nc -z HOST 5432"]],
  [["sh", "-c", "redis-server --replicaof HOST 5432; echo the_db"]],
  [["sh", "-c", "until pg_isready -h HOST -d the_db; do sleep 10; done"]],
  [["sh", "-c", 'psql --host "HOST" the_db']],
  [["sh", "-c", "x=`pg_isready -h HOST>/dev/null`"]],
  [["mysql", "-hHOST", "the_db"]],
])("the host of the command %j gets the service's new name", (words) => {
  const [command, args] = ["the_db", "the-db"].map((host) => words.map((word) => word.replace("HOST", host)));
  const services = { web: { image: "example/web", command }, the_db: { image: "postgres:18", ports: ["5432:5432"] } };
  expect(converted({ services }).web).toMatchObject({ args, calls: ["the-db"] });
});

it.each([
  [{ volumes: ["./settings.json:/srv/settings.json"] }, "the files of /srv/settings.json are read-only"],
  [{ build: { context: ".", dockerfile: "ops\\Dockerfile" } }, "ops/Dockerfile does not exist"],
  [{ environment: ["ddl.auto = update"] }, "ddl.auto is skipped, as a space follows it"],
])("%j is reported", (keys, remark) => {
  expect(converted({ services: { web: { ...web, ...keys } } }, { "settings.json": '{ "a": 1 }' }).said).toContain(
    remark,
  );
});

it.each([[["python", "-m", "echo_server", "8080"]], [["echo_server", "8080"]], [["sh", "-c", "./echo_server 8080"]]])(
  "the program of %j keeps the name of its service",
  (command) => {
    const { sections } = imported({
      "compose.yaml": JSON.stringify({ services: { echo_server: { image: "example/echo", command } } }),
    });
    expect(valueAt(sections, ["services", "echo-server", "args"])).toEqual(command);
  },
);

it.each([
  [{ KAFKA_LISTENERS: "A://0.0.0.0:1,B://web:29092" }, undefined, "web"],
  [{}, "serve --bind web:4000", "web"],
  [{}, "mongod --bind_ip localhost,web", "web"],
  [{ KAFKA_ADVERTISED_LISTENERS: "B://web:29092", KAFKA_LISTENERS: "B://:29092" }, undefined, "web"],
  [{ SELF: "http://localhost:4000", NAME: "web" }, undefined, undefined],
])("with %j and the command %s, the pod's hostname is %s", (environment, command, hostname) => {
  const app = converted({ services: { web: { image: "example/web", environment, command } } });
  expect(valueAt(app.web, ["pod", "hostname"])).toBe(hostname);
});

it("the sections of .NET are separated by underscores", () => {
  const app = converted({ services: { web: { ...web, environment: ["Logging:Level:Default=Debug"] } } });
  expect(app.web["env"]).toEqual({ Logging__Level__Default: "Debug" });
});

it("a volume at /tmp stays if services share it", () => {
  const keys = { ...web, volumes: ["socket:/tmp"] };
  expect(converted({ services: { web: keys } }).web).not.toHaveProperty("volumes");
  expect(
    converted({ services: { web: keys, proxy: { image: "nginx:1.29", volumes: keys.volumes } } }).web,
  ).toMatchObject({
    tmp: "image",
    volumes: { socket: { mountPath: "/tmp" } },
  });
});

it("the default name of a container is a hostname of its service", () => {
  const proxy = {
    image: "nginx:1.29",
    environment: { TO: "http://shop_web_1:4000" },
    volumes: ["./a.conf:/etc/a.conf"],
  };
  const { sections, said } = imported({
    Dockerfile,
    "a.conf": "server shop-api-1:3000;",
    "compose.yaml": JSON.stringify({
      name: "shop",
      services: { web: { image: "example/web" }, api: { image: "example/api" }, proxy },
    }),
  });
  expect(valueAt(sections, ["services", "proxy"])).toMatchObject({
    env: { TO: "http://web:4000" },
    calls: ["web", "api"],
  });
  expect(said).toContain("/etc/a.conf contains shop-api-1, whose name is api here");
  expect(said).not.toContain("its hostname is");
});

it.each([
  ["COPY backend/app /srv/app", "./app", undefined],
  ["COPY backend/app /srv/app", "../backend/app", undefined],
  ["COPY . /srv/other", "./app", ["COPY backend/app /srv/app"]],
])("with a context above the Compose file, %j and a mount of %s get the instructions %j", (copy, source, append) => {
  const services = { web: { build: "..", volumes: [`${source}:/srv/app`] } };
  const files = {
    Dockerfile: `FROM scratch\nWORKDIR /srv\n${copy}\n`,
    "backend/app/main.py": "",
    "backend/compose.yaml": JSON.stringify({ services }),
  };
  const { sections, said } = imported(files, { from: "backend" });
  expect(valueAt(sections, ["images", "builds", "web", "append"])).toEqual(append);
  expect(said).toContain("what the app writes to /srv/app is lost");
});

it("a worker with a health check is not restarted for a port that the check does not use", () => {
  const worker = { build: ".", command: "work", healthcheck: { test: "check" } };
  const files = { Dockerfile: `${Dockerfile}EXPOSE 8000\n` };
  expect(converted({ services: { web: worker } }, files).web).toMatchObject({
    probes: { command: ["sh", "-c", "check"] },
    container: { livenessProbe: null },
  });
  const [published, api] = [{ ...worker, ports: ["8000:8000"] }, { build: "." }];
  const containerOf = (services: object) => converted({ services }, files).web["container"];
  expect(containerOf({ web: published, api })).toEqual({ livenessProbe: null });
  expect(containerOf({ web: { ...published, healthcheck: { test: "check localhost" } }, api })).toBeUndefined();
});

it("a script that waits for a host gets its new name", () => {
  const services = { web: { ...web, command: "./wait-for.sh the_db serve" }, the_db: { image: "postgres:18" } };
  expect(converted({ services }).web["args"]).toEqual(["./wait-for.sh", "the-db", "serve"]);
});

it("nothing is said about names that still resolve, or about ports 80 and 443 together", () => {
  const services = {
    web: {
      build: ".",
      ports: ["80:80", "443:443"],
      networks: ["default", "back"],
      volumes: ["./a.conf:/etc/a.conf:ro"],
    },
    Api: { image: "example/api", expose: [81] },
    the_db: { image: "postgres:18", networks: ["back"] },
  };
  expect(converted({ services }, { "a.conf": "server Api:81;" }).said).not.toMatch(/Api|whose name is/);
});

it("a build whose context is missing is named", () => {
  expect(converted({ services: { web: { build: "api" } } }).said).toContain("api/Dockerfile does not exist");
});

it.each([
  [["80:80"], { port: 80, ownService: true }],
  [["80:80", "4317:4317"], { port: 80, ports: [4317] }],
])("with %j and a port for other services, the load balancer has %j", (ports, expose) => {
  expect(converted({ services: { web: { build: ".", ports, expose: [4317] } } }).web["expose"]).toEqual(expose);
});

it("a shell's nested $( is escaped, as Kubernetes would skip to the first closing bracket", () => {
  const command = ["sh", "-c", "serve -w $$((2 * $$(nproc))) $$HOME"];
  expect(converted({ services: { web: { ...web, command } } }).web["args"]).toEqual([
    "sh",
    "-c",
    "serve -w $$((2 * $$(nproc))) $HOME",
  ]);
});

it("a server that is set to its own name has it as its hostname", () => {
  const services = { web: { image: "example/web", environment: { MASTER_HOST: "web" } } };
  expect(converted({ services }).web["pod"]).toEqual({ hostname: "web" });
});

it.each([
  [{}, "80"],
  [{ PGADMIN_LISTEN_PORT: "5050" }, "5050"],
])("pgAdmin with %j listens at %s, also without privilege escalation", (environment, port) => {
  const services = { web: { image: "dpage/pgadmin4", ports: ["5050:80"], environment } };
  expect(converted({ services }).web["env"]).toEqual({ PGADMIN_LISTEN_PORT: port });
});
