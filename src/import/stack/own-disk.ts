import { mapValues, withoutKeys } from "../../plan/util/index.ts";

type Sections = Readonly<Record<string, unknown>>;
type Fields = Readonly<Record<string, unknown>>;
type Workloads = Readonly<Record<string, Workload>>;

interface Workload {
  readonly image?: string;
  readonly replicas?: number;
  readonly volumes?: Readonly<Record<string, Fields>>;
  readonly resources?: object;
}

/**
 * Adapts the sections to a cluster with node-local volumes: a volume is limited to one node, and all pods that share it run there.
 *
 * @see https://github.com/rancher/local-path-provisioner
 */
export function withOwnDisk(sections: Sections): Sections {
  return mapWorkloads(sections, (item) => {
    const { replicas, volumes } = item;
    // Several pods of one service must not share any other.
    if (volumes === undefined || replicas !== undefined) return item;
    return { ...item, volumes: mapValues(volumes, (fields: Fields) => withoutKeys(fields, "accessMode")) };
  });
}

/** CPU request of each service on the local cluster, in millicores: with the default of 100, ten pods fill its one or two CPUs. */
const smallRequest = 20;

/** Lowers CPU requests so that the stack fits next to others on this machine; limits are unchanged. */
export function withSmallRequests(sections: Sections): Sections {
  return mapWorkloads(sections, (item) => ({ ...item, resources: { cpuMillis: smallRequest, ...item.resources } }));
}

/** The sections with each service and job replaced. */
export function mapWorkloads(sections: Sections, map: (workload: Workload) => Workload): Sections {
  const { services, jobs } = sections as { readonly services?: Workloads; readonly jobs?: Workloads };
  return {
    ...sections,
    ...(services && { services: mapValues(services, map) }),
    ...(jobs && { jobs: mapValues(jobs, map) }),
  };
}
