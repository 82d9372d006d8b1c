import type { ConfirmDeletion } from "../../engine/engine.ts";
import { lossLines, userResource } from "../../engine/inventory/data-loss.ts";
import { canPrompt, confirm } from "../../system/prompt.ts";
import type { Run } from "./run.ts";

/** The prompt of `down --delete-data`. It always prints its lists, and without a terminal only `--yes` confirms them. */
export function dataDeletionPrompt({ stack, options, log }: Run): ConfirmDeletion {
  const { backup, controlPlane } = stack.config();
  return async ({ losses, remains }) => {
    const mayLoseServers = losses.some(({ lost }) => lost.includes(userResource));
    const others = [
      ...(backup === undefined
        ? []
        : [
            "the backups in quorum:backup.repository, unless one of these volumes holds it; they are unreadable without backup.password, so make sure that you have it outside the cluster",
          ]),
      "the images in registries outside the stack, and the files on this machine",
      controlPlane.mode === "kubeadm" ? "the servers with their control plane" : "the cluster",
    ];
    log(
      `down --delete-data permanently deletes stack ${stack.name} with its releases${losses.length > 0 ? ", and:" : ""}`,
    );
    for (const line of lossLines(losses)) log(line);
    log(`what remains${mayLoseServers ? ", unless it is one of your own resources above" : ""}:`);
    for (const line of [...remains, ...others]) log(`  ${line}`);
    if (options.yes === true) return;
    if (!canPrompt()) throw new Error("nothing was deleted, as there is no terminal to ask; to confirm, add --yes");
    await confirm();
  };
}
