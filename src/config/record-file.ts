import { existsSync } from "node:fs";
import { basename } from "node:path";
import { stringify } from "yaml";
import type { ClusterRecord } from "../plan/cluster/index.ts";
import type { ExistingMonitoring } from "../plan/monitoring/existing/index.ts";
import type { OwnTarget } from "../plan/monitoring/scrape/index.ts";
import { InputError, parseJson, parseYaml, withoutEmptyFields } from "../plan/util/index.ts";
import { schemaProblems } from "./schema-problems.ts";
import { clusterRecordSchema } from "./schema/cluster-record.ts";
import { readTextFile } from "./text-file.ts";

/** The recorded properties of a cluster, and the programs in it that expose metrics. */
export interface ClusterRecordFile extends ClusterRecord {
  readonly format: 1 | 2 | 3 | 4;
  /** UID of the namespace kube-system. */
  readonly id?: string | undefined;
  readonly scrape: readonly OwnTarget[];
  /** Prometheus and Grafana that the cluster already has. */
  readonly monitoring?: ExistingMonitoring | undefined;
}

/** Format of the files that are written, or 4 for one with `offer`. Format 1 has no `id`, and 2 no `apiVersions` and `nodePlatforms`. */
export const recordFormat = 3;

let last: { readonly text: string; readonly record: ClusterRecordFile } | undefined;

/** @returns undefined if there is no such file. @throws InputError with each wrong key */
export function readRecord(file: string): ClusterRecordFile | undefined {
  if (!existsSync(file)) return undefined;
  const text = readTextFile(file);
  // Each step of a command reads it.
  if (last?.text !== text) last = { text, record: checkedRecord(parseYaml(text, basename(file)), basename(file)) };
  return last.record;
}

function checkedRecord(value: unknown, name: string): ClusterRecordFile {
  const result = clusterRecordSchema.safeParse(value);
  if (result.success) return { ...result.data, scrape: result.data.scrape.map((item) => ({ ...item, found: true })) };
  const problems = schemaProblems(result.error.issues, { key: "", value, isSecret: () => false });
  throw new InputError(
    name,
    problems.map((problem) => ({ ...problem, key: problem.key.replace(/^\./, "") || name })),
  );
}

/** The content of a record file, without the schema's default values. */
export function recordText(record: ClusterRecordFile, stack: string): string {
  const comment = [
    `The cluster of stack ${stack}, as its plan takes it. Written by: npx quorum inspect --stack ${stack}`,
    "Commit this file. A key of the stack file takes precedence.",
  ];
  const lines = stringify(withoutDefaults(record), { lineWidth: 0, compat: "yaml-1.1" });
  return `${comment.map((line) => `# ${line}\n`).join("")}${lines}`;
}

function withoutDefaults(record: ClusterRecordFile): object {
  const { dns, scrape, ...others } = record;
  const kept = scrape.map(({ job, pods, path, scheme, params, honorLabels, insecureSkipVerify }) => ({
    job,
    pods,
    ...(path !== "/metrics" && { path }),
    ...(scheme !== "http" && { scheme }),
    ...(Object.keys(params).length > 0 && { params }),
    ...(honorLabels && { honorLabels }),
    ...(insecureSkipVerify && { insecureSkipVerify }),
  }));
  const all = { ...others, dns: withoutEmptyFields({ ...dns, onNode: dns.onNode || undefined }), scrape: kept };
  return withoutEmptyFields(all);
}

const keys = { record: "quorum-run:cluster", file: "quorum-run:cluster-file" } as const;

/**
 * Adds the cluster record to a stack's values, for the program that runs with them.
 *
 * @param file path of the record, which may not exist yet
 */
export function withRecord<Values extends Readonly<Record<string, unknown>>>(
  values: Values,
  file: string,
  record = readRecord(file),
): Values {
  return { ...values, [keys.file]: file, ...(record !== undefined && { [keys.record]: JSON.stringify(record) }) };
}

/** The record that the running program was given. */
export function recordOf(values: Readonly<Record<string, string>>): ClusterRecordFile | undefined {
  const text = values[keys.record];
  return text === undefined ? undefined : (parseJson(text, keys.record) as ClusterRecordFile);
}

export function fileOfRecord(values: Readonly<Record<string, string>>): string | undefined {
  return values[keys.file];
}
