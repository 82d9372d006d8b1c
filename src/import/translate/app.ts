import type { Environments } from "../compose/compose-environment.ts";
import type { FilledContent } from "../compose/content.ts";
import type { Port } from "../compose/ports.ts";
import type { Service } from "../images/built-image.ts";
import type { CallGraph } from "../network/call-graph.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";
import type { SecretPlan } from "../secrets/plan-secrets.ts";
import type { Storage } from "../volumes/compose-volumes.ts";
import type { ChosenUser } from "./image-users.ts";

/** All inputs for the conversion of one service. */
export interface App {
  readonly project: FilledContent;
  readonly services: readonly Service[];
  readonly environments: Environments;
  readonly secrets: SecretPlan;
  readonly storage: ReadonlyMap<string, Storage>;
  /** Ports of each service that has one; the main one is the first. */
  readonly ports: ReadonlyMap<string, readonly Port[]>;
  readonly jobs: ReadonlySet<string>;
  readonly users: ReadonlyMap<string, ChosenUser>;
  readonly calls: CallGraph;
  /** Services that others call. */
  readonly called: ReadonlySet<string>;
  /** Services in the namespace for pods that start as root. */
  readonly raised: ReadonlySet<string>;
  /** Name of the image that a service builds. */
  readonly builds: ReadonlyMap<string, string>;
  /** Values of build arguments that Git does not have. */
  readonly privateArguments: ReadonlySet<string>;
  readonly files: ProjectFiles;
  /** Path of the Compose file's directory relative to the stack's file. */
  readonly directory: string;
  /** Namespace of the services. */
  readonly namespace: string;
  /** Name of the new stack. */
  readonly stack: string;
  /** The memory that the servers have for one service; infinite if they are unknown. */
  readonly roomMiB: number;
  readonly report: Report;
}
