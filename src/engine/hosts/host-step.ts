import { createHash } from "node:crypto";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { Workspace } from "../../system/files.ts";
import { timed } from "../../system/phases.ts";
import { lastLines } from "../../system/process.ts";
import type { Outcome } from "../runtime/monitor.ts";
import { readStampsScript, runStepScript, stepMarkers, type StepScript, voidHash } from "./host-script.ts";
import { type Registration, unknown, hasUnknown } from "../runtime/registration.ts";
import { type HostAddress, HostUnreachable, type Ssh } from "./ssh.ts";
import { reportTask, verboseOnly } from "../../system/progress.ts";
import { kubeconfigStep } from "../../plan/control-plane/steps/index.ts";
import { count } from "../../plan/util/index.ts";

export interface HostStepSettings {
  readonly workspace: Workspace;
  readonly ssh: Ssh;
  /** Only `up` runs anything. `preview` continues if a host is unreachable; the outputs of its steps are then unknown. */
  readonly purpose: "up" | "preview" | "down";
  readonly log: (line: string) => void;
}

export interface HostStepResult {
  readonly name: string;
  readonly host: string;
  /** `new`: never ran on the host. `changed`: ran with another script or input, or was invalidated. In a preview, what `up` would do. */
  readonly action: "same" | "new" | "changed";
}

/** A host's record of a step. */
interface Stamp {
  readonly hash: string;
  readonly stdout: string;
}

const progressMilliseconds = 3000;

/** Whether a step belongs to the stack's control plane, and not to the user's own code. */
export const isControlPlaneStep = ({ urn, name }: Registration): boolean =>
  urn.includes("quorum:control-plane:ControlPlane$") && name.startsWith("control-plane-");

export const isKubeconfigStep = ({ name }: Registration): boolean => name === `control-plane-${kubeconfigStep}`;

/** Implements `command:remote:Command` resources: runs a script on a host unless the host has recorded the same one. */
export class HostStepProvider {
  readonly results: HostStepResult[] = [];
  readonly #settings: HostStepSettings;
  readonly #stamps = new Map<string, Promise<ReadonlyMap<string, Stamp> | undefined>>();
  readonly #names = new Set<string>();

  constructor(settings: HostStepSettings) {
    this.#settings = settings;
  }

