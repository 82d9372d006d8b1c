import { chmodSync, copyFileSync, mkdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { makeIdentity } from "../../../components/programs/etcd-care/age.mjs";
import { ensurePrevious, previousVersion, releasePrograms } from "./previous-release.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { partVersion } from "../../../src/local/toolchain/parts.ts";
import { OwnHosts, type OwnHostsOptions } from "../../e2e/support/own-hosts.ts";
import { stateDir } from "../../../src/system/paths.ts";

/** The version of local hosts, and the target of an upgrade. */
export const currentVersion = partVersion("kubernetes").slice(1);
export { previousVersion };

/** Hosts with the binaries of the previous release; those of the current one are available for an upgrade. */
export async function hostsOfPrevious(options: OwnHostsOptions, log: (line: string) => void): Promise<OwnHosts> {
  const controlPlane = ofRelease(previousVersion, options.controlPlane);
  const sections = { ...options.sections, images: localImages() };
  const own = await OwnHosts.make({ ...options, controlPlane, sections }, log);
  try {
    // Only now does the registry run.
    await ensurePrevious(log);
  } catch (error) {
    await own.remove();
    throw error;
  }
  for (const { name } of own.hosts) givePrevious(name);
  return own;
}

/** Installs the binaries of the previous release on a host, and makes those of the current one available. */
export function givePrevious(host: string): void {
  giveRelease(host);
  giveBinaries(host, "bin", "kubernetes-previous");
}

/**
 * quorum:controlPlane at a release. With `local` only the current release is available. Without it more settings are
 * required: a public key for etcd's archives, which are never decrypted here.
 */
export function ofRelease(kubernetesVersion: string, controlPlane: Readonly<Record<string, unknown>> = {}) {
  const { etcd, ...fields } = controlPlane as { etcd?: Readonly<Record<string, unknown>> };
  const backup = { recipients: [recipient], store: { folder: "/var/lib/quorum/etcd-archives" } };
  return { kubernetesVersion, local: false, ...fields, etcd: { backup, ...etcd } };
}

const { recipient } = makeIdentity();

/** Images by tag: the local registry creates new digests with each build. */
const localImages = () => {
  const at = `localhost:${registryPort}`;
  return { registry: at, mirror: at, digests: "allowed" };
};

/** Puts the current release where an upgrade looks for it. */
export function giveRelease(host: string): void {
  giveBinaries(host, `var-lib/quorum/kubernetes/v${currentVersion}`, "kubernetes");
}

function giveBinaries(host: string, directory: string, part: Parameters<typeof releasePrograms>[0]): void {
  const target = join(stateDir, "hosts", host, directory);
  mkdirSync(target, { recursive: true });
  for (const [program, from] of releasePrograms(part)) {
    const created = join(target, `${program}.new`);
    copyFileSync(from, created);
    chmodSync(created, 0o755);
    renameSync(created, join(target, program));
  }
}
