/** A toleration of a node taint. */
export interface TolerationSettings {
  readonly key: string;
  /** @default any value */
  readonly value?: string | undefined;
  /** @default every effect */
  readonly effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute" | undefined;
}

/** The same, in the form of core/v1. */
export interface PodToleration {
  readonly key: string;
  readonly operator: "Exists" | "Equal";
  readonly value?: string;
  readonly effect?: string;
}

/** The tolerations of a pod; no field if there are none. */
export function podTolerations(settings: readonly TolerationSettings[] = []): { tolerations?: PodToleration[] } {
  if (settings.length === 0) return {};
  return {
    tolerations: settings.map(({ key, value, effect }) => ({
      key,
      operator: value === undefined ? "Exists" : "Equal",
      ...(value !== undefined && { value }),
      ...(effect !== undefined && { effect }),
    })),
  };
}
