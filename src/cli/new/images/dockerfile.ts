import { join } from "node:path/posix";
import { isWithin } from "../compose/mounts.ts";

/**
 * The user that owns the image's files, as `1000` or `1000:0`. Undefined for root, and for a name whose ID is not in the Dockerfile.
 *
 * @param target the stage that is built. @default the last one
 */
export function userOfDockerfile(text: string, target?: string): string | undefined {
  const [name, group] = userInstruction(text, { target })?.split(":") ?? [];
  if (name === undefined) return undefined;
  // Node's own images have a user of this name.
  const created =
    new RegExp(`(?:--uid|-u)[ =](\\d+)[^\\n&;]*\\s${name}\\b`).exec(text)?.[1] ??
    (name === "node" ? "1000" : undefined);
  const id = /^\d+$/.test(name) ? name : created;
  if (id === undefined || Number(id) === 0) return undefined;
  return group !== undefined && group !== id && /^\d+$/.test(group) ? `${id}:${group}` : id;
}

/** The user that a Dockerfile sets; undefined if that is the base image's. */
export function userInstruction(text: string, choice: Choice = {}): string | undefined {
  const users = stagesOf(text, choice).map(
    ({ lines }) => [...lines.matchAll(/^\s*USER\s+([\w-]+(?::[\w-]+)?)\s*$/gim)].at(-1)?.[1],
  );
  return users.find((user) => user !== undefined);
}

export function portOfDockerfile(text: string): number | undefined {
  const port = /^\s*EXPOSE\s+(\d+)/im.exec(text)?.[1];
  return port === undefined ? undefined : Number(port);
}

/** Build options in addition to the Dockerfile. */
interface Choice {
  /** The stage that is built. @default the last one */
  readonly target?: string | undefined;
  readonly args?: Readonly<Record<string, string>>;
}

interface Stage {
  /** Image or stage that it starts from. */
  readonly from: string;
  readonly name: string | undefined;
  readonly lines: string;
}

/** The built stage, followed by those that it is based on. */
function stagesOf(text: string, { target, args = {} }: Choice): Stage[] {
  const values: Record<string, string> = {};
  for (const [, name = "", value = ""] of text.matchAll(/^\s*ARG\s+(\w+)=["']?([^\s"']*)/gim)) values[name] = value;
  Object.assign(values, args);
  const filled = (_: string, name: string, other: string | undefined) => values[name] ?? other ?? "";
  const stages = text.split(/^(?=\s*FROM\s)/im).flatMap((lines): Stage[] => {
    const [, from, name] = /^\s*FROM\s+(?:--\S+\s+)*(\S+)(?:\s+AS\s+(\S+))?/i.exec(lines) ?? [];
    if (from === undefined) return [];
    return [{ from: from.replace(/\$\{?(\w+)(?::-([^}]*))?\}?/g, filled), name: name?.toLowerCase(), lines }];
  });
  const built = stages.findLastIndex(({ name }) => name !== undefined && name === target?.toLowerCase());
  const chain: Stage[] = [];
  for (let at = built === -1 ? stages.length - 1 : built; at !== -1;) {
    const stage = stages[at];
    if (stage === undefined) break;
    chain.push(stage);
    at = stages.slice(0, at).findLastIndex(({ name }) => name === stage.from.toLowerCase());
  }
  return chain;
}

/** The external base image of the built stage; undefined if it depends on a variable without a value. */
export function baseOfDockerfile(text: string, choice: Choice = {}): string | undefined {
  const from = stagesOf(text, choice).at(-1)?.from ?? "";
  return from === "" || /^:|:$/.test(from) ? undefined : from;
}

/** Whether the built stage of a Dockerfile copies files to a path, as far as it can be determined. */
export function copiesTo(path: string, text: string, choice: Choice = {}): boolean {
  const built = stagesOf(text, choice).reduce((all, { lines }) => `${lines}\n${all}`, "");
  let directory: string | undefined;
  for (const [, instruction = "", rest = ""] of built.matchAll(/^\s*(WORKDIR|COPY|ADD)\s+(.*?)\s*$/gim)) {
    const [destination = ""] = rest
      .split(/[\s,"[\]]+/)
      .filter((word) => word !== "")
      .slice(-1);
    const whole = destination.startsWith("/") ? join(destination) : directory && join(directory, destination);
    if (instruction.toUpperCase() === "WORKDIR") directory = whole;
    // The initial working directory is the base image's.
    else if (whole === undefined || whole.includes("$")) return true;
    else if (isWithin(path, whole) || isWithin(`${whole}/.`, path)) return true;
  }
  return false;
}
