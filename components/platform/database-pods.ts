import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { type ClaimBackup, prepareContainer, serverContainer } from "../../src/plan/platform/index.ts";
import { present, withoutKeys } from "../../src/plan/util/index.ts";
import { podVolumeName } from "../../src/plan/services/index.ts";
import { backupPod, type BackupPodArgs, drillPod, scriptCommand, scriptPath, type ScriptPod } from "./backup-pods.ts";
import { mountsOf, type PartPod } from "./part-pods.ts";

type Container = k8s.types.input.core.v1.Container;
type EnvVar = k8s.types.input.core.v1.EnvVar;
type Volume = k8s.types.input.core.v1.Volume;
type VolumeMount = k8s.types.input.core.v1.VolumeMount & { readonly name: string };
type Dump = NonNullable<ClaimBackup["dump"]>;

/** The pods of a database's service, whose lists are plain. */
export interface ServerPod extends Omit<k8s.types.input.core.v1.PodSpec, "containers" | "initContainers" | "volumes"> {
  readonly containers: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly volumes?: readonly Volume[];
}

/** Not /data, which MongoDB's image uses. */
const dataPath = "/mnt/volume";
/** Volumes with settings, which the server's clients need too. */
const settingsSources = ["secret", "configMap", "projected", "downwardAPI", "csi", "image"];
/** Time for a server to start on restored data, which can include a crash recovery. */
const startSeconds = 3600;
/** A load builds indexes in parallel, in up to `maintenance_work_mem` of shared memory. A container has only 64 MiB of that. */
export const sharedMemory: VolumeMount = { name: "shared-memory", mountPath: "/dev/shm" };

/** Key of a database's commands in the ConfigMap. */
export const scriptKey = ({ app }: ClaimBackup): string => `${app}.sh`;

/** A pod that dumps a database over the network. It runs the service's own image, so that the client fits the server. */
export function dumpPod(given: BackupPodArgs, dump: Dump, server: ServerPod): PartPod {
  const base = backupPod(given, dataPath);
  const copy = step(base, "copy_restic", ["script", "tmp"]);
  const client = clientOf(base, given.backup, { ...dump, port: dump.servicePort ?? dump.port }, server, {
    value: dump.host,
  });
  return {
    ...client,
    pod: {
      ...base.pod,
      ...podFieldsOf(server),
      initContainers: [{ ...copy, env: [] }],
    },
  };
}

/**
 * A pod that restores a database: one container empties the volume, the service's own container starts on it as a sidecar, and the last
 * one loads the dump. So the server has the service's settings, and its image needs no known entrypoint.
 *
 * @returns also the service's other volumes with data, which a drill must not touch: they are empty in this pod
 */
export function restorePod(
  given: BackupPodArgs,
  dump: Dump,
  server: ServerPod,
): { readonly pod: PartPod; readonly dataVolumes: readonly Volume[] } {
  const { backup } = given;
  const base = drillPod(given, dataPath);
  const podAddress = { valueFrom: { fieldRef: { fieldPath: "status.podIP" } } };
  const client = clientOf(base, backup, dump, server, podAddress);
  const prepare = { ...step(base, "prepare_database"), name: prepareContainer };
  const needsEmptyVolume = { name: "NEEDS_EMPTY_VOLUME", value: dump.needsEmptyVolume ? "yes" : "no" };
  const main = mainOf(backup, server);
  const kept = ["image", "imagePullPolicy", "command", "args", "workingDir", "env", "envFrom", "resources"] as const;
  const mounts = mountsIn(main, backup, server);
  // Custom commands may load PostgreSQL too.
  const needsMemory =
    (dump.database === "postgres" || typeof dump.database !== "string") &&
    mounts.every(({ mountPath }) => mountPath !== sharedMemory.mountPath);
  const sidecar: Container = {
    ...present(Object.fromEntries(kept.map((field) => [field, main[field]]))),
    ...(dump.database === "mongodb" && present({ command: standalone(main.command), args: standalone(main.args) })),
    name: serverContainer,
    restartPolicy: "Always",
    ...present({ securityContext: main.securityContext }),
    volumeMounts: [...mounts, ...(needsMemory ? [sharedMemory] : [])],
    startupProbe: { tcpSocket: { port: dump.port }, periodSeconds: 1, failureThreshold: startSeconds },
  };
  // Sidecars of the service, such as agents that ship its log of changes, have no part in a restore.
  const before = (server.initContainers ?? [])
    .filter(({ restartPolicy }) => restartPolicy === undefined)
    .map((container) => ({ ...container, volumeMounts: mountsIn(container, backup, server) }));
  const all = [...volumesOf(backup, server).values()].filter(({ name }) => name !== "data");
  const hasData = (volume: Volume) => !isSettings(volume) && volume.emptyDir === undefined;
  return {
    pod: {
      ...client,
      container: { ...client.container, command: scriptCommand("load_database") },
      pod: {
        ...base.pod,
        ...podFieldsOf(server),
        initContainers: [
          { ...prepare, env: [...base.container.env, kindOf(dump), needsEmptyVolume] },
          ...before,
          sidecar,
        ],
      },
      otherVolumes: [
        ...all.map((volume) => (hasData(volume) ? { name: volume.name, emptyDir: {} } : volume)),
        ...(needsMemory ? [{ name: sharedMemory.name, emptyDir: { medium: "Memory" } }] : []),
      ],
    },
    dataVolumes: all.filter(hasData),
  };
}

