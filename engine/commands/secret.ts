import { listSecrets, rotateSecret, type SecretRun } from "../jobs/generated-secrets.ts";
import { openStackCluster } from "../cluster/stack-cluster.ts";
import { readVerb } from "../options/verbs.ts";
import { say } from "../output.ts";

/** `npm run secret -- list | rotate NAME`: the secrets that are generated in the cluster. */
export async function secret(argv: string[]): Promise<number> {
  const { verb, target, options } = readVerb("secret", argv);
  const { config, kubectl } = await openStackCluster(options);
  const run: SecretRun = {
    kubectl,
    stack: options.stack,
    secrets: config.security.generatedSecrets,
    namespaces: config.namespaces,
    timeoutSeconds: options.timeoutSeconds,
    log: say,
  };
  await (verb === "list" ? listSecrets(run) : rotateSecret(run, target));
  return 0;
}
