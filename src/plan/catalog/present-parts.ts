import { pageImage } from "./pages-server.ts";
import { type PartName, partNames, rows } from "./monitoring-parts.ts";

/** Components whose settings are below `collector`, with their key there. */
const ofCollector = { logAgent: "agent", eventCollector: "agent", gateway: "gateway" } as const;
type CollectorPart = keyof typeof ofCollector;

/** A value for each component, in the layout of the stack file, such as `quorum:monitoring`. */
export type PartSettings<Item, Name extends PartName = PartName> = {
  readonly [Key in Exclude<Name, CollectorPart>]: Item;
} & { readonly collector: { readonly agent: Item; readonly gateway: Item } };

export interface Present {
  readonly enabled: boolean;
}
export type Replicated = Present & { readonly replicas?: number | undefined };
interface Requested {
  readonly enabled?: boolean | undefined;
  readonly cpuMillis?: number | undefined;
}

/** Settings that determine which monitoring components a stack has, as the user writes them. */
export type RequestedParts = PartSettings<Requested> & {
  readonly prometheus: Present;
  readonly alertmanager: { readonly receivers?: object | undefined; readonly deadMansSwitch?: object | undefined };
};

/** The same with all defaults applied. */
export type PresentParts<Parts extends RequestedParts> = Omit<Parts, PartName | "collector"> & {
  readonly [Name in Exclude<PartName, CollectorPart>]: Omit<Parts[Name], "enabled"> & Present;
} & {
  readonly collector: Omit<Parts["collector"], "agent" | "gateway"> & {
    readonly agent: Omit<Parts["collector"]["agent"], "enabled"> & Present;
    readonly gateway: Omit<Parts["collector"]["gateway"], "enabled"> & Present;
  };
};

/** Stack settings that determine which components are enabled by default. */
export interface PartsContext {
  readonly platform: "owned" | "shared";
  readonly controlPlane: { readonly mode: "existing" | "kubeadm" };
  readonly cluster?: { readonly metricsServer?: boolean | undefined } | undefined;
  readonly services?: Readonly<Record<string, { readonly autoscale?: object | undefined }>>;
  readonly images: {
    readonly unavailable: readonly string[];
    readonly builds: Readonly<Record<string, { readonly digest?: string | undefined }>>;
  };
}

/** The components of a stack: those that are enabled, and the defaults of the table where the setting is missing. */
export function presentParts<Parts extends RequestedParts>(parts: Parts, stack: PartsContext): PresentParts<Parts> {
  const owned = stack.platform === "owned";
  const watched = parts.prometheus.enabled;
  const { unavailable, builds } = stack.images;
  const defaults = {
    owned,
    watched,
    notifies:
      Object.keys(parts.alertmanager.receivers ?? {}).length > 0 || parts.alertmanager.deadMansSwitch !== undefined,
    ownControlPlane: stack.controlPlane.mode === "kubeadm",
    grafana: (parts.grafana.enabled ?? (owned && watched)) && !unavailable.includes("grafana"),
    lacksMetrics:
      stack.cluster?.metricsServer === false &&
      Object.values(stack.services ?? {}).some(({ autoscale }) => autoscale !== undefined),
    builds: builds[pageImage] !== undefined || Object.values(builds).some(({ digest }) => digest === undefined),
  };
  const isEnabled = (name: PartName): boolean => {
    const enabled = settingsOf(name, parts).enabled;
    if (enabled !== undefined) return enabled;
    const { enabledWhen, sendsTo = [] } = rows[name];
    return enabledWhen === undefined
      ? owned && watched
      : enabledWhen({ ...defaults, taken: sendsTo.some((sink) => sink !== "prometheus" && isEnabled(sink)) });
  };
  return withParts(parts, isEnabled) as unknown as PresentParts<Parts>;
}

/** The components that have a volume. */
export function partsWithVolume(monitoring: PartSettings<Present>): PartName[] {
  return partNames.filter(
    (name) => settingsOf<Present, PartName>(name, monitoring).enabled && rows[name].defaults?.storageGiB !== undefined,
  );
}

/** The settings of a component. */
export function settingsOf<Item, Name extends PartName>(name: Name, monitoring: PartSettings<Item, Name>): Item {
  if (isOfCollector(name)) return monitoring.collector[ofCollector[name]];
  return (monitoring as unknown as Readonly<Record<Name, Item>>)[name];
}

/** The key of a component's settings. */
export function keyOf(name: PartName): string {
  return `quorum:monitoring.${isOfCollector(name) ? `collector.${ofCollector[name]}` : name}`;
}

function isOfCollector(name: PartName): name is CollectorPart {
  return name in ofCollector;
}

/** The monitoring with the given components enabled. */
export function withParts<Monitoring extends PartSettings<Requested>>(
  monitoring: Monitoring,
  isEnabled: (name: PartName) => boolean,
): Monitoring & PartSettings<Present> {
  const { collector } = monitoring;
  const only = (name: PartName) => ({ ...settingsOf<Requested, PartName>(name, monitoring), enabled: isEnabled(name) });
  return {
    ...monitoring,
    ...Object.fromEntries(partNames.filter((name) => name in monitoring).map((name) => [name, only(name)])),
    collector: { ...collector, agent: only("logAgent"), gateway: only("gateway") },
  } as unknown as Monitoring & PartSettings<Present>;
}

/** Where Prometheus receives OpenTelemetry metrics. */
export const otlpPath = "/api/v1/otlp";

/** Settings that determine whether Prometheus receives OpenTelemetry metrics. */
interface OtlpInputs {
  readonly prometheus: Present & { readonly otlpReceiver?: boolean | undefined; readonly expose?: object | undefined };
  readonly collector: { readonly gateway: Present };
}

/**
 * Whether Prometheus receives OpenTelemetry metrics. It cannot identify the sender, so this is off by default if
 * clients outside the stack reach its port.
 *
 * @param local whether its port is only reachable on the machine of the local hosts
 */
export function receivesOtlp({ prometheus, collector }: OtlpInputs, local: boolean): boolean {
  if (!prometheus.enabled) return false;
  return prometheus.otlpReceiver ?? (collector.gateway.enabled && (local || prometheus.expose === undefined));
}
