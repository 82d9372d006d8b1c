import { readFileSync } from "node:fs";
import { join } from "node:path";
import { attempt, mapOf, parseJson } from "../../plan/util/index.ts";
import { type Workspace, writePrivate } from "../../system/files.ts";
import { aliasesOf } from "./ssh-config.ts";

/** The entries of the user's SSH configuration that apply to a connection. They are personal, so no stack file has them. */
export interface SshRoute {
  /** The name that ssh gets. */
  readonly alias: string;
  /** Set if ssh connects to this name, through the entry's own proxy. @default the stack's address, through the stack's bastion */
  readonly hostName?: string;
  /** The name that ssh gets for the stack's bastion. @default its address */
  readonly bastionAlias?: string;
}

const format = 1;
const fileOf = ({ stateDir }: Workspace, host: string): string => join(stateDir, "ssh", `routes.${host}.json`);

/** The routes to a host that this checkout knows, in the order in which to try them. */
export function knownRoutes(workspace: Workspace, host: string): readonly SshRoute[] {
  const file = fileOf(workspace, host);
  const stored = mapOf(attempt(() => parseJson(readFileSync(file, "utf8"), file)));
  return stored["format"] === format ? (stored["routes"] as SshRoute[]) : [{ alias: host }];
}

export function rememberRoutes(workspace: Workspace, host: string, routes: readonly SshRoute[]): void {
  writePrivate(fileOf(workspace, host), `${JSON.stringify({ format, routes })}\n`);
}

/**
 * The routes to a host that the user's configuration has.
 *
 * @param isPinned whether its host key is known; otherwise another proxy could lead to another machine with the same private address
 */
export async function findRoutes(host: string, bastion: string | undefined, isPinned: boolean): Promise<SshRoute[]> {
  const own = await aliasesOf(host);
  const direct = [...own.map(({ alias }) => ({ alias })), { alias: host }];
  const jumps = bastion === undefined ? [] : await aliasesOf(bastion);
  return [
    ...jumps.flatMap(({ alias: bastionAlias }) => direct.map((route) => ({ ...route, bastionAlias }))),
    ...direct,
    ...own.filter(({ hostName }) => isPinned && (bastion !== undefined || hostName !== host)),
  ];
}
