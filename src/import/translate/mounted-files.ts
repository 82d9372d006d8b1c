import { mapValues, present, secretIn, stringsIn, valueAt } from "../../plan/util/index.ts";
import { isTypedMap, stringsOf, type Typed } from "../compose/compose-file.ts";
import { fromStack } from "../compose/compose-paths.ts";
import { type FilledContent, keysIn } from "../compose/content.ts";
import { isPrivate, markedParts } from "../compose/private-values.ts";
import type { Service } from "../images/built-image.ts";
import { routeFiles } from "../network/traefik.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import { isSecretFile } from "../secrets/secret-files.ts";
import type { App } from "./app.ts";

type FileEntry = string | { readonly file: string };

interface MountedFiles {
  /** Files without secrets, in the format of `config`. */
  readonly config: Readonly<Record<string, FileEntry>>;
  /** Secret files: their contents, unless Git has them. */
  readonly secrets: Readonly<Record<string, FileEntry>>;
  /** For the secret files that are the value of a variable: its name. */
  readonly origins: Readonly<Record<string, string>>;
  /** The contents of all files. */
  readonly texts: Readonly<Record<string, string>>;
}

/** All files of a service, by the paths at which they are mounted. One that Git tracks stays the source, so that its edits are deployed. */
export function mountedFilesOf(service: Service, app: App): MountedFiles {
  const { files, report } = app;
  const { config = {}, strings = {} } = app.storage.get(service.name) ?? {};
  const mounted = mapValues(config, ({ file, source }, path): MountedFile => ({
    file,
    source,
    text: strings[path] ?? "",
    isPrivate: files.isTracked(source) === false,
  }));
  // The routes have the labels of other services.
  const labels = (service.routed ?? []).map(({ name }) => keysIn(app.project.marked, name)["labels"]);
  const routes = mapValues(routeFiles(service, app.ports), ({ text }): MountedFile => ({
    text,
    isPrivate: hasPrivate(labels),
  }));
  const declared = filesOf(service, "secrets", app);
  const all = { ...declared, ...mounted, ...filesOf(service, "configs", app), ...routes };
  const placed = Object.entries(all).map(([path, { file, source, text, isPrivate }]) => {
    const looksSecret = path in declared || isSecretFile(file ?? path, text) || isSecretFile(path, text);
    if (file === undefined || source === undefined || files.isTracked(source) !== true) {
      const isSecret = isPrivate || looksSecret;
      return { path, isSecret, entry: isSecret || file === undefined ? text : { file } };
    }
    if (looksSecret) report(service.name, committedSecret, file);
    // The policy refuses a key in a ConfigMap, and a local edit may have filled in a real password.
    const isCertain = path in declared || isSecretFile(file, "") || secretIn(text) !== undefined;
    return { path, isSecret: isCertain || (looksSecret && files.committed(source) !== text.trim()), entry: { file } };
  });
  const entries = (isSecret: boolean): Record<string, FileEntry> =>
    Object.fromEntries(placed.flatMap((item) => (item.isSecret === isSecret ? [[item.path, item.entry]] : [])));
  return {
    config: entries(false),
    secrets: entries(true),
    origins: present(mapValues(all, ({ variable }) => variable)) as Record<string, string>,
    texts: mapValues(all, ({ text }) => text),
  };
}

const committedSecret =
  "{} is committed, and may have a password or a key; if so, replace that, write only { secure: unset } for the file in secrets.files, and run npx quorum secret set";

interface MountedFile {
  readonly text: string;
  /** Its path from the stack file, if it is a file of the project. */
  readonly file?: string;
  /** The same from the Compose file. */
  readonly source?: string;
  /** The variable whose value it is. */
  readonly variable?: string | undefined;
  /** Whether Git does not have its content. */
  readonly isPrivate: boolean;
}

const hasPrivate = (marked: unknown): boolean =>
  stringsIn([marked]).some(({ text }) => markedParts(text).some(isPrivate));

/**
 * Entries of `pod.volumes` that set the modes of mounted files: scripts are executable. The images of databases read their initial scripts into their own shell
 * unless they are executable, so those only count as the service's `program`.
 *
 * @param isRoot whether built code starts as root: as in Docker, the users that it switches to can then read its secret files
 */
export function scriptVolumes(
  { config, secrets, texts }: MountedFiles,
  { isRoot, program }: { readonly isRoot: boolean; readonly program: string | undefined },
): object[] {
  const hasScript = (files: MountedFiles["config"]) =>
    Object.keys(files).some(
      (path) => texts[path]?.startsWith("#!") === true && (path === program || !path.includes("-initdb.d/")),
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
    used.flatMap((item): [string, MountedFile][] => {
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
        return [
          [path, { text, file: fromStack(directory, file), source: file, isPrivate: files.isTracked(file) === false }],
        ];
      const [variable] = stringsOf(isTypedMap(declared) ? declared["environment"] : undefined);
      const isPrivate =
        variable === undefined ? hasPrivate(valueAt(marked, [kind, source])) : project.isPrivate(variable, text);
      return [[path, { text, variable, isPrivate }]];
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
