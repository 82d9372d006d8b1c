import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  backupMountPath,
  type ClaimBackup,
  copiedSecretsInBackup,
  copiedSecretsName,
  drillLabel,
  secretStoreEntry,
  secretStoreInBackup,
} from "../../src/plan/platform/index.ts";
import { podTolerations } from "../../src/plan/services/index.ts";
import { claimSpec } from "./data-volume.ts";
import { configMapVolume, secretVolume } from "./part-files.ts";
import { type Mounted, type PartPod, tmpVolume } from "./part-pods.ts";
import { podOfUser, restrictedContainer } from "./restricted.ts";
import { fromSecret } from "./secret-environment.ts";
import type { VolumeBackupArgs } from "./volume-backup.ts";

type VolumeSource = NonNullable<Mounted["source"]>;

/** What the pods of one claim are made from. */
export interface BackupPodArgs {
  readonly args: VolumeBackupArgs;
  readonly backup: ClaimBackup;
  /** Names of the ConfigMap and the Secret that all claims share. */
  readonly script: pulumi.Output<string>;
  readonly secret: pulumi.Output<string>;
}

/** A pod whose container runs the backup script. */
export interface ScriptPod extends PartPod {
  readonly container: Omit<PartPod["container"], "env"> & { readonly env: k8s.types.input.core.v1.EnvVar[] };
  readonly volumes: readonly Mounted[];
}

const settingsPath = "/etc/volume-backup";
const secretsPath = "/etc/volume-backup-secrets";
const writablePath = "/mnt/writable";
export const scriptPath = "/opt/volume-backup";
const defaultKeep = { last: 3, daily: 7, weekly: 4, monthly: 6 };

/** The command of a step of components/programs/volume-backup.sh; without one, MODE decides. */
export const scriptCommand = (...step: string[]): string[] => ["sh", `${scriptPath}/volume-backup.sh`, ...step];

/** A pod that reads the claim, or a clone of it. */
export function backupPod(given: BackupPodArgs, dataPath = backupMountPath): ScriptPod {
  const { args, backup } = given;
  const clones = args.clone === true && backup.dump === undefined;
  const source = clones
    ? scratchVolume(given, undefined, { kind: "PersistentVolumeClaim", name: backup.claim })
    : { persistentVolumeClaim: { claimName: backup.claim } };
  const variables = { MODE: "backup", CLAIM_CREATED: "", WRITABLE_PATH: clones ? "" : writablePath };
  const base = scriptPod(given, { name: "data", mountPath: dataPath, readOnly: true, source }, variables);
  const isAnyAddress = clones || Object.keys(backup.beside).length === 0;
  return {
    ...base,
    pod: { ...base.pod, ...(!isAnyAddress && { affinity: sameNodeAffinity(backup) }) },
    // Only for the file with the volume's ID.
    volumes: [...base.volumes, ...(clones ? [] : [{ name: "data", mountPath: writablePath }])],
  };
}

/** A pod that restores the latest snapshot into a scratch volume. */
export function drillPod(given: BackupPodArgs, dataPath = backupMountPath): ScriptPod {
  const { className, allowPartial = false, mayOverlap = false } = given.args.drill ?? {};
  const source = scratchVolume(given, className);
  const variables = { MODE: "drill", ALLOW_PARTIAL: allowPartial ? "yes" : "no" };
  const base = scriptPod(given, { name: "data", mountPath: dataPath, source }, variables);
  const { nodeSelector = {} } = given.backup;
  const placement = {
    ...(Object.keys(nodeSelector).length > 0 && { nodeSelector }),
    ...(!mayOverlap && { affinity: oneDrillPerNode }),
  };
  return { ...base, pod: { ...base.pod, ...placement } };
}

/** Each drill measures the free space for itself, so it waits for any other on its node, also for those of other stacks. */
const oneDrillPerNode: k8s.types.input.core.v1.Affinity = {
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      {
        topologyKey: "kubernetes.io/hostname",
        labelSelector: { matchLabels: { [drillLabel]: "true" } },
        // With any other selector, the scheduler does not retry a waiting pod when the other one ends.
        namespaceSelector: {},
      },
    ],
  },
};

function scriptPod(given: BackupPodArgs, data: Mounted, variables: Readonly<Record<string, string>>): ScriptPod {
  const { args, backup, script, secret } = given;
  const settings = ["password", ...(args.caCertificate === undefined ? [] : ["ca.crt"])];
  const items = settings.map((key) => ({ key, path: key }));
  const { pod: user, container: privileges } = asOwnerOfFiles(backup);
  const secrets = savedSecrets(args);
  return {
    pod: { restartPolicy: "Never", ...user, ...podTolerations(backup.tolerations) },
    volumes: [
      data,
      configMapVolume("script", scriptPath, script),
      ...secretVolume("settings", settingsPath, secret, items),
      // restic's cache of the repository's index, and data that are read for verification.
      tmpVolume(2048),
      ...secrets,
    ],
    container: {
      name: "restic",
      image: args.image,
      command: scriptCommand(),
      env: environment(given, {
        ...variables,
        VOLUME_PATH: data.mountPath as string,
        ...(secrets.length > 0 && { SECRETS_PATH: secretsPath }),
      }),
      securityContext: privileges,
      resources: {
        requests: { cpu: "100m", memory: "256Mi", "ephemeral-storage": "256Mi" },
        // A dump and its compression each keep a core busy.
        limits: { cpu: backup.dump === undefined ? "1" : "2", memory: "1Gi", "ephemeral-storage": "2Gi" },
      },
    },
  };
}

