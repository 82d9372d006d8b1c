import type { Readable } from "node:stream";
import type { Config } from "../../config/parse.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { imageReference } from "../../plan/images/index.ts";
import {
  boundedName,
  fillMountPath,
  newPasswords,
  postgresDirectory,
  postgresRelease,
  untouchedExitCode,
  volumeFillScript,
} from "../../plan/platform/index.ts";
import { sharedClaimOf } from "../../plan/services/index.ts";
import { count } from "../../plan/util/index.ts";
import { mayBeIncomplete } from "../../plan/workloads/index.ts";
import { pause, refuseIfInterrupted } from "../../system/process.ts";
import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import { printLine } from "../../system/output.ts";
import { specOf, statusOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { type FillSource, openFillSource } from "./fill-source.ts";
import {
  endOperation,
  findWorkload,
  leaseOfStack,
  namesClaim,
  scaleBack,
  startWorkload,
  type StoppedWorkload,
  stopWorkload,
  waitUntilUnused,
  type WorkloadRun,
} from "./stopped-workload.ts";
import type { Flags, Run, StackArguments } from "../stack/run.ts";
import { openStackCluster } from "../stack/open-cluster.ts";

/** A volume of a service, and a directory in it. */
export interface FillTarget {
  readonly service: string;
  readonly volume: string;
  /** @default the volume's root */
  readonly directory: string;
}

/**
 * Copies files into the volume of a service. The pods that use it are stopped for that time; the data of the volume only change once all
 * files have arrived.
 */
export async function fillVolume(
  { stack, options }: Run<Flags<"overwrite">>,
  target: FillTarget,
  source: string,
): Promise<number> {
  const { config, kubectl } = await openStackCluster(stack, { mustOwn: true });
  const { claim, mountPath } = claimOf(target, config);
  const service = config.services[target.service] as Config["services"][string];
  const files = await openFillSource(source);
  refuseNewPassword(target, service, options);
  const namespace = config.namespaces[namespaceRoleOf(service)];
  const run: WorkloadRun & { readonly kubectl: Kubectl } = {
    kubectl,
    namespace,
    timeoutSeconds: options.timeoutSeconds,
  };
  if ((await getOne(kubectl, "pvc", namespace, claim)) === undefined)
    throw new Error(
      `the claim ${namespace}/${claim} does not exist yet; npx quorum up --stack ${options.stack} creates it`,
    );
  const workloads = await workloadsWith(run, claim);
  // The files of a fill may be only a part of the volume, so they do not finish a restore.
  refuseUnfinishedRestores(
    workloads.flatMap(({ unfinished, object }) => (unfinished?.[claim]?.[0] === "backup" ? object : [])),
  );
  const name = `${target.service}/${target.volume}`;
  const pods = workloads.map(({ kind, name: workload }) => `${kind} ${workload}`).join(", ");
  if (options.yes !== true) {
    printLine(`${files.name} is copied into ${name}, claim ${namespace}/${claim}, as the service's user:`);
    if (pods !== "") printLine(`  stop ${pods}; no requests are served in the meantime`);
    printLine(
      `  ${options.overwrite === true ? "REPLACE the files of the volume" : "copy, unless the volume has files; --overwrite replaces them"}`,
    );
    if (pods !== "") printLine(`  start ${pods} again`);
    printLine("nothing is done yet; add --yes to do this");
    return 0;
  }
  await using _lease = await leaseOfStack(kubectl, options.stack, config.owner);
  const path = [name, target.directory].filter((part) => part !== "").join("/");
  const operation = {
    claims: [claim],
    command: ["fill", path, "SOURCE", "--overwrite", "--yes", "--stack", options.stack],
  };
  try {
    for (const workload of workloads) await stopWorkload(run, workload, operation);
    // The pod of a run that was killed.
    await removePod(run, claim);
    await waitUntilUnused(run, claim);
    const template = podSettingsOf(workloads, target.service, namespace);
    const environment = {
      DIRECTORY: target.directory,
      PGDATA_DIRECTORY: postgresDirectory(service, mountPath) ?? target.directory,
      RELEASE: postgresRelease(service.image) ?? "",
      OVERWRITE: options.overwrite === true ? "yes" : "no",
      // Only the host's root can assign files to other users, which the image then switches to.
      OWNERS: service.user === "root" && namespaceRoleOf(service) !== "apps" ? "keep" : "own",
    };
    const tools = imageReference(config.images.catalog, "node", config.images.mirror);
    await copyFiles(run, { claim, template, environment, images: [template.image, tools] }, files);
  } catch (error) {
    const incomplete = workloads.some(({ unfinished }) => mayBeIncomplete(unfinished, claim)) ? [claim] : [];
    for (const workload of await endOperation(run, workloads, operation, incomplete)) {
      await scaleBack(run, workload);
      printLine(`scaled ${workload.kind} ${workload.name} back to ${count(workload.replicas, "pod")}`);
    }
    throw error;
  }
  const complete = await endOperation(run, workloads, operation, []);
  for (const workload of complete) await startWorkload(run, workload, `the files are in ${name}`);
  printLine(`${name} has the files of ${files.name}`);
  return complete.length === workloads.length ? 0 : 1;
}

/** @throws if the stack has no such volume of its own */
function claimOf(
  { service: name, volume }: FillTarget,
  { services }: Config,
): { readonly claim: string; readonly mountPath: string } {
  const service = Object.hasOwn(services, name) ? services[name] : undefined;
  if (service === undefined)
    throw new Error(`the stack has no service ${name}; it has ${Object.keys(services).join(", ")}`);
  const own = service.volumes[volume];
  const shared = service.mounts[volume]?.source["persistentVolumeClaim"] as { readonly claimName: string } | undefined;
  if (shared !== undefined) return { claim: shared.claimName, mountPath: service.mounts[volume]?.mountPath ?? "" };
  if (own === undefined) {
    const names = Object.keys(service.volumes);
    const known = names.length === 0 ? "it has none" : `it has ${names.join(", ")}`;
    throw new Error(`${name} has no volume ${volume} with a claim; ${known}`);
  }
  const claim = sharedClaimOf(name, service.kind, volume, own);
  if (claim !== undefined) return { claim, mountPath: own.mountPath };
  if ((service.replicas ?? 1) > 1 || service.autoscale !== undefined)
    throw new Error(
      `${name}/${volume} has one claim for each pod of a StatefulSet; set replicas: 1, then copy the files`,
    );
  return { claim: `${volume}-${name}-0`, mountPath: own.mountPath };
}

/** A database only sets its password while it has no data. */
function refuseNewPassword(
  { service: name }: FillTarget,
  service: Config["services"][string],
  { stack }: StackArguments,
): void {
  const [variable] = newPasswords(service);
  if (variable === undefined) return;
  throw new Error(
    `${name} has a new, generated ${variable}, but existing data keep their old one; set secrets: { env: { ${variable}: { secure: unset } } } for ${name} and its clients, the old value in .quorum/secrets.${stack}.yaml, and run npx quorum up first`,
  );
}

/** Workloads whose pods mount a claim. */
async function workloadsWith(run: WorkloadRun, claim: string): Promise<StoppedWorkload[]> {
  const found = await getMany(run.kubectl, "deployments,statefulsets", run.namespace);
  const using = found.filter((object) => {
    const { volumeClaimTemplates = [] } = specOf(object);
    const ownClaims = volumeClaimTemplates.map(({ metadata }) => `${metadata.name}-${object.metadata.name}-0`);
    return namesClaim(templateOf(object), claim) || ownClaims.includes(claim);
  });
  return Promise.all(
    using.map(({ kind, metadata }) =>
      findWorkload(run, kind === "StatefulSet" ? "statefulset" : "deployment", metadata.name),
    ),
  );
}

interface Template {
  readonly image: string;
  readonly pod: Readonly<Record<string, unknown>>;
  readonly securityContext: object;
}

/** Settings of the service's pods that determine the files' owner and the pods' nodes. */
function podSettingsOf(workloads: readonly StoppedWorkload[], service: string, namespace: string): Template {
  const own = workloads.find(({ name }) => name === service);
  if (own === undefined) throw new Error(`${service} has no pods in ${namespace}; npx quorum up creates them`);
  const { spec = { containers: [] } } = templateOf(own.object);
  const container = spec.containers.find(({ name }) => name === service) ?? spec.containers[0];
  const kept = [
    "hostUsers",
    "imagePullSecrets",
    "nodeSelector",
    "priorityClassName",
    "securityContext",
    "tolerations",
  ] as const;
  return {
    image: container?.image ?? "",
    pod: Object.fromEntries(kept.flatMap((field) => (spec[field] === undefined ? [] : [[field, spec[field]]]))),
    securityContext: container?.securityContext ?? {},
  };
}

interface Copy {
  readonly claim: string;
  readonly template: Template;
  readonly environment: Readonly<Record<string, string>>;
  /** The first with a shell and tar is used. */
  readonly images: readonly string[];
}

const podName = (claim: string): string => boundedName(`fill-${claim}`, 63);

async function removePod({ kubectl, namespace }: WorkloadRun, claim: string): Promise<void> {
  const args = ["delete", "pod", podName(claim), "-n", namespace, "--ignore-not-found", "--grace-period=1"];
  await kubectl.call(args, { evenIfInterrupted: true });
}

/** Runs a step of the script in the pod. */
type Step = (name: "check" | "copy" | "place" | "clean", input?: Readable) => ReturnType<Kubectl["exec"]>;

async function copyFiles(
  run: WorkloadRun & { readonly kubectl: Kubectl },
  copy: Copy,
  files: FillSource,
): Promise<void> {
  const { kubectl, namespace } = run;
  const pod = podName(copy.claim);
  const step: Step = (name, input) =>
    kubectl.exec([pod, "-n", namespace, "--", "sh", "-c", volumeFillScript, "fill", name], input);
  for (const [index, image] of copy.images.entries()) {
    const isLast = index === copy.images.length - 1;
    try {
      await kubectl.call(["create", "-f", "-"], { input: JSON.stringify(podOf(pod, namespace, image, copy)) });
      if (!(await hasStarted(run, pod, isLast))) continue;
      const checked = await step("check");
      // The image has no tar.
      if (!isLast && (checked.code === 126 || checked.code === 127)) continue;
      failIfRefused(checked);
      return await sendFiles(step, files);
    } finally {
      await removePod(run, copy.claim);
    }
  }
}

/** After a failure, the volume has no part of the copy. */
async function sendFiles(step: Step, files: FillSource): Promise<void> {
  try {
    const { archive, ended } = files.open();
    // Handled below, after the reason why the pod stopped reading.
    ended.catch(() => undefined);
    const sent = await step("copy", archive);
    refuseIfInterrupted();
    // An archive that ends too early is only a consequence.
    if (!/unexpected e|short read/i.test(sent.stderr)) failIfRefused(sent);
    await ended;
    failIfRefused(sent);
    const placed = await step("place");
    // If only the connection has failed, the step may have finished.
    if (placed.code !== 0 && placed.code !== untouchedExitCode)
      throw new Error(
        `replacing the files failed (${reasonOf(placed)}); the volume has either its earlier files or the new ones, so run the command again`,
      );
    failIfRefused(placed);
  } catch (error) {
    const cleaned = await step("clean");
    if (cleaned.code !== 0)
      printLine(
        `warning: the unfinished copy is still in the volume, in directories .quorum-fill* (${reasonOf(cleaned)}); the next fill removes it`,
      );
    throw error;
  }
}

type StepResult = Awaited<ReturnType<Step>>;

function failIfRefused(result: StepResult): void {
  if (result.code !== 0) throw new Error(`nothing was copied: ${reasonOf(result)}`);
}

function reasonOf({ code, stderr }: StepResult): string {
  const lines = stderr.split("\n").filter((line) => line !== "" && !line.startsWith("command terminated"));
  return lines.length === 0 ? `exit code ${code}` : lines.slice(code === untouchedExitCode ? -1 : -3).join("; ");
}

function podOf(name: string, namespace: string, image: string, { claim, template, environment }: Copy): object {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { app: name } },
    spec: {
      ...template.pod,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: "Never",
      activeDeadlineSeconds: 86_400,
      containers: [
        {
          name: "fill",
          image,
          command: ["sh", "-c", "trap exit TERM; sleep 86400 & wait"],
          env: Object.entries(environment).map(([variable, value]) => ({ name: variable, value })),
          resources: {
            requests: { cpu: "100m", memory: "128Mi", "ephemeral-storage": "16Mi" },
            limits: { cpu: "1", memory: "256Mi", "ephemeral-storage": "64Mi" },
          },
          securityContext: template.securityContext,
          volumeMounts: [{ name: "data", mountPath: fillMountPath }],
        },
      ],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: claim } }],
    },
  };
}

/** Waits for a pod to run; false if its image has no shell. */
async function hasStarted(
  { kubectl, namespace, timeoutSeconds }: WorkloadRun,
  name: string,
  isLast: boolean,
): Promise<boolean> {
  const ends = performance.now() + timeoutSeconds * 1000;
  for (;;) {
    const pod = await getOne(kubectl, "pod", namespace, name);
    const { phase, containerStatuses: [container] = [] } = statusOf(pod);
    if (phase === "Running") return true;
    const reason = container?.state?.waiting?.reason ?? container?.state?.terminated?.reason;
    const hasFailed =
      phase === "Failed" || ["StartError", "RunContainerError", "ContainerCannotRun"].includes(reason ?? "");
    if (hasFailed && !isLast) return false;
    if (hasFailed || performance.now() > ends)
      throw new Error(
        `the pod that copies the files does not start (${reason ?? phase ?? "missing"}); see kubectl describe pod ${name} -n ${namespace}`,
      );
    await pause(500);
  }
}
