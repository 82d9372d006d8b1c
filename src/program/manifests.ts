import {
  manifestProblems,
  calledObjects,
  mentionedRepositories,
  operatorsFirst,
  settled,
  withAdmittedTokens,
  withOwnNamespaces,
} from "../plan/manifests/index.ts";
import type { ManifestSource } from "../plan/calls/index.ts";
import { namedImages } from "../plan/features/index.ts";
import { repositoryOf } from "../plan/images/index.ts";
import type { ChartObject } from "../plan/objects/index.ts";
import { podSecurityLabels } from "../plan/security/index.ts";
import { mapValues, refuse } from "../plan/util/index.ts";
import { volumeHolders } from "../plan/workloads/index.ts";
import { Manifests } from "../../components/platform/manifests.ts";
import { PullSecret } from "../../components/platform/pull-secrets.ts";
import type { StackConfig } from "./load-config.ts";
import { knownImages } from "../config/read-known-images.ts";
import type { StackContext } from "./context.ts";
import type { Platform } from "./platform.ts";
import { kubernetesVersionOf } from "./cluster/kubernetes-version.ts";
import { readManifestSources } from "./read-manifests.ts";

/**
 * Adds the objects of manifests and charts to the configuration: they affect network access, quotas, and which images are trusted.
 *
 * @throws InputError with all problems at once
 */
export async function withManifestSources(config: StackConfig): Promise<StackConfig> {
  const kubernetesVersion = await kubernetesVersionOf(config);
  const { additions, problems } = await readManifestSources({ ...config, kubernetesVersion });
  refuse("the configuration of this stack", [
    ...problems,
    ...manifestProblems(additions, config, { complete: problems.length === 0 }),
  ]);
  const { images } = config;
  const locations = { ...images, builds: Object.keys(images.builds) };
  const named = images.trustsNamed
    ? [
        ...namedImages({ additions }, locations).map(({ reference }) => repositoryOf(reference)),
        ...mentionedRepositories(additions),
      ]
    : [];
  const known = knownImages();
  const placed = withOwnNamespaces(additions, podSecurityLabels);
  return {
    ...config,
    images: { ...images, trusted: [...new Set([...images.trusted, ...named])] },
    additions: mapValues(placed, (item, name) => settled(name, item, config, locations, known)),
  };
}

/**
 * Creates the objects of manifests and charts, once the services' namespace is ready for pods.
 *
 * @returns the platform, including the namespaces among these objects
 */
export function createManifestObjects({ config, provider, connections }: StackContext, before: Platform): Platform {
  const { namespaces: names, platform, storage } = config;
  const given = config.additions ?? {};
  const namespaces = connections.places.map((namespaceRole) => names[namespaceRole]);
  const sources = platform === "owned" ? withAdmittedTokens(given, namespaces, config.patches) : given;
  const retained = volumeHolders(config, { storage, ephemeral: config.ephemeral });
  const components: Manifests[] = [];
  for (const name of operatorsFirst(sources)) {
    const { objects, namespace } = sources[name] as ManifestSource;
    const args = { objects, namespace, after: [before.policies], operators: [...components], retained };
    components.push(new Manifests(name, args, { provider }));
  }
  const resourcesFor = (objects: readonly ChartObject[]) => components.flatMap((item) => item.resourcesFor(objects));
  const added = Object.fromEntries(
    Object.values(sources)
      .flatMap(({ objects }) => objects.first.filter(({ kind }) => kind === "Namespace"))
      .flatMap((item) =>
        resourcesFor([item]).map(({ urn }) => [item.metadata.name, urn.apply(() => item.metadata.name)]),
      ),
  );
  const { pull: credentials } = config.images;
  if (Object.keys(credentials).length > 0)
    for (const [name, namespace] of Object.entries(added))
      new PullSecret(`added-${name}-pull`, { namespace, credentials }, { provider });
  return {
    ...before,
    added,
    servers: (call, only = () => true) => resourcesFor(calledObjects(call, sources).filter(only)),
  };
}
