import type { Config } from "../../config/parse.ts";
import { agreement } from "../options/agreement.ts";
import { requiredImages } from "../../plan/features/index.ts";
import { serviceState } from "../../local/background-service.ts";
import { formatExisting, reportExisting } from "../control-plane/existing-report.ts";
import { loadStack, workspace } from "../../engine/stack-file/load-stack.ts";
import { type Options, readOptions } from "../options/options.ts";
import { withCluster } from "../options/choose-cluster.ts";
import { beginRound, type ClusterRound } from "../control-plane/host-check.ts";
import { announceEngine, enforceRender, openCli, openSession, ownerOf, usesLocalRegistry } from "../open-engine.ts";
import { type Log, outputLines, say } from "../output.ts";
import type { EngineChoice, EngineName } from "../../engine/choose-engine.ts";
import type { Session } from "../../engine/runtime/session.ts";
import type { UpResult } from "../../engine/direct/index.ts";
import { openStackCluster } from "../open-cluster.ts";
import { accessHints, withBalancedUrls } from "../access-hints.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { pinTags } from "../images/pin-tags.ts";
import { deliveryFix } from "../../engine/inventory/delivered.ts";
import { newOwner, writeOwner } from "../../engine/stack-file/owner.ts";
import { writeUnavailable } from "../../engine/stack-file/unavailable.ts";

/** `npm run up`: deploys a stack, and prints its outputs. */
export async function up(argv: string[]): Promise<number> {
  const asked = readOptions("up", argv);
  await pinTags(asked, say);
  const options = await withCluster(asked, say);
  const last: string[] = [];
  const made = await bringUp(options, say, { atEnd: (line) => void last.push(line) });
  const config = loadStack(options.stack, options);
  const { controlPlane } = config;
  const local = controlPlane.mode === "kubeadm" && controlPlane.local;
  const kubectl = local ? undefined : (await openStackCluster(options)).kubectl;
  const outputs = kubectl === undefined ? made : await withBalancedUrls(made, config, options.stack, kubectl, say);
  for (const line of outputLines(outputs)) say(line);
  if (controlPlane.mode === "existing" && kubectl !== undefined) {
    say(formatExisting(await reportExisting(config, kubectl), "text"));
    for (const line of await accessHints(config, kubectl)) say(line);
  }
  for (const line of last) say(line);
  await proveBackups(config, options);
  return 0;
}

/** Runs the first backup of volumes with new settings, after a deployment of the whole stack. */
export async function proveBackups({ backup }: Config, options: Options): Promise<void> {
  if (backup === undefined || options.targets !== undefined) return;
  await (await import("../backup/first-backups.ts")).runFirstBackups(options, say);
}

export type Outputs = Readonly<Record<string, unknown>>;

/** Provides the images that a stack needs, then deploys it; returns its outputs. */
export async function bringUp(options: Options, log: Log, around: Circumstances = {}): Promise<Outputs> {
  await provideOwnParts(options, log);
  return bringObjectsUp(options, log, around);
}

/** Additional information and callbacks of the command that deploys a stack. */
interface Circumstances extends Pick<Session, "applied" | "ready" | "develops"> {
  /** Whether the hosts were already running, so that there is probably nothing to do. @default false */
  readonly ranBefore?: boolean;
  /** Receives the final message: what the cluster has but its plan does not. @default the log, after everything else */
  readonly atEnd?: Log;
  /** Whether it is a step of `resize`, which has listed how the cluster differs from its plan. @default false */
  readonly resizes?: boolean;
}

/** Deploys the stack with the selected engine, once the images of its own components are available. */
export async function bringObjectsUp(options: Options, log: Log, around: Circumstances = {}): Promise<Outputs> {
  const choice = await begin(options, log);
  const round = around.ranBefore === true ? undefined : await openRound(options, choice.engine, log, around);
  const outputs =
    choice.engine === "direct"
      ? (await byDirectEngine(options, log, round, around)).outputs
      : await byCli(choice, options, log, round, around);
  await round?.tellLeft(around.atEnd ?? log);
  return outputs;
}

