import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterAccess } from "../../components/control-plane/control-plane.ts";
import { checkedVariable, runnerOf } from "../config/runner.ts";
import type { Metadata } from "../plan/cluster/index.ts";
import { parseJson } from "../plan/util/index.ts";
import { packageRoot, projectRoot } from "../system/paths.ts";
import type { StackContext } from "./context.ts";
import type { DeployOptions } from "./deploy-types.ts";
import { knownCluster, knownValue } from "./known-value.ts";
import { secretKeys } from "./load-config.ts";
import type { RunFindings } from "./run-findings.ts";
import { type Rebuilds, setRebuilds } from "../config/rebuilds.ts";
import { type DeclaredObject, skippedMigrations } from "./skipped-migrations.ts";
import { outlineOf } from "./arguments/outline.ts";
import { argumentsVariable, type ProgramOutline } from "../config/program-report.ts";
import type { ProgramRecord } from "../config/program-record.ts";

/** Pulumi's language host kills a program 5 s after it has interrupted it. */
const lingerMilliseconds = 4000;

/** Whether Pulumi's engine runs the program, also as an inline program of the Automation API, for which `hasEngine` is false. */
export const isPulumiEngine = (): boolean =>
  runnerOf(pulumi.runtime.allConfig()) !== "direct" && pulumi.runtime.getEngine() !== undefined;

/** The first line that the supervisor reads, and the second too if the first has `precedesHosts`. */
export interface SupervisorRequest extends ProgramOutline {
  /** `checks`: a command of quorum does everything else around this run. */
  readonly mode: "preview" | "checks" | "up";
  /** With decrypted secrets, so that the supervisor needs no passphrase. */
  readonly config: {
    readonly organization: string;
    readonly project: string;
    readonly stack: string;
    readonly values: Readonly<Record<string, string>>;
    readonly secretKeys: readonly string[];
  };
  /** The content of the kubeconfig of the stack's own hosts; undefined in a preview of new ones. */
  readonly kubeconfig: string | undefined;
  /** The `config` of `deploy()`, which the values already have. */
  readonly record: ProgramRecord | undefined;
  /** Whether it asks only for the checks that need no cluster, as the host steps have yet to run. @default false */
  readonly precedesHosts?: boolean;
}

/** A later line that the supervisor reads. If its input ends before `declared` or `failed`, Pulumi's engine has failed or was cancelled. */
export interface ProgramMessage {
  /** The references of the stack's builds. */
  readonly images?: readonly string[];
  /** The name of a Job that Pulumi now gets, and waits for. */
  readonly job?: string;
  /** `KIND/NAME` of all objects, once Pulumi has written them. It deletes the others when the program has ended. */
  readonly declared?: readonly string[];
  /** With `declared`: the names of the migrations that Pulumi has left out, as with `--target`. */
  readonly skipped?: readonly string[];
  /** The run has failed, and the program waits for the rollback. */
  readonly failed?: true;
}

/** A line that the supervisor writes. */
export interface SupervisorMessage {
  readonly log?: string;
  /** The checks have passed. */
  readonly passed?: RunFindings;
  /** Sent with `passed`, before the program declares its images. */
  readonly rebuilds?: Rebuilds | undefined;
  /** A rollout has failed, although the provider still waits for it. */
  readonly stop?: true;
  readonly error?: string;
}

/**
 * Gives Pulumi's own commands the checks and the end of quorum's deployment. These need the program's objects before Pulumi gets any, so a
 * child process renders the stack file once more; it never runs the user's code.
 */
export class Supervisor {
  readonly #child: ChildProcessWithoutNullStreams;
  #onPassed: (findings: RunFindings) => void = () => undefined;
  readonly #ended: Promise<void>;
  readonly #objects: DeclaredObject[] = [];
  readonly #mode: SupervisorRequest["mode"];
  #hasPassed = false;
  /** Whether Pulumi's engine has ended the run, and shows only what the program prints. */
  #isLeaving = false;