  /** @param isKept whether the step must not run, and has the output of its last run */
  async make(resource: Registration, isKept = false): Promise<Outcome> {
    refuseInputs(resource);
    if (hasUnknown(resource.inputs)) return this.#pendingOutcome(resource, hostOf(resource), undefined);
    const address = readAddress(resource);
    const script = readScript(resource);
    const key = `${address.host}\0${script.name}`;
    if (this.#names.has(key))
      throw new Error(`two host steps on ${address.host} have the name "${script.name}"; rename one of them`);
    this.#names.add(key);
    const stamps = await this.#readStamps(address);
    const stamp = stamps?.get(script.name);
    if (isKept || stamp?.hash === script.hash)
      return this.#outcome(resource, address.host, "same", stamp?.stdout ?? "");
    if (this.#settings.purpose !== "up") return this.#pendingOutcome(resource, address.host, stamp);
    const stdout = await this.#run(resource, address, script);
    return this.#outcome(resource, address.host, stamp === undefined ? "new" : "changed", stdout);
  }

  /** Takes a step of the control plane as done, without asking its host. Of their outputs, the stack uses only the kubeconfig. */
  skip(resource: Registration, kubeconfig: string): Outcome {
    const stdout = isKubeconfigStep(resource) ? readFileSync(kubeconfig, "utf8") : "";
    return this.#outcome(resource, hostOf(resource), "same", stdout);
  }

  /** Gives the step that prints a kubeconfig the user's own as its output. Without a state, no credential has to be shared. */
  async logIn(
    resource: Registration,
    kubeconfig: string,
    logIn: () => Promise<{ readonly reason: string } | undefined>,
  ): Promise<Outcome> {
    const isUp = this.#settings.purpose === "up";
    // The host that is off has been waited for.
    const isOff = !isUp && (await this.#readStamps(readAddress(resource))) === undefined;
    const missing = isOff ? undefined : await logIn();
    if (isUp && missing !== undefined) throw new Error(missing.reason);
    return isOff || missing !== undefined
      ? this.#pendingOutcome(resource, hostOf(resource), undefined)
      : this.skip(resource, kubeconfig);
  }

  /** Ends the line of progress of each host that has run steps. */
  finishTasks(): void {
    const run = this.results.filter(({ action }) => action !== "same");
    for (const [host, all] of Map.groupBy(run, (step) => step.host))
      reportTask({ name: `host ${host}`, state: "done", text: count(all.length, "step") });
  }

  #outcome(resource: Registration, host: string, action: HostStepResult["action"], stdout: string): Outcome {
    this.results.push({ name: resource.name, host, action });
    return { id: resource.name, outputs: { stdout: stdout.replace(/\n$/, ""), stderr: "" } };
  }

  #pendingOutcome(resource: Registration, host: string, stamp: Stamp | undefined): Outcome {
    if (stamp !== undefined && this.#isStampValid(stamp)) return this.#outcome(resource, host, "changed", stamp.stdout);
    this.results.push({ name: resource.name, host, action: stamp === undefined ? "new" : "changed" });
    return { id: resource.name, outputs: { stdout: unknown, stderr: unknown } };
  }

  /**
   * Whether the last output is valid until the step runs again. A step that was reverted is still the same step: a new
   * kubeconfig is for the same cluster. And `down` deletes what earlier runs created, regardless of the next one's.
   */
  #isStampValid({ hash }: Stamp): boolean {
    return hash === voidHash || this.#settings.purpose === "down";
  }

  /** All of a host's records, read once: a no-op run connects to each host only once. */
  #readStamps(address: HostAddress): Promise<ReadonlyMap<string, Stamp> | undefined> {
    const key = `${address.user}@${address.host}:${address.port}`;
    const present = this.#stamps.get(key);
    if (present !== undefined) return present;
    const reading = this.#settings.ssh
      .run(address, readStampsScript, stepMarkers.host)
      .then(({ stdout }) => parseStamps(stdout))
      .catch((error: unknown) => {
        if (!(error instanceof HostUnreachable) || this.#settings.purpose !== "preview") throw error;
        this.#settings.log(`${error.message} (its steps are shown as new)`);
        return undefined;
      });
    this.#stamps.set(key, reading);
    return reading;
  }

  async #run(resource: Registration, address: HostAddress, script: StepScript): Promise<string> {
    const { workspace, ssh } = this.#settings;
    const log = verboseOnly(this.#settings.log);
    const name = `host ${address.host}`;
    reportTask({ name, state: "running", text: `step ${resource.name}` });
    const logFile = join(workspace.stateDir, "logs", `${script.name}.log`);
    mkdirSync(join(workspace.stateDir, "logs"), { recursive: true });
    writeFileSync(logFile, "", { mode: 0o600 });
    const shown = relative(workspace.root, logFile);
    const started = performance.now();
    log(`step ${resource.name} on ${address.host} … (log: ${shown})`);
    const progress = progressLines((line) => log(`  ${address.host}: ${line}`));
    const keep = (text: string) => {
      appendFileSync(logFile, text);
      progress(text);
    };
    const result = await timed(`step ${resource.name}`, () =>
      ssh.run(address, runStepScript(script), stepMarkers.step, {
        ...(hidesStdout(resource) ? {} : { onStdout: keep }),
        onStderr: keep,
        isUnshared: true,
      }),
    );
    const { stdout } = result;
    for (const warning of result.stderr.match(/^warning: .*/gm) ?? []) this.#settings.log(warning);
    if (result.code !== 0) {
      reportTask({ name, state: "failed", text: `step ${resource.name}` });
      const output = lastLines(hidesStdout(resource) ? result.stderr : `${stdout}\n${result.stderr}`, 20);
      throw new Error(
        `step ${resource.name} failed on host ${address.host} with exit code ${result.code}; fix the cause and run up again, which continues from there (log: ${shown}):\n${output.join("\n")}`,
      );
    }
    log(`step ${resource.name} on ${address.host} done in ${((performance.now() - started) / 1000).toFixed(1)} s`);
    return stdout;
  }
}

function readScript(resource: Registration): StepScript {
  const { create, update, stdin, environment, triggers } = resource.inputs;
  if (typeof create !== "string") throw new Error(`host step "${resource.name}" has no create script; add one`);
  for (const key of Object.keys(environment ?? {})) {
    if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(key))
      throw new Error(
        `host step "${resource.name}" sets the variable "${key}", which is not a valid name in a shell; rename it`,
      );
  }
  const variables = Object.entries((environment ?? {}) as Record<string, string>).sort(([a], [b]) => (a < b ? -1 : 1));
  const parts = [create, update ?? null, stdin ?? null, variables, triggers ?? null];
  return {
    name: resource.name.replace(/[^A-Za-z0-9._-]/g, "_"),
    hash: createHash("sha256").update(JSON.stringify(parts)).digest("hex"),
    create,
    update: typeof update === "string" ? update : undefined,
    stdin: typeof stdin === "string" ? stdin : "",
    environment: variables,
  };
}

