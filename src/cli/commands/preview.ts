import { driftLines } from "../../plan/control-plane/index.ts";
import { serviceState, stopService } from "../../local/background-service.ts";
import { askStack, clusterJson } from "../control-plane/query-cluster.ts";
import { previewPins } from "../images/pin-tags.ts";
import { withCluster } from "../options/choose-cluster.ts";
import { readOptions } from "../options/options.ts";
import { announceEngine, enforceRender, openCli, openSession } from "../open-engine.ts";
import { say, sayAside } from "../output.ts";

/** `npm run preview`: shows what `up` would change. With --json, standard output contains only one JSON document. */
export async function preview(argv: string[]): Promise<number> {
  const options = await withCluster(readOptions("preview", argv), sayAside);
  const log = options.json ? sayAside : say;
  await previewPins(options, log);
  const choice = announceEngine(options, log);
  if (choice.engine === "cli") {
    await enforceRender(options, log);
    // Pulumi's Docker provider needs a daemon. If one is started only for this preview, it is stopped afterwards.
    const hadDocker = serviceState("docker") === "running";
    try {
      const cli = await openCli(choice, options, log, { looksOnly: true });
      const [cluster] = await Promise.all([askStack(options), cli.preview(options.json, options.targets)]);
      if (cluster) for (const line of driftLines(cluster.plan, cluster.answer)) log(line);
    } finally {
      if (!hadDocker) await stopService("docker");
    }
    return 0;
  }
  const { preview: direct } = await import("../../engine/direct/index.ts");
  const session = await openSession(options, log);
  const [cluster, answer] = await Promise.all([askStack(options), direct(session, options.json)]);
  if (answer !== undefined)
    say(JSON.stringify({ ...answer, ...(cluster && { cluster: clusterJson(cluster) }) }, null, 2));
  else if (cluster) for (const line of driftLines(cluster.plan, cluster.answer)) log(line);
  return 0;
}
