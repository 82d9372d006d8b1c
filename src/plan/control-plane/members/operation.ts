import { hostDirectory } from "../layout/index.ts";
import { type EtcdHealth, healthOf } from "./member-change.ts";
import { shellText } from "../../util/index.ts";

/** One step of an operation on hosts; it can be rerun after an interruption at any point. */
export interface OperationStep {
  readonly host: string;
  /** Description for the user. */
  readonly what: string;
  /**
   * Bash script. Its standard output is machine-readable: `standing VOTERS ALIVE` or `standing unknown`, and `done` if
   * there is nothing left to do.
   */
  readonly script: string;
  /** Planned health of etcd before, during and after the step. @default as after the previous step */
  readonly standing?: StepHealth | undefined;
  /** A file that is copied to the host before the script runs. */
  readonly file?: StepFile | undefined;
  /** Whether the script restarts the host, and the next step waits for that. @default false */
  readonly restarts?: boolean | undefined;
}

/** Health of etcd before, during and after a step. */
export interface StepHealth {
  readonly before: EtcdHealth;
  readonly during: EtcdHealth;
  readonly after: EtcdHealth;
}

/** A file for a step: from the machine that runs the operation, or from another host. */
export interface StepFile {
  readonly from: { readonly file: string } | { readonly host: string; readonly path: string };
  /** Destination on the step's host, which is written atomically. */
  readonly to: string;
}

/** An operation on a control plane that an operator starts, and that `up` never runs. */
export interface Operation {
  readonly title: string;
  readonly steps: readonly OperationStep[];
  /** What an operator must know before the start: what is lost, and what must not happen at the same time. */
  readonly notes?: readonly string[] | undefined;
  /** Health of etcd before the first step. */
  readonly standing?: EtcdHealth | undefined;
  /**
   * Names of the steps of `up` that it reverts: the next `up` runs them again, although their inputs have not changed. If hosts
   * record completed steps, the scripts update the records themselves; this is for an engine that records them elsewhere.
   * @default none
   */
  readonly undoes?: readonly string[] | undefined;
  /** Whether it restores an earlier state of the cluster's objects, which invalidates an engine's records of them. @default false */
  readonly rewinds?: boolean | undefined;
}

/** An operation as users see it: everything but its scripts. */
export interface OperationOutline extends Omit<Operation, "steps"> {
  readonly steps: readonly Omit<OperationStep, "script" | "file">[];
}

export function hostStep(
  host: { readonly name: string },
  what: string,
  script: string,
  standing: StepHealth,
): OperationStep {
  return { host: host.name, what, script, standing };
}

/** A step that does not change the members. */
export function unchanged(health: EtcdHealth): StepHealth {
  return { before: health, during: health, after: health };
}

/** A step in which one of the healthy members restarts. */
export function restarting(health: EtcdHealth): StepHealth {
  return { before: health, during: healthOf(health.voters, health.alive - 1), after: health };
}

/** A step that changes the health of etcd. */
export function healthChange(before: EtcdHealth, after: EtcdHealth, during = before): StepHealth {
  return { before, during, after };
}

export const etcdClientPort = 2379;

/** Attempts, a second apart, before a member counts as down: an election takes a few. */
export const responseTries = 10;
/** The same for its cluster: members that have just lost or gained a connection need a moment to respond again. */
const spareTries = 60;

/** Message for a host whose etcd does not return its members. */
export const silentEtcd = (host: string) =>
  `etcd of ${host} does not list its members; if the quorum is lost, run 'npx quorum control-plane recover'`;

/** Shell functions that query the etcd of a host: `etcd_ctl`, `standing`, `whole`, `etcd_spare` and others. */
export const etcdFunctions = shellText("hosts/etcd.sh");

/**
 * Line before a short stop of a member: it waits until the cluster works without it. A member that does not respond can
 * stop immediately, and the restart may fix it, as with expired certificates.
 *
 * @param member its name in the message, and `why`, which follows "is not restarted"
 */
export function spareLine(member: string, url: string, reason = ""): string {
  return `! wait_for ${responseTries} answers ${url} || wait_for ${spareTries} etcd_spare ${url} || fail "${member} is not restarted${reason}: another member of its cluster is down, and the quorum would be lost; start that one first"`;
}

/** Shell function `etcd_utl`, which reads and restores etcd's files. */
export const etcdUtility = shellText("hosts/etcdutl.sh", { hostFolder: hostDirectory });
