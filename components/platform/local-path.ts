import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { lessRestricted, podSecurityLabels } from "../../src/plan/security/index.ts";
import { partDaemonSet, partMetadata } from "./part-pods.ts";
import { restrictedContainer, restrictedPod } from "./restricted.ts";
import { accountSubjects, grantClusterRole, grantRole } from "./rbac.ts";
import { volumeUsagePod } from "./volume-usage.ts";

export interface LocalPathArgs {
  /** Image of rancher/local-path-provisioner. */
  readonly image: pulumi.Input<string>;
  /** Image with `sh`, `mkdir` and `rm`, which create and delete a volume's directory. */
  readonly helperImage: pulumi.Input<string>;
  /** Directory on each node for the volumes. */
  readonly path: string;
  /** Whether a volume's directory is kept when its claim is deleted. Changes are rejected: a StorageClass is immutable. @default false */
  readonly retain?: boolean;
  /** Name of the StorageClass, which becomes the cluster's default. @default local-path */
  readonly className?: string | undefined;
  /** Name of a second StorageClass, which always deletes released volumes. @default none */
  readonly scratchClassName?: string | undefined;
  /** Whether a pod on each node reports the size of each volume to node-exporter. `helperImage` then needs BusyBox's tools. @default false */
  readonly measuresVolumes?: boolean;
}

const namespaceName = "local-path-storage";
const appLabels = { app: "local-path-provisioner" };
/** Only the provisioner and its helper can delete the volumes that fill a disk. */
const tolerations = [{ key: "node.kubernetes.io/disk-pressure", operator: "Exists", effect: "NoSchedule" }];
/** Seconds that a stopping provisioner continues to delete released volumes; creating or deleting one takes about five. */
const releaseSeconds = 20;

/**
 * Volumes as directories on the pod's node, by local-path-provisioner.
 *
 * As upstream, except that it only reads pods, their logs and ConfigMaps in its own namespace: it needs no others.
 *
 * @see https://github.com/rancher/local-path-provisioner/blob/v0.0.37/deploy/local-path-storage.yaml
 */
export class LocalPath extends pulumi.ComponentResource {
  /** Name of the StorageClass, as an output that waits until it can provision volumes: claims depend on it. */
  readonly className: pulumi.Output<string>;
  /** Name of its own namespace, as an output that waits for it. */
  readonly namespace: pulumi.Output<string>;

  constructor(name: string, args: LocalPathArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:LocalPath", name, {}, opts);
    const parent = { parent: this };
    const namespace = new k8s.core.v1.Namespace(
      `${name}-namespace`,
      { metadata: { name: namespaceName, labels: podSecurityLabels(lessRestricted[namespaceName].level) } },
      parent,
    ).metadata.name;
    this.namespace = namespace;
    const account = new k8s.core.v1.ServiceAccount(
      `${name}-account`,
      { metadata: { name: "local-path-provisioner-service-account", namespace } },
      parent,
    );
    const grants = this.grant(name, namespace, account.metadata.name);
    const config = new k8s.core.v1.ConfigMap(
      `${name}-config`,
      { metadata: { name: "local-path-config", namespace }, data: provisionerConfig(args) },
      parent,
    );
    const deployment = new k8s.apps.v1.Deployment(
      `${name}-deployment`,
      {
        metadata: { name: "local-path-provisioner", namespace, labels: appLabels },
        spec: provisionerSpec(args, account.metadata.name, config.metadata.name),
      },
      { parent: this, dependsOn: grants },
    );
    const storageClass = (resource: string, className: string, isDefault: boolean, retain: boolean) =>
      new k8s.storage.v1.StorageClass(
        resource,
        {
          metadata: {
            name: className,
            annotations: {
              ...(isDefault && { "storageclass.kubernetes.io/is-default-class": "true" }),
              // The kubelet does not report the usage of hostPath volumes, the other type.
              defaultVolumeType: "local",
            },
          },
          provisioner: "rancher.io/local-path",
          volumeBindingMode: "WaitForFirstConsumer",
          reclaimPolicy: retain ? "Retain" : "Delete",
        },
        { parent: this, dependsOn: [deployment] },
      ).metadata.name;
    this.className = storageClass(`${name}-class`, args.className ?? "local-path", true, args.retain === true);
    if (args.scratchClassName !== undefined) storageClass(`${name}-scratch-class`, args.scratchClassName, false, false);
    if (args.measuresVolumes === true) {
      const metadata = partMetadata({ app: "volume-usage" }, namespace);
      partDaemonSet(`${name}-usage`, { ...volumeUsagePod(args.helperImage, args.path), metadata }, parent);
    }
    this.registerOutputs({});
  }

