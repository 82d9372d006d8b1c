import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { readStoppedWorkloads } from "../../operations/backup/unfinished-restore.ts";
import {
  listSecrets,
  rotateSecret,
  rotationPermissions,
  secretRunOf,
} from "../../operations/backup/generated-secrets.ts";
import { chooseCluster } from "../../operations/stack/choose-cluster.ts";
import { readWords } from "../options/options.ts";
import { positionalsOf } from "../options/usages.ts";
import { showProgress } from "../progress/show-progress.ts";
import { listValues } from "../../operations/secrets/list-secrets.ts";
import { createRun } from "../create-run.ts";
import { reachCluster } from "../../operations/stack/reach-cluster.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";
import { requireAccess } from "../../engine/kubernetes/require-access.ts";

/** `npx quorum secret`: the values that users set, and the secrets that are generated in the cluster. */
export async function secret(argv: string[]): Promise<number> {
  refuseValue(positionalsOf(argv));
  refuseReading(positionalsOf(argv));
  const { subcommand, words, options } = readWords("secret", argv);
  const [target = ""] = words;
  const given = createRun(options);
  if (subcommand === "set" || subcommand === "unset") {
    using _progress = showProgress(options);
    // Before the first `up`, images have no digests.
    const run = await chooseCluster({ ...given, stack: given.stack.with({ allowsTags: true }) });
    if (subcommand === "set") await (await import("../../operations/deploy/set-secrets.ts")).setSecrets(run, target);
    else await (await import("../../operations/secrets/unset-secret.ts")).unsetSecret(run, target);
    return 0;
  }
  const stack = given.stack.with({ allowsTags: true });
  await reachCluster({ ...given, stack });
  const { config, kubectl } = await openStackCluster(stack, { mustOwn: true });
  // A restore gives its database the passwords that the Secrets had when it started.
  if (subcommand === "rotate") refuseUnfinishedRestores(await readStoppedWorkloads(kubectl, config, options.stack));
  const run = secretRunOf(config, kubectl, options);
  if (subcommand === "list") await listSecrets(run, options.json, await listValues({ ...given, stack }));
  else {
    await requireAccess(kubectl, await rotationPermissions(run, target));
    await rotateSecret(run, target, options["secret-only"], async (passwords) =>
      (await import("../../operations/secrets/password-clients.ts")).nameClients({ ...given, stack }, passwords),
    );
  }
  return 0;
}

/** Other messages would repeat the argument. */
function refuseValue([subcommand, name = "", ...others]: readonly string[]): void {
  if (subcommand === "set" && (name.includes("=") || others.length > 0))
    throw new Error(
      "secret set takes only a name, as arguments are visible in the shell's history and the list of processes; type the value at the prompt, or pass it on standard input or with --env-file",
    );
}

/** The nearest subcommand by spelling would be `set`, which overwrites the value. */
function refuseReading([subcommand = ""]: readonly string[]): void {
  if (["get", "show", "read", "print"].includes(subcommand))
    throw new Error(
      `"${subcommand}" is not a subcommand of secret, which prints no values; secret list shows the names, and npx quorum exec SERVICE -- printenv NAME prints a variable of a running service`,
    );
}
