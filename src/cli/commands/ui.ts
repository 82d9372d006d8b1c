import { stackUrls } from "../../plan/urls/index.ts";
import { grafanaPassword, tokenMinutes, uiToken } from "../ui-token.ts";
import { readWords } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { createRun } from "../create-run.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";

/** `npx quorum ui token`: prints a token for the cluster's UI, or with `password` that of Grafana, only to standard output. */
export async function ui(argv: string[]): Promise<number> {
  const { subcommand, options } = readWords("ui", argv);
  const minutes = tokenMinutes(options.duration ?? "1h");
  const { config, kubectl } = await openStackCluster(createRun(options).stack, { mustOwn: true });
  if (subcommand === "password") {
    printLine(await grafanaPassword(kubectl, config));
    return 0;
  }
  printLine(await uiToken(kubectl, config, minutes));
  const url = stackUrls(config)["headlamp"];
  const forward = `the address of npx quorum open headlamp --stack ${options.stack}`;
  printToStderr(
    `valid for at most ${minutes} minutes, with read access except for Secrets; sign in to Headlamp at ${url ?? forward}`,
  );
  return 0;
}
