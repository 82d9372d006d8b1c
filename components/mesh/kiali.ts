import * as pulumi from "@pulumi/pulumi";
import { platformParts } from "../../src/plan/catalog/index.ts";
import {
  istiodRules,
  kialiConfig,
  kialiRules,
  kialiSecret,
  kialiSecretFile,
  type KialiSettings,
  tokenReviews,
} from "../../src/plan/mesh/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { configMapVolume, secretVolume } from "../platform/part-files.ts";
import { partAccount, partConfig, partDeployment, partMetadata, type PartPod } from "../platform/part-pods.ts";
import { selectingService, servicePort } from "../platform/part-services.ts";
import { accountSubjects, grantClusterRole, grantRole } from "../platform/rbac.ts";

export interface KialiArgs extends KialiSettings {
  /** The namespace, as an output that waits for the Secret with its signing key. */
  readonly namespace: pulumi.Input<string>;
  /** Namespace of istiod, as an output that waits for it. @default namespaces.mesh */
  readonly meshNamespace?: pulumi.Input<string>;
  /** Official image of Kiali (quay.io/kiali/kiali), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Secret with the CA of the monitoring's certificates. @default public CAs */
  readonly authoritySecret?: pulumi.Input<string> | undefined;
  /** Access from outside the cluster. @default none: use kubectl port-forward */
  readonly expose?: ExposureArgs | undefined;
  /** PriorityClass of its pod, which must exist. @default the cluster's default one */
  readonly priorityClassName?: string | undefined;
}

const { pods, port } = platformParts.kiali;
const selector = { app: pods.app };
const clusterName = "quorum-kiali";
/** User of the image. @see https://github.com/kiali/kiali/blob/master/deploy/docker/Dockerfile-multi-arch-distroless */
const userId = 1000;
const caBundleDirectory = "/kiali-cabundle";

/** Kiali, the mesh's console: the traffic between services, its health, and the validity of the mesh's objects. Read-only. */
export class Kiali extends pulumi.ComponentResource {
  constructor(name: string, args: KialiArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:mesh:Kiali", name, {}, opts);
    const { namespace } = args;
    const parent = { parent: this };
    const metadata = partMetadata(pods, namespace);
    const account = partAccount(name, metadata, parent);
    const text = kialiConfig(args);
    const config = partConfig(name, metadata, text, parent);
    const subjects = accountSubjects(account, namespace);
    const clusterWide = { name: clusterName, labels: selector };
    const inMesh = { ...clusterWide, namespace: args.meshNamespace ?? args.namespaces.mesh };
    const grants = [
      grantClusterRole(name, { metadata: clusterWide, rules: [...kialiRules, tokenReviews], subjects }, parent),
      // It reads istiod's status through the API server, as `kubectl port-forward` does: the permission is limited to istiod's namespace.
      grantRole(`${name}-istiod`, { metadata: inMesh, rules: [istiodRules], subjects }, parent),
    ];
    partDeployment(
      name,
      {
        ...podOf(args, config),
        metadata,
        account,
        annotations: { "quorum.dev/config-hash": contentHash({ text }) },
      },
      { parent: this, dependsOn: grants },
    );
    const ports = [servicePort("http", args.expose?.port ?? port)];
    selectingService(`${name}-service`, { metadata, expose: args.expose, ports }, parent);
    this.registerOutputs({});
  }
}

function podOf({ image, priorityClassName, authoritySecret }: KialiArgs, config: pulumi.Output<string>): PartPod {
  const get = { httpGet: { path: "/healthz", port: "http" }, timeoutSeconds: 3 };
  return {
    token: true,
    userId,
    priorityClassName,
    volumes: [
      configMapVolume("config", "/kiali-configuration", config),
      ...secretVolume("signing-key", kialiSecretFile.folder, kialiSecret.name, [
        { key: kialiSecret.key, path: kialiSecretFile.file },
      ]),
      ...secretVolume("authority", caBundleDirectory, authoritySecret, [
        { key: "ca.crt", path: "additional-ca-bundle.pem" },
      ]),
    ],
    container: {
      name: "kiali",
      image,
      command: ["/opt/kiali/kiali", "-config", "/kiali-configuration/config.yaml"],
      env: [{ name: "ACTIVE_NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } }],
      ports: [{ name: "http", containerPort: port, protocol: "TCP" }],
      startupProbe: { ...get, periodSeconds: 2, failureThreshold: 60 },
      readinessProbe: { ...get, periodSeconds: 10, failureThreshold: 3 },
      livenessProbe: { ...get, periodSeconds: 10, failureThreshold: 6 },
      resources: {
        requests: { cpu: "50m", memory: "512Mi", "ephemeral-storage": "64Mi" },
        limits: { cpu: "1", memory: "512Mi", "ephemeral-storage": "128Mi" },
      },
    },
  };
}
