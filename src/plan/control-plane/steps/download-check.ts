import { installMarker, type KubeadmSettings, type PlannedHost } from "../layout/index.ts";
import { releaseDirectory } from "../members/index.ts";
import { proxyFunction } from "./install.ts";
import { runcChecksums, runcSite } from "./runc-release.ts";
import { proxyExports } from "./security-updates.ts";
import { shellQuote, shellText } from "../../util/index.ts";

/** Where a stack's hosts pull the images of its components. */
export interface HostRegistries {
  /** Base URLs, such as `https://quay.io`. */
  readonly urls: readonly string[];
  /** Whether they are the stack's mirror, which hosts reach without the proxy. */
  readonly isMirror: boolean;
}

/**
 * Lines that ask each site from which a new host will download, and fail if one refuses it.
 *
 * @param isNewStack whether there is no stack file to edit yet
 */
export function downloadCheckLines(
  settings: KubeadmSettings,
  { name, address }: PlannedHost,
  { urls, isMirror }: HostRegistries,
  isNewStack: boolean,
): string[] {
  const version = settings.kubernetesVersion;
  // registry.k8s.io redirects the request for an image to a site that can also refuse it.
  const pathOf = (url: string): string =>
    url === "https://registry.k8s.io" ? `/v2/kube-proxy/manifests/v${version}` : "/v2/";
  const keys = "quorum:controlPlane.proxy, or quorum:controlPlane.binaries and quorum:images.mirror";
  return [
    proxyFunction(settings),
    shellText("hosts/download-check.sh", {
      subject: `${name} (${address})`,
      version,
      marker: installMarker,
      folder: releaseDirectory(version),
      downloads: String(settings.binaries === undefined),
      runtimeUrl: `${runcSite}/${runcChecksums}`,
      registries: urls.map((url) => shellQuote(url + pathOf(url))).join(" "),
      // A mirror may refuse this request, and still serve images.
      registryKind: isMirror ? "optional" : "required",
      registryProxy: isMirror ? "" : proxyExports(settings),
      otherwise: isNewStack ? `write a stack file with ${keys} (docs/clusters/bare-metal.md)` : `set ${keys}`,
    }),
  ];
}
