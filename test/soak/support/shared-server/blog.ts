import { SmallShop } from "../../../e2e/support/rented/small-shop.ts";

const server = (text: string) => `const server = require("http").createServer((_, response) => response.end("${text}"));
server.keepAliveTimeout = 120000;
server.listen(8080, () => console.log("the blog is open"));
process.on("SIGTERM", () => server.close(() => process.exit()));
`;

/** A second app, in a repository of its own. */
export class Blog extends SmallShop {
  constructor() {
    super("blog");
  }

  /** Writes the app. It gets the shop's packages, which saves their installation. */
  async createBeside(shop: SmallShop): Promise<void> {
    this.write({
      "compose.yaml": 'services:\n  web:\n    build: app\n    ports: ["8080:8080"]\n',
      ".gitignore": "node_modules\n",
      "package.json": JSON.stringify({ ...JSON.parse(shop.read("package.json")), name: "blog" }),
      "app/Dockerfile": 'FROM node:24-slim\nCOPY web.js /\nUSER 1000\nEXPOSE 8080\nCMD ["node", "/web.js"]\n',
      "app/web.js": server("blog"),
    });
    await this.shell(`git init --quiet && cp -al ${shop.directory}/node_modules .`);
  }

  override async release(text: string): Promise<void> {
    this.write({ "app/web.js": server(text) });
    await this.commit();
  }
}
