import { resolve } from "node:path/posix";
import type { ImageConfig } from "../../oci/image-config.ts";
import { secondsOf } from "../compose/durations.ts";
import { wordsOf } from "../compose/words.ts";

type Strings = Readonly<Record<string, string>>;

/** Build options in addition to the Dockerfile. */
interface Choice {
  /** The stage that is built. @default the last one */
  readonly target?: string | undefined;
  readonly args?: Strings;
}

export interface Copy {
  readonly sources: readonly string[];
  /** An absolute path. */
  readonly destination: string;
  /** Whether the sources are in the build context, not in another stage or image. */
  readonly isFromContext: boolean;
  /** Whether the stack's build adds it to the Dockerfile. */
  readonly isAppended?: boolean;
}

/** The result of a stage's instructions, and of those of the stages that it is based on. */
export interface Stage {
  /** The external base image; undefined if it depends on a variable without a value. */
  readonly base: string | undefined;
  /** Only what the Dockerfile sets. */
  readonly config: ImageConfig;
  readonly variables: Strings;
  readonly copies: readonly Copy[];
  /** What it and the stages that it copies from need of the build context. */
  readonly inputs: readonly string[];
  /** The scripts of RUN, with the values of their variables. */
  readonly scripts: readonly string[];
}

const platformArguments = { TARGETOS: "linux", TARGETARCH: "amd64" };

/** @param base the configuration of the base image, whose variables and working directory apply to the instructions */
export function builtStage(text: string, { target, args = {} }: Choice = {}, base: ImageConfig = {}): Stage {
  const empty: Stage = { base: undefined, config: {}, variables: {}, copies: [], inputs: [], scripts: [] };
  const stages: { readonly name: string | undefined; stage: Stage }[] = [];
  const named = (name: string | undefined) =>
    name === undefined ? undefined : stages.find((item) => item.name === name.toLowerCase())?.stage;
  const global: Record<string, string> = { ...platformArguments };
  for (const [instruction, rest] of instructionsOf(text)) {
    const last = stages.at(-1);
    if (instruction === "FROM") {
      const [from = "", , name] = withoutFlags(expanded(rest, global)).replaceAll('"', "").split(/\s+/);
      const stage = named(from) ?? { ...empty, base: /^$|^:|:$/.test(from) ? undefined : from };
      stages.push({ name: name?.toLowerCase(), stage });
    } else if (instruction === "ARG") {
      const declared = (wordsOf(expanded(rest, { ...global, ...last?.stage.variables })) ?? []).map((word) => {
        const [name = "", otherwise = global[name] ?? last?.stage.variables[name]] = word.split(/=(.*)/s);
        return [name, args[name] ?? otherwise ?? ""] as const;
      });
      const variables = Object.fromEntries(declared);
      if (last === undefined) Object.assign(global, variables);
      else last.stage = { ...last.stage, variables: { ...last.stage.variables, ...variables } };
    } else if (last !== undefined) {
      const [, from] = /^(?:--\S+\s+)*--from=(\S+)/.exec(rest) ?? [];
      const { inputs = [] } = named(from) ?? stages[Number(from)]?.stage ?? {};
      last.stage = after(
        { ...last.stage, inputs: [...new Set([...last.stage.inputs, ...inputs])] },
        instruction,
        rest,
        base,
      );
    }
  }
  return named(target) ?? stages.at(-1)?.stage ?? empty;
}

/** The names of a Dockerfile's stages; an empty one for a stage without. */
export const stagesOf = (text: string): string[] =>
  instructionsOf(text).flatMap(([instruction, rest]) =>
    instruction === "FROM" ? (withoutFlags(rest).split(/\s+/)[2] ?? "").toLowerCase() : [],
  );

/** The names of all arguments that a Dockerfile declares. */
export const argumentNamesOf = (text: string): string[] =>
  instructionsOf(text).flatMap(([instruction, rest]) =>
    instruction === "ARG" ? (wordsOf(rest) ?? []).map((word) => word.replace(/=.*/s, "")) : [],
  );

export const variablesOf = (env: ImageConfig["Env"]): Strings =>
  Object.fromEntries((env ?? []).map((pair) => pair.split(/=(.*)/s, 2) as [string, string]));

