import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterAccess } from "../../components/control-plane/control-plane.ts";
import { change } from "../../components/platform/managed-labels.ts";
import { checkedVariable, runnerOf } from "../config/runner.ts";
import type { Metadata } from "../plan/cluster/index.ts";
import { isMapping, mapValues, parseJson } from "../plan/util/index.ts";
import { packageRoot, projectRoot } from "../system/paths.ts";
import type { StackContext } from "./context.ts";
import type { DeployOptions } from "./deploy-types.ts";
import { knownCluster, knownValue } from "./known-value.ts";
import { secretKeys } from "./load-config.ts";

/** An annotation whose new value makes Pulumi apply an object again, although its state shows no change. */
export const reappliedAnnotation = "quorum.dev/reapplied";

/** Whether Pulumi's engine runs the program, also as an inline program of the Automation API, for which `hasEngine` is false. */
export const isPulumiEngine = (): boolean =>
  runnerOf(pulumi.runtime.allConfig()) !== "direct" && pulumi.runtime.getEngine() !== undefined;

/** The first line that the supervisor reads. */
export interface SupervisorRequest {
  /** `checks`: a command of quorum does everything else around this run. */
  readonly mode: "preview" | "checks" | "up";
  /** With decrypted secrets, so that the supervisor needs no passphrase. */
  readonly config: {
    readonly project: string;
    readonly stack: string;
    readonly values: Readonly<Record<string, string>>;
    readonly secretKeys: readonly string[];
  };
  /** The content of the kubeconfig of the stack's own hosts; undefined in a preview of new ones. */
  readonly kubeconfig: string | undefined;
  /** The variables that the program passes to `deploy()`, with null for each output. */
  readonly variables: object;
  /** Whether the program creates further objects in `extend`. */
  readonly isPartial: boolean;
}

/** A later line that the supervisor reads. If its input ends before `declared`, the run has failed. */
export interface ProgramMessage {
  /** The references of the stack's builds. */
  readonly images?: readonly string[];
  /** `KIND/NAME` of all objects, once Pulumi has written them. It deletes the others when the program has ended. */
  readonly declared?: readonly string[];
}

/** A line that the supervisor writes. */
export interface SupervisorMessage {
  readonly log?: string;
  /** The checks have passed. It has the values of `reappliedAnnotation`, by `KIND/NAME`. */
  readonly passed?: Readonly<Record<string, string>>;
  readonly error?: string;
}

/**
 * Gives Pulumi's own commands the checks and the end of quorum's deployment. These need the program's objects before Pulumi gets any, so a
 * child process renders the stack file once more; it never runs the user's code.
 */
