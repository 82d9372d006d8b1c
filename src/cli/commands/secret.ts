import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { readStoppedWorkloads } from "../backup/unfinished-restore.ts";
import { listSecrets, rotateSecret, secretRunOf } from "../backup/generated-secrets.ts";
import { openOwnStack } from "../open-cluster.ts";
import { createRun } from "../run.ts";
import { readVerb } from "../options/verbs.ts";

/** `npx quorum secret list | rotate NAME`: the secrets that are generated in the cluster. */
export async function secret(argv: string[]): Promise<number> {
  const { verb, target, options } = readVerb("secret", argv);
  const { config, kubectl } = await openOwnStack(createRun(options).stack);
  // A restore gives its database the passwords that the Secrets had when it started.
  if (verb === "rotate") refuseUnfinishedRestores(await readStoppedWorkloads(kubectl, config, options.stack));
  const run = secretRunOf(config, kubectl, options);
  await (verb === "list" ? listSecrets(run, options.json) : rotateSecret(run, target, options["secret-only"]));
  return 0;
}
