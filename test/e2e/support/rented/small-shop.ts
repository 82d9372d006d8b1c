import { parse } from "yaml";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { file, storeKey } from "./internet.ts";
import { RentedServer } from "./servers.ts";
import { packageArchive } from "../../../support/package-archive.ts";
import { ensureRestic } from "../../../support/real-restic.ts";
import { guideBlock, ServerOwner } from "./server-owner.ts";
import { backupDifferences, stackDifferences } from "./differences.ts";
import { provideServerImages } from "./server-images.ts";

/** A code block of the guide, with the test's addresses: 203.0.113.11 is the first server, .12 the second, and so on. */
export function fromGuide(text: string): string {
  return guideBlock(text)
    .replaceAll(/203\.0\.113\.1(\d)/g, (_, number: string) => smallServer(Number(number)).address)
    .replaceAll("s3.example.com", "$&:9000");
}

/** A server that is sold with 4 GiB, of which its kernel keeps a part. */
export const smallServer = (number: number) => new RentedServer(number, 3820);

const compose = `services:
  web:
    build: app
    ports: ["8080:8080"]
    environment: &database
      DATABASE_URL: postgres://postgres:\${DB_PASSWORD}@db/postgres
      PAYMENT_KEY: \${PAYMENT_KEY}
    depends_on: [db]
  worker:
    build: app
    command: node worker.js
    environment: *database
    depends_on: [db]
  db:
    image: postgres:18
    environment:
      POSTGRES_PASSWORD: \${DB_PASSWORD}
    volumes: ["data:/var/lib/postgresql"]
volumes:
  data:
`;

const web = (release: string) => `const query = require("./query.js");
const pages = {
  "/": async () => "${release}",
  "/client": async ({ headers }) => headers["x-forwarded-for"],
  "/stream": (_, response) => new Promise(() => setInterval(() => response.write("."), 1000)),
  "/order": async () => (await query("INSERT INTO orders DEFAULT VALUES RETURNING id")).id,
  "/orders": async () => (await query("SELECT count(*) || ' ordered, ' || count(shipped) || ' shipped' AS text FROM orders")).text,
};
const server = require("http").createServer((request, response) =>
  (pages[request.url.split("?")[0]] ?? pages["/"])(request, response).then(
    (text) => response.end(String(text)),
    (error) => response.writeHead(500).end(error.message),
  ),
);
server.keepAliveTimeout = 120000;
server.listen(8080, () => console.log("the shop is open"));
process.on("SIGTERM", () => {
  server.close(() => process.exit());
  // A connection that is busy now would stay open until its keep-alive timeout.
  setInterval(() => server.closeIdleConnections(), 500);
});
`;

const files = {
  "compose.yaml": compose,
  ".env": "DB_PASSWORD=password-of-the-test-shop\nPAYMENT_KEY=key-of-no-bank\n",
  ".gitignore": ".env\nnode_modules\n",
  "app/Dockerfile": `FROM node:24-slim
WORKDIR /app
COPY vendor node_modules
COPY *.js ./
USER 1000
EXPOSE 8080
CMD ["node", "web.js"]
`,
  "app/web.js": web("first"),
  "app/query.js": `const pool = new (require("pg").Pool)({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 3000, query_timeout: 10000 });
pool.on("error", (error) => console.error(error.message));
module.exports = async (text) => (await pool.query(text)).rows?.[0];
`,
  "app/worker.js": `const query = require("./query.js");
const work = "CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, shipped timestamp); UPDATE orders SET shipped = now() WHERE shipped IS NULL";
setInterval(() => query(work).catch((error) => console.error(error.message)), 1000);
process.on("SIGTERM", () => process.exit());
`,
};

/** A Compose app with a web service, a worker and PostgreSQL, whose owner follows the guide to rented servers. */
export class SmallShop extends ServerOwner {
  constructor(name = "shop", parent?: string) {
    super({}, name, parent);
    // No daemon answers there, so quorum starts its own on the router.
    this.env = { DOCKER_HOST: `unix://${this.directory}/no.sock` };
  }

