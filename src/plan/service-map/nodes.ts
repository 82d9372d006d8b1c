import { type ManifestSource, namespaceRoleOf, objectsOf } from "../calls/index.ts";
import { isRedisServer } from "../exporters/index.ts";
import { databaseServer } from "../images/index.ts";
import { isPostgresCluster } from "../objects/index.ts";
import { versionedName, workloadsOf } from "../services/index.ts";
import type { WorkloadSources } from "../workloads/index.ts";

/** A box of the map. */
export interface MapNode {
  /** Unique in the map. That of a service, a job, a manifest or a chart is its key without `quorum:`. */
  readonly id: string;
  /** `manifests`: a manifest or a chart. `namespace`: pods outside the stack. `host`: addresses outside the cluster. */
  readonly kind: "visitors" | "service" | "database" | "job" | "manifests" | "namespace" | "host";
  readonly name: string;
  /** The objects that its state comes from; none if it is not part of the stack. */
  readonly workloads: readonly MapWorkload[];
}

interface MapWorkload {
  /** `Cluster` is that of CloudNativePG. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly version?: string | undefined;
}

/** Words of the command line that are secrets are not strings. */
interface ServiceProcess {
  readonly image: string;
  readonly command?: readonly unknown[] | undefined;
  readonly args?: readonly unknown[] | undefined;
}

export type NodeSources = WorkloadSources & { readonly services: Readonly<Record<string, ServiceProcess>> };

/** The nodes of a stack's services, jobs, manifests and charts. */
export function stackNodes({ namespaces, services, jobs, additions = {} }: NodeSources): MapNode[] {
  return [
    ...Object.entries(services).map(([name, item]): MapNode => {
      const workloads = workloadsOf(item).map(({ version, settings: { kind = "Deployment" } }) => ({
        kind,
        namespace: namespaces[namespaceRoleOf(item)],
        name: versionedName(name, version),
        version,
      }));
      return { id: `services.${name}`, kind: isDatabase(item) ? "database" : "service", name, workloads };
    }),
    ...Object.entries(jobs).map(([name, item]): MapNode => {
      const kind = item.schedule === undefined ? "Job" : "CronJob";
      const workloads = [{ kind, namespace: namespaces[namespaceRoleOf(item)], name }];
      return { id: `jobs.${name}`, kind: "job", name, workloads };
    }),
    ...Object.entries(additions).map(([name, source]) => manifestNode(name, source)),
  ];
}

function isDatabase({ image, command = [], args = [] }: ServiceProcess): boolean {
  const process = { image, env: {}, args: [...command, ...args].filter((word) => typeof word === "string") };
  return databaseServer(process)?.isCertain ?? isRedisServer(process);
}

export const manifestId = ({ key }: ManifestSource): string => key.replace(/^quorum:/, "");

const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet", "CronJob", "Job"];

function manifestNode(name: string, source: ManifestSource): MapNode {
  const objects = objectsOf(source).filter(
    (object) => workloadKinds.includes(object.kind) || isPostgresCluster(object),
  );
  return {
    id: manifestId(source),
    kind: objects.length > 0 && objects.every(isPostgresCluster) ? "database" : "manifests",
    name,
    workloads: objects.map(({ kind, metadata }) => ({
      kind,
      namespace: metadata.namespace ?? "",
      name: metadata.name,
    })),
  };
}
