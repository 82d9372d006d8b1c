import type { ComposeService, ProjectFiles } from "../app.ts";
import { pairsOf } from "../compose/compose-file.ts";
import { escaped } from "../network/detected-calls.ts";
import { type BuiltFile, builtFiles, hasHost, isEnvFile } from "../network/names-in-code.ts";
import { isProgram, withoutComments } from "../source-files.ts";

const key = "(?:pass(?:word|wd)?|pwd)";
const literalPassword = new RegExp(
  [
    // password: "a", define("DB_PASS", "a")
    String.raw`(?:${key}["']?\s*(?:=>|:=|[=:])|define\(\s*["']\w*${key}["'],)\s*["']([^"']+)`,
    // mysqli(host, "shop", "a")
    String.raw`(?:connect|connection|mysqli|PDO)\([^,()]+,[^,()]+,\s*["']([^"']+)`,
    // In connection strings and in configuration files.
    String.raw`(?:[;&?]\s?|=\w+ |^[\w\s.-]*)${key}(?:=|: )([^;&"'\s]+)`,
  ].join("|"),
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
  const isOverridden = services
    .flatMap(({ keys }) => pairsOf(keys["environment"]))
    .some((pair) => /^(SPRING_DATASOURCE|ConnectionStrings).*(password|pwd)=/i.test(pair.join("=")));
  const isRead = ({ path, text }: BuiltFile) =>
    (/\.(json|properties|ya?ml|ini)$/.test(path) ? !isOverridden && !/^kind:/m.test(text) : isProgram(path)) &&
    !/[._](test|spec)\./.test(path) &&
    hosts.some((host) => hasHost(text, host));
  return builtFiles(services, files)
    .filter(({ path }) => !isEnvFile(path))
    .flatMap((file) => {
      const values = (isRead(file) ? withoutComments(file.text).split("\n") : [])
        .filter((line) => line.length <= maxLine && !/env/i.test(line))
        .flatMap((line) => [...line.matchAll(literalPassword)].map((found) => found.slice(1).join("")));
      return [...(file.text.match(url) ?? []), ...values.map((value) => `password=${value}`)];
    });
}
