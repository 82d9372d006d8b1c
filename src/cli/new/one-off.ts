import type { ComposeService, ProjectFiles } from "./app.ts";
import { isTypedMap, stringsOf, type TypedMap } from "./compose/compose-file.ts";
import { publicImage } from "./images/builds.ts";
import { isForPrograms } from "./images/image-ports.ts";
import { commandOf, dependenciesOf } from "./network/detected-calls.ts";

/** Commands that run until they are stopped, judging by their names. */
const longRunning =
  /\b(beat|bot|celery|consume[rs]?|cron[d]?|daemon|gunicorn|horizon|infinity|listen(er)?|metrics|puma|runserver|schedule[rs]?:?\w*|serve[rs]?|sidekiq|start|tail -f|uvicorn|watch(er)?|work(er)?s?)\b/i;

const restartOf = ({ restart, deploy }: TypedMap): string | undefined => {
  const policy = isTypedMap(deploy) ? deploy["restart_policy"] : undefined;
  const condition = isTypedMap(policy) ? stringsOf(policy["condition"])[0] : undefined;
  return condition === "none" ? "no" : (condition ?? stringsOf(restart)[0]);
};

/**
 * Whether a service runs to completion and becomes a job: others wait for it to finish, or Compose does not restart it.
 * Compose's default is not to restart, but most files omit `restart` for servers too, so its absence only counts if another service sets
 * it.
 *
 * @param isCalled whether another service connects to it
 */
export function runsToCompletion(
  service: ComposeService,
  all: readonly ComposeService[],
  { files, isCalled }: { readonly files: ProjectFiles; readonly isCalled: boolean },
): boolean {
  const { name, keys } = service;
  const isAwaited = all.some(({ keys: { depends_on: depends } }) => {
    const condition = isTypedMap(depends) ? depends[name] : undefined;
    return isTypedMap(condition) && condition["condition"] === "service_completed_successfully";
  });
  if (isAwaited) return true;
  if (keys["ports"] !== undefined || all.some((item) => dependenciesOf(item).includes(name))) return false;
  const restart = restartOf(keys);
  if (restart !== undefined) return restart === "no";
  const isServer =
    isCalled ||
    ["expose", "healthcheck"].some((key) => keys[key] !== undefined) ||
    isForPrograms(publicImage(keys, files)) ||
    longRunning.test([name, ...commandOf(service)].join(" "));
  return !isServer && all.some((item) => (restartOf(item.keys) ?? "no") !== "no");
}

/** Commands that only create directories and change their owners, which the cluster does for each volume. */
const preparing = /^(\/\w+)*\/?(chgrp|chmod|chown|echo|exit|ls|mkdir|set|true)$/;

/** Whether a service only prepares volumes for others. */
export function isVolumeInitializer(keys: TypedMap): boolean {
  if (keys["build"] !== undefined || keys["ports"] !== undefined || keys["volumes"] === undefined) return false;
  const words = commandOf({ keys });
  const shell = words.findIndex((word) => /^-\w*c$/.test(word));
  const script = shell === -1 ? words.join(" ") : words.slice(shell + 1).join(" ");
  const commands = script
    .split(/&&|\|\||[;\n]/)
    .map((command) => command.trim().split(/\s+/)[0] ?? "")
    .filter((program) => program !== "" && !program.startsWith("#"));
  return /\b(chown|chmod|chgrp|mkdir)\b/.test(script) && commands.every((program) => preparing.test(program));
}
