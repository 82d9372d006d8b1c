import { auditDirectory, auditPolicy } from "./audit.ts";
import { authenticationDocument } from "./authentication.ts";
import type { HardeningSettings } from "../layout/index.ts";
import { contentHash, putFile } from "../../util/index.ts";
import { stringify } from "yaml";

/** Directory on each member with files that its API server reads at startup, in addition to its certificates. */
export const apiServerDirectory = "/etc/kubernetes/quorum/api-server";
/** Directory on each member with the encryption keys, and the configuration generated from them. */
export const encryptionDirectory = "/etc/kubernetes/quorum/encryption";
export const encryptionConfig = `${encryptionDirectory}/config.yaml`;

interface MemberFile {
  readonly path: string;
  readonly text: string;
}

/** A hostPath volume of a static pod. */
export interface Volume {
  readonly name: string;
  readonly hostPath: string;
  readonly mountPath: string;
  readonly readOnly: boolean;
  readonly pathType: "Directory" | "DirectoryOrCreate";
}

/**
 * A file whose name includes a hash of its content, so that a change alters a flag and restarts the pod that reads it.
 */
function hashed(name: string, document: unknown): MemberFile {
  // Kubernetes reads an unquoted `yes` as a boolean.
  const text = stringify(document, { lineWidth: 0, compat: "yaml-1.1" });
  return { path: `${apiServerDirectory}/${name}-${contentHash({ text })}.yaml`, text };
}

export const auditPolicyFile = (): MemberFile => hashed("audit-policy", auditPolicy());

export const authenticationFile = (settings: Pick<HardeningSettings, "issuers">): MemberFile =>
  hashed("authentication", authenticationDocument(settings));

function memberFiles(settings: HardeningSettings): MemberFile[] {
  return [authenticationFile(settings), ...(settings.audit.enabled ? [auditPolicyFile()] : [])];
}

/** Lines that write a member's files; existing files that a running API server reads are not changed. */
export function memberFileLines(settings: HardeningSettings): string[] {
  return [
    `mkdir -p ${encryptionDirectory}`,
    ...(settings.audit.enabled ? [`mkdir -p ${auditDirectory}`] : []),
    ...memberFiles(settings).map(({ path, text }) => putFile(path, "600", text)),
  ];
}

/** Lines that remove the files of earlier settings, once nothing reads them. */
export function oldFileLines(settings: HardeningSettings): string[] {
  const kept = memberFiles(settings).map(({ path }) => `! -path ${path}`);
  return [`find ${apiServerDirectory} -type f ${kept.join(" ")} -delete`];
}

/** Host paths that are mounted into the API server's pod. */
export function apiServerVolumes({ audit }: HardeningSettings): Volume[] {
  const directory = (name: string, path: string, readOnly: boolean, pathType: Volume["pathType"]): Volume => ({
    name,
    hostPath: path,
    mountPath: path,
    readOnly,
    pathType,
  });
  return [
    directory("quorum-api-server", apiServerDirectory, true, "Directory"),
    directory("quorum-encryption", encryptionDirectory, true, "Directory"),
    ...(audit.enabled ? [directory("quorum-audit", auditDirectory, false, "DirectoryOrCreate")] : []),
  ];
}
