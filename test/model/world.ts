import type { KubeObject } from "../../src/engine/runtime/objects.ts";

/** What a command has printed: standard output, and then standard error. */
export interface Result {
  readonly code: number;
  readonly text: string;
}

export interface RunOptions {
  /** The command's standard input. */
  readonly input?: string | undefined;
  /** Gets the world's `objects` as often as possible while the command runs, which gets SIGINT once this returns true. */
  readonly interruptsAt?: ((objects: readonly KubeObject[]) => boolean) | undefined;
  /** The same for a connection that drops for 90 s. Only the fake world has this option, and the next. */
  readonly dropsAt?: ((objects: readonly KubeObject[]) => boolean) | undefined;
  /** The command has begun before the previous one, which ran whole after this many of its requests, or else before it writes an object. */
  readonly overtakenAfter?: number | undefined;
}

/** A Git checkout of one stack, and its cluster, which is fake or real. The stack is not deployed at first. */
export interface World {
  /** Two references of an image with BusyBox. */
  readonly images: readonly [string, string];
  /** The port at which `web` is exposed. */
  readonly port: number;
  /**
   * Adds a commit after the latest one, and checks it out.
   *
   * @param app the sections `services` and `jobs`, to which the world adds the others
   * @param files the other files beside the stack file, by name
   */
  commit(app: Readonly<Record<string, object>>, files: Readonly<Record<string, string>>): Promise<void>;
  /** Checks out the latest commit, or the one that many before it. */
  checkOut(commitsBack: number): Promise<void>;
  /** Runs a command of quorum, such as `rollback 2`, on the stack. */
  run(line: string, options?: RunOptions): Promise<Result>;
  /** Waits until every rollout and Job has ended or is stuck, and no pod is terminating. */
  settle(): Promise<void>;
  /** The objects of `observedKinds` in the app's namespace, and the ConfigMaps of the stack's releases. */
  objects(): Promise<KubeObject[]>;
  /** Requests the first page of `web` as a visitor does. @returns undefined without an answer */
  visit(): Promise<{ readonly status: number; readonly text: string } | undefined>;
  /** Runs `poisonScript` in each running pod of a service, and waits until none of them is ready. */
  poison(service: string): Promise<void>;
  /** Only the fake world has these. `kubectl edit` sets the replicas of a Deployment, or its variable DEBUG. */
  edit?(service: string, field: string): void;
  /** Gives the database older data, as a restore does, or deletes its claim. */
  replaceData?(how: "restore" | "lose"): void;
}

/** The kinds that a release consists of. */
export const releasedKinds: readonly string[] = [
  ...["Deployment", "StatefulSet", "CronJob", "ConfigMap", "Service", "Ingress", "NetworkPolicy"],
  ...["PodDisruptionBudget", "ServiceAccount"],
];
export const observedKinds: readonly string[] = [...releasedKinds, "Job", "Pod", "Secret", "PersistentVolumeClaim"];

/** Damages the data of a pod: that of its claim if it has one, so that new pods crash too. */
export const poisonScript: string = 'echo >"${DIR:-/tmp}/poison"; kill 1';
