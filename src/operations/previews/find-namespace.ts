import { usePreparedNamespace } from "../../config/prepared-namespace.ts";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { secretsName } from "../../engine/stack-file/read-stack.ts";
import { poolName } from "../../plan/previews/index.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { StackArguments } from "../stack/run.ts";
import { chooseNamespace, listReservations, reserveNamespace } from "./reservations.ts";

const templateOf = ({ options }: Stack): string => secretsName(options.source, options);

export const poolOf = (stack: Stack): string => poolName(templateOf(stack), stack.config().owner ?? "");

/** Selects the records and the account of a stack's template, without a namespace for the stack: their numbers start at 1. */
export const usePool = (stack: Stack): Disposable => usePreparedNamespace(`${poolOf(stack)}-0`);

/**
 * The prepared namespace of an ephemeral stack.
 *
 * @param lacking what to do for a stack without one; undefined returns none
 */
export async function findNamespace(
  { stack: name, configFile, context }: StackArguments,
  lacking: "reserve" | "choose" | undefined,
): Promise<string | undefined> {
  const stack = new Stack({ stack: name, configFile, context, allowsTags: true });
  const pool = { name: poolOf(stack), template: templateOf(stack) };
  using _pool = usePool(stack);
  const { kubectl } = await openStackCluster(stack);
  if (lacking !== undefined)
    return await (lacking === "reserve" ? reserveNamespace : chooseNamespace)(kubectl, pool, name);
  return (await listReservations(kubectl, pool.name)).find((each) => each.stack === name)?.namespace;
}
