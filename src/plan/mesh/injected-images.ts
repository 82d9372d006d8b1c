import type { MeshConfig } from "./existing-mesh.ts";

interface CniValues {
  readonly enabled?: boolean | string;
}

/** The injector's template values that are used here. */
export interface InjectorValues {
  readonly pilot?: { readonly cni?: CniValues; readonly env?: Readonly<Record<string, string>> };
  /** Up to Istio 1.23. */
  readonly istio_cni?: CniValues;
  /** The chart's field from 1.24 on. */
  readonly cni?: CniValues;
  readonly global?: {
    readonly hub?: string;
    readonly tag?: string | number;
    readonly variant?: string;
    readonly proxy?: { readonly image?: string };
    readonly proxy_init?: { readonly image?: string };
  };
}

/** Image variants that a tag may end in; a requested variant replaces that suffix. */
const imageTypes = /-(distroless|debug)$/;

/**
 * Images that an istiod injects into pods: the proxy, and the init container that sets up or validates the traffic redirection.
 *
 * @param templates injection templates. Newer ones ignore the mesh's image variant for the init container
 * @see https://github.com/istio/istio/blob/master/pkg/kube/inject/inject.go, ProxyImage and ProxyInitImage
 */
export function injectedImages(
  { global = {} }: InjectorValues,
  meshConfig: MeshConfig | undefined,
  templates = "",
): string[] {
  const { hub = "", tag = "", variant = "", proxy, proxy_init: init } = global;
  const named = (image: string, type: string) => {
    // A name with a slash is a complete reference, which is used unchanged.
    if (image.includes("/")) return image;
    const version = type === "" ? String(tag) : String(tag).replace(imageTypes, "");
    return `${hub}/${image}:${version}${type === "" || type === "default" ? "" : `-${type}`}`;
  };
  const imageType = meshConfig?.defaultConfig?.image?.imageType ?? variant;
  const first = init?.image ?? "proxyv2";
  return [
    ...new Set([
      named(proxy?.image ?? "proxyv2", imageType),
      named(first, templates.includes(".ProxyInitImage") ? variant : imageType),
    ]),
  ];
}
