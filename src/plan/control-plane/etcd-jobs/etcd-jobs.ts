import {
  anyAddressAt,
  type Connection,
  type Graph,
  emptyGraph,
  outboundOf,
  type OutboundSettings,
  part,
  type Peer,
  tcp,
} from "../../calls/index.ts";
import { clockChangeWarnings, maxAgeSeconds } from "../../jobs/index.ts";
import { apiInstances, etcdMembers, type KubeadmSettings, assignComponents } from "../layout/index.ts";
import { constantRule, constantRuleFile } from "../../catalog/index.ts";

interface Timed {
  /** Five cron fields, or a shorthand such as @hourly. */
  readonly schedule: string;
  /** IANA time zone of the schedule, such as Europe/Berlin. */
  readonly timeZone: string;
}

/** An S3-compatible store of archives. `Text` is `string`, or in a component the type of a secret string. */
export interface S3Store<Text = string> {
  /** URL without the bucket, such as https://s3.example.com. */
  readonly endpoint: string;
  /** It must already exist. */
  readonly bucket: string;
  /** Directory within the bucket. @default the bucket itself */
  readonly prefix?: string | undefined;
  readonly region: string;
  /** The provider, by rclone's name for it. */
  readonly provider: string;
  /** Access key that can list, read, write and delete objects in the bucket. */
  readonly accessKeyId: Text;
  readonly secretAccessKey: Text;
  /** CA of the server's certificate, in PEM format. @default the public CAs */
  readonly caCertificate?: string | undefined;
  /** Address of the store, for the NetworkPolicy. @default every address, at the endpoint's port */
  readonly outbound?: OutboundSettings | undefined;
}

/** Where archives are stored; set one of the fields. */
export interface ArchiveStore<Text = string> {
  /** Directory on each control-plane host where remote storage is mounted. */
  readonly folder?: string | undefined;
  /** Directory that an NFS server exports. */
  readonly nfs?: { readonly server: string; readonly path: string } | undefined;
  /** A PersistentVolumeClaim to create, of a StorageClass whose volumes are not on the hosts. */
  readonly claim?: { readonly storageGiB: number; readonly className?: string | undefined } | undefined;
  /** Bucket of an S3-compatible store, accessed with rclone. */
  readonly s3?: S3Store<Text> | undefined;
}

export interface EtcdBackupSettings<Text = string> extends Timed {
  /** age1… public keys. If empty, archives are not encrypted, which is only allowed for local hosts. */
  readonly recipients: readonly string[];
  /** Where archives are stored, off the hosts. */
  readonly store: ArchiveStore<Text>;
  /** Retention: the latest `last` archives, and of the others one per day until it is `days` old. */
  readonly keep: { readonly last: number; readonly days: number };
  /** Whether each run deletes the archives that `keep` does not cover. @default true */
  readonly prune?: boolean | undefined;
}

export interface EtcdMaintenanceSettings extends Timed {
  readonly enabled: boolean;
  /** Defragments a member whose database is above this share of its quota, 1 to 100. */
  readonly quotaPercent: number;
  /** Defragments a member whose database file has more unused space than this. */
  readonly freeMiB: number;
  /** Whether it only reports what it would do. */
  readonly dryRun: boolean;
}

export interface RestoreDrillSettings extends Timed {
  readonly enabled: boolean;
  /** Memory limit of a restore drill: the restored etcd keeps all keys in memory. */
  readonly memoryMiB: number;
}

/** Settings of etcd's maintenance, under `quorum:controlPlane.etcd`. */
export interface EtcdJobSettings<Text = string> {
  readonly backup?: EtcdBackupSettings<Text> | undefined;
  readonly maintenance?: EtcdMaintenanceSettings | undefined;
  readonly drill?: RestoreDrillSettings | undefined;
}

/** Settings of etcd's backups, maintenance and restore drills. The owner of an existing cluster maintains its etcd. */
export type EtcdJobControlPlane<Text = unknown> =
  { readonly mode: "existing" } | { readonly mode: "kubeadm"; readonly etcd?: EtcdJobSettings<Text> | undefined };

/** The maintenance jobs: the names of their CronJobs, which are also the label `app` of their pods. */
export const etcdJobNames = { backup: "etcd-backup", maintenance: "etcd-maintenance", drill: "restore-drill" } as const;
export type EtcdJobName = keyof typeof etcdJobNames;

