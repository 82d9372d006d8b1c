import { isProduction } from "../../../policy/check-policy.ts";
import { mergeLayers } from "../../config/extends.ts";
import { attempt, mapValues, valueAt, withoutEmptyFields } from "../../plan/util/index.ts";
import { isTypedMap, parseCompose, stringsOf, type Typed, type TypedMap } from "../compose/compose-file.ts";
import { isFileName } from "../compose/mounts.ts";
import { listIn } from "../compose/project-variables.ts";
import { labelOf } from "../project/label-names.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";

export const kamalFile = "config/deploy.yml";

/** Holds the keys of a stack's service that Compose has none for. */
export const servingKeys = "x-quorum-serving";

/** What Kamal's files say about the app's primary role. */
export interface KamalApp {
  /** The files that were read. */
  readonly paths: readonly string[];
  /** As those of a service in Compose. */
  readonly keys: TypedMap;
  /** As those of its `build`. */
  readonly build: TypedMap;
  /** As Compose's top-level `secrets`, for the build. */
  readonly secrets: TypedMap;
  /** Those of its proxy. */
  readonly hostnames: readonly string[];
  /** The variables of `env.clear`. */
  readonly plain: readonly string[];
  /** By the name of a secret, the file that Kamal takes its value from. The import does not open it. */
  readonly secretFiles: Readonly<Record<string, string>>;
}

/** Stands for an expression of ERB. */
const template = "\uE000";
const isTemplate = (text: string): boolean => text.includes(template);
const literal = (text: string): string => text.replaceAll("$", () => "$$");
const mapAt = (value: unknown, ...path: string[]): TypedMap => {
  const found = valueAt(value, path) as Typed | undefined;
  return isTypedMap(found) ? found : {};
};

/**
 * Reads Kamal's configuration, with that of the destination which is named like the stack. No template or script is run.
 *
 * @param report gets what is left out
 * @returns undefined if the directory has none that can be read
 * @see https://kamal-deploy.org/docs/configuration/overview/
 */
export function readKamal(
  files: ProjectFiles,
  { stack, service }: { readonly stack: string; readonly service: string },
  report: Report,
): KamalApp | undefined {
  const destinations = [stack, ...(isProduction(stack) ? ["production"] : [])];
  const own = destinations.map((name) => `config/deploy.${name}.yml`).find((path) => files.text(path) !== undefined);
  const paths = [kamalFile, ...(own === undefined ? [] : [own])];
  const layers = paths.map((path) => contentOf(path, files, report));
  if (layers.includes(undefined) || layers[0]?.["service"] === undefined) return undefined;
  const config = mergeLayers(layers) as TypedMap;
  const note = (text: string, item?: string): void => report(service, text, item);
  const [primary = "web"] = stringsOf(config["primary_role"]);
  const role = mapAt(config, "servers", primary);
  const [shared, ofRole] = [variablesOf(mapAt(config, "env")), variablesOf(mapAt(role, "env"))];
  const clear = known({ ...shared.clear, ...ofRole.clear }, "env", note);
  const secrets = [...shared.secret, ...ofRole.secret].map((entry) => entry.split(":"));
  const options = mapAt(role, "options");
  const proxy = { ...mapAt(config, "proxy"), ...mapAt(role, "proxy") };
  const builder = mapAt(config, "builder");
  const fixed = (value: Typed | undefined, key: string): string | undefined => {
    const [text] = stringsOf(value);
    if (text === undefined || !isTemplate(text)) return text && literal(text);
    return void note(`${kamalFile} has a template in {}, which is not run; set that value here`, key);
  };
  reportLeftOut(config, { primary, service }, report);
  const buildSecrets = stringsOf(builder["secrets"]).filter((name) => /^\w+$/.test(name));
  const volumes = [config["volumes"], options["volume"]].flatMap(stringsOf).flatMap((item) => volumeOf(item, note));
  const port = fixed(proxy["app_port"], "proxy.app_port");
  return {
    paths,
    keys: withoutEmptyFields({
      environment: {
        ...clear,
        ...Object.fromEntries(
          secrets.flatMap(([name = "", variable = name]) => {
            if (/^\w+$/.test(name + variable)) return [[name, `\${${variable}:?}`]];
            note(`${kamalFile} has a template in {}, which is not run; set that value here`, "env.secret");
            return [];
          }),
        ),
      },
      volumes,
      command: fixed(role["cmd"], "cmd"),
      expose: port === undefined ? [] : [port],
      [servingKeys]: withoutEmptyFields({
        probes: fixed(mapAt(proxy, "healthcheck")["path"], "proxy.healthcheck.path"),
        // Kamal starts the new container beside the old one, with the same volumes.
        strategy: volumes.length > 0 ? "RollingUpdate" : undefined,
      }),
    }) as TypedMap,
    build: withoutEmptyFields({
      args: known(mapAt(builder, "args"), "the args of its build", note),
      target: fixed(builder["target"], "builder.target"),
      dockerfile: fixed(builder["dockerfile"], "builder.dockerfile"),
      secrets: buildSecrets,
    }) as TypedMap,
    secrets: Object.fromEntries(buildSecrets.map((name) => [name, { environment: name }])),
    hostnames: [proxy["host"], proxy["hosts"]].flatMap(stringsOf).flatMap((hosts) => listIn(hosts)),
    plain: Object.keys(clear),
    secretFiles: secretFilesOf(files, own?.split(".")[1]),
  };
}

