import type { LiveConfigMap, RecordedIstio } from "../../plan/cluster/index.ts";
import {
  injectedImages,
  type InjectionWebhook,
  injectors,
  type InjectorValues,
  type MeshConfig,
  usesCni,
} from "../../plan/mesh/index.ts";
import { parseJson, parseYaml } from "../../plan/util/index.ts";
import type { ReadApiPath } from "./scrape-targets.ts";

/** Settings from an istiod's ConfigMaps; each is undefined if they do not set it. */
interface IstiodSettings {
  readonly meshConfig: MeshConfig | undefined;
  readonly values: InjectorValues | undefined;
  /** Images that it injects; empty if its templates are stored elsewhere. */
  readonly images: readonly string[];
}

/**
 * @param configMap reads a ConfigMap in istiod's namespace
 * @param ending suffix of their names, which depends on the revision
 */
export async function istiodSettings(
  configMap: (name: string) => Promise<LiveConfigMap | undefined>,
  ending: string,
): Promise<IstiodSettings> {
  const { mesh } = (await configMap(`istio${ending}`))?.data ?? {};
  const { values: text, config: templates } = (await configMap(`istio-sidecar-injector${ending}`))?.data ?? {};
  const meshConfig =
    mesh === undefined ? undefined : ((parseYaml(mesh, "the mesh's configuration") ?? {}) as MeshConfig);
  const values =
    text === undefined ? undefined : (parseJson(text, "values of the mesh's sidecar injector") as InjectorValues);
  return { meshConfig, values, images: values === undefined ? [] : injectedImages(values, meshConfig, templates) };
}

/** The control planes of Istio behind the given mutating webhooks; undefined if there is none. */
export async function findIstio(
  read: ReadApiPath,
  webhooks: readonly InjectionWebhook[],
): Promise<RecordedIstio[] | undefined> {
  const found = injectors(webhooks).map(async ({ ending, ...istiod }): Promise<RecordedIstio> => {
    const { namespace } = istiod;
    if (namespace === undefined) return istiod;
    const { meshConfig, values, images } = await istiodSettings(
      (name) => read<LiveConfigMap>(`/api/v1/namespaces/${namespace}/configmaps/${name}`),
      ending,
    );
    const proxyImages = images.length === 0 ? undefined : images;
    return { ...istiod, trustDomain: meshConfig?.trustDomain, proxyImages, cni: values && usesCni(values) };
  });
  return found.length === 0 ? undefined : Promise.all(found);
}
