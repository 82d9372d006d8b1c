import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, vi } from "vitest";
import { parse, parseDocument, stringify } from "yaml";
import { hasEnded, statusOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { readinessOf } from "../../../src/engine/kubernetes/readiness.ts";
import { readyContainers, selects } from "../../../src/engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { mapOf, mapValues, valueAt } from "../../../src/plan/util/index.ts";
import { repeatDuring } from "../../../src/system/concurrency.ts";
import { eventually, kubeconfig, kubectl, tryKubectl } from "../../e2e/support/quorum.ts";
import type { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { podsOf } from "../../model/objects.ts";
import { observedKinds, poisonScript, type Result, type RunOptions, type World } from "../../model/world.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { removeRemains } from "./remove-remains.ts";

export interface RealSettings {
  /** With `plain`, Pulumi's own command stands for `up`; quorum's other commands use the Pulumi CLI. */
  readonly engine: "direct" | "cli" | "plain";
  readonly port: number;
  readonly images: World["images"];
  /** A project after `npm install` and `quorum init`. */
  readonly installed: UserRepository;
  readonly cli: RealCli;
  /** The progress deadline of each Deployment. @default 60 */
  readonly progressSeconds?: number;
  /** Further sections of the stack file. @default none */
  readonly sections?: object;
}

/** The provider gives up on a workload after this program's timeout, in place of ten minutes. */
const program = `const customTimeouts = { create: "120s", update: "120s" };
module.exports = () => {
  require("@pulumi/pulumi").runtime.registerStackTransformation(({ type, props, opts }) =>
    type.startsWith("kubernetes:apps/") ? { props, opts: { ...opts, customTimeouts } } : undefined);
  return require("quorum/stack").deploy();
};
`;
const secretPath = ["config", "quorum:services", "web", "secrets", "env", "API_KEY", "secure"];

/** `expect.poll` does not work in tests that run side by side. */
const untilEmpty = (read: () => Promise<unknown[]>): Promise<void> =>
  vi.waitFor(async () => expect(await read()).toEqual([]), { timeout: 240_000, interval: 3000 });

/** Two references of one image in the local registry. */
export async function busyboxImages(): Promise<World["images"]> {
  await ensureImages(["busybox"], console.log);
  const found = await new Repository("localhost:5000", "library/busybox").manifest("1.37.0");
  const image = (tag: string) => `localhost:5000/library/busybox:${tag}@${found?.descriptor.digest}`;
  return [image("1.37.0"), image("1.37")];
}

/** A stack with its own repository and namespace on the local cluster. Visitors send requests during each command. */
export class RealWorld implements World {
  readonly images: World["images"];
  readonly port: number;
  readonly stack: string;
  readonly repository: UserRepository = new UserRepository("shop");
  readonly #settings: RealSettings;
  /** With a Pulumi backend, the stack file has the secret. Every checkout gets its latest value, as from the cluster's store. */
  #ciphertext: unknown = "unset";
  /** Whether `web` has had a volume, with which its old pod stops first. */
  #isRecreated = false;

  constructor(settings: RealSettings) {
    this.#settings = settings;
    this.images = settings.images;
    this.port = settings.port;
    this.stack = `${settings.engine}-${settings.port}`;
  }

  get #file(): string {
    return `Pulumi.${this.stack}.yaml`;
  }

  async create(): Promise<void> {
    const { engine, installed, cli, sections } = this.#settings;
    const { repository, stack } = this;
    await removeRemains(stack);
    const home = join(dirname(repository.directory), "pulumi");
    mkdirSync(home);
    const backend = engine === "direct" ? undefined : `file://${home}`;
    repository.env = {
      ...cli.env,
      KUBECONFIG: kubeconfig,
      PULUMI_HOME: home,
      PULUMI_BACKEND_URL: backend,
      NODE_COMPILE_CACHE: join(installed.directory, "../compiled"),
    };
    for (const name of ["Pulumi.yaml", "package.json", ".gitignore"])
      repository.write({ [name]: installed.read(name) });
    const { "current-context": context } = parse(readFileSync(kubeconfig, "utf8")) as Record<string, string>;
    const config = {
      "quorum:edition": 4,
      "quorum:platform": "shared",
      "quorum:controlPlane": { mode: "existing", context },
      "quorum:namespaces": { apps: stack, monitoring: `${stack}-monitoring` },
      "quorum:storage": { provisioner: "existing", className: "local-path", retain: false },
      "quorum:monitoring": { prometheus: { enabled: false } },
      ...sections,
    };
    repository.write({ "quorum.cjs": program, [this.#file]: stringify({ config }) });
    await repository.shell(`git init --quiet --initial-branch=main
      ln --symbolic ${installed.directory}/node_modules . && echo node_modules >>.gitignore
      node_modules/.bin/quorum inspect --stack ${stack}
      ${backend === undefined ? "" : `pulumi stack init ${stack}`}`);
  }

  async commit(app: Readonly<Record<string, object>>, files: Readonly<Record<string, string>>): Promise<void> {
    const services = mapValues(mapOf(app["services"]), (service) => ({
      ...mapOf(service),
      ...{ resources: { cpuMillis: 15, memoryMiB: 32 }, gracePeriodSeconds: 10 },
      // Stacks that deploy side by side leave little CPU time to their pods.
      ...("probes" in mapOf(service) && { probes: { path: mapOf(service)["probes"], timeoutSeconds: 10 } }),
      ...(mapOf(service)["kind"] === undefined && { progressSeconds: this.#settings.progressSeconds ?? 60 }),
    }));
    this.#isRecreated ||= valueAt(services, ["web", "volumes"]) !== undefined;
    this.repository.write(files);
    this.#writeStack({ ...app, services });
    await this.repository.shell("git add --all && git commit --quiet --allow-empty --message change");
  }

  async checkOut(commitsBack: number): Promise<void> {
    await this.repository.shell(`git checkout --quiet --force main${commitsBack === 0 ? "" : `~${commitsBack}`}`);
    this.#writeStack({});
  }

  #writeStack(sections: Readonly<Record<string, object>>): void {
    const document = parseDocument(this.repository.read(this.#file));
    for (const [name, value] of Object.entries(sections))
      document.setIn(["config", `quorum:${name}`], document.createNode(value, { aliasDuplicateObjects: false }));
    document.setIn(secretPath, this.#ciphertext);
    this.repository.write({ [this.#file]: document.toString() });
  }

  /** @throws if the site has answered before the command, but not each request during it */
  async run(line: string, options: RunOptions = {}): Promise<Result> {
    const mustAnswer = !this.#isRecreated && (await this.#request()) !== undefined;
    const [began, answers] = [performance.now(), {} as Record<string, number>];
    const visit = async () => {
      const status = (await this.#request())?.status ?? "none";
      answers[status] = (answers[status] ?? 0) + 1;
    };
    const result = await repeatDuring(() => this.#execute(line, options), visit, 500);
    const seconds = Math.round((performance.now() - began) / 1000);
    const summary = `${this.stack}: ${line} (${seconds} s, answers: ${JSON.stringify(answers)})\n${result.text}`;
    if (line !== "status") console.log(summary);
    if (mustAnswer) expect(answers, summary).not.toHaveProperty("none");
    this.#ciphertext = valueAt(parse(this.repository.read(this.#file)), secretPath);
    return result;
  }

  async #execute(line: string, { input, interruptsAt }: RunOptions): Promise<Result> {
    const isPlain = line === "up" && this.#settings.engine === "plain";
    const command = isPlain ? "pulumi up --yes --skip-preview" : `node_modules/.bin/quorum ${line}`;
    const interruption = new AbortController();
    const options = { input: input ?? "", signal: interruption.signal, killSignal: "SIGINT" } as const;
    const watch = async () => {
      if (interruptsAt?.(await this.objects()) === true) interruption.abort();
    };
    const start = () => this.repository.tryShell(`exec ${command} --stack ${this.stack}`, options);
    const { code, stdout, stderr } = await repeatDuring(start, watch, 1000);
    return { code, text: stdout + stderr };
  }

  async settle(): Promise<void> {
    const crashes = (pod: KubeObject) =>
      readyContainers(pod).length === 0 &&
      statusOf(pod).containerStatuses?.some(({ restartCount }) => restartCount > 0);
    const unsettled = async () => {
      const objects = await this.#list("deployments,statefulsets,jobs,pods");
      const pods = objects.filter((object) => object.kind === "Pod" && !hasEnded(object));
      const isSettled = (object: KubeObject) => {
        const { ready, failed } = readinessOf(object);
        if (object.metadata.deletionTimestamp !== undefined) return false;
        return ready || failed === true || pods.some((pod) => selects(object, pod) && crashes(pod));
      };
      return objects.filter((object) => !isSettled(object)).map(({ metadata }) => metadata.name);
    };
    // The supervisor of a plain `pulumi up` may still be rolling back.
    await untilEmpty(() => this.#records("leases"));
    await untilEmpty(unsettled);
  }

  async objects(): Promise<KubeObject[]> {
    const [own, records] = await Promise.all([this.#list(observedKinds.join()), this.#records("configmaps")]);
    return [...own, ...records.filter(({ metadata }) => metadata.name.startsWith("quorum-release-"))];
  }

  async #list(kinds: string, namespace: string = this.stack): Promise<KubeObject[]> {
    const answer = await kubectl(["get", kinds, "--namespace", namespace, "--output=json"]);
    return (JSON.parse(answer) as { items: KubeObject[] }).items;
  }

  async #records(kind: string): Promise<KubeObject[]> {
    return (await this.#list(kind, "quorum-system")).filter(({ metadata }) => metadata.name.includes(this.stack));
  }

  /** The local load balancer needs a moment for a new Service or pod. */
  async visit(): ReturnType<World["visit"]> {
    return eventually("an answer", 10, () => this.#request()).catch(() => undefined);
  }

  #request(): ReturnType<World["visit"]> {
    return fetch(`http://localhost:${this.port}`, { signal: AbortSignal.timeout(10_000) })
      .then(async (response) => ({ status: response.status, text: await response.text() }))
      .catch(() => undefined);
  }

  async poison(service: string): Promise<void> {
    const running = async () => podsOf(await this.#list("pods"), service).filter((pod) => readyContainers(pod)[0]);
    // The command may end with its container.
    for (const { metadata } of await running())
      await tryKubectl(["exec", metadata.name, "--namespace", this.stack, "--", "sh", "-c", poisonScript]);
    await untilEmpty(running);
  }

  async remove(): Promise<void> {
    this.repository.remove();
    await removeRemains(this.stack);
  }
}
