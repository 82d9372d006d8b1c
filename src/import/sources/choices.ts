import { list } from "../../plan/util/index.ts";
import type { TypedMap } from "../compose/compose-file.ts";
import { filledContent, keysIn } from "../compose/content.ts";
import type { Variables } from "../compose/variables.ts";
import { dockerfileOf, readBuild } from "../images/builds.ts";
import { stagesOf } from "../images/dockerfile.ts";
import { escaped } from "../network/detected-calls.ts";
import type { ComposeSource } from "./sources.ts";

/** Asks the user, and returns the response. */
export type Ask = (question: string) => Promise<string>;

/** What the user has chosen of a Compose project. */
export interface Choices {
  readonly services: readonly string[];
  /** The stages to build, by service. */
  readonly stages: Variables;
}

interface Requested {
  readonly shell: Variables;
  readonly profiles: readonly string[];
  /** The values of `--service`. */
  readonly services: readonly string[];
  /** The values of `--build-stage`: `STAGE` or `SERVICE=STAGE`. */
  readonly stages: readonly string[];
}

/**
 * The services and build stages to deploy, as most Compose files describe a laptop: those of the options, else the answers in a
 * terminal, else those that Compose would run.
 *
 * @throws if an option names a service or a stage that does not exist
 */
export async function choose(
  { compose, files }: ComposeSource,
  requested: Requested,
  ask: Ask | undefined,
): Promise<Choices> {
  const { content, enabled } = filledContent(compose, files, requested);
  const all = Object.keys(content["services"] as TypedMap);
  const unknownIn = (names: readonly string[]) => names.find((name) => !all.includes(name));
  const unknown = unknownIn(requested.services);
  if (unknown !== undefined)
    throw new Error(`--service is ${unknown}, but ${compose.file} has no such service; use some of ${list(all)}`);
  let services = requested.services.length > 0 ? requested.services : enabled;
  const others = all.filter((name) => !enabled.includes(name));
  let question = `Services to deploy${others.length === 0 ? "" : ` (also possible: ${others.join(" ")})`} [${enabled.join(" ")}]: `;
  while (ask !== undefined && requested.services.length === 0 && all.length > 1) {
    const names = (await ask(question)).split(/[\s,]+/).filter((name) => name !== "");
    const wrong = unknownIn(names);
    if (wrong === undefined) {
      if (names.length > 0) services = names;
      break;
    }
    question = `There is no service ${wrong}. Type some of ${all.join(" ")}, or nothing for the default: `;
  }
  if (services.length === 0)
    throw new Error(
      `no service of ${compose.file} is enabled; add --profile NAME, or --service with some of ${list(all)}`,
    );
  const builds = services.flatMap((name) => {
    const keys = keysIn(content, name);
    const build = readBuild(keys);
    return build === undefined
      ? []
      : { name, build, stages: stagesOf(dockerfileOf(keys, files)), text: dockerfileOf(keys, files) };
  });
  const stages: Record<string, string> = {};
  for (const value of requested.stages) {
    const [, service, stage = ""] = /^(?:(.*)=)?(.*)$/s.exec(value) ?? [];
    const matching = builds.filter(
      (item) => (service ?? item.name) === item.name && stage !== "" && item.stages.includes(stage.toLowerCase()),
    );
    const known = builds.flatMap(({ name, stages: own }) =>
      own.flatMap((item) => (item === "" ? [] : `${name}=${item}`)),
    );
    if (matching.length === 0)
      throw new Error(
        `--build-stage is ${value}, but no such stage is built; ${known.length === 0 ? "remove it, as no Dockerfile names one" : `use one of ${list(known)}`}`,
      );
    for (const { name } of matching) stages[name] = stage;
  }
  if (ask !== undefined && requested.stages.length === 0)
    for (const same of Map.groupBy(builds, ({ build }) =>
      JSON.stringify([build.context, build.dockerfile, build.inline, build.target]),
    ).values()) {
      const [first] = same;
      const stage =
        first && (await askForStage(list(same.map(({ name }) => name)), first.text, first.build.target, ask));
      if (stage !== undefined) for (const { name } of same) stages[name] = stage;
    }
  return { services, stages };
}

/** Asks unless the Dockerfile has only one result, to which its other stages lead. @returns `""` for a last stage without a name */
async function askForStage(
  services: string,
  dockerfile: string,
  target: string | undefined,
  ask: Ask,
): Promise<string | undefined> {
  const stages = stagesOf(dockerfile);
  const isUsed = (stage: string) =>
    new RegExp(String.raw`(FROM\s+(--\S+\s+)*|from=)${escaped(stage)}(?![\w.:/-])`, "i").test(dockerfile);
  const built = target?.toLowerCase() ?? stages.at(-1);
  if (built !== undefined && !stages.includes(built)) return undefined;
  if (built === stages.at(-1) && stages.slice(0, -1).every((stage) => stage === "" || isUsed(stage))) return undefined;
  const names = stages.flatMap((stage, index) => (stage !== "" ? stage : index === stages.length - 1 ? "last" : []));
  let question = `Build stage of ${services} (${names.join(" ")}) [${built || "last"}]: `;
  for (;;) {
    const answer = (await ask(question)).trim().toLowerCase() || built || "last";
    if (names.includes(answer)) return stages.includes(answer) ? answer : "";
    question = `There is no stage ${answer}. Type one of ${names.join(" ")}: `;
  }
}
