import { agreement } from "../options/agreement.ts";
import { withCluster } from "../options/choose-cluster.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { readOptions } from "../options/options.ts";
import { announceEngine, openCli, openSession } from "../open-engine.ts";
import { say } from "../output.ts";

/** `npm run down`: deletes all objects that a stack created, except for protected and retained ones. */
export async function down(argv: string[]): Promise<number> {
  const options = await withCluster(readOptions("down", argv), say);
  const choice = announceEngine(options, say);
  const back = `npm run handover -- quorum --stack ${options.stack}`;
  await refuseDelivered(options, () => `return it first with ${back}, then run down again`);
  const agree = agreement("down", options, say);
  if (choice.engine === "cli") {
    await (await openCli(choice, options, say, { agree })).down();
    return 0;
  }
  const { down: direct } = await import("../../engine/direct/index.ts");
  await direct({ ...(await openSession(options, say)), agree });
  return 0;
}