/** Name of the claim or the Secret of the archives' store. */
export const archiveStoreName = "etcd-archives";

/** The settings of the enabled tasks; undefined for the others. A drill without a backup has nothing to restore. */
export function etcdJobsOf<Text>(controlPlane: EtcdJobControlPlane<Text>): EtcdJobSettings<Text> {
  if (controlPlane.mode === "existing") return {};
  const { backup, maintenance, drill } = controlPlane.etcd ?? {};
  return {
    backup,
    maintenance: maintenance?.enabled === true ? maintenance : undefined,
    drill: backup !== undefined && drill?.enabled === true ? drill : undefined,
  };
}

/** A control plane without some of its maintenance tasks. */
export function withoutEtcdJobs<ControlPlane extends EtcdJobControlPlane>(
  controlPlane: ControlPlane,
  out: { readonly backup?: boolean; readonly maintenance?: boolean },
): ControlPlane {
  if (controlPlane.mode === "existing") return controlPlane;
  const remaining = {
    ...(out.backup === true && { backup: undefined }),
    ...(out.maintenance === true && { maintenance: undefined }),
  };
  return { ...controlPlane, etcd: { ...controlPlane.etcd, ...remaining } };
}

/** Client URLs of the members of each etcd cluster. Events are not backed up: they expire after an hour anyway. */
export function etcdJobEndpoints(settings: KubeadmSettings): { readonly main: string[]; readonly events: string[] } {
  const members = etcdMembers(settings);
  const of = (cluster: "main" | "events") =>
    members.filter((member) => member.cluster === cluster).map(({ clientUrl }) => clientUrl);
  return { main: of("main"), events: of("events") };
}

/** The servers whose certificates are checked, with their addresses. */
export function certificateServers(settings: KubeadmSettings) {
  const placements = assignComponents(settings);
  return [
    ...apiInstances(settings, placements).map(({ address, ports }) => ({
      certificate: "API server",
      host: address,
      port: ports.api,
    })),
    ...etcdMembers(settings, placements).flatMap(({ address, ports }) => [
      { certificate: "etcd server", host: address, port: ports.client },
      { certificate: "etcd peer", host: address, port: ports.peer },
    ]),
  ];
}

/** Disk space for a snapshot and for one file or directory of the same size. */
export function scratchMiB({ etcd: { quotaMiB } }: { readonly etcd: { readonly quotaMiB: number } }): number {
  return 2 * quotaMiB + 512;
}

export const etcdJobTimes = {
  backup: { startingDeadlineSeconds: 600, activeDeadlineSeconds: 3600 },
  maintenance: { startingDeadlineSeconds: 600, activeDeadlineSeconds: 3600 },
  drill: { startingDeadlineSeconds: 3600, activeDeadlineSeconds: 3600 },
} as const;

/** Resources of each maintenance pod. */
export function etcdJobResources(
  task: EtcdJobName,
  settings: { readonly etcd: { readonly quotaMiB: number } & EtcdJobSettings<unknown> },
) {
  const disk = scratchMiB(settings);
  switch (task) {
    case "backup":
      return { cpuMillis: 50, memoryMiB: 512, ephemeralMiB: disk };
    case "maintenance":
      return { cpuMillis: 20, memoryMiB: 256, ephemeralMiB: 256 };
    case "drill":
      return { cpuMillis: 50, memoryMiB: settings.etcd.drill?.memoryMiB ?? 1024, ephemeralMiB: disk };
  }
}

/** Resources of the maintenance pods that a configuration enables. */
export function etcdJobRequests(controlPlane: EtcdJobControlPlane) {
  const etcdJobs = etcdJobsOf(controlPlane);
  const settings = controlPlane as unknown as {
    readonly etcd: { readonly quotaMiB: number } & EtcdJobSettings<unknown>;
  };
  return (Object.keys(etcdJobNames) as EtcdJobName[])
    .filter((task) => etcdJobs[task] !== undefined)
    .map((task) => etcdJobResources(task, settings));
}

/** Third-party images of the maintenance jobs. */
export function etcdJobImages(controlPlane: EtcdJobControlPlane): string[] {
  const etcdJobs = etcdJobsOf(controlPlane);
  if (etcdJobs.backup === undefined && etcdJobs.maintenance === undefined) return [];
  return ["node", "etcd", ...(etcdJobs.backup?.store.s3 === undefined ? [] : ["rclone"])];
}

