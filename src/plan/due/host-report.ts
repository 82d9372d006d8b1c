import { attempt, list, parseJson, valueAt } from "../util/index.ts";

/** The annotation of a node in which its host reports what is due, as JSON. */
export const reportAnnotation = "quorum.dev/host-report";

/** A disk is reported from the level at which `NodeFilesystemAlmostFull` is critical. */
export const fullPercent = 80;

export interface DiskUsage {
  readonly mount: string;
  readonly sizeMiB: number;
  /** The used share, as `df` shows it. */
  readonly percent: number;
  /** The largest volumes of local-path on it, the largest first. */
  readonly volumes: readonly { readonly claim: string; readonly usedMiB: number }[];
}

export interface HostReport {
  readonly format: 1;
  /** Set if the disk is almost full. */
  readonly disk?: DiskUsage;
  /** Set if installed updates need a reboot. It is the ID of the current boot, so it is void as soon as the node has another. */
  readonly outdatedBoot?: string;
  /** Set if its runc has published container escapes. Only the distribution's package can replace that of Ubuntu. */
  readonly vulnerableRunc?: { readonly version: string; readonly needsPackage: boolean };
}

/** @returns undefined for a node that is not a server of quorum, or whose report has another format */
export function readHostReport(node: object): HostReport | undefined {
  const text = valueAt(node, ["metadata", "annotations", reportAnnotation]);
  const report = attempt(() => parseJson(String(text), reportAnnotation) as HostReport | null);
  return report?.format === 1 ? report : undefined;
}

export const sizeText = (mebibytes: number): string =>
  mebibytes < 1024 ? `${mebibytes} MiB` : `${(mebibytes / 1024).toFixed(1)} GiB`;

export function diskText(host: string, { mount, sizeMiB, percent, volumes }: DiskUsage): string {
  const largest = list(volumes.map(({ claim, usedMiB }) => `${claim} (${sizeText(usedMiB)})`));
  const usage = `disk ${mount} of ${host} (${sizeText(sizeMiB)}) is ${percent} % full`;
  return volumes.length === 0 ? usage : `${usage}; largest volumes: ${largest}`;
}
