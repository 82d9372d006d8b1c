import { existsSync } from "node:fs";
import { join } from "node:path";
import { RealCli } from "../../../e2e/support/real-engine/real-cli.ts";
import { ensureDir } from "../../../../src/system/paths.ts";
import { Shop } from "../journey/shop.ts";

const server = `const server = require("http").createServer((_, response) => response.end("blog"));
server.keepAliveTimeout = 120000;
server.listen(8080, () => console.log("the blog is open"));
process.on("SIGTERM", () => server.close(() => process.exit()));
`;

/** A second app, in a repository of its own, whose state is in a Pulumi backend. */
export class Blog extends Shop {
  readonly cli: RealCli = new RealCli();
  readonly #state = join(this.directory, "../state");

  constructor() {
    super("author", "blog");
    Object.assign(this.env, this.cli.env, { PULUMI_BACKEND_URL: `file://${this.#state}` });
  }

  /** Writes the app. It shares the shop's packages, which saves their installation. */
  async createBeside(shop: Shop): Promise<void> {
    ensureDir(this.#state);
    this.write({
      "compose.yaml": 'services:\n  web:\n    build: app\n    ports: ["8080:8080"]\n',
      ".gitignore": "node_modules\n",
      "package.json": JSON.stringify({ ...JSON.parse(shop.read("package.json")), name: "blog" }),
      "app/Dockerfile": 'FROM node:24-slim\nCOPY web.js /\nUSER 1000\nEXPOSE 8080\nCMD ["node", "/web.js"]\n',
      "app/web.js": server,
    });
    if (!existsSync(join(this.directory, ".git")))
      await this.shell(`git init --quiet && ln --symbolic ${shop.directory}/node_modules .`);
  }
}
