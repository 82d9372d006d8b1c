import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type ArchiveStore, archiveStoreName, type S3Store } from "../../src/plan/control-plane/etcd-jobs/index.ts";
import { claimSpec } from "../platform/data-volume.ts";
import { restrictedContainer } from "../platform/restricted.ts";
import { fromSecret } from "../platform/secret-environment.ts";
import { etcdJobPaths } from "./etcd-job.ts";

type Container = k8s.types.input.core.v1.Container;

export interface ArchiveVolumeArgs {
  /** Namespace of the PersistentVolumeClaim or Secret that it creates; pods that use the store must run in it. */
  readonly namespace: pulumi.Input<string>;
  /** Plain, except for its secrets: it decides which resources exist. */
  readonly store: ArchiveStore<pulumi.Input<string>>;
  /** Image of rclone, which an object store needs. */
  readonly rcloneImage?: pulumi.Input<string> | undefined;
  /** StorageClass of a claim without one. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether a claim is kept when the stack is deleted. @default true */
  readonly retain?: boolean;
}

/** Fields of a pod that uses the store. */
export interface ArchiveStoreParts {
  /** Environment variables that tell the script which store to use. */
  readonly env: readonly k8s.types.input.core.v1.EnvVar[];
  /** Mounts of `volumes`, for the same container. */
  readonly mounts: readonly k8s.types.input.core.v1.VolumeMount[];
  /** Volumes of the pod, which also needs one named `work`. */
  readonly volumes: readonly k8s.types.input.core.v1.Volume[];
  /** Copies rclone and its CA certificates to the volume `work`; empty unless the store is an object store. */
  readonly initContainers: readonly Container[];
}

const caFile = "/etc/etcd-archives/ca.crt";
/** The public CAs in rclone's image. rclone runs in Node's image, which has none. */
const publicCaFile = "ca-certificates.crt";

/** Storage for etcd's backups, for the pod that writes them and for the restore drill. */
export class ArchiveVolume extends pulumi.ComponentResource {
  readonly #args: ArchiveVolumeArgs;
  readonly #claim: k8s.core.v1.PersistentVolumeClaim | undefined;
  readonly #secret: k8s.core.v1.Secret | undefined;

  constructor(name: string, args: ArchiveVolumeArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:control-plane:ArchiveVolume", name, {}, opts);
    this.#args = args;
    const { claim, s3 } = args.store;
    const metadata = { name: archiveStoreName, namespace: args.namespace };
    if (claim !== undefined) {
      const retain = args.retain ?? true;
      this.#claim = new k8s.core.v1.PersistentVolumeClaim(
        `${name}-claim`,
        { metadata, spec: claimSpec(claim.storageGiB, claim.className ?? args.storageClassName) },
        { parent: this, protect: retain, retainOnDelete: retain },
      );
    }
    if (s3 !== undefined) {
      this.#secret = new k8s.core.v1.Secret(
        `${name}-secret`,
        {
          metadata,
          stringData: {
            accessKeyId: pulumi.secret(s3.accessKeyId),
            secretAccessKey: pulumi.secret(s3.secretAccessKey),
            ...(s3.caCertificate === undefined ? {} : { "ca.crt": s3.caCertificate }),
          },
        },
        { parent: this },
      );
    }
    this.registerOutputs({});
  }

  /**
   * Fields of the pod of a task.
   *
   * @param task only a backup may write
   * @throws if the store is an object store and `rcloneImage` is not set
   */
  parts(task: "backup" | "drill"): ArchiveStoreParts {
    const { folder, nfs, s3 } = this.#args.store;
    const readOnly = task !== "backup";
    if (s3 !== undefined) return this.remoteParts(s3);
    const volume = folder
      ? { hostPath: { path: folder, type: "DirectoryOrCreate" } }
      : nfs
        ? { nfs: { ...nfs, readOnly } }
        : { persistentVolumeClaim: { claimName: this.#claim?.metadata.name ?? archiveStoreName } };
    return {
      env: [{ name: "STORE_FOLDER", value: etcdJobPaths.store }],
      mounts: [{ name: "store", mountPath: etcdJobPaths.store, readOnly }],
      volumes: [{ name: "store", ...volume }],
      initContainers: [],
    };
  }

  /** rclone is configured with environment variables; secret ones come from the Secret. */
  private remoteParts(s3: S3Store<pulumi.Input<string>>): ArchiveStoreParts {
    const { rcloneImage } = this.#args;
    if (rcloneImage === undefined) throw new pulumi.ResourceError("an object store needs the rclone image", this);
    const own = s3.caCertificate !== undefined;
    const secretName = this.#secret?.metadata.name ?? archiveStoreName;
    const plain: Readonly<Record<string, string>> = {
      RCLONE: `${etcdJobPaths.work}/rclone`,
      RCLONE_CONFIG: `${etcdJobPaths.work}/no-rclone.conf`,
      STORE_REMOTE: `store:${s3.bucket}${s3.prefix === undefined ? "" : `/${s3.prefix}`}`,
      RCLONE_CONFIG_STORE_TYPE: "s3",
      RCLONE_CONFIG_STORE_PROVIDER: s3.provider,
      RCLONE_CONFIG_STORE_ENDPOINT: s3.endpoint,
      RCLONE_CONFIG_STORE_REGION: s3.region,
      // You create the bucket: a key that can write archives need not be able to create buckets.
      RCLONE_CONFIG_STORE_NO_CHECK_BUCKET: "true",
      ...(own ? { RCLONE_CA_CERT: caFile } : { SSL_CERT_FILE: `${etcdJobPaths.work}/${publicCaFile}` }),
    };
    const secret = (variable: string, key: string) => fromSecret(variable, secretName, key);
    const ca = { secret: { secretName, defaultMode: 0o400, items: [{ key: "ca.crt", path: "ca.crt" }] } };
    return {
      env: [
        ...Object.entries(plain).map(([variable, value]) => ({ name: variable, value })),
        secret("RCLONE_CONFIG_STORE_ACCESS_KEY_ID", "accessKeyId"),
        secret("RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY", "secretAccessKey"),
      ],
      mounts: own ? [{ name: "store-ca", mountPath: "/etc/etcd-archives", readOnly: true }] : [],
      volumes: own ? [{ name: "store-ca", ...ca }] : [],
      initContainers: [
        {
          name: "rclone",
          image: rcloneImage,
          imagePullPolicy: "IfNotPresent",
          command: [
            "cp",
            "/usr/local/bin/rclone",
            ...(own ? [] : [`/etc/ssl/certs/${publicCaFile}`]),
            etcdJobPaths.work,
          ],
          resources: {
            requests: { cpu: "10m", memory: "64Mi", "ephemeral-storage": "16Mi" },
            limits: { cpu: "1", memory: "64Mi", "ephemeral-storage": "256Mi" },
          },
          securityContext: restrictedContainer,
          volumeMounts: [{ name: "work", mountPath: etcdJobPaths.work }],
        },
      ],
    };
  }
}
