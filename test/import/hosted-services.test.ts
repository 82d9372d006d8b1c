import { expect, it } from "vitest";
import { valueAt } from "../../src/plan/util/index.ts";
import { imported } from "./imported.ts";

const Dockerfile = "FROM scratch\nWORKDIR /srv\nCOPY main /srv\n";

function converted(keys: object, files: Readonly<Record<string, string>> = {}, others = {}, stack = "dev") {
  const services = { web: { build: ".", ports: ["80:4000"], ...keys }, ...others };
  const app = imported({ Dockerfile, main: "", "compose.yaml": JSON.stringify({ services }), ...files }, { stack });
  const outbound = valueAt(app.sections, ["services", "web", "outbound"]) as { port: number }[] | undefined;
  return { ...app, written: JSON.stringify(app.sections), ports: outbound?.slice(2).map(({ port }) => port) };
}

const word = "Example1".repeat(4);

it.each([
  ["STORE", `Server=db.example.org;User=shop;Password=${word}`],
  ["STORE", `jdbc:postgresql://db.example.org/shop?user=shop&password=${word}`],
  ["STORE", `AccountName=shop;AccountKey=${word}`],
  ["STORE", `postgres://shop:${word}@db.example.org/shop`],
  ["SENTRY_DSN", `https://${word.toLowerCase()}@example.org/1`],
  ["ALERT_WEBHOOK_URL", `https://example.org/services/${word.toLowerCase()}`],
  ["SMS_AUTH", word.toLowerCase()],
  ["AWS_SECRET_ACCESS_KEY", `/${word}`],
])("%s=%s of .env is in the secrets file, not in the stack file", (name, value) => {
  const files = { ".env": `${name}='${value}'\n` };
  for (const [keys, key] of [
    [{ env_file: ".env" }, `services.web.secrets.env.${name}`],
    [{ environment: { [name]: `\${${name}}` } }, `services.web.secrets.env.${name}`],
    [{ command: `serve --with \${${name}}` }, `services.web.secrets.env.${name}`],
    [{ build: { context: ".", args: [name] } }, `images.builds.web.args.${name}`],
  ] as const) {
    const { written, secrets, said } = converted(keys, files);
    expect(secrets).toEqual({ [key]: value });
    expect((written + said).toLowerCase()).not.toContain(word.toLowerCase());
  }
});

it.each([
  ["PRIVATE_KEY", "/run/keys/Shop1.pem"],
  ["CLUSTER_ID", word],
])("%s: %s in the Compose file is a setting", (name, value) => {
  const { sections } = converted({ environment: { [name]: value } });
  expect(valueAt(sections, ["services", "web", "env"])).toEqual({ [name]: value });
});

it.each(["MAPS_API_KEY", "CHAT_BOT_TOKEN", "EMAIL_PASSWORD", "PGPASSWORD", "SPRING_DATASOURCE_PASSWORD"])(
  "%s keeps its value, as no service of the stack would accept a new one",
  (name) => {
    expect(converted({ environment: { [name]: "hunter22" } }).secrets).toEqual({
      [`services.web.secrets.env.${name}`]: "hunter22",
    });
  },
);

it("a hosted database keeps its password, also if a cache has the same env file", () => {
  const cache = { image: "redis:8", env_file: ".env" };
  const files = { ".env": "POSTGRES_HOST=db.example.org\nPOSTGRES_PASSWORD=hunter22\nOLD_URL=mysql://old/shop" };
  const { secrets, written, said } = converted({ env_file: ".env" }, files, { cache });
  expect(secrets["services.web.secrets.env.POSTGRES_PASSWORD"]).toBe("hunter22");
  expect(written).not.toContain("generated");
  expect(said).toContain("OLD_URL has a host that is no service");
});

