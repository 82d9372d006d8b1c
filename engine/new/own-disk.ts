import { mapValues } from "../../plan/texts/index.ts";

type Sections = Readonly<Record<string, unknown>>;
type Workloads = Readonly<Record<string, Workload>>;

interface Workload {
  readonly replicas?: number;
  readonly volumes?: Readonly<Record<string, object>>;
  readonly resources?: object;
}

/** Whether a context is one of kind, k3d, minikube or Docker Desktop. */
export const isOnThisMachine = (context: string): boolean =>
  /^((kind|k3d)-.*|minikube|docker-(for-)?desktop)$/.test(context);

/**
 * Adapts the sections to a cluster with node-local volumes: a volume is limited to one node, and all pods that share it run there.
 *
 * @see https://github.com/rancher/local-path-provisioner
 */
export function withOwnDisk(sections: Sections): Sections {
  return mapWorkloads(sections, each);
}

/** CPU request of each service on the local cluster, in millicores: with the default of 100, ten pods fill its one or two CPUs. */
const smallRequest = 20;

/** Lowers CPU requests so that the stack fits next to others on this machine; limits are unchanged. */
export function withSmallRequests(sections: Sections): Sections {
  const smaller = (workloads: Workloads): Workloads =>
    mapValues(workloads, (one) => ({ ...one, resources: { cpuMillis: smallRequest, ...one.resources } }));
  return mapWorkloads(sections, smaller);
}

function mapWorkloads(sections: Sections, map: (workloads: Workloads) => Workloads): Sections {
  const { services, jobs } = sections as { readonly services?: Workloads; readonly jobs?: Workloads };
  return { ...sections, ...(services && { services: map(services) }), ...(jobs && { jobs: map(jobs) }) };
}

function each(workloads: Workloads): Workloads {
  return Object.fromEntries(
    Object.entries(workloads).map(([name, one]) => {
      const { replicas, volumes } = one;
      // Several pods of one service must not share any other.
      if (volumes === undefined || replicas !== undefined) return [name, one];
      const plain = Object.entries(volumes).map(([volume, fields]) => [volume, withoutMode(fields)]);
      return [name, { ...one, volumes: Object.fromEntries(plain) as Workload["volumes"] } as Workload];
    }),
  );
}

const withoutMode = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([field]) => field !== "accessMode"));
