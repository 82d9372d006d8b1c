import { parseJson } from "../../plan/util/index.ts";
import { readPulumiState } from "./pulumi-state.ts";

/**
 * The state with another address of the stack's API server, in every copy of its kubeconfig.
 *
 * @param exported with its secrets shown
 * @param server host:port
 * @returns undefined if nothing changes
 */
export function withServer(exported: string, server: string): object | undefined {
  const [previous] = /server: https:\/\/\S+/.exec(readPulumiState(exported).kubeconfig ?? "") ?? [];
  const line = `server: https://${server}`;
  if (previous === undefined || previous === line) return undefined;
  return parseJson(exported.replaceAll(previous, line), "Pulumi's state") as object;
}
