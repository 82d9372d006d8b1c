import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { parse, stringify } from "yaml";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { runProcess } from "../../../src/system/process.ts";
import { stateDir, projectRoot } from "../../../src/system/paths.ts";
import { commands } from "../../../src/cli/command-table.ts";
import { findUsage, positionalsOf, usagesOf } from "../../../src/cli/options/usages.ts";

export const kubeconfig = join(stateDir, "dev.kubeconfig");
/** The output of `npm start` at the start of the run, for the tests that read it. */
export const startRecord = join(stateDir, "test-start.json");

export const appUrl = "http://localhost:9376";
export const prometheusUrl = "http://localhost:9090";

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly seconds: number;
}

export interface StartRecord {
  readonly started: CommandResult;
  /** The pods that it created, as they were at its end: other tests make pods fail. */
  readonly pods: readonly KubernetesObject[];
  /** Whether hosts of this checkout ran before the tests did. */
  readonly wasRunning: boolean;
}

export const readStart = () => JSON.parse(readFileSync(startRecord, "utf8")) as StartRecord;

/** Most tests read the lines about objects and steps, so commands that have --verbose get it. */
export function verbose(args: readonly string[]): readonly string[] {
  const [name = "", ...words] = positionalsOf(args);
  const command = commands[name];
  const usage = command && findUsage(usagesOf(name, command), words);
  return usage?.options.includes("verbose") === true ? [...args, "--verbose"] : args;
}

/** Like `asTyped`, with --verbose. */
export const quorum: typeof asTyped = (args, ...rest) => asTyped(verbose(args), ...rest);

/** Runs one of the README's commands as a user would, with its launcher; `show` receives the output as it is written. */
export async function asTyped(
  args: readonly string[],
  env: Record<string, string | undefined> = {},
  show: (text: string) => void = () => undefined,
): Promise<CommandResult> {
  const startedAt = performance.now();
  const launcher = join(projectRoot, "src/cli/launch.js");
  const ended = await runProcess("node", [launcher, ...args], {
    cwd: projectRoot,
    env,
    onStdout: show,
    onStderr: show,
  });
  return { ...ended, seconds: (performance.now() - startedAt) / 1000 };
}

/** Like `quorum`, but a failure fails the test, with the command's output. */
export async function succeed(
  args: readonly string[],
  env: Record<string, string | undefined> = {},
): Promise<CommandResult> {
  const ended = await quorum(args, env);
  if (ended.code !== 0) throw new Error(`${args.join(" ")} ended with ${ended.code}\n${ended.stdout}\n${ended.stderr}`);
  return ended;
}

/** The message of a rejected command, which must be a single one without a stack trace, with a non-zero exit code. */
export function refusal({ code, stderr, stdout }: CommandResult): string {
  expect(code, stdout).not.toBe(0);
  expect(stderr).not.toMatch(/^\s+at .*:\d+:\d+\)?$/m);
  return stderr;
}

export async function tryKubectl(args: readonly string[], input = ""): Promise<CommandResult> {
  const startedAt = performance.now();
  const ended = await runProcess(binaryPath("kubernetes", "kubectl"), ["--kubeconfig", kubeconfig, ...args], { input });
  return { ...ended, seconds: (performance.now() - startedAt) / 1000 };
}

export async function kubectl(args: readonly string[], input = ""): Promise<string> {
  const ended = await tryKubectl(args, input);
  if (ended.code !== 0) throw new Error(`kubectl ${args.join(" ")} ended with ${ended.code}\n${ended.stderr}`);
  return ended.stdout;
}

/** Runs a command as a document shows it, with kubectl pointing to stack dev's cluster. */
export function shell(line: string) {
  const path = `${dirname(binaryPath("kubernetes", "kubectl"))}:${process.env["PATH"] ?? ""}`;
  return runProcess("bash", ["-o", "pipefail", "-c", line], {
    cwd: projectRoot,
    env: { KUBECONFIG: kubeconfig, PATH: path },
  });
}

export interface KubernetesObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly creationTimestamp: string;
    readonly labels?: Record<string, string>;
    readonly deletionTimestamp?: string;
    readonly managedFields?: readonly { readonly manager: string }[];
  };
  readonly spec: Record<string, unknown>;
  readonly status: Record<string, unknown>;
}

