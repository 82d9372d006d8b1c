import { type Container, type ManifestSources, objectsOf, podsOf } from "../../plan/calls/index.ts";
import { buildNamed, parseImage } from "../../plan/images/index.ts";
import { type ChartObject, titleOf } from "../../plan/objects/index.ts";
import { labelOf } from "../project/label-names.ts";

type Sections = Readonly<Record<string, unknown>>;
type Builds = Readonly<Record<string, unknown>>;

/**
 * Adds the build of a Dockerfile to the manifests next to it. A container can refer to it by the build's name, or by its full registry
 * name, which `quorum:patches` then replaces.
 *
 * @returns the sections without the build if no container runs it
 */
export function withUsedBuilds(sections: Sections, sources: ManifestSources): { sections: Sections; notes: string[] } {
  const { builds, ...images } = (sections["images"] ?? {}) as { readonly builds?: Builds };
  const [name] = Object.keys(builds ?? {});
  if (builds === undefined || name === undefined || sections["manifests"] === undefined) return { sections, notes: [] };
  const used = Object.values(sources)
    .flatMap(objectsOf)
    .flatMap((object) => (podsOf(object)?.spec?.containers ?? []).map((container) => ({ object, container })))
    .filter(({ container }) => lastPart(container) === name);
  if (used.length === 0)
    return {
      sections: { ...sections, images },
      notes: [
        `the Dockerfile is not built, as no container of the manifests runs an image called ${name}; to run this code without the manifests, set --from to the Dockerfile`,
      ],
    };
  const patched = used.filter(({ container }) => buildNamed(container.image ?? "", [name]) === undefined);
  if (patched.length === 0) return { sections, notes: [] };
  const patches = Object.fromEntries(
    patched.map(({ object, container }) => [
      titleOf({ kind: object.kind, name: object.metadata.name, namespace: object.metadata.namespace }),
      { spec: podsPatch(object, { containers: [{ name: container.name, image: name }] }) },
    ]),
  );
  return {
    sections: { ...sections, patches },
    notes: [`quorum:patches replaces ${patched[0]?.container.image ?? ""} with the image that is built`],
  };
}

function lastPart({ image = "" }: Container): string {
  return labelOf(parseImage(image)?.repository.split("/").at(-1) ?? "");
}

function podsPatch({ kind }: ChartObject, spec: object): object {
  const template = { template: { spec } };
  return kind === "CronJob" ? { jobTemplate: { spec: template } } : template;
}
