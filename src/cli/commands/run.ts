import { diagnose } from "../../engine/diagnosis/diagnose.ts";
import { Evidence } from "../../engine/diagnosis/evidence.ts";
import { type Kubectl, ApiError } from "../../engine/kubernetes/kubectl.ts";
import { type ContainerStatus, podSpecOf, specOf, statusOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { pause } from "../../system/process.ts";
import { maxRunSeconds, oneOffPod } from "../app/one-off-pod.ts";
import { inputFlags, readServiceCommand, type ServiceCommand } from "../app/service-command.ts";
import { printToStderr } from "../../system/output.ts";

/** `npx quorum run`: runs a command, or a shell, in a new pod like those of a service. Exits with the command's code. */
export async function run(argv: string[]): Promise<number> {
  const request = await readServiceCommand("run", argv);
  const { kubectl, command } = request;
  const workload = await runnableWorkload(request);
  // Unlike a container's own process, one that is executed in it has separate streams, and no output before they are connected.
  const code = await withPod(request, workload, ["sleep", String(maxRunSeconds)], async (where, { state }) =>
    state?.running === undefined
      ? undefined
      : kubectl.program.attached(["exec", ...inputFlags(), ...where, "--", ...command]),
  );
  if (code !== undefined) return code;
  printToStderr("the image has no sleep, so the command gets no input, and its output is its pod's log");
  return withPod(request, workload, command, async (where, _, ended) => {
    await kubectl.program.attached(["logs", "--follow", ...where]);
    const { exitCode = 1, reason, message } = (await ended()).state?.terminated ?? {};
    if (reason === "StartError") throw new Error(`${command[0]} cannot be run: ${message?.replace(/.*exec: /, "")}`);
    return exitCode;
  });
}

/** @throws if a second pod would share the data or the identity of a running one */
async function runnableWorkload({ kubectl, service, options }: ServiceCommand): Promise<KubeObject> {
  const { name, kind, workloads, namespace } = service;
  const instead = `use npx quorum exec ${name} --stack ${options.stack}`;
  if (kind === "job")
    throw new Error(`${name} is a job; run it with npx quorum job run ${name} --stack ${options.stack}`);
  // Of several versions, the oldest is the proven one.
  const workload = workloads.at(-1);
  if (kind === "entry" || workload === undefined) throw new Error(`${name} is not one of quorum:services; ${instead}`);
  if (workload.kind === "DaemonSet")
    throw new Error(`${name} is a DaemonSet, which has one pod on each node; ${instead}`);
  if (specOf(workload).replicas === 0) return workload;
  const names = (templateOf(workload).spec?.volumes ?? []).flatMap(
    (each) => each.persistentVolumeClaim?.claimName ?? [],
  );
  const claims = await kubectl.get(
    names.map((claim) => ({ apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name: claim })),
  );
  const isShared = (claim: KubeObject) => /Many/.test(String(specOf(claim)["accessModes"]));
  if (workload.kind === "Deployment" && claims.every(isShared)) return workload;
  const reason = workload.kind === "Deployment" ? "has a volume for one pod at a time" : "is a StatefulSet";
  throw new Error(`${name} ${reason}; ${instead}, or pause it first with services.${name}.replicas: 0`);
}

/** @param use gets kubectl's arguments for the container, its status once it has started, and a way to wait for its end */
async function withPod<Result>(
  request: ServiceCommand,
  workload: KubeObject,
  command: readonly string[],
  use: (where: string[], status: ContainerStatus, ended: () => Promise<ContainerStatus>) => Promise<Result>,
): Promise<Result> {
  const { kubectl, service } = request;
  const pod = oneOffPod(workload, command, new Date());
  const where = [pod.metadata.name, "-n", service.namespace];
  try {
    await create(kubectl, pod);
    const started = await waitFor(request, pod, ({ state }) => (state?.running ?? state?.terminated) !== undefined);
    const ended = () => waitFor(request, pod, ({ state }) => state?.terminated !== undefined);
    return await use([...where, "-c", started.name], started, ended);
  } finally {
    const name = { namespace: service.namespace, name: pod.metadata.name };
    await kubectl.delete("pods", name, { evenIfInterrupted: true }).catch(() => undefined);
  }
}

async function create(kubectl: Kubectl, pod: KubeObject): Promise<void> {
  await kubectl.create(pod, { validation: "Ignore" }).catch((error: unknown) => {
    const [quota] = (error instanceof ApiError && /exceeded quota.*/.exec(error.message)) || [];
    if (quota === undefined) throw error;
    throw new Error(`there is no room for another pod (${quota}); raise security.quota.apps, or use npx quorum exec`);
  });
}

/** @throws with the pod's diagnosis, if it is stuck or the time is over */
async function waitFor(
  { kubectl, service, options }: ServiceCommand,
  wanted: KubeObject,
  isReached: (status: ContainerStatus) => boolean,
): Promise<ContainerStatus> {
  const { name } = wanted.metadata;
  let timedFrom = performance.now();
  const services = new Map([[service.name, service.namespace]]);
  for (let reported = ""; ; await pause(300)) {
    const pod = await getOne(kubectl, "pods", service.namespace, name);
    if (pod === undefined) throw new Error(`the pod ${name} was deleted; run the command again`);
    const status = statusOf(pod).containerStatuses?.find((each) => each.name === podSpecOf(pod).containers[0]?.name);
    if (status !== undefined && isReached(status)) return status;
    const { causes = [], lines = [] } =
      (await diagnose(pod, { evidence: new Evidence(kubectl), pods: [pod], services })) ?? {};
    if (causes.some(({ blocks }) => blocks !== undefined) || statusOf(pod).phase === "Failed")
      throw new Error([`the pod for the command does not start`, ...lines].join("\n"));
    if (causes[0]?.id === "pull" && options.hasTimeout !== true) timedFrom = performance.now();
    if (performance.now() - timedFrom > options.timeoutSeconds * 1000)
      throw new Error(`the pod for the command is still pending after ${options.timeoutSeconds} s; increase --timeout`);
    if (lines.length > 0 && causes[0]?.id !== reported) printToStderr(lines.join("\n"));
    reported = causes[0]?.id ?? reported;
  }
}
