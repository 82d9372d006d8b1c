import type { Settings } from "./app.ts";
import type { Objects } from "./objects.ts";
import type { Result, World } from "./world.ts";

/** A command of quorum as the user runs it. */
export interface Command {
  readonly line: string;
  readonly input?: string | undefined;
  /** Whether it runs in a clone that lacks the latest commit. */
  readonly isOlder?: boolean | undefined;
  readonly isAdvised?: boolean;
  /** How many advised commands have come right before it. @default 0 */
  readonly earlierAdvice?: number;
}

export interface Release {
  /** What the user has asked for; once it is deployed, also what it has kept of later releases. */
  readonly settings: Settings;
  /** The position of its commit. */
  readonly commit: number;
  /** What the cluster had when quorum called the release deployed. */
  readonly objects?: Objects | undefined;
}

/** What the test knows from its own steps and observations. Of quorum's records it reads only the numbers of the releases. */
export interface Model {
  readonly commits: readonly Settings[];
  readonly releases: ReadonlyMap<number, Release>;
  /** The number of the last deployed release. */
  readonly deployed: number;
  /** The release that last served. It is an earlier one after a rollback that has failed only for damaged data. */
  readonly served: number;
  /** Whether a run has restored a release, and has failed as a service did not recover. Its repetition fails too. */
  readonly isStillDown?: boolean;
  /** The services that interrupted runs have changed since a release last served. */
  readonly unfinished: readonly string[];
  /** The values that the pods' secret may have: the last one that was deployed, and those that were set since. */
  readonly secrets: readonly string[];
  /** The claims and pods with damaged data. */
  readonly poisoned: readonly unknown[];
  /** The pods that `scale` has given each service, and 0 for the schedule that `job suspend` has stopped. */
  readonly contained: Readonly<Record<string, number>>;
  /** The versions of the migration that have run on the data that the database has now. */
  readonly schema: readonly string[];
  readonly objects: Objects;
  readonly page?: Awaited<ReturnType<World["visit"]>>;
  readonly status?: Result;
  readonly last?: Command & Result;
  /** The steps so far, each with what it has printed. */
  readonly transcript: readonly { readonly step: string; readonly text: string }[];
}

/** One step, as the rules see it. */
export interface Outcome {
  readonly before: Model;
  readonly after: Model;
  /** Undefined if a service has broken by itself. */
  readonly run?: (Command & Result & { readonly isInterrupted: boolean; readonly isOvertaken: boolean }) | undefined;
  /** What the command was to deploy: the checkout, or an earlier release. */
  readonly wish?: Release | undefined;
  /** The settings that the cluster's objects have now. */
  readonly settings: Settings;
}
