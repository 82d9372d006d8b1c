import { hkdfSync } from "node:crypto";
import { htpasswd } from "../services/index.ts";
import { type ImageCatalog, imageReference } from "../images/index.ts";

/** Settings that determine the values of Harbor's chart. */
export interface HarborSettings {
  /** Hostname for users and nodes. */
  readonly hostname: string;
  /** External port, 1 to 65535. */
  readonly port: number;
  /** Annotations of its Service, which configure the load balancer in many clouds. @default none */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** Size of the volume with the images. */
  readonly storageGiB: number;
  /** StorageClass of all its volumes. @default the cluster's default class */
  readonly storageClassName?: string | undefined;
  /** Whether its volumes are retained when the release is deleted. */
  readonly retain: boolean;
  readonly tls: { readonly secretName: string };
  /** The secrets with which Harbor's components authenticate each other are derived from this. */
  readonly internalSecret: string;
  /** The content of data/images.yaml, in which its images are looked up. */
  readonly catalog: ImageCatalog;
  /** Registry that replaces the host of every image. @default none */
  readonly mirror?: string | undefined;
  /** Whether its components expose metrics to Prometheus. */
  readonly metrics: boolean;
}

/** Chart that the values are written for, and where it comes from. @see https://github.com/goharbor/harbor-helm */
export const harborChart = { name: "harbor", version: "1.18.4", repository: "https://helm.goharbor.io" } as const;
/** Secret that is generated in the cluster, with the initial password of the user `admin`. */
export const harborAdminSecret = { name: "harbor-admin", key: "HARBOR_ADMIN_PASSWORD" } as const;

/** Internal ports of Harbor's components: its core, jobs and portal, the registry, PostgreSQL, Redis. */
export const harborPorts = [8080, 5000, 5432, 6379] as const;
/** Port of its nginx, for external clients. */
export const harborPublicPort = 8443;
export const harborMetricsPort = 8001;

const registryUser = "harbor_registry_user";
/** Lengths that Harbor requires. */
const secretKeyLength = 16;
const csrfKeyLength = 32;
/** Images of the chart by their names in data/images.yaml, and where in its values each belongs. */
export const harborImagePaths: Readonly<Record<string, readonly string[]>> = {
  "harbor-nginx": ["nginx"],
  "harbor-portal": ["portal"],
  "harbor-core": ["core"],
  "harbor-jobservice": ["jobservice"],
  "harbor-registry": ["registry", "registry"],
  "harbor-registryctl": ["registry", "controller"],
  "harbor-database": ["database", "internal"],
  "harbor-redis": ["redis", "internal"],
  "harbor-exporter": ["exporter"],
};

/**
 * The few values of Harbor's chart that matter. By default the chart generates random secrets at each rendering; here
 * each is derived for its purpose, so that two renderings are the same and no secret reveals another.
 */
export function harborValues(settings: HarborSettings): Record<string, unknown> {
  const derived = (purpose: string, length: number) => derive(settings.internalSecret, purpose, length);
  const { hostname, port, storageGiB, storageClassName, retain, tls, metrics, annotations } = settings;
  const registryPassword = derived("registry-password", 32);
  const volume = (size: string) => ({
    size,
    ...(storageClassName === undefined ? {} : { storageClass: storageClassName }),
  });
  const values = {
    expose: {
      type: "loadBalancer",
      tls: { enabled: true, certSource: "secret", secret: { secretName: tls.secretName } },
      loadBalancer: { name: "harbor", ports: { httpPort: 80, httpsPort: port }, ...(annotations && { annotations }) },
    },
    externalURL: `https://${hostname}${port === 443 ? "" : `:${port}`}`,
    existingSecretAdminPassword: harborAdminSecret.name,
    existingSecretAdminPasswordKey: harborAdminSecret.key,
    secretKey: derived("secret-key", secretKeyLength),
    core: {
      secret: derived("core", secretKeyLength),
      xsrfKey: derived("csrf", csrfKeyLength),
      // Tokens are signed with the certificate's key, which already exists and need not be generated.
      secretName: tls.secretName,
    },
    jobservice: { secret: derived("jobservice", secretKeyLength) },
    registry: {
      secret: derived("registry", secretKeyLength),
      credentials: {
        username: registryUser,
        password: registryPassword,
        htpasswdString: htpasswd("harbor/registry", { [registryUser]: registryPassword }).trimEnd(),
      },
    },
    database: { internal: { password: derived("database", 32) } },
    persistence: {
      enabled: true,
      resourcePolicy: retain ? "keep" : "",
      persistentVolumeClaim: {
        registry: volume(`${storageGiB}Gi`),
        jobservice: { jobLog: volume("1Gi") },
        database: volume("10Gi"),
        redis: volume("1Gi"),
      },
    },
    metrics: { enabled: metrics },
    // The scanner downloads its database from the internet, which not every environment allows; enable it in the chart's own values.
    trivy: { enabled: false },
    updateStrategy: { type: "Recreate" },
  };
  return withImages(values, settings);
}

function derive(secret: string, purpose: string, length: number): string {
  const bytes = hkdfSync("sha256", secret, "quorum/harbor", purpose, length);
  return Buffer.from(bytes).toString("hex").slice(0, length);
}

function withImages(values: Record<string, unknown>, { catalog, mirror }: HarborSettings): Record<string, unknown> {
  const result = structuredClone(values);
  for (const [name, path] of Object.entries(harborImagePaths)) {
    const reference = imageReference(catalog, name, mirror);
    const colon = reference.lastIndexOf(":");
    let node = result;
    for (const key of path) node = (node[key] ??= {}) as Record<string, unknown>;
    node["image"] = { repository: reference.slice(0, colon), tag: reference.slice(colon + 1) };
  }
  return result;
}
