import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  blackboxExporter,
  databaseExporter,
  publicModule,
  type SiteModule,
  type WatchedDatabase,
} from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { isSettings, type ServerPod } from "../platform/database-pods.ts";
import { configMapVolume } from "../platform/part-files.ts";
import { type Mounted, partConfig, partDeployment, partMetadata, type PartPod } from "../platform/part-pods.ts";
import { partService } from "../platform/part-services.ts";
import { goMemoryLimit } from "./go-memory-limit.ts";

type EnvVar = k8s.types.input.core.v1.EnvVar;
type Strings = Readonly<Record<string, string>>;

interface ExporterArgs {
  readonly namespace: pulumi.Input<string>;
  readonly image: string;
  /** PriorityClass, which must exist. @default the cluster's default one */
  readonly priorityClassName?: string | undefined;
}

/** Request and limit of each exporter, about twice what it uses. */
const memoryMiB = 32;

function exporterContainer(
  image: string,
  port: number,
  args: readonly string[],
  env: readonly EnvVar[] = [],
): PartPod["container"] {
  // Its landing page, which does not depend on what it watches.
  const probe = { httpGet: { path: "/", port: "http" }, timeoutSeconds: 3 };
  return {
    name: "exporter",
    image,
    args: [...args],
    env: [...env, goMemoryLimit(memoryMiB)],
    ports: [{ name: "http", containerPort: port, protocol: "TCP" }],
    readinessProbe: { ...probe, periodSeconds: 3 },
    livenessProbe: probe,
    resources: containerResources({ cpuMillis: 5, cpuLimitMillis: 500, memoryMiB, ephemeralMiB: 16 }),
  };
}

/** Any status below 500 passes. A redirect is an answer, and could lead to another host. */
const request = {
  valid_status_codes: Array.from({ length: 300 }, (_, index) => 200 + index),
  follow_redirects: false,
  preferred_ip_protocol: "ip4",
};
const failingOn = (header: string, regexp: string): object => ({
  prober: "http",
  http: { ...request, fail_if_header_matches: [{ header, regexp, allow_missing: true }] },
});
const modules: Readonly<Record<SiteModule | "cookie", object>> = {
  cookie: failingOn("Set-Cookie", "."),
  direct: { prober: "http", http: request },
  forwarded: { prober: "http", http: { ...request, headers: { "X-Forwarded-Proto": "https" } } },
};

interface BlackboxExporterArgs extends ExporterArgs {
  /** By service, the pattern of the header Location with which its public URL redirects to itself. @default none */
  readonly selfLocations?: Strings | undefined;
}

/** Prometheus' blackbox exporter, which requests the URL that each scrape names. */
export class BlackboxExporter extends pulumi.ComponentResource {
  constructor(name: string, args: BlackboxExporterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:BlackboxExporter", name, {}, opts);
    const { pods, port } = blackboxExporter;
    const parent = { parent: this };
    const metadata = partMetadata(pods, args.namespace);
    const ofSites = Object.entries(args.selfLocations ?? {}).map(
      ([service, pattern]) => [publicModule(service), failingOn("Location", pattern)] as const,
    );
    const config = JSON.stringify({ modules: { ...modules, ...Object.fromEntries(ofSites) } });
    partDeployment(
      name,
      {
        metadata,
        container: exporterContainer(args.image, port, ["--config.file=/etc/blackbox/config.yaml"]),
        volumes: [configMapVolume("config", "/etc/blackbox", partConfig(name, metadata, config, parent))],
        annotations: { "quorum.dev/config-hash": contentHash({ config }) },
        priorityClassName: args.priorityClassName,
      },
      parent,
    );
    partService(name, { metadata, ports: { http: port } }, parent);
    this.registerOutputs({});
  }
}

export interface DatabaseExporterArgs extends ExporterArgs {
  readonly database: WatchedDatabase;
  /** The pods of the database's service, whose variables and files have the login. */
  readonly server: ServerPod;
  /** Annotations that change with the content of those, and so restart the exporter. */
  readonly hashes: Readonly<Record<string, pulumi.Input<string>>>;
}

/** The exporter of a database. It is no sidecar, which would restart the database with each of its own changes. */
export class DatabaseExporter extends pulumi.ComponentResource {
  constructor(name: string, args: DatabaseExporterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:DatabaseExporter", name, {}, opts);
    const { database, server } = args;
    const parent = { parent: this };
    const metadata = partMetadata(database.pods, args.namespace);
    const main = server.containers.find((container) => container.name === database.service);
    const [given, sources] = [main?.env ?? [], main?.envFrom ?? []] as [
      EnvVar[],
      k8s.types.input.core.v1.EnvFromSource[],
    ];
    const references = Object.values(database.env).flatMap(referencesIn);
    // The keys of `envFrom` are unknown here. Its first source has the defaults, which later ones override.
    const defaults = { ...Object.fromEntries(references.map((variable) => [variable, ""])), ...database.defaults };
    const first = new k8s.core.v1.ConfigMap(`${name}-defaults`, { metadata, data: defaults }, parent);
    const env = loginVariables(database.env, given);
    const readsFiles = env.some(
      (variable) => references.includes(variable.name as string) && /_FILE$/.test(variable.name as string),
    );
    const files = (main?.volumeMounts ?? []) as Mounted[];
    const volumes = (readsFiles || sources.length > 0 ? (server.volumes ?? []) : []).filter(isSettings);
    partDeployment(
      name,
      {
        metadata,
        podLabels: { [databaseExporter.label]: database.service },
        // In a mesh, its proxy is only for the login. A NetworkPolicy admits no one but Prometheus to the metrics.
        annotations: { ...args.hashes, "traffic.sidecar.istio.io/excludeInboundPorts": String(databaseExporter.port) },
        container: {
          ...exporterContainer(args.image, databaseExporter.port, database.args, env),
          envFrom: [{ configMapRef: { name: first.metadata.name } }, ...sources],
        },
        volumes: files.filter((mount) => volumes.some((volume) => volume.name === mount.name)),
        otherVolumes: volumes,
        priorityClassName: args.priorityClassName,
      },
      parent,
    );
    this.registerOutputs({});
  }
}

const referencesIn = (value: unknown): string[] =>
  typeof value === "string" ? [...value.matchAll(/\$\(([\w.-]+)\)/g)].map(([, name = ""]) => name) : [];

/** The exporter's own variables, after those of the database that they refer to. Others could change how it connects, as PGHOST does. */
function loginVariables(own: Strings, given: readonly EnvVar[]): EnvVar[] {
  const needed = new Set(Object.values(own).flatMap(referencesIn));
  // A variable can only refer to earlier ones.
  for (const { name, value } of given.toReversed())
    if (needed.has(name as string)) for (const reference of referencesIn(value)) needed.add(reference);
  return [
    ...given.filter(({ name }) => needed.has(name as string)),
    ...Object.entries(own).flatMap(([name, value]) => (needed.has(name) ? [] : { name, value })),
  ];
}
