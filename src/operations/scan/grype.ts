import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { plainText } from "../../engine/diagnosis/log-mask.ts";
import { type Severity, severities } from "../../plan/enums/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { inTemporaryDirectory, readJsonFile } from "../../system/files.ts";
import type { Log } from "../../system/output.ts";
import { projectRoot } from "../../system/paths.ts";
import { lastLines, runProcess } from "../../system/process.ts";

/** A vulnerability in one package of an image. */
export interface Finding {
  readonly id: string;
  readonly severity: Severity | "unknown";
  readonly package: string;
  readonly version: string;
  /** The versions that have a fix; empty if there is none. */
  readonly fixedIn: readonly string[];
  /** The file that the package was found in. For a package of the distribution, this is its format, such as deb. */
  readonly location: string;
}

/** The fields of Grype's JSON report that quorum reads. */
interface Report {
  readonly matches: readonly {
    readonly vulnerability: {
      readonly id: string;
      readonly severity?: string;
      readonly fix?: { readonly versions?: readonly string[] | null };
    };
    readonly artifact: {
      readonly name: string;
      readonly version: string;
      readonly type: string;
      readonly locations?: readonly { readonly path: string }[] | null;
    };
  }[];
  readonly descriptor?: { readonly db?: { readonly status?: { readonly built?: string } } };
}

const distributionFormats = ["alpm", "apk", "deb", "portage", "rpm"];

/**
 * Makes Grype update and load its database, by scanning an empty directory. Unlike `grype db update`, this follows the settings of users who
 * import the database themselves.
 *
 * @returns when the database was built
 * @throws if the database is missing, damaged or too old
 */
export function loadDatabase(grype: string, log: Log): Promise<string> {
  return inTemporaryDirectory(join(tmpdir(), "quorum-scan-"), async (directory) => {
    mkdirSync(join(directory, "empty"));
    const args = [`dir:${join(directory, "empty")}`, "--name", "empty"];
    const report = await runGrype(grype, args, directory, {}, log);
    const built = typeof report === "string" ? undefined : report.descriptor?.db?.status?.built;
    if (built !== undefined) return plainText(built);
    throw new Error(
      typeof report === "string"
        ? `Grype cannot load its vulnerability database, so no image was scanned: ${report}; allow it to reach grype.anchore.io, or import a current database with ${grype} db import FILE`
        : `${grype} does not report its database, so no image was scanned; upgrade Grype`,
    );
  });
}

/**
 * Scans an image on this machine with the database that `loadDatabase` has loaded.
 *
 * @param source in Grype's syntax, such as `oci-dir:PATH`
 * @param directory a temporary directory for the report and the unpacked layers
 */
export async function findVulnerabilities(
  grype: string,
  source: string,
  directory: string,
  log: Log,
): Promise<Finding[]> {
  const report = await runGrype(grype, [source], directory, { GRYPE_DB_AUTO_UPDATE: "false" }, log);
  if (typeof report === "string") throw new Error(`Grype failed: ${report}`);
  return report.matches.map(({ vulnerability: { id, severity, fix }, artifact }) => ({
    id,
    severity: severities.find((name) => name === severity?.toLowerCase()) ?? "unknown",
    package: artifact.name,
    version: artifact.version,
    fixedIn: fix?.versions ?? [],
    location:
      (distributionFormats.includes(artifact.type) ? undefined : artifact.locations?.[0]?.path) ?? artifact.type,
  }));
}

/** Runs in the project's directory, where Grype finds `.grype.yaml`. @returns the report, or why there is none */
async function runGrype(
  grype: string,
  args: readonly string[],
  directory: string,
  env: Readonly<Record<string, string>>,
  log: Log,
): Promise<Report | string> {
  const file = join(directory, "report.json");
  // A threshold in the user's settings would make a completed scan exit like a failed one.
  const { code, stderr } = await runProcess(grype, [...args, "--fail-on=", "--output", `json=${file}`], {
    cwd: projectRoot,
    env: { ...env, GRYPE_CHECK_FOR_APP_UPDATE: "false", TMPDIR: directory },
  });
  const text = plainText(stderr);
  for (const warning of new Set(text.match(/(?<=^\[\d+\] +WARN ).+$/gm))) log(`warning: Grype: ${warning}`);
  const report = code === 0 ? attempt(() => readJsonFile<Report>(file)) : undefined;
  if (report !== undefined && Array.isArray(report.matches)) return report;
  const [reason] = code === 0 ? ["it wrote no report"] : lastLines(text, 1);
  return reason?.replace(/^\[\d+\] +ERROR /, "").trim() ?? `it exited with code ${code}`;
}