  /** Writes the app, installs quorum, and gets the images that `Internet` serves. @param archive another package than this checkout's */
  async create(archive?: string): Promise<void> {
    await Promise.all([this.install(archive), provideServerImages(), ensureRestic(console.log)]);
  }

  /** The part of `create` that needs no image. */
  async install(archive?: string): Promise<void> {
    this.writeApp();
    await this.shell(`npm install --prefix ../driver pg@8.23.1 && mv ../driver/node_modules app/vendor
git init --quiet && npm install -D ${shellQuote(archive ?? (await packageArchive()))}`);
  }

  writeApp(): void {
    this.write(files);
  }

  async adaptStack(): Promise<void> {
    this.edit(stackDifferences());
    await this.commit();
  }

  /** Adds the keys of one of the guide's examples to the stack file. */
  addKeys(text: string): void {
    const leaves = (value: unknown, path: string[]): [string, unknown][] =>
      typeof value === "object" && value !== null
        ? Object.entries(value).flatMap(([key, inner]) => leaves(inner, [...path, key]))
        : [[path.join("/").replace("quorum:", ""), value]];
    this.edit(Object.fromEntries(leaves(parse(fromGuide(text)), [])));
  }

  /** Configures backups and a receiver as the guide says, apart from the given keys. */
  async addBackups(differences: Readonly<Record<string, unknown>> = {}): Promise<void> {
    this.addKeys("quorum:backup");
    this.edit({
      ...backupDifferences(),
      "monitoring/alertmanager/unattended": undefined,
      policy: undefined,
      ...differences,
    });
    await this.setSecrets("prod", 4);
  }

  async addDeadMansSwitch(): Promise<void> {
    this.addKeys("deadMansSwitch:");
    await this.shown(`echo http://hooks.example.com/heartbeat | ${fromGuide("deadMansSwitch.url")}`);
  }

  /** @param count of the guide's commands: the first three set the backup's secrets, and the fourth that of the receiver */
  async setSecrets(stack = "prod", count = 3): Promise<void> {
    const values = ["password-of-the-test-backups", storeKey, storeKey, "http://hooks.example.com/slack"];
    const lines = fromGuide("secret set").split("\n", count).join("\n").replaceAll("prod", stack);
    await this.shown(lines.replaceAll(/^/gm, () => `echo ${values.shift() ?? ""} | `));
  }

  /** Sets the secrets that `init` has written once more, after Pulumi has got the stack. */
  async moveSecretsToPulumi(): Promise<void> {
    for (const [key, value] of Object.entries(parse(this.read(".quorum/secrets.prod.yaml")) as Record<string, string>))
      await this.typed(`echo ${value} | npx quorum secret set ${key} --stack prod`);
  }

  async commit(): Promise<void> {
    await this.shell("git add --all && git commit --quiet --allow-empty --message 'Change the shop'");
  }

  /** Changes one line of the app: the text of its first page. */
  async release(text: string): Promise<void> {
    this.write({ "app/web.js": web(text) });
    await this.commit();
  }

  /** A clone with nothing but the committed files. */
  async clone(): Promise<SmallShop> {
    const clone = new SmallShop();
    await clone.shell(`git clone --quiet ${this.directory} . && npm ci`);
    return clone;
  }

  /** The same with this checkout's packages, which saves their installation. */
  async quickClone(): Promise<SmallShop> {
    const clone = new SmallShop();
    await clone.shell(`git clone --quiet ${this.directory} . && cp -al ${this.directory}/node_modules .`);
    return clone;
  }

  override typed(lines: string): Promise<string> {
    return super.typed(`export SSL_CERT_FILE=${file("site.crt")}\n${lines}`);
  }

  /** Ends its Docker daemon, and deletes it. */
  async discard(): Promise<void> {
    const { code, stderr } = await this.tryShell("npx quorum local reset");
    if (code !== 0) console.error(`the Docker daemon of ${this.directory} may still run: ${stderr}`);
    this.remove();
  }
}
