import { join } from "node:path/posix";
import { isContextUrl } from "../../../components/image/context-hash.ts";
import { isSecretText } from "../../config/plain-secrets.ts";
import { valueAt, withoutEmptyFields } from "../../plan/util/index.ts";
import { isTypedMap, pairsOf, stringsOf, type Typed, type TypedMap } from "../compose/compose-file.ts";
import { fromStack } from "../compose/compose-paths.ts";
import { type FilledContent, keysIn } from "../compose/content.ts";
import { argumentsOf, isForCode, readBuild, withArguments } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import { exists, type ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";

interface BuildSources {
  readonly files: ProjectFiles;
  /** Values of arguments that Git does not have. */
  readonly privateArguments: ReadonlySet<string>;
  /** Directory of the Compose file, relative to the project. */
  readonly directory: string;
  /** The Compose file's top-level `secrets`. */
  readonly declared: Typed | undefined;
  /** Platforms of the cluster's nodes; empty if unknown. */
  readonly platforms: readonly string[];
  /** The instructions that copy the mounted code of a service, and their contexts. */
  readonly codeOf: (service: Service) => { readonly append: readonly string[]; readonly contexts: object };
  readonly report: Report;
}

/** The builds by image name, and each service's image; services with the same build share an image. */
export function buildsOf(
  services: readonly Service[],
  sources: BuildSources,
): {
  readonly builds: Readonly<Record<string, object>>;
  readonly imageOf: ReadonlyMap<string, string>;
  /** Secret build arguments, by their keys in the stack's file. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The contents of files to write next to the Compose file, by their names. */
  readonly created: Readonly<Record<string, string>>;
} {
  const { directory, files, privateArguments } = sources;
  const created: Record<string, string> = {};
  const names = new Map<string, string>();
  const builds: Record<string, object> = {};
  const secrets: Record<string, string> = {};
  const imageOf = new Map<string, string>();
  for (const service of services) {
    const { name, label, keys } = service;
    const build = readBuild(keys);
    if (build === undefined) continue;
    const { context, dockerfile, inline, args, target } = build;
    const others = buildKeysOf(service, sources);
    const key = JSON.stringify([build, others]);
    if (!names.has(key)) {
      names.set(key, label);
      const hidden = Object.entries(args).filter(
        ([argument, value]) =>
          privateArguments.has(value) || isSecretText(["images", "builds", label, "args", argument], value),
      );
      for (const [argument, value] of hidden) {
        secrets[`images.builds.${label}.args.${argument}`] = value;
        sources.report(
          name,
          "the build argument {} may be a secret, so other machines lack its value, and the image's history shows it; write a plain setting in the build's args; pass a password or a key as a build secret: docs/apps/builds.md",
          argument,
        );
      }
      const file = inline === undefined ? undefined : dockerfileName(label, inline, files);
      if (file !== undefined && !exists(file, files)) {
        created[file] = inline ?? "";
        // Other builds of the context must not get the rules that this one needs.
        if (isForCode(keys) && !exists(`${file}.dockerignore`, files))
          created[`${file}.dockerignore`] = files.text(join(context, ".dockerignore")) ?? "";
      }
      builds[label] = withoutEmptyFields({
        context: fromStack(directory, context),
        dockerfile:
          file === undefined
            ? dockerfile && fromStack(fromStack(directory, context), dockerfile)
            : fromStack(directory, file),
        args: { ...args, ...Object.fromEntries(hidden.map(([argument]) => [argument, { secure: "unset" }])) },
        target,
        ...others,
      });
    }
    imageOf.set(name, names.get(key) ?? label);
  }
  return { builds, imageOf, secrets, created };
}

/** A free name, or that of the same Dockerfile from an earlier stack, to which the user may have added. */
function dockerfileName(label: string, text: string, files: ProjectFiles, count = 1): string {
  const name = `${label}${count === 1 ? "" : `.${count}`}.Dockerfile`;
  const isFree = !exists(name, files) || files.text(name)?.replaceAll("\r", "").startsWith(text) === true;
  return isFree ? name : dockerfileName(label, text, files, count + 1);
}

/** The values of the builds' arguments that Git does not have. */
export function privateArgumentsOf(project: FilledContent): Set<string> {
  const values = Object.keys(project.content["services"] as TypedMap).flatMap((service) => {
    const marked = new Map(pairsOf(valueAt(keysIn(project.marked, service), ["build", "args"]) as Typed | undefined));
    return Object.entries(argumentsOf(withArguments(keysIn(project.content, service), project.variables))).flatMap(
      ([name, value]) => {
        const text = marked.get(name);
        return value !== "" && (text === null ? project.isPrivate(name, value) : text !== value) ? value : [];
      },
    );
  });
  return new Set(values);
}

const carried =
  "additional_contexts args cache_from cache_to context dockerfile dockerfile_inline network platforms secrets ssh target".split(
    " ",
  );
const fixes: Readonly<Record<string, string>> = {
  labels: "use LABEL in the Dockerfile",
  tags: "the image gets the stack's name and a hash of its content as tags",
};

/** The keys of a stack's build for those of `build` that are neither its context, Dockerfile, arguments nor target. */
function buildKeysOf(service: Service, sources: BuildSources): object {
  const { name, keys } = service;
  const code = sources.codeOf(service);
  const { directory, platforms: ofNodes, report } = sources;
  const build = isTypedMap(keys["build"]) ? keys["build"] : {};
  const note = (text: string) => report(name, text);
  for (const key of Object.keys(build).filter((each) => !carried.includes(each) && !each.startsWith("x-")))
    note(`build.${key} is skipped; ${fixes[key] ?? "a stack's build has no such key"}`);
  const contexts = pairsOf(build["additional_contexts"]).flatMap(([context, given]) => {
    const source = given ?? "";
    if (!source.startsWith("service:"))
      return [[context, isContextUrl(source) ? source : fromStack(directory, source)]];
    note(`${context} is skipped, as one build cannot use another; make it a stage of the Dockerfile`);
    return [];
  });
  const [network = "default"] = stringsOf(build["network"]);
  const isKnown = ["default", "host", "none"].includes(network);
  if (!isKnown) note(`${network} is skipped; a build's network is default, host or none`);
  const listed = stringsOf(build["platforms"]);
  const platforms = (listed.length > 0 ? listed : stringsOf(keys["platform"]))
    .map((each) => each.replace(/x86[_-]64/, "amd64").replace("aarch64", "arm64"))
    .map((each) => (each.includes("/") ? each : `linux/${each}`));
  const lacking = ofNodes.filter((node) => !platforms.some((each) => `${each}/`.startsWith(`${node}/`)));
  if (platforms.length > 0 && lacking.length > 0)
    report(
      name,
      `the image is built for ${platforms.join(", ")}, but the cluster has nodes of ${lacking.join(", ")}; remove the platform from its build in the stack file`,
    );
  return withoutEmptyFields({
    network: isKnown && network !== "default" ? network : undefined,
    ...(platforms.length > 1 ? { platforms } : { platform: platforms[0] }),
    secrets: secretsOf(build, sources, note),
    ssh: pairsOf(build["ssh"]).map(([id, path]) =>
      path === null || path === "" ? id : `${id}=${pathOf(directory, path)}`,
    ),
    additionalContexts: { ...(Object.fromEntries(contexts) as object), ...code.contexts },
    append: code.append,
    cacheFrom: stringsOf(build["cache_from"]),
    cacheTo: stringsOf(build["cache_to"]),
  });
}

/** Each user has their own home directory. */
const pathOf = (directory: string, path: string) => (path.startsWith("~/") ? path : fromStack(directory, path));

function secretsOf({ secrets }: TypedMap, { declared, directory }: BuildSources, note: (text: string) => void): object {
  const entries = (Array.isArray(secrets) ? (secrets as readonly Typed[]) : []).flatMap((item): [string, object][] => {
    const [source = ""] = stringsOf(isTypedMap(item) ? item["source"] : item);
    const [id = source] = isTypedMap(item) ? stringsOf(item["target"]) : [];
    const definition = isTypedMap(declared) ? declared[source] : undefined;
    const [[environment], [file]] = ["environment", "file"].map((key) =>
      stringsOf(isTypedMap(definition) ? definition[key] : undefined),
    ) as [string[], string[]];
    if (environment !== undefined) {
      note(`up reads ${id} from the shell's variable ${environment} when it builds the image`);
      return [[id, { environment }]];
    }
    if (file !== undefined) return [[id, { file: pathOf(directory, file) }]];
    note(`${source} has neither a file nor a variable; add it to the secrets of its build in the stack file`);
    return [];
  });
  return Object.fromEntries(entries);
}
