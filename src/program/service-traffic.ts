import type { IngressesArgs } from "../../components/workload/ingresses.ts";
import type { WeightedBackend } from "../../components/workload/ingress.ts";
import type { Workload, WorkloadArgs } from "../../components/workload/workload.ts";
import { defaultIdleSeconds } from "../plan/catalog/index.ts";
import { mayBeOpaque, meshPortsOf, planVersions, type VersionPlan } from "../plan/mesh/routes/index.ts";
import { versionedName } from "../plan/services/index.ts";
import type { StackContext } from "./context.ts";

type Config = StackContext["config"];

/** What a service's own objects contribute to its traffic settings. */
export function trafficArgs(
  service: Config["services"][string],
  { ingress }: Config,
): Pick<WorkloadArgs, "selectedVersion" | "firstVersions" | "proxyIdleSeconds"> {
  const plan = planVersions(service, ingress);
  const idleSeconds = service.route?.connections?.idleSeconds ?? 0;
  // A shorter time would also end the connections that the service opens itself, and the clients' proxies apply it anyway.
  const isKept = idleSeconds > defaultIdleSeconds && meshPortsOf(service).some(mayBeOpaque);
  return {
    selectedVersion: plan?.selected,
    firstVersions: plan?.selected === undefined ? plan?.shares.map(({ version }) => version) : [plan.selected],
    proxyIdleSeconds: isKept ? idleSeconds : undefined,
  };
}

/** How an ingress controller outside the mesh shares a service's requests among its versions. */
export function ingressSplit(
  name: string,
  { services, ingress }: Config,
  workloads: ReadonlyMap<string, Workload>,
): IngressesArgs["services"][string]["split"] {
  const service = services[name];
  const plan = service && planVersions(service, ingress);
  if (plan === undefined) return undefined;
  const backend = ({ version, percent }: VersionPlan["shares"][number]): WeightedBackend => ({
    name: versionedName(name, version),
    weight: percent,
  });
  return {
    backends: plan.shares.map(backend),
    canary: plan.canary && backend(plan.canary),
    after: workloads.get(name)?.resourcesOf(plan.shares.map(({ version }) => version)) ?? [],
  };
}
