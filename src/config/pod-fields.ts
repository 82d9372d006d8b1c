import { imageNameProblem, type ImageSources } from "../plan/images/index.ts";
import { isMeshed, type MeshMode } from "../plan/catalog/index.ts";
import { type KubernetesSources, type Mapping, podImages, podProblems, sourceProblems } from "../plan/objects/index.ts";
import { isMapping, mapOf, type Problem } from "../plan/util/index.ts";
import { type MountedDirectories, mountProblems } from "../plan/services/index.ts";

/** Context for validating `pod` and `container` of services and jobs. */
interface Context {
  readonly images: ImageSources;
  readonly mesh: MeshMode | undefined;
}

/** Problems in the environment sources and directories of services and jobs. */
export function envAndMountProblems(
  section: string,
  all: Readonly<
    Record<
      string,
      KubernetesSources &
        MountedDirectories & { readonly versions?: Readonly<Record<string, KubernetesSources>> | undefined }
    >
  >,
): Problem[] {
  return Object.entries(all).flatMap(([name, item]) => {
    const key = `quorum:${section}.${name}`;
    const versions = Object.entries(item.versions ?? {}).flatMap(([version, own]) =>
      sourceProblems(`${key}.versions.${version}`, own),
    );
    return [...sourceProblems(key, item), ...versions, ...mountProblems(key, name, item, section === "services")];
  });
}

/**
 * Problems in `pod` and `container` of every service and job.
 *
 * @param raw the user's configuration, without defaults: a default must not be reported as a conflict
 */
export function podFieldProblems(raw: Mapping, { images, mesh }: Context): Problem[] {
  return ["services", "jobs"].flatMap((section) =>
    Object.entries(mapOf(raw[section])).flatMap(([name, item]) => {
      const service = mapOf(item);
      const hasOwnNamespace = ["baseline", "privileged"].includes(service["podSecurity"] as string);
      const meshed = isMeshed(mesh) && service["mesh"] !== false && !hasOwnNamespace;
      const key = `quorum:${section}.${name}`;
      const versions = Object.entries(mapOf(service["versions"]));
      const all = [
        [key, item] as const,
        ...versions.map(([version, own]) => [`${key}.versions.${version}`, own] as const),
      ];
      return all.flatMap(([at, value]) => {
        const given = mapOf(value);
        // Values that are not mappings are already reported.
        if ([given["pod"], given["container"]].some((field) => field !== undefined && !isMapping(field))) return [];
        return [
          ...podProblems(at, given, { main: name, meshed }),
          ...podImages(mapOf(given["pod"])).flatMap(
            ({ path, image }) => imageNameProblem(`${at}.pod.${path}`, image, images) ?? [],
          ),
        ];
      });
    }),
  );
}
