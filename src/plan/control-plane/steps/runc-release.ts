/**
 * The runc that `install` brings to a host whose own has published container escapes.
 *
 * @see https://github.com/opencontainers/runc/blob/main/RELEASES.md#support-policy
 */
export const runcVersion = "1.5.4";

/** Each release has a directory in this one. */
export const runcReleases = "/usr/local/lib/quorum-runc";
export const runcDirectory = `${runcReleases}/v${runcVersion}`;

/** The URL of the release's files: a static binary for each architecture, and one file with all checksums. */
export const runcSite = `https://github.com/opencontainers/runc/releases/download/v${runcVersion}`;
export const runcFile = (architecture: string): string => `runc.${architecture}`;
export const runcChecksums = "runc.sha256sum";
