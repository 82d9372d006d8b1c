import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { contentHash } from "../../src/plan/util/index.ts";
import {
  type DashboardFile,
  planDashboards,
  planSite,
  type SiteLinks,
  type SiteStack,
} from "../../src/plan/monitoring/index.ts";
import {
  healthPath,
  pagesPaths,
  pagesServerConfig,
  parts,
  type PartTls,
  ports,
  tlsFiles,
} from "../../src/plan/catalog/index.ts";
import type { ServiceMap } from "../../src/plan/service-map/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { configMapVolume, partFiles } from "../platform/part-files.ts";
import { type Mounted, partDeployment, partMetadata, type PartPod, tmpVolume } from "../platform/part-pods.ts";
import { partService } from "../platform/part-services.ts";
import { goMemoryLimit } from "./go-memory-limit.ts";
import { tlsVolume } from "./tls-files.ts";

export interface DashboardsPageArgs {
  /** Namespace of its pod, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Image built from src/dashboards-ui. */
  readonly image: pulumi.Input<string>;
  /** Dashboards in Grafana's format, already checked. Changes are shown within two minutes, without a restart. */
  readonly dashboards: readonly DashboardFile[];
  /** URL of Prometheus inside the cluster. */
  readonly prometheus: string;
  /** Prometheus' scrape interval, the minimum step of all graphs. @default 15 */
  readonly scrapeIntervalSeconds?: number;
  /** Information about the stack for the home page. @default none */
  readonly stack?: SiteStack | undefined;
  /** The services and their connections for the home page. A map of more than 200 KiB is omitted. @default none */
  readonly map?: ServiceMap | undefined;
  /** Links to data that Prometheus does not have. @default none */
  readonly links?: SiteLinks;
  /** Runbooks that alerts link to, as Markdown by file name. @default none: links to relative paths are omitted */
  readonly runbooks?: Readonly<Record<string, string>> | undefined;
  /** Secret with the CA of Prometheus' certificate. @default plain HTTP */
  readonly tls?: PartTls | undefined;
  /** Access from outside the cluster without an ingress. @default none */
  readonly expose?: ExposureArgs | undefined;
  /** PriorityClass of its pod, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** CPU request in millicores. @default 10 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 64 */
  readonly memoryMiB?: number;
}

const { pods, port, defaults } = parts.dashboards;

/** Serves Grafana's dashboards without Grafana: a static file server, which also forwards queries to Prometheus. */
export class DashboardsPage extends pulumi.ComponentResource {
  readonly deployment: k8s.apps.v1.Deployment;
  /** For clients inside the cluster, at port 8080. */
  readonly service: k8s.core.v1.Service;

  constructor(resourceName: string, args: DashboardsPageArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:DashboardsPage", resourceName, {}, opts);
    const parent = { parent: this };
    const metadata = partMetadata(pods, args.namespace);
    const config = serverConfig(args);
    this.deployment = partDeployment(
      resourceName,
      {
        ...podOf(args, this.volumes(resourceName, args, config)),
        metadata,
        // The server reads its configuration only at startup, but the pages' data at each request.
        annotations: { "quorum.dev/config-hash": contentHash(config) },
      },
      parent,
    );
    this.service = partService(resourceName, { metadata, ports: { http: port }, expose: args.expose }, parent);
    this.registerOutputs({});
  }

  private volumes(resourceName: string, args: DashboardsPageArgs, config: Record<string, string>): Mounted[] {
    const { dashboards, namespace, scrapeIntervalSeconds = 15, links = {} } = args;
    const { stack = { name: "", urls: {}, skipped: [] }, runbooks } = args;
    const { configMap } = partFiles(resourceName, partMetadata(pods, namespace), { parent: this });
    const site = planSite(dashboards, {
      scrapeIntervalSeconds,
      stack,
      links,
      hasRunbooks: runbooks !== undefined,
    });
    const data = [
      configMap("site", { "site.json": JSON.stringify(site, undefined, 2), "map.json": mapFile(args.map) }),
      ...(runbooks === undefined ? [] : [configMap("runbooks", runbooks)]),
      ...planDashboards(dashboards, "folder")
        .flatMap(({ configMaps }) => configMaps)
        .map((map) => configMap(map.name, map.data)),
    ];
    const sources = data.map((name) => ({ configMap: { name } }));
    return [
      configMapVolume("config", pagesPaths.config, configMap("config", config)),
      { name: "data", mountPath: pagesPaths.data, readOnly: true, source: { projected: { sources } } },
      tmpVolume(8),
      ...tlsVolume(args.tls),
    ];
  }
}

/** A client-side apply copies a ConfigMap into an annotation, which can have 256 KiB. */
const maxMapBytes = 200 * 1024;

function mapFile(map: ServiceMap | undefined): string {
  const json = JSON.stringify(map ?? null);
  return json.length > maxMapBytes ? "null" : json;
}

function serverConfig({ prometheus, tls }: DashboardsPageArgs): Record<string, string> {
  const authorityFile = tls && tlsFiles.authority;
  const config = pagesServerConfig({ port, metricsPort: ports.pagesMetrics, prometheus, authorityFile });
  return { [pagesPaths.configFile]: JSON.stringify(config, undefined, 2) };
}

function podOf(args: DashboardsPageArgs, volumes: readonly Mounted[]): PartPod {
  const { cpuMillis, memoryMiB, priorityClassName } = { ...defaults, ...args };
  const probe = { httpGet: { path: healthPath, port: "http" }, timeoutSeconds: 3 };
  return {
    priorityClassName,
    volumes,
    container: {
      name: pods.app,
      image: args.image,
      args: ["run", "--config", `${pagesPaths.config}/${pagesPaths.configFile}`],
      // Caddy writes its certificate maintenance state there, although it has no certificates.
      env: [goMemoryLimit(memoryMiB), { name: "XDG_DATA_HOME", value: "/tmp" }],
      ports: [
        { name: "http", containerPort: port, protocol: "TCP" },
        { name: "metrics", containerPort: ports.pagesMetrics, protocol: "TCP" },
      ],
      startupProbe: { ...probe, periodSeconds: 1, failureThreshold: 60 },
      readinessProbe: { ...probe, periodSeconds: 5, failureThreshold: 2 },
      livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 3 },
      // Requests still arrive until all nodes have removed the endpoint.
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 64 }),
    },
  };
}