it.each([
  ["URL=postgresql://shop:hunter22@db.example.org:6543/shop", [6543]],
  ["URL=https://search.example.org:6333", [6333]],
  ["BROKERS=a.example.org:9092,b.example.org:9093", [9092, 9093]],
  ["STORE=Server=tcp:db.example.org,1433;User=shop", [1433]],
  ["REDIS_HOST=cache.example.org\nREDIS_PORT=16379", [16379]],
  ["PGHOST=203.0.113.5\nPGPORT=5433", [5433]],
  ["HOST=0.0.0.0\nPORT=4000\nSITE=https://example.org/a.b:81\nAPI=http://127.0.0.1:82\nAT=12:30", []],
])("with %s no further port is open, and a comment suggests %j", (text, expected) => {
  const { ports, said } = converted({ env_file: ".env" }, { ".env": text });
  expect(ports).toEqual([]);
  expect([...said.matchAll(/add to outbound: \{ subnet: \S+ port: (\w+)/g)].map(([, port]) => Number(port))).toEqual(
    expected,
  );
  expect(said).not.toMatch(/example\.org|203\.0/);
});

it.each([
  ["DB_HOST", "db.example.org", "DB_HOST has a server outside the stack"],
  ["URL", "amqps://mq.example.org", "URL has a server outside the stack"],
  ["URL", "postgres://db:5432/shop", "URL has a host that is no service of the stack"],
  ["URL", "redis://localhost:6379", "URL has the address of the machine that runs Compose"],
  ["URL", "http://host.docker.internal:11434", "URL has the address of the machine that runs Compose"],
])("%s=%s stays, with a comment", (name, value, comment) => {
  const { services, said } = converted({ environment: { [name]: value } }, {}, { cache: { image: "redis:8" } });
  expect(services["web"]?.["env"]).toEqual({ [name]: value });
  expect(said).toContain(comment);
});

it("a key that .dockerignore keeps out of the image comes by its mount", () => {
  const key = "-----BEGIN PRIVATE KEY-----\n";
  const files = {
    Dockerfile: "FROM scratch\nWORKDIR /srv\nCOPY . .\n",
    "keys/a.pem": key,
    ".dockerignore": "keys/*\n",
  };
  const keys = { volumes: ["./keys:/srv/keys:ro"] };
  expect(converted(keys, files).secrets).toEqual({ 'services.web.secrets.files["/srv/keys/a.pem"]': key });
  expect(converted(keys, { ...files, ".dockerignore": "" }).secrets).toEqual({});
});

it.each([
  ["API_KEY=hunter22", "", true],
  ["API_KEY=hunter22", ".env", false],
])("a copied .env with %s, ignoring %j, is named as in the image: %s", (text, rules, isNamed) => {
  const { said } = imported({ Dockerfile: "FROM scratch\nCOPY . .\n", ".env": text, ".dockerignore": rules });
  expect(said.includes("its Dockerfile copies .env into the image")).toBe(isNamed);
  expect(said).toContain(".env is not read");
});

it("a missing directory of certificates is named", () => {
  expect(converted({ volumes: ["./ssl:/etc/nginx/ssl:ro"] }).said).toContain("./ssl has no files");
});

it("an empty directory that another service fills is shared with its reader", () => {
  const renewal = { image: "example/renewal", volumes: ["./ssl:/certificates"] };
  const { sections } = converted({ volumes: ["./ssl:/etc/nginx/ssl:ro"] }, {}, { renewal });
  expect(JSON.stringify(valueAt(sections, ["services", "web", "volumes"]))).toContain('"mountPath":"/etc/nginx/ssl"');
  expect(JSON.stringify(valueAt(sections, ["services", "renewal", "volumes"]))).toContain('"claimName":"web-ssl"');
});

it.each([
  ["dist", "./dist:/srv/dist", "dist/server/main.js"],
  ["*\n!src/**/*.css", "./src:/srv/src", "src/site/main.css"],
])("with the .dockerignore %j, %s gets no volume over its code", (rules, mount, file) => {
  const files = { Dockerfile: "FROM scratch\nWORKDIR /srv\nCOPY . .\n", ".dockerignore": rules, [file]: "a" };
  expect(valueAt(converted({ volumes: [mount] }, files).sections, ["services", "web", "volumes"])).toBeUndefined();
});

it("a heap in .env sets the memory limit, also next to a password", () => {
  const files = {
    ".env":
      "JAVA_OPTS=-Xmx6g -XX:G1MixedGCCountTarget=8\nWEBHOOK_URL=https://example.org/\nMORE=-Xmx8g ?password=hunter22",
  };
  expect(valueAt(converted({ env_file: ".env" }, files).sections, ["services", "web"])).toMatchObject({
    resources: { limits: { memory: "12Gi" } },
  });
});

it("a connection string of the shell stays out of the stack file, and its database keeps that password", () => {
  const db = { image: "postgres:18", environment: { POSTGRES_PASSWORD: "hunter22" } };
  const services = { web: { image: "example/web", environment: { STORE: "${STORE}", DB_PASSWORD: "hunter22" } }, db };
  const shell = { STORE: "Host=db;Password=hunter22;Key=hunter23" };
  const { sections, secrets } = imported({ "compose.yaml": JSON.stringify({ services }) }, { shell });
  expect(JSON.stringify(sections)).not.toContain("hunter2");
  expect(secrets["services.db.secrets.env.POSTGRES_PASSWORD"]).toBe("hunter22");
});
