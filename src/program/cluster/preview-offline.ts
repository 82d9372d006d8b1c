import * as pulumi from "@pulumi/pulumi";
import { offline } from "../../config/offline.ts";
import { overwriteConfig } from "../load-config.ts";
import { isPulumiEngine } from "../supervisor.ts";

/**
 * Handles a failure to reach the stack's cluster. A preview of Pulumi's goes on as a render does, as that of a pull request may have no
 * credentials, and all later steps then leave the cluster alone.
 *
 * @throws the error in any other run
 */
export function previewOffline(error: unknown): void {
  if (!isPulumiEngine() || !pulumi.runtime.isDryRun()) throw error;
  overwriteConfig({ ...offline({ values: pulumi.runtime.allConfig() }).values });
  const [reason = ""] = (error as Error).message.split("\n");
  void pulumi.log.warn(
    `the cluster cannot be read, so this preview only checks the stack file and its policy, and not manual changes, ownership, data or what the API server accepts: ${reason}`,
  );
}
