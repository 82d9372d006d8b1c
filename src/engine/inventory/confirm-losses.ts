import { keyOf } from "../runtime/objects.ts";
import { type DataLoss, warnOfLosses } from "./data-loss.ts";

/** Prompts before data are permanently deleted; throws if the user declines. */
export type ConfirmLosses = (losses: readonly DataLoss[]) => Promise<void>;

/** Asks one question about the user's resources and the data in the cluster. If no one is asked, it lists the user's resources. */
export async function confirmLosses(
  command: "up" | "down",
  { confirm, log }: { readonly confirm?: ConfirmLosses | undefined; readonly log: (line: string) => void },
  ofUser: readonly DataLoss[],
  findInCluster: () => Promise<readonly DataLoss[]>,
): Promise<void> {
  if (confirm === undefined) return warnOfLosses(command, ofUser, log);
  const inCluster = await findInCluster();
  const listed = new Set(inCluster.map(({ object }) => keyOf(object)));
  await confirm([...inCluster, ...ofUser.filter(({ object }) => !listed.has(keyOf(object)))]);
}
