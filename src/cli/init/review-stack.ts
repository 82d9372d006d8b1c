import { appendFileSync } from "node:fs";
import { isProduction, refusals, withoutRun } from "../../../policy/check-policy.ts";
import { violationLine } from "../../../policy/format.ts";
import type { Config } from "../../config/parse.ts";
import { evaluateRender } from "../../engine/session/enforce-policy.ts";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { stackText } from "../../import/stack/stack-file-text.ts";
import { acmeHostnames, hostPortAddresses } from "../../plan/ingress/index.ts";
import { isPrivateAddress, mapOf, withoutKeys } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { pause } from "../../system/process.ts";
import { capacityOf, reportCapacity } from "../../operations/deploy/check-capacity.ts";
import type { Log } from "../../system/output.ts";
import { offerOf } from "../../plan/platform/index.ts";

const allVolumes = "quorum:services.*.volumes";

/**
 * Checks a new stack on own servers as `up` will, and prints what its owner does next.
 *
 * @throws if the app does not fit the servers; the file stays, as the fix may be in it
 */
export async function reviewStack(name: string, file: string, log: Log): Promise<void> {
  const stack = new Stack({ stack: name });
  const rendered = await renderReachable(stack, log);
  // The policy stays mandatory: what the new stack violates becomes an exception, which its owner can see and remove.
  const accepted = rendered?.violations ?? [];
  for (const violation of accepted.filter(({ rule }) => rule !== "backups"))
    log(`warning: accepted in quorum:policy.exceptions: ${violationLine(violation)}`);
  // A volume that a TODO adds must not stop the first deployment either. `up` warns of each until it has a backup.
  const mayGetVolumes =
    rendered !== undefined && isProduction(name) && Object.keys(stack.config().images.builds).length > 0;
  const unique = new Map(
    [...accepted, ...(mayGetVolumes ? [{ rule: "backups", object: allVolumes }] : [])].map(({ rule, object }) => {
      const pattern = withoutRun(object).replace(/^quorum:services\.[^.]+\.volumes$/, allVolumes);
      return [`${rule} ${pattern}`, { rule, object: pattern }];
    }),
  );
  const exceptions = [...unique.values()].map((item) => ({
    ...item,
    reason: item.rule === "backups" ? "backups are not set up yet" : "the app was imported like this",
  }));
  if (exceptions.length > 0) appendFileSync(file, stackText([], { policy: { exceptions } }).replace("config:\n", ""));
  for (const line of nextSteps(name, stack.config())) log(line);
  if (rendered !== undefined) reportCapacity({ stack, log }, await capacityOf({ stack: rendered.stack, log }, "file"));
}

/** The violations of the whole stack, or else of the stack without its charts, whose sites may be down. Says what is left unchecked. */
async function renderReachable(
  whole: Stack,
  log: Log,
): Promise<{ readonly stack: Stack; readonly violations: ReturnType<typeof refusals> } | undefined> {
  const withoutCharts = whole.with({
    rewrite: (sections) => ({
      ...withoutKeys(sections, "quorum:charts"),
      "quorum:ingress": withoutKeys(mapOf(sections["quorum:ingress"]), "acme"),
    }),
  });
  let reason: string | undefined;
  for (const stack of [whole, withoutCharts])
    try {
      const violations = refusals(await evaluateRender(stack, () => undefined));
      if (reason !== undefined)
        log(`warning: the stack's policy and size are checked without its charts, which up needs: ${reason}`);
      return { stack, violations };
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      reason ??= (error as Error).message;
      // The SDK repeats an error as unhandled rejections, which would fail the next render.
      await pause(50);
    }
  log(`warning: the stack is not checked, as it cannot be rendered yet: ${reason ?? ""}`);
  log(
    `once that is fixed, run npx quorum policy --stack ${whole.name}, and correct each violation or add it to quorum:policy.exceptions`,
  );
  return undefined;
}

function nextSteps(stack: string, config: Config): string[] {
  const addresses = hostPortAddresses(config) ?? offerOf(config)?.ingress?.publicAddresses ?? [];
  const hostnames = acmeHostnames(config);
  return [
    ...hostnames.flatMap((name) => addresses.map((address) => `create the DNS record: ${name} A ${address}`)),
    ...(hostnames.length === 0 ? [] : addresses.filter(isPrivateAddress)).map(
      (address) =>
        `warning: Let's Encrypt cannot reach the private address ${address}; if a public one leads to it, use that in the record, and add it to the host's addresses`,
    ),
    ...(offerOf(config) !== undefined && !isProduction(stack)
      ? ["its pods yield to production, as its name does not start with prod"]
      : []),
    `to deploy it: npx quorum up --stack ${stack}`,
    "the next two steps, in node_modules/quorum/docs/guides/rented-servers.md:",
    "  1. backups: the data of a lost server is lost too; add quorum:backup, and backup: true to each volume",
    "  2. a receiver: no one is notified of alerts yet; replace unattended with receivers in quorum:monitoring.alertmanager",
  ];
}
