import { hash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { vi } from "vitest";
import { specOf } from "../../src/engine/kubernetes/live-fields.ts";
import { outdatedRunsAnnotation, restoredAnnotation } from "../../src/engine/kubernetes/migrations.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { listOf, mapOf, valueAt } from "../../src/plan/util/index.ts";
import { installedRoot } from "../support/commands/modules.ts";
import { runCommand } from "../support/commands/run-command.ts";
import { type ApiAnswer, type ApiRequest, isWrite } from "../support/fake-api/requests.ts";
import { cloneVariables, projectText, stackText } from "../support/installed-copy.ts";
import { callApi } from "../support/running-cluster/api-server.ts";
import { updatedBy } from "../support/running-cluster/field-managers.ts";
import { isReady, processOf } from "../support/running-cluster/kubelet.ts";
import { RunningCluster } from "../support/running-cluster/running-cluster.ts";
import { Store } from "../support/running-cluster/store.ts";
import { serveProgram } from "../support/served-programs.ts";
import type { Response } from "../support/stored-cluster.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";
import { mistyped } from "./app.ts";
import { databaseClaim, dataOf, migrationsIn, podsOf } from "./objects.ts";
import { observedKinds, type Result, type RunOptions, type World } from "./world.ts";

type Files = Readonly<Record<string, string>>;

const sections = {
  edition: 4,
  platform: "shared",
  controlPlane: { mode: "existing", context: "fake" },
  monitoring: { prometheus: { enabled: false } },
};
/** What `kubectl proxy` answers without a connection. */
export const lostConnection: ApiAnswer = {
  code: 500,
  body: "dial tcp 192.0.2.1:6443: i/o timeout",
  headers: { "audit-id": undefined },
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
  #beforeLastRun: Store | undefined;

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
    const state = [this.#commits, this.#head, this.#poisoned, this.#beforeLastRun] as const;
    return (world) => {
      world.cluster.store = new Store(store);
      [world.#commits, world.#head, world.#poisoned, world.#beforeLastRun] = state;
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

  async run(line: string, given: RunOptions & Partial<Pick<RunningCluster, "intercept">> = {}): Promise<Result> {
    const { input, interruptsAt, dropsAt, overtakenAfter, intercept } = given;
    const [cwd, files, interruption] = [this.#root, this.#commits[this.#head] ?? {}, new AbortController()];
    for (const [name, text] of Object.entries(files))
      if (this.#written[name] !== text) writeFileSync(join(cwd, name), text);
    this.#written = files;
    let returnsAt: number | undefined;
    this.cluster.onWrite = () => {
      if (interruptsAt?.(this.#objects()) === true) interruption.abort();
      if (dropsAt?.(this.#objects()) === true) returnsAt ??= Date.now() + 90_000;
    };
    const overtaking = this.#overtake(overtakenAfter);
    if (line !== "status") this.#beforeLastRun = new Store(overtaking.present);
    this.cluster.intercept = (request) => {
      overtaking.before(request);
      return Date.now() < (returnsAt ?? 0) ? lostConnection : intercept?.(request);
    };
    const options = { root: installedRoot, cwd, env: cloneVariables(cwd), input, signal: interruption.signal };
    const { code, stdout, stderr } = await runCommand([...line.split(" "), "--stack", "qa"], options);
    this.cluster.store = overtaking.present;
    return { code, text: stdout + stderr };
  }

  /** Shows a command the cluster as it was before the previous one, for this many requests, and until it has listed the releases, which is its start. */
  #overtake(requests: number | undefined): { present: Store; before: (request: ApiRequest) => void } {
    const present = this.cluster.store;
    if (requests !== undefined) this.cluster.store = new Store(this.#beforeLastRun ?? present);
    let [left, hasStarted] = [requests ?? 0, false];
    const before = (request: ApiRequest) => {
      if (this.cluster.store === present) return;
      // `secret set` stores its value without the Lease, which a run that has not touched the store does not notice.
      const [seen, now] = [this.cluster.store, present].map((store) =>
        store.get("Secret", "apps", "quorum-secrets-qa"),
      );
      // Before the first release, it would end without meeting that run, which would then have come after it.
      const isDeployed = this.cluster.store.get("Deployment", "apps", "web") !== undefined;
      const isOfStore = request.name === "quorum-secrets-qa" && isDeepStrictEqual(seen, now) && isDeployed;
      if ((left-- <= 0 && hasStarted) || (isWrite(request) && !isOfStore)) this.cluster.store = present;
      else if (isWrite(request)) callApi(present, request);
      hasStarted ||= request.verb === "list" && request.resource === "configmaps";
    };
    return { present, before };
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

  edit(service: string, field: string): void {
    const { store } = this.cluster;
    const live = store.get("Deployment", "apps", service) as KubeObject;
    const edited = structuredClone(live);
    const env = listOf(valueAt(edited, ["spec", "template", "spec", "containers", "0", "env"])) as unknown[];
    if (field === "replicas") Reflect.set(specOf(edited), field, Number(specOf(live).replicas) + 1);
    else env.push({ name: field, value: "1" });
    Reflect.set(edited.metadata, "generation", Number(live.metadata["generation"]) + 1);
    store.put(updatedBy("kubectl-edit", edited, live));
  }

  /** The commands that restore are too slow for this world, and leave the same marks in the journey "data". */
  replaceData(how: "restore" | "lose"): void {
    const { store } = this.cluster;
    const claim = store.get("PersistentVolumeClaim", "apps", databaseClaim) as KubeObject;
    const runs = migrationsIn(this.#objects()).map(({ metadata }) => metadata["uid"]);
    const annotations = { [restoredAnnotation]: new Date().toISOString(), [outdatedRunsAnnotation]: runs.join() };
    if (how === "lose") store.remove(claim);
    else store.put(updatedBy("quorum-restore", { ...claim, metadata: { ...claim.metadata, annotations } }, claim));
    for (const pod of podsOf(this.#objects(), "db")) store.remove(pod);
  }

  /** The history has no branches, and a commit's hash begins with its position. */
  #git([verb, , older = "", newer = ""]: readonly string[]): Response {
    const commit = String(this.#head).padStart(3, "0").padEnd(40, "c");
    if (verb === "describe") return { code: 0, text: commit };
    if (verb === "log") return { code: 0, text: `${commit} ${commit} ${1_700_000_000 + this.#head}` };
    return { code: verb === "merge-base" && older <= newer ? 0 : 1, text: "" };
  }
}
