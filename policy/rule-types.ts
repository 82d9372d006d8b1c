import type { Problem } from "../src/plan/util/index.ts";
import type { RuleName } from "../src/plan/enums/index.ts";
import type { GivenFields } from "./user-keys.ts";

/** A Kubernetes object as plain data. A symbol in it represents a value that only `up` can know. */
export interface PolicyObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly labels?: Readonly<Record<string, string>> | undefined;
  };
  readonly [field: string]: unknown;
}

/** An object, with its resource options for the engine. */
export interface PolicyResource {
  /** The object with `unset:` in place of the values of declared secrets, as a render has it. @default the object */
  readonly rendered?: PolicyObject | undefined;
  readonly object: PolicyObject;
  /** Whether it is retained when the stack is deleted; undefined if the engine does not report it. */
  readonly kept?: boolean | undefined;
  /** Whether it is an object of `quorum:manifests` or `quorum:charts`. @default false */
  readonly isAdded?: boolean | undefined;
  /** Name of its resource. */
  readonly name?: string | undefined;
}

/** Stack settings that the rules depend on. */
export interface PolicyFacts {
  readonly stack: string;
  /** Whether the cluster runs on local hosts, where no data is meant to persist. */
  readonly local: boolean;
  /** Trusted registries, with a path if only a part of one is trusted. */
  readonly trusted: readonly string[];
  /** Whether images in manifests and charts are trusted too, as `quorum:images.trusted` is not set. @default false */
  readonly trustsNamed?: boolean | undefined;
  /** References that data/images.yaml pins by their exact tag, since their digest is unknown here. */
  readonly pinnedTags: readonly string[];
  /** Voting members of each etcd cluster that the stack creates; empty for an existing cluster. */
  readonly etcd: Readonly<Record<string, number>>;
  /** Whether the stack creates a cluster of one host. @default false */
  readonly hasOneHost?: boolean;
  /** Backup of etcd; undefined without one. */
  readonly etcdBackup?: BackupFacts | undefined;
  /** Whether the last archive of etcd is restored on a schedule. */
  readonly restoreDrill: boolean;
  /** Backup of the volumes of services; undefined without one. */
  readonly volumeBackup?: Omit<BackupFacts, "encrypted"> | undefined;
  /** The `volumes` of services and jobs, each with those that have neither a backup nor `backup: false`. */
  readonly unsavedVolumes: readonly {
    readonly key: string;
    readonly volumes: readonly string[];
    readonly isJob: boolean;
  }[];
  /** Entries of `quorum:manifests` and `quorum:charts`; `backup` is undefined unless the stack file sets it. */
  readonly addedEntries: readonly {
    readonly key: string;
    readonly name: string;
    readonly backup: boolean | undefined;
  }[];
  /** Set if a failed backup of volumes notifies no one. */
  readonly backupSilence?: Problem | undefined;
  /** Set if critical alerts notify no one. */
  readonly alertSilence?: Problem | undefined;
  /** Whether the stack's edition enforces all findings about the backups of claims. */
  readonly enforcesBackups: boolean;
  /** The Kubernetes pod fields that services, jobs, manifests and charts set, and their Pod Security level. */
  readonly given: readonly GivenFields[];
  /** By the key of each service or job that takes its `podSecurity` from another service, the key of that one. @default none */
  readonly podSecurityFrom?: Readonly<Record<string, string>> | undefined;
  /** Secrets that the stack file has in plain text, without their values. @default none */
  readonly plainSecrets?: readonly Problem[] | undefined;
  /** The entries of `outbound` of the user's pods. @default none */
  readonly outbound?: readonly OutboundFact[] | undefined;
  /** Exceptions for the platform's own objects, which users need not list. */
  readonly own: readonly OwnFact[];
  /** `quorum:patches`. */
  readonly patches: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

export interface OutboundFact {
  /** Such as `quorum:services.api.outbound.1`. */
  readonly key: string;
  /** Names of the NetworkPolicy and of the mesh's ServiceEntry that allow it. */
  readonly objects: readonly string[];
  readonly subnet: string;
  readonly port: number;
  readonly protocol: string;
  readonly reason?: string | undefined;
}

/** An exception that a platform component declares for one of its own objects. */
export interface OwnFact {
  readonly rule: RuleName;
  readonly object: string;
  readonly reason: string;
}

export interface BackupFacts {
  readonly schedule: string;
  readonly timeZone: string;
  readonly encrypted: boolean;
}

/** The input of a rule. */
export interface PolicyInput {
  readonly facts: PolicyFacts;
  readonly resources: readonly PolicyResource[];
}

/** A violation of a rule. */
export interface Finding {
  /** Its subject: `apps/v1 Deployment apps/web`, or a key such as `quorum:controlPlane.etcd`. */
  readonly object: string;
  /** Path of the field; empty for the whole object. */
  readonly field: string;
  /**
   * The field's key in the user's file, if the rule knows it.
   *
   * @default derived from services, jobs and quorum:patches
   */
  readonly key?: string | undefined;
  /** The message after the field: the actual value, the rule, and after a semicolon the fix. */
  readonly text: string;
  /** Whether the cluster rejects it, regardless of the stack's exceptions. */
  readonly refused?: boolean | undefined;
  /** Whether it is advisory even if its rule is mandatory, as stacks with it were accepted before. @default false */
  readonly isAdvisory?: boolean | undefined;
}

export interface StackRule {
  readonly name: string;
  /** Whether it checks one object at a time, or all of them and the configuration together. */
  readonly scope: "object" | "stack";
  /** One sentence with the requirement and its reason. */
  readonly description: string;
  readonly check: (input: PolicyInput) => Finding[];
}