export class Supervisor {
  readonly #child: ChildProcessWithoutNullStreams;
  #onPassed: (reapplied: Readonly<Record<string, string>>) => void = () => undefined;
  readonly #ended: Promise<void>;
  readonly #objects: {
    readonly kind: string;
    readonly metadata: pulumi.Input<Metadata>;
    readonly resource: pulumi.Resource;
  }[] = [];
  readonly #mode: SupervisorRequest["mode"];
  /** Undefined until the checks have passed. */
  #reapplied: Readonly<Record<string, string>> | undefined;

  /** @returns undefined with the direct engine and with mocks, and if a command of quorum has run the checks */
  static start(): Supervisor | undefined {
    const checked = process.env[checkedVariable];
    const isPreview = pulumi.runtime.isDryRun();
    if (!isPulumiEngine()) return undefined;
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
    });
    this.#child.stdin.on("error", () => undefined);
    this.#ended = this.#listen();
    this.#ended.catch(() => undefined);
  }

  async #listen(): Promise<void> {
    let [stderr, failure] = ["", ""];
    this.#child.stderr.on("data", (text: Buffer) => (stderr += text.toString()));
    const closed = new Promise((resolve) => this.#child.on("close", resolve).on("error", resolve));
    for await (const line of createInterface({ input: this.#child.stdout })) {
      const { log, passed, error = failure } = parseJson(line, "the output of quorum supervise") as SupervisorMessage;
      const [, warning] = /^(?:warning: |(?=advisory: ))(.*)/s.exec(log ?? "") ?? [];
      if (log !== undefined) void (warning === undefined ? pulumi.log.info(log) : pulumi.log.warn(warning));
      if (passed !== undefined) this.#onPassed(passed);
      failure = error;
    }
    if ((await closed) === 0) return;
    const message = failure || `quorum supervise failed: ${stderr.trim()}`;
    // Once the program has returned, Pulumi prints an error's stack trace in place of its message.
    throw Object.assign(new pulumi.RunError(message), { stack: message });
  }

  /** @throws RunError with what `npx quorum up` would refuse */
  async check(access: ClusterAccess, { extend, ...variables }: DeployOptions): Promise<void> {
    const values = pulumi.runtime.allConfig();
    const request: SupervisorRequest = {
      mode: this.#mode,
      config: { project: pulumi.getProject(), stack: pulumi.getStack(), values, secretKeys: secretKeys() },
      kubeconfig: access.context === undefined ? (await knownCluster(access))?.kubeconfig : undefined,
      variables: withoutOutputs(variables) as object,
      isPartial: extend !== undefined,
    };
    this.#send(request);
    this.#reapplied = await new Promise((resolve, reject) => {
      this.#onPassed = resolve;
      this.#ended.then(() => reject(new pulumi.RunError("quorum supervise has ended without a result")), reject);
    });
    // If the program ends before its objects are written, the end of its input tells the supervisor.
    this.#keepAlive(false);
  }

  /** Notes each object, and annotates those that Pulumi must apply again. */
  readonly transform: pulumi.ResourceTransformation = ({ type, props, opts, resource }) => {
    const { kind, metadata } = props as { readonly kind?: string; readonly metadata?: pulumi.Input<Metadata> };
    if (!type.startsWith("kubernetes:") || kind === undefined || metadata === undefined) return undefined;
    this.#objects.push({ kind, metadata, resource });
    if (!Object.keys(this.#reapplied ?? {}).some((key) => key.startsWith(`${kind}/`))) return undefined;
    const annotated = change(metadata, (known) => {
      const value = this.#reapplied?.[`${kind}/${known.name}`];
      return value === undefined
        ? known
        : { ...known, annotations: { ...known.annotations, [reappliedAnnotation]: value } };
    });
    return { props: { ...props, metadata: annotated }, opts };
  };

  /** Ends the deployment once Pulumi has written the objects that are declared by now. The program fails if that end does. */
  finish(context: StackContext): void {
    if (this.#mode !== "up") return;
    const done = pulumi.runtime.rpcKeepAlive();
    // Pulumi reports a failed resource itself, and an unhandled rejection as the program's error.
    void this.#reportWritten(context)
      .then(
        () => this.#ended,
        () => this.abort(),
      )
      .finally(() => setImmediate(done));
  }

  async #reportWritten({ config, images }: StackContext): Promise<void> {
    const references = Object.keys(config.images.builds).map(images.of);
    this.#send({ images: (await knownValue(pulumi.all(references))) ?? [] });
    const written = this.#objects.map(async ({ kind, metadata, resource }) => {
      if (pulumi.CustomResource.isInstance(resource)) await knownValue(resource.id);
      return `${kind}/${(await knownValue(pulumi.output(metadata)))?.name ?? ""}`;
    });
    this.#send({ declared: await Promise.all(written) });
    this.#keepAlive(true);
  }

  /** Tells the supervisor that the run has failed, and waits until it has recorded that. */
  async abort(): Promise<void> {
    const isRunning = this.#reapplied !== undefined && this.#child.exitCode === null;
    this.#keepAlive(true);
    this.#child.stdin.end();
    await this.#ended.catch(async (error: unknown) => {
      if (isRunning) await pulumi.log.warn((error as Error).message);
    });
  }

  #send(message: SupervisorRequest | ProgramMessage): void {
    this.#child.stdin.write(`${JSON.stringify(message)}\n`);
  }

  #keepAlive(isNeeded: boolean): void {
    const { stdin, stdout, stderr } = this.#child;
    for (const handle of [this.#child, ...([stdin, stdout, stderr] as Socket[])]) handle[isNeeded ? "ref" : "unref"]();
  }
}

function withoutOutputs(value: unknown): unknown {
  if (pulumi.Output.isInstance(value) || value instanceof Promise) return null;
  return isMapping(value) ? mapValues(value, withoutOutputs) : value;
}
