import type * as pulumi from "@pulumi/pulumi";
import { parts, type PartTls } from "../../src/plan/catalog/index.ts";
import { grafanaAdminSecret, grafanaEncryptionSecret, grafanaPaths } from "../../src/plan/monitoring/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { type Mounted as Volume, type PartPod, tmpVolume } from "../platform/part-pods.ts";
import { goMemoryLimit } from "./go-memory-limit.ts";
import type { GrafanaArgs } from "./grafana.ts";
import { probeScheme, tlsVolume } from "./tls-files.ts";

/** User of the official image. */
const userId = 472;
/** Time for database migrations after an upgrade, on a slow disk. */
const startupSeconds = 300;
const startupPeriodSeconds = 2;

/** Keys of a ConfigMap cannot contain a slash. */
function keyOf(path: string): string {
  return path.replaceAll("/", ".");
}

/** Files as the data of a ConfigMap. */
export function filesByKey(files: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [keyOf(path), text]));
}

/** ConfigMap and Secrets that its pod mounts. */
export interface Mounted {
  readonly config: pulumi.Output<string>;
  /** Paths of the files in the ConfigMap. */
  readonly files: readonly string[];
  /** Secrets for sign-in and datasources, if there are any. */
  readonly secrets: readonly pulumi.Output<string>[];
  readonly tls: PartTls | undefined;
  readonly dashboards: readonly { readonly folder: string; readonly names: readonly pulumi.Output<string>[] }[];
}

function volumesOf({ config, files, secrets: given, tls, dashboards }: Mounted): Volume[] {
  const secrets = [
    ...[grafanaAdminSecret, grafanaEncryptionSecret].map(({ name, key }) => ({
      secret: { name, items: [{ key, path: key }] },
    })),
    ...given.map((name) => ({ secret: { name } })),
  ];
  const readOnly = true;
  return [
    {
      name: "config",
      mountPath: grafanaPaths.config,
      readOnly,
      source: { configMap: { name: config, items: files.map((path) => ({ key: keyOf(path), path })) } },
    },
    {
      name: "secrets",
      mountPath: grafanaPaths.secrets,
      readOnly,
      source: { projected: { defaultMode: 0o440, sources: secrets } },
    },
    ...dashboards.map(({ folder, names }) => ({
      name: `dashboards-${folder}`,
      mountPath: `${grafanaPaths.dashboards}/${folder}`,
      readOnly,
      source: { projected: { sources: names.map((name) => ({ configMap: { name } })) } },
    })),
    { name: "data", mountPath: grafanaPaths.data },
    tmpVolume(128),
    ...tlsVolume(tls),
  ];
}

/** The pod template of Grafana. */
export function grafanaPod(args: GrafanaArgs, mounted: Mounted): PartPod {
  const { cpuMillis, memoryMiB, priorityClassName } = { ...parts.grafana.defaults, ...args };
  const get = (path: string) => ({ httpGet: { path, port: "http", ...probeScheme(args.tls) }, timeoutSeconds: 5 });
  return {
    userId,
    priorityClassName,
    volumes: volumesOf(mounted),
    container: {
      name: "grafana",
      image: args.image,
      env: [goMemoryLimit(memoryMiB)],
      ports: [{ name: "http", containerPort: parts.grafana.port, protocol: "TCP" }],
      startupProbe: {
        ...get("/api/health"),
        periodSeconds: startupPeriodSeconds,
        failureThreshold: startupSeconds / startupPeriodSeconds,
      },
      readinessProbe: { ...get("/login"), periodSeconds: 5, failureThreshold: 3 },
      livenessProbe: { ...get("/api/health"), periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 256 }),
    },
  };
}