function after(stage: Stage, instruction: string, rest: string, base: ImageConfig): Stage {
  const { config, copies, scripts } = stage;
  const text = expanded(rest, { ...stage.variables, ...variablesOf(base.Env), ...variablesOf(config.Env) });
  const words = jsonWords(withoutFlags(text)) ?? wordsOf(withoutFlags(text).split("\n")[0]) ?? [];
  const absolute = (path = ".") => resolve("/", config.WorkingDir ?? base.WorkingDir ?? "", path);
  const keys = Object.fromEntries(words.map((word) => [word, {}]));
  const set = (fields: ImageConfig): Stage => ({ ...stage, config: { ...config, ...fields } });
  switch (instruction) {
    case "ENV": {
      const [first = "", ...others] = words;
      return set({ Env: [...(config.Env ?? []), ...(first.includes("=") ? words : [`${first}=${others.join(" ")}`])] });
    }
    case "USER":
      if (stage.variables[rest.replace(/^\$|[{}]/g, "")] === text) return set({ User: text });
      // A variable of a base image that could not be read must not count as root.
      return set({ User: /^(:|$)/.test(words[0] ?? "") ? rest : (words[0] ?? "") });
    case "WORKDIR":
      return set({ WorkingDir: absolute(words[0]) });
    case "EXPOSE": {
      // With its protocol, a port is no integer key, and keeps its position.
      const ports = words.map((word) => [word.includes("/") ? word.toLowerCase() : `${word}/tcp`, {}] as const);
      return set({ ExposedPorts: { ...config.ExposedPorts, ...Object.fromEntries(ports) } });
    }
    case "VOLUME":
      return set({ Volumes: { ...config.Volumes, ...keys } });
    case "CMD":
      return set({ Cmd: jsonWords(text) ?? ["sh", "-c", text] });
    case "ENTRYPOINT":
      return set({ Entrypoint: jsonWords(text) ?? ["sh", "-c", text], Cmd: config.Cmd ?? [] });
    case "HEALTHCHECK": {
      const [, command] = /^CMD\s+(.*)/is.exec(withoutFlags(rest)) ?? [];
      const exec = jsonWords(command ?? "");
      const Test = command === undefined ? ["NONE"] : exec === undefined ? ["CMD-SHELL", command] : ["CMD", ...exec];
      const flags = rest.slice(0, rest.length - withoutFlags(rest).length);
      const time = (flag: string) => secondsOf(new RegExp(`--${flag}=(\\S+)`).exec(flags)?.[1]) * 1e9;
      return set({
        Healthcheck: { Test, Interval: time("interval"), Timeout: time("timeout"), StartPeriod: time("start-period") },
      });
    }
    case "COPY":
    case "ADD": {
      const isFromContext = !/(^|\s)--from=|<</.test(text);
      const copy = { sources: words.slice(0, -1), destination: absolute(words.at(-1)), isFromContext };
      const local = isFromContext ? copy.sources.filter((source) => !source.includes(":")) : [];
      return { ...stage, copies: [...copies, copy], inputs: [...stage.inputs, ...local] };
    }
    case "RUN":
      return { ...stage, scripts: [...scripts, jsonWords(text)?.join(" ") ?? withoutFlags(text)] };
    default:
      return stage;
  }
}

/** Each instruction with its arguments, including continued lines and here-documents. */
function instructionsOf(text: string): [instruction: string, rest: string][] {
  const continued = /^#\s*escape\s*=\s*`/im.test(text) ? /`[ \t]*\n/g : /\\[ \t]*\n/g;
  const lines = `${text}\n`
    .replace(/\r$/gm, "")
    .replace(/^[ \t]*(#.*)?\n/gm, "")
    .replace(continued, "")
    .split("\n");
  const found: [string, string][] = [];
  for (let line = lines.shift(); line !== undefined; line = lines.shift()) {
    const [, instruction = "", rest = ""] = /^\s*(\w+)\s+(.*?)\s*$/.exec(line) ?? [];
    const documents = [...rest.matchAll(/<<-?["']?([A-Za-z_]\w*)/g)].flatMap(([, end]) =>
      lines.splice(0, lines.findIndex((item) => item.trim() === end) + 1),
    );
    found.push([instruction.toUpperCase(), [rest, ...documents].join("\n")]);
  }
  return found;
}

const withoutFlags = (text: string): string => text.replace(/^(--\S+\s+)*/, "");

function jsonWords(text: string): string[] | undefined {
  const string = /"(?:[^"\\]|\\.)*"/g;
  if (!/^\[[\s,]*\]$/.test(text.replace(string, ""))) return undefined;
  return [...text.matchAll(string)].map(([word]) => word.slice(1, -1).replace(/\\(["\\/])/g, "$1"));
}

/** Substitutes variables as a Dockerfile does, and a shell in simple cases. */
export function expanded(text: string, values: Strings): string {
  const variable = /(?<!\\)\$(?:(\w+)|\{(\w+)(?::?([-+])((?:[^{}]|\{[^{}]*\})*))?\})/g;
  return text.replace(variable, (_, plain?: string, braced?: string, operator?: string, other?: string) => {
    const value = values[plain ?? braced ?? ""] ?? "";
    return operator === (value === "" ? "-" : "+") ? expanded(other ?? "", values) : value;
  });
}
