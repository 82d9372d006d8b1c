import { didYouMean, type Problem, problemAt } from "../plan/util/index.ts";
import type { SectionName } from "./schema/sections.ts";

/** Namespace of the program's configuration keys, regardless of the name of a copy of this project. */
export const sectionPrefix = "quorum";

/** The names of the sections, for commands that do not load their schemas. */
const sectionNames: Readonly<Record<SectionName, true>> = {
  extends: true,
  ephemeral: true,
  edition: true,
  owner: true,
  platform: true,
  images: true,
  services: true,
  jobs: true,
  manifests: true,
  charts: true,
  namespaces: true,
  security: true,
  storage: true,
  allowEmptyVolumes: true,
  backup: true,
  ingress: true,
  loadBalancer: true,
  registry: true,
  monitoring: true,
  mesh: true,
  ui: true,
  controlPlane: true,
  patches: true,
  delivery: true,
  policy: true,
};

export const isSectionName = (name: string): boolean => Object.hasOwn(sectionNames, name);

/** The content of `config:`, each key with its prefix. */
export function withPrefixes(config: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(config).map(([key, value]) => [key.includes(":") ? key : `${sectionPrefix}:${key}`, value]),
  );
}

/** The top-level keys of a stack file that Pulumi itself reads. */
const pulumisKeys = ["config", "environment", "secretsprovider", "encryptedkey", "encryptionsalt"];

/**
 * Keys that Pulumi would ignore silently: sections outside of `config:`, in another namespace by mistake, or duplicates.
 *
 * @param document the file's content
 * @param config the content of `config:`
 * @param projectName name of a copy of this project
 */
export function stackKeyProblems(document: object, config: object, projectName: string): Problem[] {
  const project = sectionPrefix;
  const keys = Object.keys(config);
  return [
    ...Object.keys(document).flatMap((key) => outerProblem(key, keys, project) ?? []),
    ...keys.flatMap((key) => renamedProblem(key, projectName) ?? innerProblem(key, keys, project) ?? []),
  ];
}

/** `pulumi config set services…` prefixes the key with the project's own name. */
export function renamedProblem(key: string, projectName: string): Problem | undefined {
  const [prefix, name] = split(key, "");
  const [section = ""] = name.split(".");
  if (prefix !== projectName || prefix === sectionPrefix || !isSectionName(section)) return undefined;
  const details = {
    rule: `is ignored, as keys start with ${sectionPrefix}: regardless of the project's name`,
    fix: `write ${sectionPrefix}:${name}`,
  };
  return problemAt(key, details);
}

/** Other keys are allowed there, for YAML anchors. */
function outerProblem(key: string, inside: readonly string[], project: string): Problem | undefined {
  if (pulumisKeys.includes(key)) return undefined;
  const [prefix, name] = split(key, project);
  const isSection = isSectionName(name) && ![name, `${project}:${name}`].some((item) => inside.includes(item));
  if (key.includes(":") ? isNear(prefix, project) : isSection)
    return problemAt(key, {
      rule: "is next to config:, where it has no effect",
      fix: "indent it, so that it is below",
    });
  const intended = didYouMean(key, pulumisKeys);
  return intended === undefined
    ? undefined
    : problemAt(key, { rule: "is not a key of a stack file", fix: `did you mean ${intended}?` });
}

function innerProblem(key: string, keys: readonly string[], project: string): Problem | undefined {
  const [prefix, name] = split(key, project);
  if (prefix !== project)
    return isNear(prefix, project)
      ? problemAt(key, { rule: `is not a key of ${project}`, fix: `did you mean ${project}:${name}?` })
      : undefined;
  if (key === project)
    return problemAt(key, {
      rule: "is incomplete, as the section must follow directly",
      fix: `write ${project}:services, without a space or line break`,
    });
  const [, joined] = key.startsWith(`${project}:`) ? [] : (/^[^A-Za-z]+(.+)$/.exec(key.slice(project.length)) ?? []);
  if (key.startsWith(project) && joined !== undefined)
    return problemAt(key, { rule: `is not a key of ${project}`, fix: `did you mean ${project}:${joined}?` });
  if (key === name && keys.includes(`${project}:${name}`))
    return problemAt(key, {
      rule: `is the same key as ${project}:${name}, so one of them would be lost`,
      fix: "merge them",
    });
  const [section = "", ...path] = name.split(".");
  if (path.length === 0) return undefined;
  const hint = `${path.join(".")} belongs into ${project}:${section}`;
  return problemAt(key, {
    value: "one key with dots in its name",
    rule: hint,
    fix: "with pulumi config set, add --path",
  });
}

function split(key: string, project: string): [prefix: string, name: string] {
  const colon = key.indexOf(":");
  return colon === -1 ? [project, key] : [key.slice(0, colon), key.slice(colon + 1)];
}

const isNear = (prefix: string, project: string) => didYouMean(prefix, [project]) !== undefined;
