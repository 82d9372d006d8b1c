// The tables of components, whose rows had `usual` for `defaults` and `there` for `enabledWhen`.
import { type Peer, part } from "../../src/plan/calls/peers.ts";
import * as monitoringParts from "../../src/plan/catalog/monitoring-parts.ts";
import * as platformPartsModule from "../../src/plan/catalog/platform-parts.ts";
import * as scrapedParts from "../../src/plan/catalog/scraped-parts.ts";
import { mapValues } from "../../src/plan/util/index.ts";
import type { Optional } from "./adapt.ts";

type ReleasedRow<Row> = Row & { readonly [Key in keyof Row as Key extends "defaults" ? "usual" : never]: Row[Key] } & {
  readonly [Key in keyof Row as Key extends "enabledWhen" ? "there" : never]: Row[Key] extends () => boolean
    ? Row[Key]
    : NonNullable<Row[Key]> extends (context: infer Context) => boolean
      ? (context: Optional<Context, "notifies" | "lacksMetrics">) => boolean
      : never;
};
type ReleasedRows<Rows> = { readonly [Name in keyof Rows]: ReleasedRow<Rows[Name]> };

function withReleasedFields<Rows extends object>(table: Rows): ReleasedRows<Rows> {
  return mapValues(
    table,
    (row: { readonly defaults?: object; readonly enabledWhen?: (context: object) => boolean }) => {
      const { defaults, enabledWhen, ...rest } = row;
      return {
        ...rest,
        ...(defaults && { defaults, usual: defaults }),
        ...(enabledWhen && {
          enabledWhen,
          there: (context: object) => enabledWhen({ notifies: false, lacksMetrics: false, ...context }),
        }),
      };
    },
  ) as ReleasedRows<Rows>;
}

export const parts: ReleasedRows<typeof monitoringParts.parts> = withReleasedFields(monitoringParts.parts);
export const rows: ReleasedRows<typeof monitoringParts.rows> = withReleasedFields(monitoringParts.rows);
export const platformParts: ReleasedRows<typeof platformPartsModule.platformParts> = withReleasedFields(
  platformPartsModule.platformParts,
);

export type PlatformRow = Omit<ReleasedRow<platformPartsModule.PlatformRow>, "enabledWhen">;

const renamedFields = { usual: "defaults", there: "enabledWhen" } as const;
type Fields = (typeof rows)[monitoringParts.PartName];
type FieldOf<Field> = (Field extends keyof typeof renamedFields ? (typeof renamedFields)[Field] : Field) &
  keyof (typeof monitoringParts.rows)[monitoringParts.PartName];
export type PartWith<Field extends keyof Fields, Value = unknown> = monitoringParts.PartWith<FieldOf<Field>, Value>;

export function partsWith<Field extends keyof Fields, Value extends Fields[Field]>(
  field: Field,
  ...values: readonly Value[]
): PartWith<Field, Value>[] {
  const name = field in renamedFields ? renamedFields[field as keyof typeof renamedFields] : field;
  return monitoringParts.partsWith(name as never, ...(values as never[])) as PartWith<Field, Value>[];
}

/** The first release took the name of a Service. */
export function signInProxy(name: string): Peer {
  return Object.hasOwn(rows, name)
    ? scrapedParts.signInProxy(name as monitoringParts.PartWith<"pods">)
    : part("monitoring", `${name}-sign-in`);
}

export const prometheus = parts.prometheus.pods;
export const alertmanager = parts.alertmanager.pods;
export const grafana = parts.grafana.pods;
export const kubeStateMetrics = parts.kubeStateMetrics.pods;
export const loki = parts.loki.pods;
export const gateway = parts.gateway.pods;
export const zipkin = parts.zipkin.pods;
export const eventCollector = parts.eventCollector.pods;
export const logAgent = parts.logAgent.pods;
export const nodeExporter = parts.nodeExporter.pods;
export const traefik = platformParts.traefik.pods;
export const headlamp = platformParts.headlamp.pods;
export const kiali = platformParts.kiali.pods;

export const controllerAdminPort = platformParts.traefik.port;
export const headlampPort = platformParts.headlamp.port;
export const kialiPort = platformParts.kiali.port;
export const registryPort = platformParts.registry.port;
export const registryName = platformParts.registry.pods.app as "registry";

/** Container ports of the monitoring's components. */
export const monitoringPorts = {
  prometheus: parts.prometheus.port,
  alertmanager: parts.alertmanager.port,
  grafana: parts.grafana.port,
  kubeStateMetrics: parts.kubeStateMetrics.port,
  nodeExporter: parts.nodeExporter.port,
  loki: parts.loki.port,
  zipkin: parts.zipkin.port,
  ...monitoringParts.ports,
} as const;

/** Default settings of the monitoring's components. */
export const partDefaults = {
  prometheus: parts.prometheus.defaults,
  alertmanager: parts.alertmanager.defaults,
  grafana: parts.grafana.defaults,
  loki: parts.loki.defaults,
  gateway: parts.gateway.defaults,
  logCollector: parts.logAgent.defaults,
  zipkin: parts.zipkin.defaults,
  kubeStateMetrics: parts.kubeStateMetrics.defaults,
  nodeExporter: parts.nodeExporter.defaults,
} as const;
