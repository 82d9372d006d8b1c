import type { Config } from "../../config/parse.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { databaseOf, imageReference } from "../../plan/images/index.ts";
import {
  databaseVolume,
  dumpedDatabase,
  newPasswords,
  postgresDirectory,
  postgresRelease,
  volumeBackups,
} from "../../plan/platform/index.ts";
import { sharedClaimOf } from "../../plan/services/index.ts";
import { count } from "../../plan/util/index.ts";
import { mayBeIncomplete } from "../../plan/workloads/index.ts";
import { refuseIfInterrupted } from "../../system/process.ts";
import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import { printLine } from "../../system/output.ts";
import { specOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { type DumpFile, type DumpReader, isDumpSource, openDumpFile } from "./dump-file.ts";
import { type DumpLoad, replacedBy, stageDump } from "./dump-load.ts";
import {
  failIfRefused,
  podName,
  removePod,
  replaceFiles,
  serverPodName,
  type Step,
  templateOfService,
} from "./fill-pod.ts";
import { markReplaced } from "./replaced-data.ts";
import { transferCronJob } from "./transfer.ts";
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

type FillRun = Run<Flags<"overwrite"> & { readonly into?: string | undefined }>;
type Service = Config["services"][string];

/** What replaces the data of a volume. */
interface Content {
  /** Such as `the files of ./media`. */
  readonly name: string;
  /** What happens while the service is stopped. */
  readonly steps: readonly string[];
  /** Variables of the script that only this content needs. */
  readonly environment: Readonly<Record<string, string>>;
  /** @returns what to tell the user at the end */
  readonly stage: (step: Step) => Promise<readonly string[]>;
}

/**
 * Copies files into the volume of a service, or loads a dump into its database. The pods that use it are stopped for that time; the data of
 * the volume only change once all of the new ones are there.
 */
export async function fillVolume({ stack, options }: FillRun, target: FillTarget, source: string): Promise<number> {
  const { config, kubectl } = await openStackCluster(stack, { mustOwn: true });
  const { claim, mountPath } = claimOf(target, config);
  const service = config.services[target.service] as Service;
  const name = `${target.service}/${target.volume}`;
  const reader = readerOf(target, service);
  await using dump = reader && (await isDumpSource(source)) ? await openDumpFile(source, reader) : undefined;
  refuseOptions(name, dump, options);
  const files = dump === undefined ? await openFillSource(source) : undefined;
  if (files !== undefined) refuseNewPassword(target, service, options);
  const namespace = config.namespaces[namespaceRoleOf(service)];
  const run = { kubectl, namespace, timeoutSeconds: options.timeoutSeconds };
  if ((await getOne(kubectl, "persistentvolumeclaims", namespace, claim)) === undefined)
    throw new Error(
      `the claim ${namespace}/${claim} does not exist yet; npx quorum up --stack ${options.stack} creates it`,
    );
  const workloads = await workloadsWith(run, claim);
  // The files of a fill may be only a part of the volume, so they do not finish a restore.
  refuseUnfinishedRestores(
    workloads.flatMap(({ unfinished, object }) => (unfinished?.[claim]?.[0] === "backup" ? object : [])),
  );
  const workload = workloads.find((each) => each.name === target.service)?.object;
  if (workload === undefined)
    throw new Error(`${target.service} has no pods in ${namespace}; npx quorum up creates them`);
  const content =
    dump && reader
      ? await dumpContent({ ...run, ...reader, config, options, name, claim, workload, dump, into: options.into })
      : fileContent(files as FillSource, {
          overwrite: options.overwrite === true,
          PGDATA_DIRECTORY: postgresDirectory(service, mountPath) ?? target.directory,
          RELEASE: postgresRelease(service.image) ?? "",
        });
  const pods = workloads.map(({ kind, name: each }) => `${kind} ${each}`).join(", ");
  if (options.yes !== true) {
    printLine(`${name}, claim ${namespace}/${claim}, gets ${content.name}:`);
    printLine(`  stop ${pods}; no requests are served in the meantime`);
    for (const line of content.steps) printLine(`  ${line}`);
    printLine(`  start ${pods} again`);
    printLine(`nothing is done yet; add ${dump && options.overwrite !== true ? "--overwrite " : ""}--yes to do this`);
    return 0;
  }
  await using _lease = await leaseOfStack(kubectl, options.stack, config.owner);
  const path = [name, target.directory].filter((part) => part !== "").join("/");
  const into = options.into === undefined ? [] : ["--into", options.into];
  const command = ["fill", path, "SOURCE", ...into, "--overwrite", "--yes", "--stack", options.stack];
  const template = templateOfService(workload);
  const environment = {
    ...content.environment,
    DIRECTORY: target.directory,
    OVERWRITE: options.overwrite === true ? "yes" : "no",
    // Only the host's root can assign files to other users, which the image then switches to.
    OWNERS: service.user === "root" && namespaceRoleOf(service) !== "apps" ? "keep" : "own",
  };
  const images = [template.image, imageReference(config.images.catalog, "node", config.images.mirror)];
  const complete = await whileStopped(run, workloads, { claim, command }, async () => {
    const notes = await replaceFiles(run, { claim, template, environment, images }, content.stage);
    for (const line of notes ?? []) printLine(line);
    await markReplaced({ kubectl, config, namespace }, [claim]);
  });
  for (const each of complete) await startWorkload(run, each, `${name} has ${content.name}`);
  printLine(`${name} has ${content.name}`);
  return complete.length === workloads.length ? 0 : 1;
}

/** Changes a claim while its workloads are stopped. After a failure, it starts them again. @returns those that can start */
async function whileStopped(
  run: WorkloadRun,
  workloads: readonly StoppedWorkload[],
  { claim, command }: { readonly claim: string; readonly command: readonly string[] },
  change: () => Promise<void>,
): Promise<StoppedWorkload[]> {
  const operation = { claims: [claim], command };
  try {
    for (const workload of workloads) await stopWorkload(run, workload, operation);
    // The pods of a run that was killed.
    await removePod(run, podName(claim), serverPodName(claim));
    await waitUntilUnused(run, claim);
    await change();
  } catch (error) {
    const incomplete = workloads.some(({ unfinished }) => mayBeIncomplete(unfinished, claim)) ? [claim] : [];
    for (const workload of await endOperation(run, workloads, operation, incomplete)) {
      await scaleBack(run, workload);
      printLine(`scaled ${workload.kind} ${workload.name} back to ${count(workload.replicas, "pod")}`);
    }
    throw error;
  }
  return endOperation(run, workloads, operation, []);
}

/** The database on a volume; undefined if it has none that quorum knows, or if the target is a directory in it. */
function readerOf(
  { volume, directory }: FillTarget,
  service: Service,
): (DumpReader & { readonly port: number }) | undefined {
  const known = databaseVolume(service);
  const database = dumpedDatabase(service, volume, false) ?? (known?.volume === volume ? known.engine : undefined);
  if (database === undefined || directory !== "" || service.port === undefined) return undefined;
  return { database, major: databaseOf(service.image)?.major, port: service.port };
}

function refuseOptions(name: string, dump: DumpFile | undefined, { into, overwrite, yes }: FillRun["options"]): void {
  if (into !== undefined && dump?.facts === undefined)
    throw new Error(
      `--into is "${into}", but it applies only to a dump of PostgreSQL, MySQL, MariaDB or MongoDB; remove it`,
    );
  if (into !== undefined && !/^\w[\w-]{0,62}$/.test(into))
    throw new Error(`--into is "${into}", but it must be a database's name of at most 63 letters, digits, _ and -`);
  if (dump !== undefined && yes === true && overwrite !== true)
    throw new Error(`a dump replaces data of ${name}; add --overwrite to allow that, or omit --yes to see which`);
}

async function dumpContent(settings: Omit<DumpLoad, "backup">): Promise<Content> {
  const { config, claim, dump } = settings;
  const plan = config.backup && volumeBackups(config.services).find((each) => each.claim === claim);
  const load = { ...settings, backup: plan && { plan, cronJob: await transferCronJob(settings, plan) } };
  return {
    name: `the dump of ${dump.name}`,
    steps: [
      plan
        ? "back up the files of the volume as before-restore"
        : "save nothing: the volume has no backups, so there is no way back",
      `load the dump into a copy of the volume, and if that succeeds, REPLACE ${replacedBy(load)}`,
    ],
    environment: { PGDATA_DIRECTORY: "", RELEASE: "" },
    stage: (step) => stageDump(load, step),
  };
}

function fileContent(
  files: FillSource,
  { overwrite, ...environment }: { overwrite: boolean; PGDATA_DIRECTORY: string; RELEASE: string },
): Content {
  return {
    name: `the files of ${files.name}`,
    steps: [
      `${overwrite ? "REPLACE the files of the volume" : "copy, unless the volume has files; --overwrite replaces them"}; the service's user owns the new ones`,
    ],
    environment,
    stage: async (step) => {
      const { archive, ended } = files.open();
      // Handled below, after the reason why the pod stopped reading.
      ended.catch(() => undefined);
      const sent = await step("copy", archive);
      refuseIfInterrupted();
      // An archive that ends too early is only a consequence.
      if (!/unexpected e|short read/i.test(sent.stderr)) failIfRefused(sent);
      await ended;
      failIfRefused(sent);
      return [];
    },
  };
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
function refuseNewPassword({ service: name }: FillTarget, service: Service, { stack }: StackArguments): void {
  const [variable] = newPasswords(service);
  if (variable === undefined) return;
  throw new Error(
    `${name} has a new, generated ${variable}, but existing data keep their old one; set secrets: { env: { ${variable}: { secure: unset } } } for ${name} and its clients, the old value in .quorum/secrets.${stack}.yaml, and run npx quorum up first`,
  );
}

/** Workloads whose pods mount a claim. */
async function workloadsWith(run: WorkloadRun, claim: string): Promise<StoppedWorkload[]> {
  const found = await getMany(run.kubectl, ["deployments", "statefulsets"], run.namespace);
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
