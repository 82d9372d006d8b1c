import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { contentHash } from "../../src/plan/util/index.ts";
import {
  registryConfig,
  registryPaths,
  registryRestartName,
  clusterRegistryConfig,
  registryConfigFile,
} from "../../src/plan/platform/index.ts";
import { platformParts } from "../../src/plan/catalog/index.ts";
import { certificate } from "./certificate.ts";
import { configMapVolume, partFiles, secretVolume } from "./part-files.ts";
import { PodRestart } from "./pod-restart.ts";
import { restrictedContainer } from "./restricted.ts";
import { publicHash } from "./shown-hash.ts";
import { mountsOf, partMetadata, type PartPod, partStatefulSet, tmpVolume } from "./part-pods.ts";
import { selectingService, servicePort } from "./part-services.ts";
import { clusterRegistry } from "../../src/plan/images/index.ts";

export interface RegistryArgs {
  /** Namespace of its pod, which must contain the Secret of `tls`. */
  readonly namespace: pulumi.Input<string>;
  /** Image of distribution v3. */
  readonly image: string;
  /** Image with Node 24.2 or newer, for the scheduled restarts and for init scripts, as distribution's own image has no shell. */
  readonly nodeImage: string;
  /** Hostname for users and nodes. */
  readonly hostname: string;
  /** External port. @default 443 */
  readonly port?: number;
  /** Annotations of its Service, which configure the load balancer in many clouds. @default none */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** Content of an htpasswd file with bcrypt hashes. A change restarts the registry. */
  readonly htpasswd: pulumi.Input<string>;
  /** Size of the volume. A change replaces the StatefulSet; an existing volume keeps its size. @default 100 */
  readonly storageGiB?: number;
  /** StorageClass of the volume. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether the volume is kept when the registry is deleted. @default true */
  readonly retainVolume?: boolean;
  /** Secret with tls.crt and tls.key; cert-manager creates it if there is an issuer, else it must exist. */
  readonly tls: { readonly secretName: string; readonly issuer?: string | undefined };
  /** Five cron fields, in UTC, for the restart that collects garbage and reads a renewed certificate. @default 23 3 * * 0 */
  readonly garbageCollection?: string;
  /** PriorityClass of its pod, which must exist. @default the cluster's default one */
  readonly priorityClassName?: string | undefined;
}

const { pods, port } = platformParts.registry;
const env = [{ name: "OTEL_TRACES_EXPORTER", value: "none" }];
/** Directories that the garbage collection scans. */
const directories = ["repositories", "blobs"].map((name) => `${registryPaths.data}/docker/registry/v2/${name}`);

/**
 * A registry in the cluster: distribution with a volume, TLS and users.
 *
 * An init container collects garbage: it must not run while images are pushed, as it would delete their layers, and there
 * are no pushes before the registry's own process starts. It is a StatefulSet with one pod, so that there are never two.
 * Only layers without a manifest are deleted; manifests without a tag are kept, because pods refer to images by digest.
 */
export class Registry extends pulumi.ComponentResource {
  /** Its single pod, with the volume `data`. */
  readonly statefulSet: k8s.apps.v1.StatefulSet;
  /** The Service of type LoadBalancer for users and nodes, at `port`. */
  readonly service: k8s.core.v1.Service;

  constructor(name: string, args: RegistryArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Registry", name, {}, opts);
    const { namespace } = args;
    const parent = { parent: this };
    const metadata = partMetadata(pods, namespace);
    const text = registryConfig();
    const config = new k8s.core.v1.ConfigMap(`${name}-config`, { metadata, data: { "config.yml": text } }, parent);
    const users = partFiles(name, metadata, parent).secret("users", { htpasswd: args.htpasswd });
    if (args.tls.issuer !== undefined) {
      certificate(
        `${name}-certificate`,
        { ...args.tls, issuer: args.tls.issuer, namespace, dnsNames: [args.hostname] },
        parent,
      );
    }
    const expose = { port: args.port ?? 443, annotations: args.annotations };
    const ports = [servicePort("https", expose.port)];
    this.service = selectingService(`${name}-service`, { metadata, expose, ports }, parent);
    // distribution reads its users only at startup: a change restarts the pod.
    const annotations = {
      "quorum.dev/config-hash": contentHash({ text }),
      "quorum.dev/users-hash": publicHash({ htpasswd: args.htpasswd }, pulumi.interpolate`registry/${namespace}`),
    };
    this.statefulSet = partStatefulSet(
      name,
      {
        ...podOf(args, config.metadata.name, users),
        metadata,
        annotations,
        serviceName: this.service.metadata.name,
        storageGiB: args.storageGiB ?? 100,
        storageClassName: args.storageClassName,
        retain: args.retainVolume,
      },
      parent,
    );
    new PodRestart(
      `${name}-restart`,
      {
        namespace,
        pod: `${pods.app}-0`,
        jobName: registryRestartName,
        schedule: args.garbageCollection ?? "23 3 * * 0",
        image: args.nodeImage,
      },
      parent,
    );
    this.registerOutputs({});
  }
}

