import { listOf, mapOf, valueAt } from "../plan/util/index.ts";
import type { KubeObject } from "./kube-api/client.ts";
import type { Forward } from "./kube-api/forward.ts";
import type { KubectlClient } from "./kubectl.ts";
import type { ForwardTarget } from "./port-forward.ts";

const isReady = (pod: KubeObject): boolean =>
  pod.metadata.deletionTimestamp === undefined &&
  listOf(valueAt(pod, ["status", "conditions"]))
    .map(mapOf)
    .some(({ type, status }) => type === "Ready" && status === "True");

/** Forwards a free port of loopback to a pod, or to one of a Service. @param signal ends the forward, and with it all its connections */
export async function forwardPort(
  kubectl: KubectlClient,
  target: ForwardTarget,
  signal?: AbortSignal,
): Promise<Forward> {
  const { namespace, port } = target;
  if ("pod" in target) return kubectl.forward({ namespace, name: target.pod }, port, signal);
  const name = `Service ${namespace}/${target.service}`;
  const service = await kubectl.find("services", { namespace, name: target.service }, { signal });
  if (service === undefined) throw new Error(`${name} does not exist`);
  const { selector, ports } = mapOf(service["spec"]);
  const served = listOf(ports)
    .map(mapOf)
    .find((each) => each["port"] === port);
  const labels = Object.entries(mapOf(selector)).map(([key, value]) => `${key}=${String(value)}`);
  if (served === undefined || labels.length === 0) throw new Error(`${name} leads to no pod on port ${port}`);
  const pods = await kubectl.list("pods", { namespace, labels: labels.join() }, { signal });
  const pod = pods.find(isReady) ?? pods.find((each) => valueAt(each, ["status", "phase"]) === "Running");
  if (pod === undefined) throw new Error(`no pod of ${name} is running`);
  const { targetPort = port } = served;
  const named = ["containers", "initContainers"]
    .flatMap((list) => listOf(valueAt(pod, ["spec", list])))
    .flatMap((container) => listOf(mapOf(container)["ports"]).map(mapOf))
    .find((each) => each["name"] === targetPort);
  return kubectl.forward(
    { namespace, name: pod.metadata.name },
    Number(named?.["containerPort"] ?? targetPort),
    signal,
  );
}
