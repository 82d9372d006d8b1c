import { imageNameProblem, type ImageSources } from "../plan/images/index.ts";
import { isMeshed, type MeshMode } from "../plan/catalog/index.ts";
import { type KubernetesSources, type Mapping, podImages, podProblems, sourceProblems } from "../plan/objects/index.ts";
import { isMapping, mapOf, type Problem } from "../plan/util/index.ts";
import { type MountedFolders, mountProblems } from "../plan/services/index.ts";

/** Context for validating `pod` and `container` of services and jobs. */
interface Surroundings {
  readonly images: ImageSources;
  readonly mesh: MeshMode | undefined;
}

/** Problems in the environment sources and directories of services and jobs. */
export function placeProblems(
  section: string,
  all: Readonly<
    Record<
      string,
      KubernetesSources &
        MountedFolders & { readonly versions?: Readonly<Record<string, KubernetesSources>> | undefined }
    >
  >,
): Problem[] {
  return Object.entries(all).flatMap(([name, one]) => {
    const key = `quorum:${section}.${name}`;
    const versions = Object.entries(one.versions ?? {}).flatMap(([version, own]) =>
      sourceProblems(`${key}.versions.${version}`, own),
    );
    return [...sourceProblems(key, one), ...versions, ...mountProblems(key, name, one, section === "services")];
  });
}

/**
 * Problems in `pod` and `container` of every service and job.
 *
 * @param raw the user's configuration, without defaults: a default must not be reported as a conflict
 */
export function podFieldProblems(raw: Mapping, { images, mesh }: Surroundings): Problem[] {
  return ["services", "jobs"].flatMap((section) =>
    Object.entries(mapOf(raw[section])).flatMap(([name, one]) => {
      const service = mapOf(one);
      const hasOwnPlace = ["baseline", "privileged"].includes(service["podSecurity"] as string);
      const meshed = isMeshed(mesh) && service["mesh"] !== false && !hasOwnPlace;
      const key = `quorum:${section}.${name}`;
      const versions = Object.entries(mapOf(service["versions"]));
      const all = [
        [key, one] as const,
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