/** Pods of a task. */
export function etcdJobPeer(task: EtcdJobName): Peer {
  return part("agents", etcdJobNames[task]);
}

/** Port of a store's endpoint. */
export function storePort(endpoint: string): number {
  const url = new URL(endpoint);
  return Number(url.port === "" ? (url.protocol === "http:" ? 80 : 443) : url.port);
}

/**
 * Connections of the maintenance jobs: etcd's members, API servers, whose certificates are checked, and the backup
 * store. The pods use the pod network, not the hosts', so that NetworkPolicies apply.
 */
export function etcdJobGraph(controlPlane: EtcdJobControlPlane): Graph {
  const etcdJobs = etcdJobsOf(controlPlane);
  const { backup, maintenance, drill } = etcdJobs;
  if (controlPlane.mode === "existing" || (backup === undefined && maintenance === undefined)) return emptyGraph;
  const settings = controlPlane as unknown as KubeadmSettings;
  const placements = assignComponents(settings);
  const members = etcdMembers(settings, placements);
  const key = "quorum:controlPlane.etcd";
  const toMembers = (task: EtcdJobName, clusters: readonly string[], ports: readonly ("client" | "peer")[]) =>
    members
      .filter(({ cluster }) => clusters.includes(cluster))
      .flatMap((member) =>
        ports.map((port) => tcp(etcdJobPeer(task), host(member.address), member.ports[port], `${key}.${task}`)),
      );
  const toStore = (task: EtcdJobName): Connection[] => {
    const s3 = backup?.store.s3;
    if (s3 === undefined) return [];
    const out = s3.outbound ?? anyAddressAt(storePort(s3.endpoint));
    return outboundOf(etcdJobPeer(task), [out], `${key}.backup.store.s3`);
  };
  return {
    parties: (Object.keys(etcdJobNames) as EtcdJobName[])
      .filter((task) => etcdJobs[task] !== undefined)
      .map(etcdJobPeer),
    connections: [
      ...(backup === undefined ? [] : [...toMembers("backup", ["main"], ["client"]), ...toStore("backup")]),
      ...(drill === undefined ? [] : toStore("drill")),
      ...(maintenance === undefined
        ? []
        : [
            ...toMembers("maintenance", ["main", "events"], ["client", "peer"]),
            ...apiInstances(settings, placements).map(({ address, ports }) =>
              tcp(etcdJobPeer("maintenance"), host(address), ports.api, `${key}.maintenance`),
            ),
          ]),
    ],
  };
}

function host(address: string) {
  return { kind: "nodes", addresses: [address] } as const;
}

/**
 * A rule file with parameters for the alerts of data/rules/etcd-care.yaml: the enabled tasks, and the maximum age of their last success.
 */
export function etcdJobRules(controlPlane: EtcdJobControlPlane): string {
  const etcdJobs = etcdJobsOf(controlPlane);
  const rules = (Object.keys(etcdJobNames) as EtcdJobName[]).flatMap((task) => {
    const timed = etcdJobs[task];
    if (timed === undefined) return [];
    return [
      constantRule("quorum:etcd_care_info", 1, { task }),
      constantRule("quorum:etcd_care_max_age_seconds", maxAgeSeconds({ ...timed, ...etcdJobTimes[task] }), { task }),
    ];
  });
  return constantRuleFile("etcd-care", rules);
}

/** Warnings about etcd's backups and maintenance. A missing backup or drill is a finding of the policy, whose exception accepts it. */
export function etcdJobWarnings(
  controlPlane: EtcdJobControlPlane & { readonly local?: boolean },
  watched: boolean,
): string[] {
  if (controlPlane.mode === "existing") return [];
  const { backup, maintenance, drill } = etcdJobsOf(controlPlane);
  const key = "quorum:controlPlane.etcd";
  const warnings = Object.entries({ backup, maintenance, drill }).flatMap(([task, settings]) => {
    const keys = { schedule: `${key}.${task}.schedule`, timeZone: `${key}.${task}.timeZone` };
    return settings === undefined ? [] : clockChangeWarnings(keys, settings.schedule, settings.timeZone);
  });
  if (backup !== undefined && !watched)
    warnings.push(
      `${key}.backup is not monitored: its alerts need node-exporter and Prometheus, and one of them is disabled`,
    );
  return warnings;
}
