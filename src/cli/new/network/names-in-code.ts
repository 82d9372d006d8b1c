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
    `((host|hostname|server(name)?)\\W{1,6}|(connect|mysqli)\\(\\s*["'])${escaped(host)}(?![\\w./-])`,
    "i",
  );
  return text.includes(host) && (hasAddress(text, host) || setting.test(text));
}

const quoted = String.raw`["'][^"'\n]*["']\s*,\s*`;
/** `password: "a"`, `;Password=a`, and PHP's `mysqli("db", "shop", "a")`. */
const literalPassword = new RegExp(
  String.raw`(?<=(?:pass(?:word|wd)?|pwd)["']?\s?(?:=>|[=:])\s?["']|(?:connect|mysqli|PDO)\(\s?${quoted}${quoted}["'])[^"']+|(?<=;\s?(?:password|pwd)=)[^;"'\s]+`,
  "gi",
);
/** Longer lines are minified or data. */
const maxLine = 500;

/**
 * The passwords that built code has next to the address of a service, as URLs or as `password=…`. Env files and the defaults of variables do
 * not count, as the stack's variables take precedence.
 */
export function loginsInCode(services: readonly ComposeService[], files: ProjectFiles): string[] {
  const hosts = services.flatMap((service) => service.hosts);
  const url = new RegExp(`\\b\\w+://[^\\s:@/]*:[^\\s@/]+@(${hosts.map(escaped).join("|")})(?![\\w.-])`, "g");
  const overridesJson = services.some(({ keys }) =>
    pairsOf(keys["environment"]).some(([name]) => name.startsWith("ConnectionStrings")),
  );
  const isRead = (path: string) =>
    (path.endsWith(".json") ? !overridesJson : isProgram(path)) && !/[._](test|spec)\./.test(path);
  return builtFiles(services, files).flatMap(({ path, text }) => {
    if (isEnvFile(path)) return [];
    const lines = isRead(path) && hosts.some((host) => hasHost(text, host)) ? withoutComments(text).split("\n") : [];
    const literals = lines.flatMap((line) =>
      line.length > maxLine || /env/i.test(line) ? [] : (line.match(literalPassword) ?? []),
    );
    return [...(text.match(url) ?? []), ...literals.map((value) => `password=${value}`)];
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
