import { relative } from "node:path/posix";
import type { ComposeService, ProjectFiles } from "../app.ts";
import type { App } from "../compose-service.ts";
import { pairsOf } from "../compose/compose-file.ts";
import { readEnvFile } from "../compose/env-file.ts";
import { readBuild } from "../images/builds.ts";
import { labelOf } from "../label-names.ts";
import { isComposeName, isProgram, ownFiles, withoutComments } from "../source-files.ts";
import { escaped, hasAddress } from "./detected-calls.ts";

interface BuiltFile {
  readonly path: string;
  readonly text: string;
}

const hasOthers = ({ hosts, label }: ComposeService): boolean => hosts.some((host) => host.toLowerCase() !== label);
const isEnvFile = (path: string): boolean => /\.env\b|\benv[.-](example|sample)/.test(path);

/** A service has one hostname here. Settings are rewritten to it, but code is not, so it is the one that the built code uses. */
export function withNamesOfCode(services: readonly ComposeService[], files: ProjectFiles): readonly ComposeService[] {
  if (!services.some(hasOthers)) return services;
  const texts = builtFiles(services, files);
  const taken = new Set(services.map(({ label }) => label));
  return services.map((service) => {
    const used = hasOthers(service) ? service.hosts.filter((host) => fileWith(host, texts) !== undefined) : [];
    const label =
      used.find((host) => host === service.label || (labelOf(host) === host && !taken.has(host))) ?? service.label;
    taken.add(label);
    return { ...service, label };
  });
}

/** Reports the files of built code that have another hostname of a service than its one here. */
export function reportNamesInCode(app: App): void {
  const { services, files, report } = app;
  if (!services.some(hasOthers)) return;
  const texts = builtFiles(services, files).map((file) => (isEnvFile(file.path) ? withoutOverridden(file, app) : file));
  for (const { name, label, hosts } of services)
    for (const host of hosts) {
      const path = host.toLowerCase() === label ? undefined : fileWith(host, texts);
      if (path !== undefined)
        report(["services", name], `${path} contains ${host}, whose name is ${label} here; change it in the file`);
    }
}

/** An env file without the lines for which each service that is built with it has a variable. */
function withoutOverridden({ path, text }: BuiltFile, { services, environments }: App): BuiltFile {
  const readers = services.filter(({ keys }) => {
    const context = readBuild(keys)?.context;
    return context !== undefined && !relative(context, path).startsWith("../");
  });
  const isOverridden = (line: string): boolean =>
    Object.keys(readEnvFile(line).values).some((key) =>
      readers.every(({ name }) => key in (environments.get(name)?.values ?? {})),
    );
  const lines = text.split("\n").filter((line) => !isOverridden(line));
  return { path, text: lines.join("\n") };
}

const fileWith = (host: string, texts: readonly BuiltFile[]): string | undefined =>
  texts.find(({ text }) => hasHost(text, host))?.path;

function hasHost(text: string, host: string): boolean {
  const setting = new RegExp(
    `((host|hostname|server(name)?)\\W{1,6}|(connect|mysqli)\\(+\\s*["'])${escaped(host)}(?![\\w./-])`,
    "i",
  );
  return text.includes(host) && (hasAddress(text, host) || setting.test(text));
}

/** Quoted values that are no keys, and what follows `password=` or `password:`. */
const literal = /(?<=["'])[^"'\s]+(?=["'](?!\s?(:|=>|\])))|(?<=(pass(word)?|pwd)(=|: ))[^;&"'\s]+/gi;
/** Longer lines are minified or data. */
const maxLine = 500;

/**
 * The passwords that built code has next to the address of a service, as URLs or as `password=…`. Env files and the defaults of variables do
 * not count, as the stack's variables take precedence.
 */
export function loginsInCode(services: readonly ComposeService[], files: ProjectFiles): string[] {
  const hosts = services.flatMap((service) => service.hosts);
  const url = new RegExp(`\\b\\w+://[^\\s:@/]*:[^\\s@/]+@(${hosts.map(escaped).join("|")})(?![\\w.-])`, "g");
  const isOverridden = services.some(({ keys }) =>
    pairsOf(keys["environment"]).some((pair) => /^(SPRING_|ConnectionStrings).*(password|pwd)=/i.test(pair.join("="))),
  );
  const isRead = ({ path, text }: BuiltFile) =>
    (/\.(json|properties|ya?ml|ini)$/.test(path) ? !isOverridden && !/^kind:/m.test(text) : isProgram(path)) &&
    !/[._](test|spec)\./.test(path) &&
    hosts.some((host) => hasHost(text, host));
  const isLiteral = (line: string) =>
    line.length <= maxLine && /pass|pwd|connect\w*\(|mysqli|PDO/i.test(line) && !/env|default=|\$\{/i.test(line);
  return builtFiles(services, files)
    .filter(({ path }) => !isEnvFile(path))
    .flatMap((file) => {
      const lines = isRead(file) ? withoutComments(file.text).split("\n").filter(isLiteral) : [];
      const values = lines.flatMap((line) => line.match(literal) ?? []);
      return [...(file.text.match(url) ?? []), ...values.map((value) => `password=${value}`)];
    });
}

function builtFiles(services: readonly ComposeService[], files: ProjectFiles): BuiltFile[] {
  return ownFiles(
    files,
    services.flatMap(({ keys }) => readBuild(keys)?.context ?? []),
  )
    .filter((path) => !isComposeName(path) && !/\.(md|rst)$|(^|\/)Pulumi\./.test(path))
    .map((path) => ({ path, text: files.text(path) ?? "" }));
}
