import { ownerLabel } from "../../../components/platform/managed-labels.ts";
import { isEphemeral, poolSize } from "../../config/ephemeral.ts";
import { releaseLabel, recordsNamespace } from "../../engine/inventory/inventory.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { attempt, planTable } from "../../plan/util/index.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { flagsOf } from "../ci/run-quorum.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";
import { readWords } from "../options/options.ts";
import { printJson, printLine, printToStderr } from "../../system/output.ts";
import { timeAgo } from "../../operations/releases/history-table.ts";
import { parseRelease, releaseNumberOf, shortCommit } from "../../operations/records/release.ts";
import type { Run } from "../../operations/stack/run.ts";
import { down } from "./down.ts";
import { createRun } from "../create-run.ts";
import { usePool } from "../../operations/previews/find-namespace.ts";
import { listReservations } from "../../operations/previews/reservations.ts";
import { inPreparedNamespace } from "../prepared-namespace.ts";

/** An ephemeral stack, by its last release. */
interface Ephemeral {
  readonly stack: string;
  readonly time: string;
  readonly commit: string | undefined;
  readonly result: string;
}

/** `npx quorum ephemeral list|prune --stack preview`: the repository's ephemeral stacks in the cluster of that file. */
export async function ephemeral(argv: string[]): Promise<number> {
  const { subcommand: action, options } = readWords("ephemeral", argv);
  const { "older-than": age } = options;
  if (action === "prune" && age === undefined)
    throw new Error("prune needs --older-than, such as 7d; 0h deletes all ephemeral stacks");
  const before = Date.now() - (age === undefined ? 0 : readAge(age));
  const run = createRun(options);
  const { file } = run.stack.options.source;
  if (!isEphemeral(run.stack.sections()))
    throw new Error(
      `${file} does not have quorum:ephemeral: true; select the file of such stacks, as with --stack preview`,
    );
  using _pool = poolSize(run.stack.sections()) === undefined ? undefined : usePool(run.stack);
  const stacks = (await findEphemeral(run)).filter(({ time }) => age === undefined || Date.parse(time) <= before);
  if (options.json) printJson({ stacks });
  else if (stacks.length === 0) printLine(`no ephemeral stack${age === undefined ? "" : ` is older than ${age}`}`);
  else {
    const rows = stacks.map(({ stack, time, commit = "", result }) => [
      stack,
      timeAgo(time, Date.now()),
      shortCommit(commit),
      result,
    ]);
    printLine(planTable(["stack", "last change", "commit", "result"], rows, "text"));
  }
  if (action === "list") return 0;
  const passed = flagsOf({ engine: options.engine, context: options.context });
  let code = 0;
  // One that cannot be deleted must not keep the others.
  for (const { stack } of stacks) {
    const args = [`--stack=${stack}`, `--config-file=${file}`, ...passed, ...(options.yes === true ? ["--yes"] : [])];
    await inPreparedNamespace("down", args, () => down(args)).catch((error: unknown) => {
      if (error instanceof Interrupted) throw error;
      printToStderr(`stack ${stack} was not deleted: ${describeFailure(error, false)}`);
      code = 1;
    });
  }
  return code;
}

/** In milliseconds. */
function readAge(text: string): number {
  const [, amount, unit] = /^(\d+)([hd])$/.exec(text) ?? [];
  if (amount === undefined)
    throw new Error(`--older-than is "${text}", but it must be hours or days, such as 12h or 7d`);
  return Number(amount) * (unit === "d" ? 24 : 1) * 3_600_000;
}

async function findEphemeral({ stack }: Run): Promise<Ephemeral[]> {
  const { config, kubectl } = await openStackCluster(stack);
  if (config.owner === undefined) return [];
  const stored = await getMany(
    kubectl,
    "configmaps",
    recordsNamespace(),
    `${releaseLabel},${ownerLabel}=${config.owner}`,
  );
  const latestFirst = stored.sort((a, b) => releaseNumberOf(b) - releaseNumberOf(a));
  const released = [...Map.groupBy(latestFirst, ({ metadata }) => metadata.labels?.[releaseLabel] ?? "")].flatMap(
    ([name, [object]]) => {
      const latest = object && attempt(() => parseRelease(object));
      return latest && isEphemeral(latest.config)
        ? [{ stack: name, time: latest.time, commit: latest.commit, result: latest.result }]
        : [];
    },
  );
  // A stack whose first build has failed has no release, but holds a namespace.
  const reserved = poolSize(stack.sections()) === undefined ? [] : await listReservations(kubectl, recordsNamespace());
  const unreleased = reserved
    .filter((each) => !released.some((other) => other.stack === each.stack))
    .map((each) => ({ stack: each.stack, time: each.time, commit: undefined, result: "not deployed" }));
  return [...released, ...unreleased].sort((a, b) => a.time.localeCompare(b.time));
}
