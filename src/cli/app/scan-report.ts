import type { Finding } from "../../operations/scan/grype.ts";
import type { ImageScan } from "../../operations/scan/scan-images.ts";
import { type Severity, severities } from "../../plan/enums/index.ts";
import { count, list, planTable } from "../../plan/util/index.ts";
import { printable } from "../progress/task-line.ts";

/** Grype has the same code for findings, and 1 remains for a scan that did not work. */
const findingsExitCode = 2;

/** A higher rank is more severe, and an unknown severity is below all others. */
const rankOf = (severity: Finding["severity"]): number => severities.findIndex((name) => name === severity);

const fixableOf = (scan: ImageScan): Finding[] =>
  "findings" in scan ? scan.findings.filter(({ fixedIn }) => fixedIn.length > 0) : [];

/** The paragraph about one image. An image's author chooses the names of its packages, so they are printed without control characters. */
export function imageReport(scan: ImageScan): string {
  const heading = printable(`${list(scan.users) || "no workload"}: ${scan.reference}`);
  if ("failure" in scan) return `${heading}\n  not scanned: ${printable(scan.failure)}`;
  const fixable = fixableOf(scan).sort(
    (a, b) => rankOf(b.severity) - rankOf(a.severity) || a.package.localeCompare(b.package) || a.id.localeCompare(b.id),
  );
  const unfixed = scan.findings.length - fixable.length;
  const counts = `  ${count(fixable.length, "fixable finding")}${unfixed === 0 ? "" : `, and ${unfixed} without a fix`}`;
  if (fixable.length === 0) return `${heading}\n${counts}`;
  const rows = fixable.map((each) =>
    [each.severity, each.id, each.package, each.version, each.fixedIn.join(", "), each.location].map(printable),
  );
  const table = planTable(["severity", "vulnerability", "package", "installed", "fixed in", "found in"], rows, "text");
  return [heading, table, counts, `  to fix: ${scan.advice}`].join("\n");
}

/** The last line of a scan, and its exit code. */
export function scanSummary(
  scans: readonly ImageScan[],
  failOn: Severity | undefined,
): { readonly line: string; readonly code: number } {
  if (scans.length === 0) return { line: "the stack runs no service or job, so no image was scanned", code: 0 };
  const failed = scans.filter((scan) => "failure" in scan).length;
  const fixable = scans.flatMap(fixableOf);
  const severe = failOn === undefined ? 0 : fixable.filter(({ severity }) => rankOf(severity) >= rankOf(failOn)).length;
  const threshold = failOn === undefined ? "" : `, ${severe} of severity ${failOn} or above`;
  const found = `${count(fixable.length, "fixable finding")} in ${count(scans.length - failed, "image")}${threshold}`;
  if (failed === 0) return { line: found, code: severe > 0 ? findingsExitCode : 0 };
  const rest = failed === scans.length ? "" : `; ${found}`;
  return { line: `error: ${count(failed, "image")} could not be scanned${rest}`, code: 1 };
}