function contentOf(path: string, files: ProjectFiles, report: Report): TypedMap | undefined {
  const written = files.text(path)?.replace(/^[ \t]*#.*$/gm, "");
  if (written === undefined) return undefined;
  // Line numbers stay, for messages.
  const text = written.replace(/<%(=?)[^]*?%>/g, (tag, prints) => (prints ? template : tag.replace(/./g, "")));
  const content = attempt(() => parseCompose(text, path).content);
  if (content !== undefined && /<%(?![=#])/.test(written))
    report(undefined, "{} has code that is not run, so all of its branches were read; check what they gave", path);
  return content;
}

/** Without `clear` and `secret`, all variables are plain. */
function variablesOf(env: TypedMap): { readonly clear: TypedMap; readonly secret: readonly string[] } {
  const isSplit = ["clear", "secret", "tags"].some((key) => key in env);
  return { clear: isSplit ? mapAt(env, "clear") : env, secret: stringsOf(env["secret"]) };
}

/** The variables whose values are written out. @param place where the user writes the others */
function known(variables: TypedMap, place: string, note: (text: string, item: string) => void): TypedMap {
  const entries = Object.entries(mapValues(variables, (value: Typed) => stringsOf(value)[0] ?? ""));
  const text = `${kamalFile} has a template for {}, which is not run; write a plain value in ${place}`;
  for (const [name, value] of entries) if (isTemplate(name + value)) note(text, name.replaceAll(template, "…"));
  return Object.fromEntries(
    entries.flatMap(([name, value]) => (isTemplate(name + value) ? [] : [[name, literal(value)]])),
  );
}

/** A volume as Compose writes it. A directory is one of Kamal's server, not of this machine, so it becomes a named volume too. */
function volumeOf(written: string, note: (text: string, item: string) => void): string[] {
  const [source = "", target = source, ...mode] = written.split(":");
  if (/^\/[^$]*$/.test(target) && !isTemplate(target) && !(source.includes("/") && isFileName(target))) {
    const name = /^[\w.-]+$/.test(source) ? source : labelOf(target.split("/").findLast(Boolean) ?? "data");
    return [[name, target, ...mode.filter((option) => option === "ro")].join(":")];
  }
  const text = `${kamalFile} mounts {}, which is left out; if it is needed: volumes for a directory, config or secrets.files for a file`;
  note(text, target.replaceAll(template, "…"));
  return [];
}

function reportLeftOut(
  config: TypedMap,
  { primary, service }: { readonly primary: string; readonly service: string },
  report: Report,
): void {
  const servers = mapAt(config, "servers");
  for (const name of Object.keys(mapAt(config, "accessories")))
    report(
      undefined,
      `the accessories of ${kamalFile} are left out: {}; add each to quorum:services, with calls and its address in ${service}; see docs/apps/databases.md`,
      name,
    );
  for (const name of Object.keys(servers).filter((role) => role !== primary))
    report(
      undefined,
      `further roles of ${kamalFile} are left out: {}; add each to quorum:services as: { like: ${service}, args: [COMMAND] }`,
      name,
    );
  const others = [
    ...Object.keys(mapAt(servers, primary, "options")).flatMap((key) =>
      key === "volume" ? [] : `servers.${primary}.options.${key}`,
    ),
    ...Object.keys(mapAt(config, "env", "tags")).map((tag) => `env.tags.${tag}`),
    ...((mapAt(config, "builder")["context"] ?? ".") === "." ? [] : ["builder.context"]),
  ];
  for (const key of others)
    report(service, `${kamalFile} also has {}, which is left out; see docs/reference/configuration/services.md`, key);
}

/** The lines `NAME=$(cat FILE)` of Kamal's secrets. */
function secretFilesOf(files: ProjectFiles, destination: string | undefined): Record<string, string> {
  const texts = [".kamal/secrets-common", `.kamal/secrets${destination === undefined ? "" : `.${destination}`}`];
  const lines = texts.map((path) => files.text(path) ?? "").join("\n");
  return Object.fromEntries(
    [...lines.matchAll(/^(\w+)="?\$\(cat (\w[\w./-]*)\)"?\s*$/gm)].flatMap(([, name = "", path = ""]) =>
      path.includes("..") ? [] : [[name, path]],
    ),
  );
}