  private grant(
    name: string,
    namespace: pulumi.Output<string>,
    account: pulumi.Output<string>,
  ): pulumi.CustomResource[] {
    const parent = { parent: this };
    const binding = { subjects: accountSubjects(account, namespace), bindingName: "local-path-provisioner-bind" };
    const metadata = { name: "local-path-provisioner-role" };
    const all = ["get", "list", "watch", "create", "patch", "update", "delete"];
    const read = ["get", "list", "watch"];
    const rules = [
      { apiGroups: [""], resources: ["pods"], verbs: all },
      { apiGroups: [""], resources: ["pods/log", "configmaps"], verbs: read },
    ];
    const clusterRules = [
      { apiGroups: [""], resources: ["nodes", "persistentvolumeclaims"], verbs: read },
      { apiGroups: [""], resources: ["persistentvolumes"], verbs: all },
      { apiGroups: [""], resources: ["events"], verbs: ["create", "patch"] },
      { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: read },
    ];
    return [
      grantRole(name, { ...binding, metadata: { ...metadata, namespace }, rules }, parent),
      grantClusterRole(`${name}-cluster`, { ...binding, metadata, rules: clusterRules }, parent),
    ];
  }
}

function provisionerConfig(args: LocalPathArgs): Record<string, pulumi.Input<string>> {
  const paths = [{ node: "DEFAULT_PATH_FOR_NON_LISTED_NODES", paths: [args.path] }];
  const helperPod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "helper-pod" },
    spec: {
      priorityClassName: "system-node-critical",
      tolerations,
      containers: [{ name: "helper-pod", image: args.helperImage, imagePullPolicy: "IfNotPresent" }],
    },
  };
  return {
    "config.json": JSON.stringify({ nodePathMap: paths }, undefined, 2),
    // World-writable, as upstream: a pod must be able to write with any user ID, and the parent directory belongs to root.
    setup: '#!/bin/sh\nset -eu\nmkdir -m 0777 -p "$VOL_DIR"\n',
    teardown: '#!/bin/sh\nset -eu\nrm -rf "$VOL_DIR"\n',
    "helperPod.yaml": pulumi.jsonStringify(helperPod, undefined, 2),
  };
}

function provisionerSpec(
  args: LocalPathArgs,
  account: pulumi.Output<string>,
  config: pulumi.Output<string>,
): k8s.types.input.apps.v1.DeploymentSpec {
  return {
    replicas: 1,
    selector: { matchLabels: appLabels },
    template: {
      metadata: { labels: appLabels },
      spec: {
        serviceAccountName: account,
        // The kubelet evicts no critical pod.
        priorityClassName: "system-cluster-critical",
        tolerations,
        securityContext: restrictedPod(),
        terminationGracePeriodSeconds: releaseSeconds + 10,
        containers: [
          {
            name: "local-path-provisioner",
            image: args.image,
            imagePullPolicy: "IfNotPresent",
            command: ["local-path-provisioner", "start", "--config", "/etc/config/config.json"],
            // Volumes are released after the claims that are deleted with their pods; the stopping provisioner still cleans those up.
            lifecycle: { preStop: { sleep: { seconds: releaseSeconds } } },
            env: [
              { name: "POD_NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } },
              { name: "CONFIG_MOUNT_PATH", value: "/etc/config/" },
            ],
            resources: {
              requests: { cpu: "10m", memory: "128Mi", "ephemeral-storage": "64Mi" },
              limits: { memory: "128Mi", "ephemeral-storage": "64Mi" },
            },
            securityContext: restrictedContainer,
            volumeMounts: [{ name: "config", mountPath: "/etc/config/", readOnly: true }],
          },
        ],
        volumes: [{ name: "config", configMap: { name: config } }],
      },
    },
  };
}