/** Each key as the file `<secret>/<key>`. */
function savedSecrets({ generatedSecrets: secrets = [], secretStore }: VolumeBackupArgs): Mounted[] {
  const generated = secrets.map(({ name, keys }) => ({
    secret: { name, items: keys.map((key) => ({ key, path: `${name}/${key}` })) },
  }));
  const store = (name: string, path: string) => ({
    secret: { name, optional: true, items: [{ key: secretStoreEntry, path }] },
  });
  const stores =
    secretStore === undefined
      ? []
      : [store(secretStore, secretStoreInBackup), store(copiedSecretsName(secretStore), copiedSecretsInBackup)];
  const sources = [...generated, ...stores];
  if (sources.length === 0) return [];
  const source = { projected: { defaultMode: 0o440, sources } };
  return [{ name: "generated-secrets", mountPath: secretsPath, readOnly: true, source }];
}

/**
 * Databases restrict their files to their own user. An image that starts as root switches to such a user, whose files root must read and
 * create.
 */
function asOwnerOfFiles({ user, podSecurity }: ClaimBackup) {
  const { securityContext, ...users } = podOfUser(user, podSecurity);
  if (securityContext.runAsUser !== 0 || users.hostUsers === false) {
    const pod = { ...users, securityContext: { ...securityContext, fsGroupChangePolicy: "OnRootMismatch" } };
    return { pod, container: restrictedContainer };
  }
  // With an fsGroup, the kubelet would change the group and the mode of all files.
  const root = Object.fromEntries(Object.entries(securityContext).filter(([field]) => field !== "fsGroup"));
  const capabilities = { drop: ["ALL"], add: ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"] };
  return { pod: { securityContext: root }, container: { ...restrictedContainer, capabilities } };
}

/** A ReadWriteOnce volume can only be attached to one node. */
export function sameNodeAffinity({ beside }: Pick<ClaimBackup, "beside">): k8s.types.input.core.v1.Affinity {
  return {
    podAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { ...beside } } },
      ],
    },
  };
}

/** A claim of the same size as the service's, which is deleted with the pod. */
function scratchVolume(
  { args, backup }: BackupPodArgs,
  className: string | undefined,
  dataSource?: k8s.types.input.core.v1.TypedLocalObjectReference,
): VolumeSource {
  const spec = claimSpec(backup.storageGiB, className ?? backup.className ?? args.storageClassName);
  return { ephemeral: { volumeClaimTemplate: { spec: { ...spec, ...(dataSource && { dataSource }) } } } };
}

function environment(
  { args, backup: { claim, service, volume }, secret }: BackupPodArgs,
  variables: Readonly<Record<string, string>>,
): k8s.types.input.core.v1.EnvVar[] {
  const keep = args.keep ?? defaultKeep;
  const plain = {
    ...variables,
    SNAPSHOT: "latest",
    SOURCES: "",
    OVERWRITE: "no",
    VERIFIED: "",
    REPLACE: "no",
    FIRST_BACKUP: "no",
    RELEASE_TAGS: "",
    HOST_TAG: claim,
    VOLUME_TAG: `${service}/${volume}`,
    CHECK_PERCENT: String(args.checkPercent ?? 5),
    KEEP_LAST: String(keep.last),
    KEEP_DAILY: String(keep.daily),
    KEEP_WEEKLY: String(keep.weekly),
    KEEP_MONTHLY: String(keep.monthly),
    PRUNE: args.prune === false ? "no" : "yes",
    RESTIC_PASSWORD_FILE: `${settingsPath}/password`,
    PROGRESS_SECONDS: "10",
    TMPDIR: "/tmp",
    ...(args.caCertificate === undefined ? {} : { CA_CERTIFICATE: `${settingsPath}/ca.crt` }),
  };
  const secrets = {
    RESTIC_REPOSITORY: `repository.${claim}`,
    ...Object.fromEntries(Object.keys(args.environment ?? {}).map((variable) => [variable, `env.${variable}`])),
  };
  return [
    ...Object.entries(plain).map(([name, value]) => ({ name, value })),
    ...Object.entries(secrets).map(([name, key]) => fromSecret(name, secret, key)),
  ];
}
