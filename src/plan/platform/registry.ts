import { stringify } from "yaml";
import { platformParts } from "../catalog/index.ts";
import { clusterRegistry } from "../images/index.ts";

const { pods, port } = platformParts.registry;
/** Name of the CronJob that restarts the registry; also the label `app` and the ServiceAccount of its pods. */
export const registryRestartName = "registry-restart";

export const registryPaths = {
  data: "/var/lib/registry",
  config: "/etc/distribution",
  users: "/etc/registry-users",
  certificate: "/etc/registry-tls",
} as const;

export const registryConfigFile = `${registryPaths.config}/config.yml`;

const log = { level: "info", formatter: "json", accesslog: { disabled: true } };
const maintenance = { uploadpurging: { enabled: true, age: "24h", interval: "6h", dryrun: false } };

/** The configuration of the cluster's private registry. It has no cache, as garbage is collected while it runs. */
export function clusterRegistryConfig(): string {
  return stringify({
    version: 0.1,
    log: { ...log, level: "warn" },
    storage: { filesystem: { rootdirectory: registryPaths.data }, delete: { enabled: true }, maintenance },
    http: { addr: `:${clusterRegistry.port}`, relativeurls: true },
  });
}

/**
 * The configuration of distribution v3.
 *
 * @see https://distribution.github.io/distribution/about/configuration/
 */
export function registryConfig(): string {
  return stringify({
    version: 0.1,
    log,
    storage: {
      filesystem: { rootdirectory: registryPaths.data },
      // A client can delete its own images; their garbage is collected at the next restart.
      delete: { enabled: true },
      // The garbage collection must see the actual files, not the cache of an earlier process.
      cache: { blobdescriptor: "inmemory" },
      maintenance,
    },
    http: {
      addr: `:${port}`,
      tls: {
        certificate: `${registryPaths.certificate}/tls.crt`,
        key: `${registryPaths.certificate}/tls.key`,
        minimumtls: "tls1.2",
      },
      headers: { "X-Content-Type-Options": ["nosniff"] },
    },
    auth: { htpasswd: { realm: pods.app, path: `${registryPaths.users}/htpasswd` } },
    health: { storagedriver: { enabled: true, interval: "10s", threshold: 3 } },
  });
}
