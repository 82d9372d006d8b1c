import type { ComposeService, ProjectFiles, Report } from "../app.ts";
import { readBuild } from "../images/builds.ts";
import { labelOf } from "../label-names.ts";
import { isComposeName, ownFiles } from "../source-files.ts";
import { escaped, hasAddress } from "./detected-calls.ts";

/**
 * A service has one hostname here. Settings are rewritten to it, but code is not, so it is the one that the built code uses. Reports the
 * files with any other.
 */
export function withNamesOfCode(
  services: readonly ComposeService[],
  files: ProjectFiles,
  report: Report,
): readonly ComposeService[] {
  const hasOthers = ({ hosts, label }: ComposeService) => hosts.some((host) => host.toLowerCase() !== label);
  if (!services.some(hasOthers)) return services;
  const texts = builtFiles(services, files);
  const taken = new Set(services.map(({ label }) => label));
  return services.map((service) => {
    const used = (hasOthers(service) ? service.hosts : []).flatMap((host) => {
      const setting = new RegExp(`(host|hostname|server)\\W{1,6}${escaped(host)}(?![\\w./-])`, "i");
      const found = texts.find(({ text }) => text.includes(host) && (hasAddress(text, host) || setting.test(text)));
      return found === undefined ? [] : { host, path: found.path };
    });
    const { host: label = service.label } =
      used.find(({ host }) => host === service.label || (labelOf(host) === host && !taken.has(host))) ?? {};
    taken.add(label);
    for (const { host, path } of used)
      if (host.toLowerCase() !== label)
        report(
          ["services", service.name],
          `${path} contains ${host}, whose name is ${label} here; change it in the file`,
        );
    return { ...service, label };
  });
}

/** The URLs of services with a password that the built code has. Env files do not count, as variables take precedence over them. */
export function urlsInCode(services: readonly ComposeService[], files: ProjectFiles): string[] {
  const hosts = services.flatMap((service) => service.hosts).map(escaped);
  const url = new RegExp(`\\b\\w+://[^\\s:@/]*:[^\\s@/]+@(${hosts.join("|")})(?![\\w.-])`, "g");
  return builtFiles(services, files).flatMap(({ path, text }) =>
    /\.env\b|\benv[.-](example|sample)/.test(path) ? [] : (text.match(url) ?? []),
  );
}

function builtFiles(services: readonly ComposeService[], files: ProjectFiles): { path: string; text: string }[] {
  return ownFiles(
    files,
    services.flatMap(({ keys }) => readBuild(keys)?.context ?? []),
  )
    .filter((path) => !isComposeName(path) && !/\.(md|rst)$|(^|\/)Pulumi\./.test(path))
    .map((path) => ({ path, text: files.text(path) ?? "" }));
}
