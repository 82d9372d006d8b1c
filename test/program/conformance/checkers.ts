import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { runProcess } from "../../../src/system/process.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { istioCharts } from "../../../src/local/charts.ts";
import { binaryPath, ensurePart } from "../../../src/local/toolchain/programs.ts";
import { withoutSchema } from "./exemptions.ts";
import { definedKinds, fileOfKind, schemaLocation } from "./schemas.ts";

export interface Finding {
  /** `Kind/namespace/name`. */
  readonly object: string;
  readonly check: string;
  readonly text: string;
}

/** The objects as a stream of YAML documents, which both checkers read. */
function documents(objects: readonly KubeObject[]): string {
  return objects.map((object) => `${JSON.stringify(object)}\n`).join("---\n");
}

interface Score {
  readonly object_name: string;
  readonly checks: readonly {
    readonly check: { readonly id: string };
    readonly grade: number;
    readonly skipped: boolean;
    readonly comments: readonly { readonly path: string; readonly summary: string }[] | null;
  }[];
}

/** All kube-score findings below the top grade. */
export async function kubeScore(objects: readonly KubeObject[], optional: readonly string[]): Promise<Finding[]> {
  await ensurePart("kube-score", console.log);
  const program = binaryPath("kube-score", "kube-score");
  const flags = ["--kubernetes-version", "v1.37", "--disable-ignore-checks-annotations", "--output-format", "json"];
  const enabled = optional.flatMap((check) => ["--enable-optional-test", check]);
  const { stdout, stderr } = await runProcess(program, ["score", ...flags, ...enabled, "-"], {
    input: documents(objects),
  });
  if (!stdout.startsWith("[")) throw new Error(`kube-score has not scored: ${stdout}${stderr}`);
  return (JSON.parse(stdout) as Score[]).flatMap(({ object_name: name, checks }) =>
    checks
      .filter(({ grade, skipped }) => !skipped && grade < 10)
      .map(({ check, comments }) => ({
        object: shortName(name),
        check: check.id,
        text: (comments ?? []).map(({ path, summary }) => `${path} ${summary}`.trim()).join("; "),
      })),
  );
}

/** kube-score names `Deployment/apps/v1/<namespace>/<name>` and `Service/v1/<namespace>/<name>`. */
function shortName(name: string): string {
  const [kind = "", ...rest] = name.split("/");
  return [kind, ...rest.slice(-2)].join("/");
}

export const kindOf = ({ apiVersion, kind }: Pick<KubeObject, "apiVersion" | "kind">) => `${apiVersion}/${kind}`;

/** The CRDs that a stack relies on if it uses the cluster's existing mesh. */
async function istioDefinitions(): Promise<KubeObject[]> {
  const text = readFileSync(join(await istioCharts(), "base/files/crd-all.gen.yaml"), "utf8");
  return parseAllDocuments(text).map((one) => one.toJS() as KubeObject);
}

/**
 * One line per violation of the schemas of a Kubernetes release, or of the CRDs among the objects. Kinds that have
 * neither are skipped, each with a reason.
 */
export async function kubeconform(objects: readonly KubeObject[], version: string): Promise<string[]> {
  await ensurePart("kubeconform", console.log);
  const definitions = objects.filter(({ kind }) => kind === "CustomResourceDefinition");
  const isMeshed = objects.some(({ apiVersion }) => apiVersion.includes(".istio.io/"));
  const defined = definedKinds(definitions.length === 0 && isMeshed ? await istioDefinitions() : definitions);
  const known = new Set(defined.map(kindOf));
  const checked = objects.filter((object) => known.has(kindOf(object)) || withoutSchema[kindOf(object)] === undefined);
  const directory = mkdtempSync(join(tmpdir(), "schemas-"));
  for (const { file, schema } of defined) writeFileSync(join(directory, file), JSON.stringify(schema));
  const locations = [await schemaLocation(version), join(directory, fileOfKind)];
  const flags = ["-strict", "-summary", "-output", "json", ...locations.flatMap((one) => ["-schema-location", one])];
  const { stdout, stderr } = await runProcess(binaryPath("kubeconform", "kubeconform"), flags, {
    input: documents(checked),
  }).finally(() => rmSync(directory, { recursive: true }));
  if (!stdout.startsWith("{")) throw new Error(`kubeconform has not checked: ${stdout}${stderr}`);
  const { resources = [], summary } = JSON.parse(stdout) as {
    resources?: { kind: string; name: string; status: string; msg: string }[];
    summary: { valid: number };
  };
  const lines = resources.map(({ kind, name, status, msg }) => `${kind} ${name}: ${status} ${msg}`);
  if (lines.length === 0 && summary.valid !== checked.length)
    lines.push(`${summary.valid} of ${checked.length} objects were checked`);
  return lines;
}
