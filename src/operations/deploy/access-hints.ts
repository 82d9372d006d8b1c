import type { types } from "@pulumi/kubernetes";
import type { Unwrap } from "@pulumi/pulumi";
import { accessPoints, type AccessPointSettings, forwarded } from "../../plan/urls/index.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { hasOutsideService, workloadNames } from "../../plan/services/index.ts";
import type { Config } from "../../config/parse.ts";
import { type BalancedService, balancerAddress } from "../../program/cluster/balancer-address.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";
import type { DeployRun } from "./deployment.ts";

/**
 * Commands to access exposed services without an external address: kind and minikube assign none, and cloud load balancers take a while.
 */
export async function accessHints(
  { services, namespaces, controlPlane }: Pick<Config, "services" | "namespaces" | "controlPlane">,
  kubectl: Kubectl,
): Promise<string[]> {
  const exposed = Object.entries(services).flatMap(([name, service]) =>
    service.expose === undefined
      ? []
      : [
          {
            apiVersion: "v1",
            kind: "Service",
            name: hasOutsideService(service) ? workloadNames(name).outside : name,
            namespace: namespaces[namespaceRoleOf(service)],
          },
        ],
  );
  const found = (exposed.length === 0 ? [] : await kubectl.get(exposed)) as (KubeObject &
    Unwrap<types.input.core.v1.Service>)[];
  const context = controlPlane.mode === "existing" ? ` --context ${controlPlane.context ?? ""}` : "";
  return found.flatMap(({ metadata: { name, namespace = "" }, spec, status }) => {
    if (spec?.type !== "LoadBalancer" || (status?.loadBalancer?.ingress ?? []).length > 0) return [];
    const ports = forwarded(spec.ports?.[0]?.port ?? 80);
    return [
      `${name} has no load balancer address; until then: kubectl${context} port-forward -n ${namespace} service/${name} ${ports}`,
    ];
  });
}

type Strings = Readonly<Record<string, string>>;

/** Adds the load balancers' URLs to the direct engine's outputs, as its program ends before the Services exist. */
export async function withBalancedUrls(
  outputs: Readonly<Record<string, unknown>>,
  config: AccessPointSettings,
  stack: string,
  kubectl: Pick<Kubectl, "get">,
  log: (line: string) => void,
): Promise<Readonly<Record<string, unknown>>> {
  const found = accessPoints(config, stack).map(async ({ name, balanced }): Promise<Strings> => {
    if (balanced === undefined) return {};
    const { namespace, service, urlAt } = balanced;
    const identity = { apiVersion: "v1", kind: "Service", name: service, namespace };
    const read = async () => (await kubectl.get([identity]))[0] as BalancedService | undefined;
    const address = await balancerAddress(read, undefined, () => {
      log(`${name} is waiting for its load balancer address, for up to a minute …`);
    }).catch(() => undefined);
    const url = address === undefined ? undefined : urlAt(address);
    return url === undefined ? {} : { [name]: url };
  });
  const urls = Object.assign({}, ...(await Promise.all(found))) as Strings;
  const forwards = Object.entries((outputs["portForward"] ?? {}) as Strings).filter(
    ([name]) => !Object.hasOwn(urls, name),
  );
  return {
    ...outputs,
    urls: { ...(outputs["urls"] as Strings), ...urls },
    portForward: Object.fromEntries(forwards),
  };
}

/** Adds the URLs that the cluster's load balancers report to the outputs. Those of local hosts are known in advance. */
export async function resolveUrls(run: DeployRun): Promise<DeployRun> {
  const { stack, outputs = {}, log } = run;
  if (hasLocalHosts(run)) return run;
  const { kubectl } = await openStackCluster(stack);
  return { ...run, outputs: await withBalancedUrls(outputs, stack.config(), stack.name, kubectl, log) };
}

/** Says how to reach the services that have no address in a cluster that quorum does not manage. */
export async function printAccessHints({ stack, log }: Run): Promise<void> {
  if (stack.config().controlPlane.mode !== "existing") return;
  const { config, kubectl } = await openStackCluster(stack);
  for (const line of await accessHints(config, kubectl)) log(line);
}

export function hasLocalHosts({ stack }: Run): boolean {
  const { controlPlane } = stack.config();
  return controlPlane.mode === "kubeadm" && controlPlane.local;
}
