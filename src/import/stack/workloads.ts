import { planResources } from "../../plan/services/index.ts";
import { mapValues } from "../../plan/util/index.ts";

type Sections = Readonly<Record<string, unknown>>;
type Workloads = Readonly<Record<string, Workload>>;

interface Workload {
  readonly image?: string;
  readonly resources?: { readonly requests?: { readonly cpu?: string } };
}

/** CPU request of each service on the local cluster: with the default, ten pods fill its one or two CPUs. */
const smallRequest = "20m";
const defaultRequest = `${planResources().cpuMillis}m`;

/** Lowers the default CPU request so that the stack fits next to others on this machine; limits are unchanged. */
export function withSmallRequests(sections: Sections): Sections {
  return mapWorkloads(sections, (item) => {
    const { requests: { cpu = defaultRequest, ...others } = {}, ...limits } = item.resources ?? {};
    const requests = { cpu: cpu === defaultRequest ? smallRequest : cpu, ...others };
    return { ...item, resources: { requests, ...limits } };
  });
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
