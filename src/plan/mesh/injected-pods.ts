import type { InjectorValues } from "./injected-images.ts";

/**
 * Whether istio-cni redirects the traffic of pods, so that they need no privileged container for it; undefined if the
 * values do not specify it.
 */
export function usesCni({ pilot, istio_cni: older, cni }: InjectorValues): boolean | undefined {
  const settings = [pilot?.cni, older, cni].filter((item) => item !== undefined);
  return settings.length === 0 ? undefined : settings.some(({ enabled }) => String(enabled) === "true");
}

/** Facts that determine whether a proxy stops with the other containers of its pod. */
export interface SidecarMode {
  readonly values: InjectorValues | undefined;
  /** Environment of istiod. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Versions of the nodes' kubelets, such as v1.33.1. */
  readonly kubelets: readonly string[];
}

const setting = "ENABLE_NATIVE_SIDECARS";
/** From these versions on, Istio enables it automatically if every node is new enough. */
const automatic = { istio: 27, kubelet: 33 };

/**
 * Whether proxies are native sidecars, without which no pod of a Job completes; undefined if it is unknown.
 *
 * @see https://github.com/istio/istio/blob/master/pkg/kube/inject/webhook.go, DetectNativeSidecar
 */
export function hasNativeSidecars({ values, env, kubelets }: SidecarMode): boolean | undefined {
  const given = env[setting] ?? values?.pilot?.env?.[setting];
  if (given === "true" || given === "false") return given === "true";
  const istio = minorOf(String(values?.global?.tag ?? ""));
  if (istio === undefined) return undefined;
  if (istio < automatic.istio) return false;
  const minors = kubelets.map(minorOf);
  if (minors.some((minor) => minor !== undefined && minor < automatic.kubelet)) return false;
  return minors.length === 0 || minors.includes(undefined) ? undefined : true;
}

function minorOf(version: string): number | undefined {
  const minor = /^v?1\.(\d+)/.exec(version)?.[1];
  return minor === undefined ? undefined : Number(minor);
}
