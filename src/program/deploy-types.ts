import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ControlPlaneSummary } from "../../components/control-plane/control-plane.ts";
import type { Skipped } from "../plan/features/index.ts";
import type { ProgramConfig } from "./config-type.ts";

export type { ProgramConfig };

/* The types of `quorum/stack`. They must not import those of the stack file's schema, which are too large to publish. */

type Variables = Readonly<Record<string, pulumi.Input<string | number | boolean>>>;

/** Variables of a service or job, by the keys of the stack file. They replace those that the file sets. */
export interface ProgramValues {
  readonly env?: Variables;
  /** Stored in a Secret, and encrypted in Pulumi's state. */
  readonly secrets?: { readonly env?: Variables };
}

export interface DeployOptions {
  /**
   * Sections of the stack file, without `quorum:`, which are merged over the file; null removes a key. Any value can be an output, such
   * as the address of a server.
   */
  readonly config?: ProgramConfig | undefined;
  /** Resources that must exist before anything is deployed, such as a DNS record or a group of nodes. */
  readonly dependsOn?: pulumi.ResourceOptions["dependsOn"];
  /** Values that only the program has, such as the address of a managed database, for services of the stack file. */
  readonly services?: Readonly<Record<string, ProgramValues>>;
  /** The same for jobs. */
  readonly jobs?: Readonly<Record<string, ProgramValues>>;
  /** Creates your own resources. Kubernetes objects get the stack's labels, and `quorum:patches` can match them. */
  readonly extend?: (stack: StackTarget) => unknown;
}

/** Where the stack's objects are created. */
export interface StackTarget {
  readonly provider: k8s.Provider;
  /** The namespace of the services; it resolves once the namespace exists. */
  readonly namespace: pulumi.Output<string>;
}

export type OutputMap = Record<string, pulumi.Input<string | undefined>>;

export interface StackOutputs {
  /** External URLs, by component or service. */
  readonly urls: OutputMap;
  /** Commands to access components without a URL. */
  readonly portForward: OutputMap;
  /** The user's builds, by name. */
  readonly images: Readonly<Record<string, pulumi.Output<string>>>;
  /** The first of them by name. Null if there is none: the SDK warns about an undefined output. */
  readonly image: pulumi.Output<string> | null;
  readonly controlPlane: ControlPlaneSummary;
  /** What was not deployed, as an image was unavailable. */
  readonly skipped: readonly Skipped[];
}
