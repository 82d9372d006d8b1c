import { parseJson } from "../plan/util/index.ts";

/** The images of a stack that `up --rebuild` has built. */
export interface Rebuilds {
  /** The ID of each build's last rebuild, by its name. It is part of the content tag, so no tag has to move. */
  readonly ids: Readonly<Record<string, string>>;
  /** The ID of the rebuild that this run makes, which uses no cache. */
  readonly newId?: string | undefined;
}

/** A variable reaches the program under every engine, and the command that builds for Pulumi, without becoming part of a state. */
const variable = "QUORUM_REBUILDS";

/** Tells this process and its children of the rebuilds. */
export function setRebuilds(rebuilds: Rebuilds | undefined): void {
  process.env[variable] = rebuilds === undefined ? "" : JSON.stringify(rebuilds);
}

/** @returns undefined if this run has not looked for any */
export function currentRebuilds(): Rebuilds | undefined {
  const text = process.env[variable] ?? "";
  return text === "" ? undefined : (parseJson(text, variable) as Rebuilds);
}
