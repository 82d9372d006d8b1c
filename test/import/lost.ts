import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { envFilesOf } from "../../src/import/compose/compose-environment.ts";
import { isTypedMap, pairsOf, stringsOf, type TypedMap } from "../../src/import/compose/compose-file.ts";
import { loadProject } from "../../src/import/compose/compose-parts.ts";
import { readEnvFile } from "../../src/import/compose/env-file.ts";
import { isWithin, mountsOf } from "../../src/import/compose/mounts.ts";
import { readPorts } from "../../src/import/compose/ports.ts";
import { dependenciesOf } from "../../src/import/compose/services.ts";
import { labelOf } from "../../src/import/project/label-names.ts";
import type { ProjectFiles } from "../../src/import/project/project-files.ts";
import { openSource } from "../../src/import/sources/sources.ts";

interface Container {
  readonly env?: readonly { readonly name: string }[];
  readonly ports?: readonly { readonly containerPort: number; readonly protocol: string }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

interface Labelled {
  readonly matchLabels?: { readonly app?: string };
}

/** The fields of a rendered object that are read here. */
export interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: {
    readonly template?: {
      readonly metadata: { readonly labels: { readonly app?: string } };
      readonly spec: { readonly containers: readonly Container[] };
    };
    readonly podSelector?: Labelled;
    readonly egress?: readonly { readonly to?: readonly { readonly podSelector?: Labelled }[] }[];
  };
}

export function objectsIn(directory: string): Rendered[] {
  const files = readdirSync(directory).filter((file) => /\.ya?ml$/.test(file) && !file.includes("-monitoring-"));
  return files.flatMap((file) =>
    parseAllDocuments(readFileSync(join(directory, file), "utf8")).map((document) => document.toJS() as Rendered),
  );
}

/**
 * The variables, ports, volumes, calls and secrets of a Compose file that are neither in the render nor in a comment of the stack file. It shares
 * the readers of Compose's syntax with the translation, and none of its decisions.
 */
export function lostOf(from: string, objects: readonly Rendered[], stackText: string): string[] {
  const source = openSource(from, { root: "/" });
  if (source.kind !== "compose") throw new Error(`${from} is not a Compose file`);
  const { compose, files } = source;
  const services = loadProject(compose, files, readEnvFile(files.text(".env") ?? "").values).content["services"];
  const all = Object.entries(services as Record<string, TypedMap>);
  return all.flatMap(([name, keys]) => {
    const above =
      new RegExp(`((?: *#.*\\n)*)    ${labelOf(name)}:`).exec(
        stackText.slice(stackText.indexOf("quorum:services")),
      )?.[1] ?? "";
    const isTold = (word: string) => above.includes(word);
    const container = containerOf(name, objects);
    if (container === undefined) return keys["profiles"] === undefined ? [`service ${name}`] : [];
    const servers = all.filter(([other]) => other !== name && containerOf(other, objects)?.ports !== undefined);
    const lost = [
      ...lostVariables(keys, container, files).filter((variable) => !isTold(variable)),
      ...lostPorts(keys, container).filter((port) => !isTold(port)),
      ...lostMounts(keys, container, files).flatMap(({ names, path }) =>
        names.some((one) => isTold(one)) ? [] : [path],
      ),
      ...servers.flatMap(([other]) =>
        isCallee(other, keys) && !mayCall(name, other, objects) ? [`call of ${other}`] : [],
      ),
    ];
    return lost.map((what) => `${what} of ${name}`);
  });
}

function containerOf(name: string, objects: readonly Rendered[]): Container | undefined {
  const template = objects.find(({ spec }) => spec?.template?.metadata.labels.app === labelOf(name))?.spec?.template;
  return template?.spec.containers[0];
}

function lostVariables(keys: TypedMap, { env = [] }: Container, files: ProjectFiles): string[] {
  const inFiles = envFilesOf(keys["env_file"]).flatMap(({ path }) =>
    Object.keys(readEnvFile(files.text(path) ?? "").values),
  );
  const names = [...inFiles, ...pairsOf(keys["environment"]).map(([name]) => name)];
  return names.filter((name) => !env.some((one) => one.name === name));
}

function lostPorts(keys: TypedMap, { ports = [] }: Container): string[] {
  return readPorts(keys["ports"], keys["expose"])
    .filter(({ number, protocol }) => !ports.some((one) => one.containerPort === number && one.protocol === protocol))
    .map(({ number }) => String(number));
}

/** Volumes, `secrets` and `configs`, each with the names by which a remark may refer to it. */
function lostMounts(
  keys: TypedMap,
  { volumeMounts = [] }: Container,
  files: ProjectFiles,
): { readonly path: string; readonly names: readonly string[] }[] {
  const declared = (["secrets", "configs"] as const).flatMap((kind) =>
    (Array.isArray(keys[kind]) ? (keys[kind] as (string | TypedMap)[]) : []).map((one) => {
      const [source = ""] = stringsOf(isTypedMap(one) ? one["source"] : one);
      const [target = source] = stringsOf(isTypedMap(one) ? one["target"] : undefined);
      return {
        path: target.startsWith("/") ? target : `${kind === "secrets" ? "/run/secrets" : ""}/${target}`,
        names: [source],
      };
    }),
  );
  const volumes = mountsOf(keys).flatMap(({ source, target, readOnly, isTmpfs }) => {
    const isEmpty =
      readOnly && source?.startsWith(".") === true && (files.text(source) ?? files.names(source)?.[0]) === undefined;
    // An anonymous volume in a built image only keeps its files from being hidden; pods have their own time zone.
    const isOfImage = source === undefined && keys["build"] !== undefined;
    if (isTmpfs || isEmpty || isOfImage || /^\/etc\/(localtime|timezone)$/.test(target)) return [];
    return [
      {
        path: target,
        names: [source?.endsWith("docker.sock") === true ? "Docker socket" : (source ?? target), target],
      },
    ];
  });
  const isMounted = (path: string) =>
    volumeMounts.some(
      ({ name, mountPath }) =>
        name !== "writable" && (mountPath === path || isWithin(mountPath, path) || isWithin(path, mountPath)),
    );
  return [...declared, ...volumes].filter(({ path }) => !isMounted(path));
}

/** Whether a service waits for another, or has its address. */
function isCallee(other: string, keys: TypedMap): boolean {
  const settings = JSON.stringify([keys["environment"], keys["command"], keys["entrypoint"]]);
  return dependenciesOf({ keys }).includes(other) || new RegExp(`(//|@)${other}[:/"]|["=]${other}:\\d`).test(settings);
}

function mayCall(name: string, other: string, objects: readonly Rendered[]): boolean {
  return objects.some(
    ({ spec }) =>
      spec?.podSelector?.matchLabels?.app === labelOf(name) &&
      (spec.egress ?? []).some(({ to = [] }) =>
        to.some((peer) => peer.podSelector?.matchLabels?.app === labelOf(other)),
      ),
  );
}