function readAddress(resource: Registration): HostAddress {
  const { host, port, user, privateKey, hostKey, proxy } = resource.inputs["connection"] as Record<string, unknown>;
  const bastion = proxy as { host: string; port?: number; user?: string; hostKey?: string } | undefined;
  return {
    host: String(host),
    port: Number(port ?? 22),
    user: typeof user === "string" ? user : "root",
    privateKey: typeof privateKey === "string" ? privateKey : undefined,
    hostKey: typeof hostKey === "string" ? hostKey : undefined,
    bastion: bastion && { ...bastion, port: bastion.port ?? 22, user: bastion.user ?? "root" },
  };
}

function hostOf(resource: Registration): string {
  const host = (resource.inputs["connection"] as Record<string, unknown> | undefined)?.["host"];
  return typeof host === "string" ? host : "an unknown host";
}

function refuseInputs(resource: Registration): void {
  const refuse = (what: string, fix: string) => {
    throw new Error(
      `host step "${resource.name}" has ${what}, which the direct engine does not support; ${fix}, or use the Pulumi CLI (--engine cli)`,
    );
  };
  if (resource.inputs["delete"] !== undefined)
    refuse("a delete script", "remove it (the results of steps stay on hosts)");
  if (resource.inputs["addPreviousOutputInEnv"] === true)
    refuse("addPreviousOutputInEnv", "read what the step needs on the host");
  const connection = resource.inputs["connection"] as Record<string, unknown> | undefined;
  for (const key of ["password", "agentSocketPath", "privateKeyPassword"]) {
    if (connection?.[key] !== undefined) refuse(`connection.${key}`, "use connection.privateKey, without a passphrase");
  }
}

/** Output that the program marks as secret must not be logged. */
function hidesStdout(resource: Registration): boolean {
  const { logging } = resource.inputs;
  return logging === "none" || logging === "stderr" || resource.additionalSecretOutputs.includes("stdout");
}

function parseStamps(text: string): Map<string, Stamp> {
  const stamps = new Map<string, Stamp>();
  for (const line of text.split("\n")) {
    const [name, hash, stdout] = line.split(" ");
    if (name === undefined || hash === undefined || hash === "") continue;
    stamps.set(name, { hash, stdout: Buffer.from(stdout ?? "", "base64").toString("utf8") });
  }
  return stamps;
}

/** Periodically shows the latest line of a long output. */
function progressLines(show: (line: string) => void): (text: string) => void {
  let last = performance.now();
  return (text) => {
    const line = lastLines(text, 1)[0];
    if (line === undefined || performance.now() - last < progressMilliseconds) return;
    last = performance.now();
    show(line.slice(0, 160));
  };
}