/** A container of restic's image. @param only names of the volumes that it mounts. @default all */
function step({ container, volumes }: ScriptPod, name: string, only?: readonly string[]): Container {
  return {
    ...container,
    name: name.replace("_", "-"),
    imagePullPolicy: "IfNotPresent",
    command: scriptCommand(name),
    volumeMounts: mountsOf(volumes.filter((volume) => only?.includes(volume.name) ?? true)),
  };
}

const podFieldsOf = ({ securityContext, imagePullSecrets }: ServerPod) =>
  present({ securityContext, imagePullSecrets });

const kindOf = ({ database }: Dump): EnvVar => ({
  name: "DATABASE",
  value: typeof database === "string" ? database : "custom",
});

/** The script in the service's image, with the service's variables and the files of its settings. */
function clientOf(
  base: ScriptPod,
  backup: ClaimBackup,
  dump: Dump,
  server: ServerPod,
  host: Omit<EnvVar, "name">,
): PartPod {
  const main = mainOf(backup, server);
  const own: EnvVar[] = [
    ...base.container.env,
    kindOf(dump),
    { name: "DATABASE_SCRIPT", value: `${scriptPath}/${scriptKey(backup)}` },
    { name: "TZ", value: "UTC" },
    { name: "DATABASE_HOST", ...host },
    { name: "DATABASE_PORT", value: String(dump.port) },
  ];
  const inherited = ((main.env ?? []) as EnvVar[]).filter(({ name }) => own.every((item) => item.name !== name));
  const settings = [...volumesOf(backup, server).values()].filter(isSettings);
  const mounts = mountsIn(main, backup, server).filter(({ name }) => settings.some((item) => item.name === name));
  return {
    container: {
      ...base.container,
      ...present({ image: main.image, envFrom: main.envFrom }),
      name: "client",
      env: [...inherited, ...own],
    },
    volumes: [...base.volumes, ...mounts],
    otherVolumes: settings,
  };
}

const mainOf = ({ service }: ClaimBackup, { containers }: ServerPod): Container =>
  containers.find(({ name }) => name === service) ?? (containers[0] as Container);

export const isSettings = (volume: Volume): boolean => settingsSources.some((source) => source in volume);

/** The volumes of the service's pods, by their names there; renamed, so that none has the name of a backup's. */
function volumesOf({ service, volume, ordinal }: ClaimBackup, server: ServerPod): ReadonlyMap<string, Volume> {
  const { volumes = [], containers, initContainers = [] } = server;
  const mounted = [...initContainers, ...containers].flatMap((item) => (item.volumeMounts ?? []) as VolumeMount[]);
  const data = ordinal === undefined ? podVolumeName(volume) : volume;
  return new Map(
    [...new Set(mounted.map(({ name }) => name))].map((name, index) => {
      // A StatefulSet adds the volumes of its claim templates.
      const fromTemplate = { persistentVolumeClaim: { claimName: `${name}-${service}-${ordinal ?? 0}` } };
      const source = withoutKeys({ ...(volumes.find((item) => item.name === name) ?? fromTemplate) }, "name");
      return [name, { name: name === data ? "data" : `service-${index}`, ...source }];
    }),
  );
}

function mountsIn({ volumeMounts = [] }: Container, backup: ClaimBackup, server: ServerPod): VolumeMount[] {
  const volumes = volumesOf(backup, server);
  return (volumeMounts as VolumeMount[]).map((mount) => ({ ...mount, name: volumes.get(mount.name)?.name as string }));
}

/** Arguments of mongod without a replica set, whose members take no writes until someone initiates it. */
export function standalone(words: Container["args"]): Container["args"] {
  const isOption = (word: unknown) => typeof word === "string" && /^--replSet(=|$)/.test(word);
  return (words as pulumi.Input<string>[] | undefined)?.filter(
    (word, index, all) => !isOption(word) && all[index - 1] !== "--replSet",
  );
}
