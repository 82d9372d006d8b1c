import * as pulumi from "@pulumi/pulumi";
import type { AccessGroups, ContainerRange, PlannedNamespace, Quota } from "../../src/plan/security/index.ts";
import type { NamespaceRole } from "../../src/plan/calls/index.ts";
import { Access } from "./access.ts";
import { AdmissionPolicies, type AdmissionPoliciesArgs } from "./admission-policies.ts";
import { ImageSignatures, type ImageSignaturesArgs } from "./image-signatures.ts";
import { Namespaces } from "./namespaces.ts";
import { PriorityClasses } from "./priority-classes.ts";
import { type PullCredentials, PullSecret } from "./pull-secrets.ts";
import { Quotas } from "./quotas.ts";
import type { Offer } from "../../src/plan/platform/index.ts";

export interface SecurityBaselineArgs {
  /** The stack's name, which is part of the names of cluster-wide objects. */
  readonly stack: string;
  /** ID of the stack's repository, as in its objects' labels. @default none */
  readonly owner?: string | undefined;
  /** Whether all roles can read the Clusters and Backups of CloudNativePG. @default false */
  readonly hasPostgresClusters?: boolean | undefined;
  /** Namespaces to create, each with its purpose, which the other arguments refer to. */
  readonly namespaces: readonly PlannedNamespace[];
  /** Total resources of all pods in each namespace. */
  readonly quotas: Readonly<Partial<Record<NamespaceRole, Quota>>>;
  /** Defaults and limits for a single container. */
  readonly range: ContainerRange;
  /** Groups of the identity provider for viewers, developers and operators. A role without groups has no binding. */
  readonly access: AccessGroups;
  /** Cluster-wide admission policies; undefined if another stack manages the cluster. */
  readonly admission: Omit<AdmissionPoliciesArgs, "stack" | "owner"> | undefined;
  /** Whether the PriorityClasses include `quorum-low`, for pods that yield to all others. @default false */
  readonly hasLowPriority?: boolean;
  /** What the stack runs for other stacks of its cluster. @default nothing */
  readonly offer?: Offer | undefined;
  /** Public key that first-party images must be signed with; undefined: no signatures are required. */
  readonly signatures?: Omit<ImageSignaturesArgs, "stack"> | undefined;
  /** Image pull credentials. */
  readonly pull: PullCredentials;
  /** Additional namespaces that need the pull credentials, each with a name for the resource. */
  readonly otherPulls?: Readonly<Record<string, pulumi.Input<string>>>;
}

/** Limits, permissions and admission policies of all namespaces of a stack, created before any pod. */
export class SecurityBaseline extends pulumi.ComponentResource {
  /** Created together with the admission policies; undefined if `admission` is. */
  readonly priorityClasses: PriorityClasses | undefined;
  private readonly names: ReadonlyMap<string, pulumi.Output<string>>;

  constructor(name: string, args: SecurityBaselineArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:SecurityBaseline", name, {}, opts);
    const parent = { parent: this };
    const { stack, owner, admission, signatures } = args;
    const namespaces = new Namespaces(
      "namespaces",
      { namespaces: args.namespaces },
      // Earlier versions had no parent for it, and replacing a namespace would delete everything in it.
      { parent: this, aliases: [{ parent: pulumi.rootStackResource }] },
    );
    this.priorityClasses =
      admission && new PriorityClasses(`${name}-priority`, parent, args.hasLowPriority, args.offer);
    const policies = admission && new AdmissionPolicies(`${name}-admission`, { stack, owner, ...admission }, parent);
    if (signatures !== undefined) new ImageSignatures(`${name}-signatures`, { stack, ...signatures }, parent);
    const clusterWide = [...(policies?.names ?? []), ...(this.priorityClasses?.names ?? [])];
    this.names = new Map(
      args.namespaces.map(({ place }) => [
        place,
        this.prepare(name, place, namespaces.nameOf(place), args, clusterWide),
      ]),
    );
    for (const [role, namespace] of Object.entries(args.otherPulls ?? {}))
      this.pull(`${name}-${role}`, namespace, args);
    new Access(
      `${name}-access`,
      {
        namespaces: Object.fromEntries(args.namespaces.map(({ place }) => [place, namespaces.nameOf(place)])),
        groups: args.access,
        hasPostgresClusters: args.hasPostgresClusters,
        clusterRoleOf: admission && stack,
      },
      parent,
    );
    this.registerOutputs({});
  }

  /**
   * Name of a namespace, as an output that waits for its limits and policies: no pod ever runs without them.
   *
   * @throws if `namespaces` has none for this purpose
   */
  nameOf(namespaceRole: NamespaceRole): pulumi.Output<string> {
    const found = this.names.get(namespaceRole);
    if (found === undefined)
      throw new pulumi.ResourceError(`there is no namespace for "${namespaceRole}"; plan one for it`, this);
    return found;
  }

  private prepare(
    name: string,
    namespaceRole: NamespaceRole,
    namespace: pulumi.Output<string>,
    args: SecurityBaselineArgs,
    clusterWide: readonly pulumi.Output<string>[],
  ): pulumi.Output<string> {
    const quota = args.quotas[namespaceRole];
    const quotas =
      quota && new Quotas(`${name}-${namespaceRole}`, { namespace, quota, range: args.range }, { parent: this });
    const pull = this.pull(`${name}-${namespaceRole}`, namespace, args);
    const before = pulumi.all([...(quotas?.names ?? []), ...pull, ...clusterWide]);
    return pulumi.all([namespace, before]).apply(([first]) => first);
  }

  private pull(name: string, namespace: pulumi.Input<string>, { pull }: SecurityBaselineArgs): pulumi.Output<string>[] {
    if (Object.keys(pull).length === 0) return [];
    return [new PullSecret(`${name}-pull`, { namespace, credentials: pull }, { parent: this }).secretName];
  }
}