function podOf(args: RegistryArgs, config: pulumi.Output<string>, users: pulumi.Output<string>): PartPod {
  const volumes = [
    { name: "data", mountPath: registryPaths.data },
    configMapVolume("config", registryPaths.config, config),
    ...secretVolume("users", registryPaths.users, users),
    ...secretVolume("certificate", registryPaths.certificate, args.tls.secretName),
    tmpVolume(256),
  ];
  const common = {
    image: args.image,
    imagePullPolicy: "IfNotPresent",
    env,
    securityContext: restrictedContainer,
    volumeMounts: mountsOf(volumes),
    resources: {
      requests: { cpu: "100m", memory: "256Mi", "ephemeral-storage": "64Mi" },
      limits: { cpu: "1", memory: "512Mi", "ephemeral-storage": "512Mi" },
    },
  };
  // If no image was ever pushed, the garbage collection would fail because of missing directories.
  const createDirectories = `for (const folder of ${JSON.stringify(directories)}) require("node:fs").mkdirSync(folder, { recursive: true })`;
  return {
    priorityClassName: args.priorityClassName,
    volumes,
    pod: {
      // Time to finish pushes.
      terminationGracePeriodSeconds: 60,
      initContainers: [
        { ...common, name: "folders", image: args.nodeImage, command: ["node", "-e", createDirectories] },
        { ...common, name: "garbage-collection", command: ["registry", "garbage-collect", registryConfigFile] },
      ],
    },
    container: { ...common, ...serverOf("https", port) },
  };
}

function serverOf(scheme: "http" | "https", containerPort: number): PartPod["container"] {
  const probe = { httpGet: { path: "/", port: scheme, scheme: scheme.toUpperCase() }, timeoutSeconds: 3 };
  return {
    name: pods.app,
    command: ["registry", "serve", registryConfigFile],
    ports: [{ name: scheme, containerPort, protocol: "TCP" }],
    startupProbe: { ...probe, periodSeconds: 1, failureThreshold: 60 },
    readinessProbe: { ...probe, periodSeconds: 5, failureThreshold: 2 },
    livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 6 },
  };
}

export interface ClusterRegistryArgs extends Pick<
  RegistryArgs,
  "namespace" | "image" | "storageClassName" | "retainVolume" | "priorityClassName"
> {
  /** Address of its Service, which containerd knows on each host. */
  readonly clusterIP: string;
}

/**
 * The same registry for a stack's own builds, without a public port. It has neither TLS nor users, so a NetworkPolicy must restrict it to
 * the hosts. Deployments collect its garbage.
 */
export class ClusterRegistry extends pulumi.ComponentResource {
  /** Its single pod, with the volume `data`. */
  readonly statefulSet: k8s.apps.v1.StatefulSet;

  constructor(name: string, args: ClusterRegistryArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:ClusterRegistry", name, {}, opts);
    const { namespace, image, clusterIP, storageClassName, retainVolume, priorityClassName } = args;
    const parent = { parent: this };
    const metadata = partMetadata({ app: clusterRegistry.name }, namespace);
    const text = clusterRegistryConfig();
    const config = new k8s.core.v1.ConfigMap(`${name}-config`, { metadata, data: { "config.yml": text } }, parent);
    const ports = [servicePort("http", clusterRegistry.port)];
    selectingService(`${name}-service`, { metadata, clusterIP, ports }, parent);
    const resources = {
      requests: { cpu: "10m", memory: "32Mi", "ephemeral-storage": "16Mi" },
      limits: { cpu: "1", memory: "256Mi", "ephemeral-storage": "128Mi" },
    };
    this.statefulSet = partStatefulSet(
      name,
      {
        metadata,
        annotations: { "quorum.dev/config-hash": contentHash({ text }) },
        container: { ...serverOf("http", clusterRegistry.port), image, env, resources },
        volumes: [
          { name: "data", mountPath: registryPaths.data },
          configMapVolume("config", registryPaths.config, config.metadata.name),
        ],
        priorityClassName,
        // The name is plain, as Pulumi's provider waits until a Service has a pod.
        serviceName: metadata.name,
        storageGiB: 5,
        storageClassName,
        retain: retainVolume,
      },
      parent,
    );
    this.registerOutputs({});
  }
}
