import { hash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { specOf } from "../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { listOf, mapOf, valueAt } from "../../src/plan/util/index.ts";
import { installedRoot } from "../support/commands/modules.ts";
import { runCommand } from "../support/commands/run-command.ts";
import { cloneVariables, projectText, stackText } from "../support/installed-copy.ts";
import { isReady, processOf } from "../support/running-cluster/kubelet.ts";
import { RunningCluster } from "../support/running-cluster/running-cluster.ts";
import { Store } from "../support/running-cluster/store.ts";
import { serveProgram } from "../support/served-programs.ts";
import type { Response } from "../support/stored-cluster.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";
import { mistyped } from "./app.ts";
import { dataOf, podsOf } from "./objects.ts";
import { observedKinds, type Result, type RunOptions, type World } from "./world.ts";

type Files = Readonly<Record<string, string>>;

const sections = {
  edition: 4,
  platform: "shared",
  controlPlane: { mode: "existing", context: "fake" },
  monitoring: { prometheus: { enabled: false } },
};
const imageOf = (version: string): string => `127.0.0.1:1/app:${version}@sha256:${hash("sha256", version)}`;

/** The world of the running test, in its own process. Git is simulated too, to save its processes. */
export class FakeWorld implements World {
  readonly images: readonly [string, string] = [imageOf("1"), imageOf("2")];
  readonly port: number = 8412;
  readonly cluster: RunningCluster;
  readonly #root = temporaryWorkspace({ "Pulumi.yaml": projectText(installedRoot) }).root;
  #commits: readonly Files[] = [];
  #head = 0;
  #written: Files = {};
  #poisoned: readonly unknown[] = [];

  private constructor(cluster: RunningCluster) {
    this.cluster = cluster;
    cluster.crashes = ({ env }, pod) =>
      Boolean(env["CRASH"]) || env["API_KEY"] === mistyped || this.#poisoned.includes(dataOf(pod));
  }

  static async start(): Promise<FakeWorld> {
    const world = new FakeWorld(await RunningCluster.start());
    await serveProgram("git", "--stdin", (args) => world.#git(args));
    return world;
  }

  /** @returns a function that gives the present state to a world */
  save(): (world: FakeWorld) => void {
    const [store, now] = [new Store(this.cluster.store), Date.now()];
    const state = [this.#commits, this.#head, this.#poisoned] as const;
    return (world) => {
      world.cluster.store = new Store(store);
      [world.#commits, world.#head, world.#poisoned] = state;
      vi.setSystemTime(now);
    };
  }

  commit(app: Readonly<Record<string, object>>, files: Files): Promise<void> {
    this.#commits = [...this.#commits, { ...files, "Pulumi.qa.yaml": stackText({ ...sections, ...app }) }];
    return this.checkOut(0);
  }

  checkOut(commitsBack: number): Promise<void> {
    this.#head = this.#commits.length - 1 - commitsBack;
    return Promise.resolve();
  }

  async run(line: string, { input, interruptsAt }: RunOptions = {}): Promise<Result> {
    const [cwd, files, interruption] = [this.#root, this.#commits[this.#head] ?? {}, new AbortController()];
    for (const [name, text] of Object.entries(files))
      if (this.#written[name] !== text) writeFileSync(join(cwd, name), text);
    this.#written = files;
    this.cluster.onWrite = () => interruptsAt?.(this.#objects()) === true && interruption.abort();
    const options = { root: installedRoot, cwd, env: cloneVariables(cwd), input, signal: interruption.signal };
    const { code, stdout, stderr } = await runCommand([...line.split(" "), "--stack", "qa"], options);
    return { code, text: stdout + stderr };
  }

  settle(): Promise<void> {
    return Promise.resolve(this.cluster.settle());
  }

  objects(): Promise<KubeObject[]> {
    return Promise.resolve(this.#objects());
  }

  #objects(): KubeObject[] {
    return [...this.cluster.store.objects.values()].filter(
      ({ kind, metadata: { namespace, name } }) =>
        observedKinds.includes(kind) && (namespace === "apps" || name.startsWith("quorum-release-")),
    );
  }

  visit(): ReturnType<World["visit"]> {
    const { store } = this.cluster;
    const ports = store
      .list("NetworkPolicy")
      .filter((policy) => valueAt(policy, ["spec", "podSelector", "matchLabels", "app"]) === "web")
      .flatMap((policy) => listOf(specOf(policy)["ingress"]))
      .filter((rule) => JSON.stringify(rule).includes("0.0.0.0/0"))
      .flatMap((rule) => listOf(mapOf(rule)["ports"]).map((port) => String(mapOf(port)["port"])));
    const [process] = podsOf(this.#objects(), "web").filter(isReady).map(processOf);
    const { PORT = "", STATUS = "200", V, API_KEY } = process?.env ?? {};
    const page = { status: Number(STATUS), text: `v=${V} key=${API_KEY} file=${process?.files["/app/file"] ?? ""}\n` };
    return Promise.resolve(store.get("Service", "apps", "web") && ports.includes(PORT) ? page : undefined);
  }

  poison(service: string): Promise<void> {
    this.#poisoned = [...this.#poisoned, ...podsOf(this.#objects(), service).filter(isReady).map(dataOf)];
    return this.settle();
  }

  /** The history has no branches, and a commit's hash begins with its position. */
  #git([verb, , older = "", newer = ""]: readonly string[]): Response {
    const commit = String(this.#head).padStart(3, "0").padEnd(40, "c");
    if (verb === "describe") return { code: 0, text: commit };
    if (verb === "log") return { code: 0, text: `${commit} ${commit} ${1_700_000_000 + this.#head}` };
    return { code: verb === "merge-base" && older <= newer ? 0 : 1, text: "" };
  }
}
