import { parts } from "../../plan/catalog/index.ts";
import { list, suggestion } from "../../plan/util/index.ts";
import { connectToPart, partEndpoint } from "../../program/cluster/part-connection.ts";
import { sendTestAlert } from "../app/test-alert.ts";
import { readWords } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { createRun } from "../create-run.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";

/** A new Alertmanager sends nothing for a minute. */
const defaultSeconds = 120;

/** `npx quorum alert test RECEIVER`: has the running Alertmanager notify one receiver, and fails unless that accepts it. */
export async function alert(argv: string[]): Promise<number> {
  const { words, options } = readWords("alert", argv);
  const [receiver = ""] = words;
  const { config, kubectl } = await openStackCluster(createRun(options).stack, { mustOwn: true });
  const { enabled, receivers } = config.monitoring.alertmanager;
  const names = enabled ? Object.keys(receivers) : [];
  if (!names.includes(receiver)) {
    const others =
      names.length === 0 ? "add it to quorum:monitoring.alertmanager.receivers" : `use ${list(names, "or")}`;
    throw new Error(`"${receiver}" is no receiver of stack ${options.stack}; ${suggestion(receiver, names, others)}`);
  }
  // Only the replica that gets an alert sends it.
  const [pod, endpoint] = [`${parts.alertmanager.pods.app}-0`, partEndpoint("alertmanager", config)];
  using connection = await connectToPart(kubectl, endpoint, { pod, port: parts.alertmanager.port });
  await sendTestAlert(
    {
      request: connection.request,
      log: () => kubectl.logs({ namespace: endpoint.namespace, name: pod }, { tailLines: 200 }),
    },
    {
      stack: options.stack,
      receiver,
      severities: receivers[receiver]?.severities,
      seconds: options.hasTimeout === true ? options.timeoutSeconds : defaultSeconds,
    },
  );
  printLine(
    `${receiver} has accepted a test notification, which is resolved in a minute; check that it has reached someone`,
  );
  return 0;
}