/** The objects of a kind that are not being deleted. */
export async function list(kind: string, namespace: string, selector?: string): Promise<KubernetesObject[]> {
  const chosen = selector === undefined ? [] : ["--selector", selector];
  const answer = await kubectl(["get", kind, "--namespace", namespace, ...chosen, "--output", "json"]);
  const { items } = JSON.parse(answer) as { items: KubernetesObject[] };
  return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

/** The only object of a kind that the selector matches. @throws if there is none or more than one */
export async function only(kind: string, namespace: string, selector: string): Promise<KubernetesObject> {
  const found = await list(kind, namespace, selector);
  const [first] = found;
  if (first === undefined || found.length > 1)
    throw new Error(`${found.length} ${kind} with ${selector} in ${namespace}, but one was expected`);
  return first;
}

/** Every object of a stack, of any kind and in any namespace, found by the engine's label. */
export async function objectsOf(stack: string): Promise<KubernetesObject[]> {
  const kinds = (await kubectl(["api-resources", "--verbs=list", "--output", "name"]))
    .trim()
    .split("\n")
    .filter((kind) => !/^(events|componentstatuses)|\.metrics\.k8s\.io$/.test(kind));
  const labelled = ["--selector", `quorum.dev/stack=${stack}`, "--all-namespaces", "--ignore-not-found"];
  const answer = await kubectl(["get", kinds.join(","), ...labelled, "--show-managed-fields", "--output", "json"]);
  return answer === "" ? [] : (JSON.parse(answer) as { items: KubernetesObject[] }).items;
}

/**
 * The program-managed state of a stack in the cluster: the inventory, and each object that the engine applied, by name.
 */
export async function managedState(stack: string): Promise<Readonly<Record<string, unknown>>> {
  const applied = (await objectsOf(stack)).filter(({ metadata }) =>
    metadata.managedFields?.some(({ manager }) => manager === "quorum"),
  );
  const inventory = await list("configmaps", "quorum-system", `quorum.dev/inventory=${stack}`);
  return Object.fromEntries(
    [...applied, ...inventory].map(({ metadata: { namespace = "", name, labels }, ...object }) => [
      `${object.kind} ${namespace}/${name}`,
      { ...object, labels, status: undefined },
    ]),
  );
}

export interface PodView {
  readonly name: string;
  readonly uid: string;
  readonly ip: string;
  readonly ready: boolean;
  readonly restarts: number;
}

export async function pods(app = "metricsdemo", namespace = "apps"): Promise<PodView[]> {
  const found = await list("pods", namespace, `app=${app}`);
  return found.map(({ metadata, status }) => {
    const container = (status["containerStatuses"] as { ready: boolean; restartCount: number }[] | undefined)?.[0];
    return {
      name: metadata.name,
      uid: metadata.uid,
      ip: String(status["podIP"] ?? ""),
      ready: container?.ready ?? false,
      restarts: container?.restartCount ?? 0,
    };
  });
}

/** Polls until the result is not undefined. @throws on timeout, with what was awaited */
export async function eventually<T>(what: string, seconds: number, ask: () => Promise<T | undefined>): Promise<T> {
  const deadline = performance.now() + seconds * 1000;
  let last = "";
  for (;;) {
    try {
      const answer = await ask();
      if (answer !== undefined) return answer;
    } catch (error) {
      last = error instanceof Error ? `; last: ${error.message}` : "";
    }
    if (performance.now() > deadline) throw new Error(`${what}: not within ${seconds} s${last}`);
    await sleep(250);
  }
}

/** Waits until a URL answers with exactly this text. */
export function answerAt(url: string, text: string, seconds = 60): Promise<string> {
  return eventually(`"${text}" at ${url}`, seconds, async () => {
    const answer = await (await fetch(url, { signal: AbortSignal.timeout(5000) })).text();
    if (answer !== text) throw new Error(`it answers "${answer}"`);
    return answer;
  });
}

/** The value of an instant query with one series, or undefined if it has none. */
export async function query(expression: string): Promise<number | undefined> {
  const answer = await fetch(`${prometheusUrl}/api/v1/query?query=${encodeURIComponent(expression)}`);
  if (!answer.ok) throw new Error(`Prometheus answered ${answer.status} to ${expression}`);
  const body = (await answer.json()) as { data: { result: { value: [number, string] }[] } };
  const value = body.data.result[0]?.value[1];
  return value === undefined ? undefined : Number(value);
}

/** Writes a copy of a stack's file, changed by `edit`, and returns its path for --config-file. */
export function editedStack(source: string, name: string, edit: (config: Record<string, unknown>) => void): string {
  const document = parse(readFileSync(join(projectRoot, source), "utf8")) as {
    config: Record<string, unknown>;
  };
  edit(document.config);
  const file = join(stateDir, `test-${name}.yaml`);
  writeFileSync(file, stringify(document));
  return file;
}

export const editedDev = (name: string, edit: (config: Record<string, unknown>) => void) =>
  editedStack("Pulumi.dev.yaml", name, edit);

/** Changes one value deep in a configuration. */
export function setPath(config: Record<string, unknown>, path: readonly string[], value: unknown): void {
  const last = path.at(-1);
  if (last === undefined) return;
  let place = config;
  for (const key of path.slice(0, -1)) place = (place[key] ??= {}) as Record<string, unknown>;
  if (value === undefined) delete place[last];
  else place[last] = value;
}

/** The lines of a preview that show a change. */
export const changes = (output: string): string[] => output.split("\n").filter((line) => /^\s*[~+-] /.test(line));
