import { mapValues, stringsIn, valueAt } from "../../plan/util/index.ts";
import { isTypedMap, stringsOf, type Typed } from "../compose/compose-file.ts";
import { fromStack } from "../compose/compose-paths.ts";
import { type FilledContent, keysIn } from "../compose/content.ts";
import { isPrivate, markedParts } from "../compose/private-values.ts";
import type { Service } from "../images/built-image.ts";
import { routeFiles } from "../network/traefik.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import { isSecretFile } from "../secrets/secret-files.ts";
import type { App } from "./app.ts";

interface MountedFiles {
  /** Files without secrets, in the format of `config`. */
  readonly config: Readonly<Record<string, string | { readonly file: string }>>;
  /** Contents of secret files. */
  readonly secrets: Readonly<Record<string, string>>;
}

/** All files of a service, by the paths at which they are mounted. */
export function mountedFilesOf(service: Service, app: App): MountedFiles {
  const { config = {}, strings = {} } = app.storage.get(service.name) ?? {};
  const mounted = Object.entries(config).map(([path, { file, isTracked }]): [string, MountedFile] => [
    path,
    { file, text: strings[path] ?? "", isPrivate: !isTracked },
  ]);
  // The routes have the labels of other services.
  const labels = (service.routed ?? []).map(({ name }) => keysIn(app.project.marked, name)["labels"]);
  const routes = mapValues(routeFiles(service, app.ports), ({ text }): MountedFile => ({
    text,
    isPrivate: hasPrivate(labels),
  }));
  const areSecret = Map.groupBy(
    [...mounted, ...Object.entries({ ...filesOf(service, "configs", app), ...routes })],
    ([path, { file = path, text, isPrivate }]) => isPrivate || isSecretFile(file, text) || isSecretFile(path, text),
  );
  const secrets = [...Object.entries(filesOf(service, "secrets", app)), ...(areSecret.get(true) ?? [])];
  return {
    config: Object.fromEntries(
      (areSecret.get(false) ?? []).map(([path, { file, text }]) => [path, file === undefined ? text : { file }]),
    ),
    secrets: Object.fromEntries(secrets.map(([path, { text }]) => [path, text])),
  };
}

interface MountedFile {
  readonly text: string;
  /** Its path from the stack file, if it is a file of the project. */
  readonly file?: string;
  /** Whether Git does not have its content. */
  readonly isPrivate: boolean;
}

const hasPrivate = (marked: unknown): boolean =>
  stringsIn([marked]).some(({ text }) => markedParts(text).some(isPrivate));

/**
 * Entries of `pod.volumes` that set the modes of mounted files: scripts are executable. The images of databases read their initial scripts into their own shell
 * unless they are executable, so those only count as the service's `program`.
 *
 * @param strings contents of the files that `config` only names
 * @param isRoot whether built code starts as root: as in Docker, the users that it switches to can then read its secret files
 */
export function scriptVolumes(
  { config, secrets }: MountedFiles,
  strings: Readonly<Record<string, string>>,
  { isRoot, program }: { readonly isRoot: boolean; readonly program: string | undefined },
): object[] {
  const hasScript = (files: MountedFiles["config"]) =>
    Object.entries(files).some(
      ([path, file]) =>
        (typeof file === "string" ? file : (strings[path] ?? "")).startsWith("#!") &&
        (path === program || !path.includes("-initdb.d/")),
    );
  const mode = (hasScript(secrets) ? 0o555 : 0o444) & (isRoot ? 0o777 : 0o770);
  const isDefault = mode === 0o440 || Object.keys(secrets).length === 0;
  return [
    ...(hasScript(config) ? [{ name: "config-files", configMap: { defaultMode: 0o755 } }] : []),
    ...(isDefault ? [] : [{ name: "secrets-files", secret: { defaultMode: mode } }]),
  ];
}

/** Compose's `secrets` and `configs`: declared at the top level, by file or content, and mounted by name. */
function filesOf(
  { name, keys }: Service,
  kind: "secrets" | "configs",
  { project, files, directory, report }: App,
): Record<string, MountedFile> {
  const { content, variables, marked } = project;
  const used = Array.isArray(keys[kind]) ? (keys[kind] as Typed[]) : [];
  return Object.fromEntries(
    used.flatMap((item) => {
      const source = isTypedMap(item) ? stringsOf(item["source"])[0] : stringsOf(item)[0];
      const all = content[kind];
      const declared = isTypedMap(all) && source !== undefined ? all[source] : undefined;
      if (source === undefined) return [];
      const target = (isTypedMap(item) ? stringsOf(item["target"])[0] : undefined) ?? source;
      const path = target.startsWith("/") ? target : kind === "secrets" ? `/run/secrets/${target}` : `/${target}`;
      const { file, text } = declaredText(declared, files, variables);
      if (text === undefined) {
        report(
          name,
          `{} cannot be read; ${kind === "secrets" ? "to set it" : "add it to config; if it has a password or a key"}, write only { secure: unset } in secrets.files, and run npx quorum secret set`,
          source,
        );
        return [];
      }
      if (file !== undefined)
        return [[path, { text, file: fromStack(directory, file), isPrivate: files.isTracked(file) === false }]];
      const [variable] = stringsOf(isTypedMap(declared) ? declared["environment"] : undefined);
      const isPrivate =
        variable === undefined ? hasPrivate(valueAt(marked, [kind, source])) : project.isPrivate(variable, text);
      return [[path, { text, isPrivate }]];
    }),
  );
}

/** The contents of all of Compose's `secrets` and `configs`. */
export function declaredStrings({ content, variables }: FilledContent, files: ProjectFiles): string[] {
  return [content["secrets"], content["configs"]].flatMap((all) =>
    isTypedMap(all) ? Object.values(all).flatMap((item) => declaredText(item, files, variables).text ?? []) : [],
  );
}

function declaredText(
  declared: Typed | undefined,
  files: ProjectFiles,
  variables: Readonly<Record<string, string>>,
): { readonly file: string | undefined; readonly text: string | undefined } {
  const { file: path, content, environment } = isTypedMap(declared) ? declared : {};
  const [file] = stringsOf(path);
  const here = stringsOf(content)[0] ?? variables[stringsOf(environment)[0] ?? ""];
  return { file, text: file === undefined ? here : files.text(file) };
}
