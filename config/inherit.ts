import { isMapping, mapOf, type Problem } from "../plan/texts/index.ts";
import type { Mapping } from "../plan/objects/index.ts";

/** Keys that determine how a process is run: not its external access, replicas or data. */
const taken = [
  ...["image", "role", "env", "envFrom", "secrets", "config", "user", "writable", "tmp", "resources"],
  ...["calls", "outbound", "placement"],
];

/**
 * A service or a job with the settings that it inherits from another service by `like`. Its own settings take
 * precedence; environment variables are merged individually.
 *
 * @param services as in the stack file
 */
export function inheritFrom(
  key: string,
  given: unknown,
  services: Mapping,
): { readonly value: unknown; readonly problems: readonly Problem[] } {
  if (!isMapping(given) || typeof given["like"] !== "string") return { value: given, problems: [] };
  const { like, ...own } = given;
  const other = Object.hasOwn(services, like) ? services[like] : undefined;
  const refuse = (text: string) => ({
    value: own,
    problems: [{ key: `${key}.like`, text: `is "${like}", but ${text}` }],
  });
  if (!isMapping(other)) return refuse("it must be the name of another service; declare it, or use another");
  if (typeof other["like"] === "string") return refuse(`that one has like: ${other["like"]} itself; use the same here`);
  const copied = Object.fromEntries(taken.flatMap((name) => (other[name] === undefined ? [] : [[name, other[name]]])));
  const env = { ...mapOf(copied["env"]), ...mapOf(own["env"]) };
  const placed = {
    ...(isMapping(copied["config"]) && { config: atPaths(copied["config"], `/etc/${like}`) }),
    ...(isMapping(copied["secrets"]) && {
      secrets: {
        ...copied["secrets"],
        ...(isMapping(copied["secrets"]["files"]) && {
          files: atPaths(copied["secrets"]["files"], `/etc/${like}-secrets`),
        }),
      },
    }),
  };
  return { value: { ...copied, ...placed, ...own, ...(Object.keys(env).length > 0 && { env }) }, problems: [] };
}

/** Keeps the files at the paths that they have in the base service, where the process expects them. */
function atPaths(files: Mapping, folder: string): Mapping {
  return Object.fromEntries(
    Object.entries(files).map(([file, text]) => [file.startsWith("/") ? file : `${folder}/${file}`, text]),
  );
}