/** Like `bringUp`, for `npm run dev`: only the direct engine can return the program's result. */
export async function bringUpToDevelop(options: Options, log: Log): Promise<UpResult> {
  await provideOwnParts(options, log);
  const { engine } = await begin({ ...options, engine: "direct" }, log);
  return byDirectEngine(options, log, await openRound(options, engine, log), { develops: true });
}

/** The Pulumi CLI has secrets that are not known here, and reports failed SSH logins itself. */
async function openRound(
  options: Options,
  engine: EngineName,
  log: Log,
  { resizes = false }: Circumstances = {},
): Promise<ClusterRound | undefined> {
  const direct = engine === "direct";
  const { controlPlane } = loadStack(options.stack, { ...options, secrets: direct ? "required" : "available" });
  return controlPlane.mode === "kubeadm" ? beginRound({ workspace, controlPlane, log }, direct, resizes) : undefined;
}

async function begin(options: Options, log: Log): Promise<EngineChoice> {
  if (ownerOf(options) === undefined) log(writeOwner(workspace, newOwner(workspace)));
  const choice = announceEngine(options, log);
  await verifySignatures(options, log);
  return choice;
}

async function byCli(
  choice: EngineChoice,
  options: Options,
  log: Log,
  round: ClusterRound | undefined,
  { ready }: Circumstances,
): Promise<Outputs> {
  await ready;
  await refuseDelivered(options, (tool) => deliveryFix(options.stack, tool));
  const { bringStackImages } = await import("../images/mirror-images.ts");
  await bringStackImages(options, log);
  await enforceRender(options, log);
  const cli = await openCli(choice, options, log, { agree: agreement("up", options, log) });
  if (options.targets === undefined) await round?.releaseAddress();
  return cli.up(options.targets);
}

async function byDirectEngine(
  options: Options,
  log: Log,
  round: ClusterRound | undefined,
  { ranBefore = false, develops = false, applied, ready }: Circumstances = {},
): Promise<UpResult> {
  const [{ lookAhead, readAhead, up: direct }, { bringStackImages }] = await Promise.all([
    import("../../engine/direct/index.ts"),
    import("../images/mirror-images.ts"),
  ]);
  const agree = agreement("up", options, log);
  const looksAhead = agree !== undefined || options.targets !== undefined || ranBefore;
  const session = { ...(await openSession(options, log)), agree, develops };
  const seen = looksAhead ? await lookAhead(session) : {};
  // Hosts are not changed when targets are given.
  if (options.targets === undefined) await round?.releaseAddress();
  if (seen.settled !== undefined) return seen.settled;
  const recent = seen.recent ?? (await readAhead(session));
  await bringStackImages(options, log);
  return direct({ ...session, applied, ready, recent });
}

/** If the stack has a key, verifies that images built elsewhere are signed. */
async function verifySignatures({ stack, configFile, context }: Options, log: Log): Promise<void> {
  const found = loadStack(stack, { configFile, context });
  if (found.security.signatures === undefined) return;
  const { refuseUnsigned } = await import("../supply-chain/stack-images.ts");
  await refuseUnsigned(loadStack(stack, { configFile, context, secrets: "available" }), stack, log);
}

/**
 * Adds the third-party images of a stack to the registry that this checkout runs, if the stack pulls from it. For local hosts
 * `start` has done so, as they need some before the stack exists; images that a changed configuration needs are added here.
 */
export async function provideOwnParts({ stack, configFile, context }: Options, log: Log): Promise<void> {
  const config = loadStack(stack, { configFile, context });
  if (!usesLocalRegistry(config) || serviceState("registry") !== "running") return;
  const { ensureImages } = await import("../../local/local-images.ts");
  writeUnavailable(workspace, stack, await ensureImages([...new Set(requiredImages(config))], log));
}