  /** @returns undefined with the direct engine and with mocks, and if a command of quorum has run the checks */
  static start(): Supervisor | undefined {
    const checked = process.env[checkedVariable];
    const isPreview = pulumi.runtime.isDryRun();
    if (!isPulumiEngine() || process.env[argumentsVariable] !== undefined) return undefined;
    if (checked === undefined) return new Supervisor(isPreview ? "preview" : "up");
    return checked === "policy" ? new Supervisor("checks") : undefined;
  }

  private constructor(mode: SupervisorRequest["mode"]) {
    this.#mode = mode;
    const launcher = join(packageRoot, "src/cli/launch.js");
    // With these variables, the SDK of the child process would connect to Pulumi's engine too.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^PULUMI_(NODEJS_|CONFIG$|CONFIG_SECRET_KEYS$)/.test(name),
    );
    this.#child = spawn(process.execPath, [launcher, "supervise"], {
      cwd: projectRoot,
      env: Object.fromEntries(inherited),
      // After a failed resource, the engine interrupts and kills the program's process group, which would end the rollback.
      detached: true,
      windowsHide: true,
    });
    this.#child.stdin.on("error", () => undefined);
    this.#ended = this.#listen();
    this.#ended.catch(() => undefined);
    // An inline program shares its process with others.
    if (mode === "up" && pulumi.runtime.hasEngine()) process.on("SIGINT", this.#leave).on("beforeExit", this.#leave);
  }

  async #listen(): Promise<void> {
    let [stderr, failure] = ["", ""];
    this.#child.stderr.on("data", (text: Buffer) => (stderr += text.toString()));
    const closed = new Promise((resolve) => this.#child.on("close", resolve).on("error", resolve));
    for await (const line of createInterface({ input: this.#child.stdout })) {
      const {
        log,
        passed,
        rebuilds,
        stop,
        error = failure,
      } = parseJson(line, "the output of quorum supervise") as SupervisorMessage;
      const [, warning] = /^(?:warning: |(?=advisory: ))(.*)/s.exec(log ?? "") ?? [];
      if (log !== undefined && this.#isLeaving) console.error(log);
      else if (log !== undefined) void (warning === undefined ? pulumi.log.info(log) : pulumi.log.warn(warning));
      if (passed !== undefined) {
        setRebuilds(rebuilds);
        this.#onPassed(passed);
      }
      if (stop === true) this.#stop();
      failure = error;
    }
    const code = await closed;
    if (!this.#isLeaving) process.off("SIGINT", this.#leave).off("beforeExit", this.#leave);
    if (code === 0) return;
    const message = failure || `quorum supervise failed: ${stderr.trim()}`;
    // Once the program has returned, Pulumi prints an error's stack trace in place of its message.
    throw Object.assign(new pulumi.RunError(message), { stack: message });
  }

  /** Pulumi runs a host step as soon as it is declared. @throws RunError with what is refused without a cluster */
  async checkBeforeHosts(options: DeployOptions, record?: ProgramRecord): Promise<void> {
    if (this.#mode === "up") await this.#ask(options, { kubeconfig: undefined, record, precedesHosts: true });
  }

  #ask(
    options: DeployOptions,
    request: Pick<SupervisorRequest, "kubeconfig" | "record" | "precedesHosts">,
  ): Promise<RunFindings> {
    const values = pulumi.runtime.allConfig();
    const names = { organization: pulumi.getOrganization(), project: pulumi.getProject(), stack: pulumi.getStack() };
    const config = { ...names, values, secretKeys: secretKeys() };
    this.#send({ mode: this.#mode, config, ...request, ...outlineOf(options) });
    return new Promise((resolve, reject) => {
      this.#onPassed = resolve;
      this.#ended.then(() => reject(new pulumi.RunError("quorum supervise has ended without a result")), reject);
    });
  }

  /** @throws RunError with what `npx quorum up` would refuse */
  async check(access: ClusterAccess, options: DeployOptions, record?: ProgramRecord): Promise<RunFindings> {
    const kubeconfig = access.context === undefined ? (await knownCluster(access))?.kubeconfig : undefined;
    const findings = await this.#ask(options, { kubeconfig, record });
    // If the program ends before its objects are written, the end of its input tells the supervisor.
    this.#keepAlive(false);
    this.#hasPassed = true;
    return findings;
  }

  /** Notes each object. */
  readonly transform: pulumi.ResourceTransformation = ({ type, props, resource }) => {
    const { kind, metadata } = props as { readonly kind?: string; readonly metadata?: pulumi.Input<Metadata> };
    if (!type.startsWith("kubernetes:") || kind === undefined || metadata === undefined) return undefined;
    this.#objects.push({ kind, metadata, resource });
    return undefined;
  };

  /** Ends the deployment once Pulumi has written the objects that are declared by now. The program fails if that end does. */
  finish(context: StackContext): void {
    const skipped = skippedMigrations(this.#objects, context.config.jobs);
    if (this.#mode !== "up") return;
    const done = pulumi.runtime.rpcKeepAlive();
    // Pulumi reports a failed resource itself, and an unhandled rejection as the program's error.
    void this.#reportWritten(context, skipped)
      .then(
        () => this.#ended,
        () => this.abort(),
      )
      .finally(() => setImmediate(done));
  }

  async #reportWritten({ config, images }: StackContext, skipped: Promise<string[]>): Promise<void> {
    for (const { kind, metadata } of this.#objects)
      if (kind === "Job") pulumi.output(metadata).apply(({ name }) => this.#send({ job: name }));
    const references = Object.keys(config.images.builds).map(images.of);
    this.#send({ images: (await knownValue(pulumi.all(references))) ?? [] });
    const written = this.#objects.map(async ({ kind, metadata, resource }) => {
      if (pulumi.CustomResource.isInstance(resource)) await knownValue(resource.id);
      return `${kind}/${(await knownValue(pulumi.output(metadata)))?.name ?? ""}`;
    });
    this.#send({ declared: await Promise.all(written), skipped: await skipped });
    this.#keepAlive(true);
  }

  /** Tells the supervisor that the run has failed, and waits until it has recorded that. */
  async abort(): Promise<void> {
    const isRunning = this.#hasPassed && this.#child.exitCode === null;
    if (isRunning) this.#send({ failed: true });
    this.#keepAlive(true);
    this.#child.stdin.end();
    await this.#ended.catch(async (error: unknown) => {
      if (isRunning) await pulumi.log.warn((error as Error).message);
    });
  }

  /**
   * Withholds all further resources from Pulumi. The rollback ends the provider's wait, after which Pulumi would deploy what depends on the
   * failed workload. An inline program would never end, so there the provider must give up first.
   */
  #stop(): void {
    if (!pulumi.runtime.hasEngine()) return;
    Object.assign(pulumi.runtime.getMonitor() ?? {}, { registerResource: () => undefined });
    this.#send({ failed: true });
    this.#keepAlive(true);
    // This unhandled rejection fails the program. Otherwise Pulumi would delete the resources that were withheld.
    void this.#ended.then(() => Promise.reject(new pulumi.RunError("a rollout was stuck; run pulumi up again")));
  }

  /** Waits for the supervisor for as long as Pulumi allows it, after Ctrl-C or a failed resource. */
  readonly #leave = (): void => {
    if (this.#isLeaving) return;
    this.#isLeaving = true;
    this.#child.stdin.end();
    const exit = (line: string) => process.stderr.write(line, () => process.exit(130));
    const later = `quorum ends this release in the background; for the result, run npx quorum status --stack ${pulumi.getStack()}\n`;
    setTimeout(() => exit(later), lingerMilliseconds);
    this.#ended.then(
      () => exit(""),
      (error: Error) => exit(`${error.message}\n`),
    );
  };

  #send(message: SupervisorRequest | ProgramMessage): void {
    this.#child.stdin.write(`${JSON.stringify(message)}\n`);
  }

  #keepAlive(isNeeded: boolean): void {
    const { stdin, stdout, stderr } = this.#child;
    for (const handle of [this.#child, ...([stdin, stdout, stderr] as Socket[])]) handle[isNeeded ? "ref" : "unref"]();
  }
}
