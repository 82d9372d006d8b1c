/**
 * The containerd that `install` brings. 2.3 has long-term support until April 2028, and reads the configuration of 1.6.
 *
 * @see https://github.com/containerd/containerd/blob/main/RELEASES.md#kubernetes-support
 */
export const containerdVersion = "2.3.7";

/** Each release has a directory in this one. Earlier releases stay, as their pods still use their shims. */
export const containerdReleases = "/usr/local/lib/quorum-containerd";
export const containerdDirectory = `${containerdReleases}/v${containerdVersion}`;

/** The file name of the release's archive. Its checksum is in a file with the further suffix `.sha256sum`. */
export const containerdArchive = (architecture: string): string =>
  `containerd-${containerdVersion}-linux-${architecture}.tar.gz`;

export const containerdSite = `https://github.com/containerd/containerd/releases/download/v${containerdVersion}`;
