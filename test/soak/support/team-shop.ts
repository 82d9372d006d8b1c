import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse, parseDocument, stringify } from "yaml";
import { dockerHost } from "../../../src/local/tools.ts";
import { kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { type KubernetesProvider, RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { noMonitoring } from "./small-sections.ts";

/** A way to deploy. */
export interface Way {
  readonly name: string;
  /** The stack's name. It starts with `prod`, so that its policy is mandatory by default. */
  readonly stack: string;
  /** The first of three ports: the app, the dashboards and the backups' server. */
  readonly port: number;
  /** Pulumi's Kubernetes provider; undefined without a login to a backend, which selects the direct engine. */
  readonly provider?: KubernetesProvider;
  /** Whether Pulumi's own commands deploy and remove the stack. */
  readonly isPlain?: boolean;
}

/** A commit. */
export interface Change {
  /** Values of the stack file by their dotted keys, without `quorum:`; undefined removes a key. */
  readonly set?: Readonly<Record<string, unknown>>;
  /** The version in the app's source. */
  readonly version?: string;
}

export interface Outcome {
  readonly code: number;
  /** Standard output and standard error. */
  readonly output: string;
}

/** `/` has the version and a variable. `/route` has the status of a request to itself that is never answered, which the mesh's route ends. */
export const appSource = (version: string): string => `require("http").createServer(async ({ url }, response) => {
  if (url === "/route") response.end(String((await fetch(process.env.HANGING_URL)).status));
  else if (url !== "/hang") response.end(\`${version} \${process.env.MODE}\`);
}).listen(8080);
process.on("SIGTERM", () => process.exit());
`;

const resources = { cpuMillis: 5 };

/** A small server outside the mesh. */
export const busybox = {
  image: "busybox",
  command: ["sh", "-c", "trap exit TERM; busybox httpd -f -p 8080 & wait"],
  port: 8080,
  protocol: "http",
  replicas: 1,
  scrape: false,
  mesh: false,
  resources,
};

export const volume = { mountPath: "/data", storageGiB: 1, backup: false };
export const backedUp = { ...volume, backup: "files" };
export const backupPassword = "correct horse battery staple";

function sectionsOf({ stack, port }: Way, repository: string): Record<string, unknown> {
  const { "current-context": context } = parse(readFileSync(kubeconfig, "utf8")) as { "current-context": string };
  return {
    edition: 4,
    controlPlane: { mode: "existing", context },
    platform: "shared",
    namespaces: { apps: stack, monitoring: `${stack}-monitoring` },
    images: { registry: "localhost:5000", mirror: "localhost:5000", builds: { shop: { context: "app" } } },
    services: {
      web: {
        ...{ image: "shop", port: 8080, replicas: 1, scrape: false, resources, expose: { port } },
        env: { MODE: "first", HANGING_URL: `http://web:${port}/hang` },
        calls: ["web"],
        route: { timeoutMillis: 1000 },
      },
      files: { ...busybox, volumes: { data: backedUp } },
      db: { ...busybox, kind: "StatefulSet", volumes: { data: volume } },
      cache: { ...busybox, kind: "StatefulSet" },
    },
    jobs: { tick: { schedule: "0 0 1 1 *", call: "web/" } },
    mesh: { mode: "existing", proxy: resources },
    storage: { provisioner: "existing", className: "local-path", retain: false },
    backup: { repository, password: backupPassword },
    monitoring: {
      ...noMonitoring,
      prometheus: { retentionDays: 1, storageGiB: 1, memoryMiB: 256, cpuMillis: 10 },
      dashboards: { enabled: true, expose: { port: port + 1 } },
    },
    policy: { enforcement: "advisory" },
    delivery: { source: { repository: "https://git.example.com/shop/deploy.git" } },
  };
}

/** An app's repository that is used only through new clones, as by a team or in CI: no step finds a file that an earlier one did not push. */
export class TeamShop {
  readonly way: Way;
  readonly #origin = new UserRepository("shop");
  readonly #cli = new RealCli();
  readonly #installed: UserRepository;
  #backups: ResticServer | undefined;
  #clone: UserRepository | undefined;

  /** @param installed a project after `npm install` and `quorum init` */
  constructor(way: Way, installed: UserRepository) {
    this.way = way;
    this.#installed = installed;
  }

  /** Creates the repository, with the stack's file and its cluster record. */
  async create(): Promise<void> {
    const { stack, port, provider } = this.way;
    await this.#cli.start(provider);
    this.#backups = await startResticServer(port + 2);
    const [home, state] = ["home", "state"].map((name) => join(dirname(this.#origin.directory), name));
    mkdirSync(state ?? "");
    this.#origin.env = {
      ...this.#cli.env,
      DOCKER_HOST: await dockerHost(),
      PULUMI_HOME: home,
      PULUMI_BACKEND_URL: provider === undefined ? undefined : `file://${state}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
      PULUMI_CONFIG_PASSPHRASE_FILE: undefined,
    };
    await this.#origin.shell("git init --quiet --bare");
    const first = await this.clone();
    const sections = Object.entries(sectionsOf(this.way, this.#backups.repository));
    const config = Object.fromEntries(sections.map(([name, value]) => [`quorum:${name}`, value]));
    for (const name of ["Pulumi.yaml", "quorum.cjs", "package.json", "package-lock.json", ".gitignore"])
      first.write({ [name]: this.#installed.read(name) });
    first.write({
      "app/Dockerfile": `FROM node:24-slim\nWORKDIR /app\nCOPY . .\nUSER 1000\nCMD ["node", "server.cjs"]\n`,
      "app/server.cjs": appSource("v1"),
      [`Pulumi.${stack}.yaml`]: stringify({ config }, { aliasDuplicateObjects: false }),
    });
    await first.shell(`npx --no quorum inspect --stack ${stack}`);
    if (this.way.isPlain === true) await first.shell(`pulumi stack init ${stack}`);
    await push(first);
  }

  /** A new clone with a commit of the change. Its kubeconfig has a new path, and the previous clone is deleted with its own. */
  async clone({ set = {}, version }: Change = {}): Promise<UserRepository> {
    this.#clone?.remove();
    const clone = (this.#clone = new UserRepository("shop"));
    clone.env = { ...this.#origin.env, KUBECONFIG: join(dirname(clone.directory), "kubeconfig") };
    copyFileSync(kubeconfig, clone.env["KUBECONFIG"] ?? "");
    // Hard links, as behind a symbolic link the package would have the same real path in every clone.
    await clone.shell(`git clone --quiet ${this.#origin.directory} .
      cp --archive --link ${this.#installed.directory}/node_modules .`);
    const file = `Pulumi.${this.way.stack}.yaml`;
    for (const [key, value] of Object.entries(set)) {
      const document = parseDocument(clone.read(file));
      const path = ["config", ...`quorum:${key}`.split(".")];
      if (value !== undefined) document.setIn(path, value);
      else if (document.hasIn(path)) document.deleteIn(path);
      clone.write({ [file]: document.toString() });
    }
    if (version !== undefined) clone.write({ "app/server.cjs": appSource(version) });
    if (version !== undefined || Object.keys(set).length > 0) await commit(clone);
    return clone;
  }

  /** Pushes a change without deploying it. */
  async push(change: Change): Promise<void> {
    await push(await this.clone(change));
  }

  /** Runs a command for the stack in a new clone. If it succeeds, the change is pushed, with what the command has written. */
  async try(command: string, change: Change = {}): Promise<Outcome> {
    const clone = await this.clone(change);
    const { code, stdout, stderr } = await clone.tryShell(`${command} --stack ${this.way.stack}`);
    if (code === 0) await push(clone);
    return { code, output: stdout + stderr };
  }

  /** Like `try`. @returns the output @throws if it fails */
  async run(command: string, change: Change = {}): Promise<string> {
    const { code, output } = await this.try(command, change);
    if (code !== 0) throw new Error(`${command} ended with ${code}\n${output}`);
    return output;
  }

  /** The command that deploys. Without its preview, Pulumi's engine has no check of its own. */
  get up(): string {
    return this.way.isPlain === true ? "pulumi up --yes --skip-preview" : "npx --no quorum up";
  }

  /** Runs kubectl in the namespace of the apps. */
  kubectl(...args: string[]): Promise<string> {
    return kubectl(["--namespace", this.way.stack, ...args]);
  }

  /** The digest of the app's image in the cluster. */
  async runningDigest(): Promise<string | undefined> {
    return (await this.kubectl("get", "deployment/web", "--output=jsonpath={..image}")).split("@")[1];
  }

  /** Also removes what a failed story has left in the cluster. */
  async remove(): Promise<void> {
    const { stack } = this.way;
    const selector = ["--selector", `quorum.dev/stack=${stack}`];
    await kubectl(["delete", "namespaces,clusterrolebindings,clusterroles,priorityclasses", ...selector]);
    const records = await kubectl(["get", "configmaps,leases", "--namespace", "quorum-system", "--output", "name"]);
    for (const name of records.split("\n").filter((line) => line.includes(stack)))
      await kubectl(["delete", name, "--namespace", "quorum-system"]);
    this.#backups?.stop();
    this.#cli.stop();
    this.#clone?.remove();
    this.#origin.remove();
  }
}

const commit = (clone: UserRepository) =>
  clone.shell("git add --all && { git diff --cached --quiet || git commit --quiet --message change; }");

async function push(clone: UserRepository): Promise<void> {
  await commit(clone);
  await clone.shell("git push --quiet origin HEAD");
}
