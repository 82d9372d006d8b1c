import { createHash } from "node:crypto";
import { chmodSync, createReadStream, createWriteStream, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { ReadableStream } from "node:stream/web";
import { reasonOf, sendRequest } from "../../system/http.ts";
import { machineArch } from "../../roots/platform.ts";
import { run } from "../../system/run.ts";

/** Download URLs of a project's binaries and their checksums. */
interface Release {
  /** URL of the binary, or of the archive that contains it. */
  readonly file: (release: Requested) => string;
  readonly checksums: (release: Requested) => string;
}

interface Requested {
  /** With the leading v. */
  readonly version: string;
  readonly os: string;
  readonly arch: string;
  readonly program: string;
}

const kubernetes: Release = {
  file: ({ version, os, arch, program }) =>
    `https://dl.k8s.io/release/${version}/bin/${os}/${arch}/${program}${os === "windows" ? ".exe" : ""}`,
  checksums: (desired) => `${kubernetes.file(desired)}.sha256`,
};
const helm: Release = {
  file: ({ version, os, arch }) => `https://get.helm.sh/helm-${version}-${os}-${arch}.tar.gz`,
  checksums: (desired) => `${helm.file(desired)}.sha256sum`,
};

/**
 * A file of a GitHub release.
 *
 * @param checksums name of the checksum list. @default a separate checksum file for each file
 */
function onGitHub(repository: string, file: Release["file"], checksums?: Release["checksums"]): Release {
  const directory = ({ version }: Requested) => `https://github.com/${repository}/releases/download/${version}`;
  return {
    file: (desired) => `${directory(desired)}/${file(desired)}`,
    checksums: (desired) => `${directory(desired)}/${checksums?.(desired) ?? `${file(desired)}.sha256`}`,
  };
}
/** Adapts a release whose version number differs from that of its Go module. */
const numbered = ({ file, checksums }: Release, numberOf: (version: string) => string): Release => ({
  file: (desired) => file({ ...desired, version: numberOf(desired.version) }),
  checksums: (desired) => checksums({ ...desired, version: numberOf(desired.version) }),
});

const etcd = onGitHub(
  "etcd-io/etcd",
  ({ version, os, arch }) => `etcd-${version}-${os}-${arch}.tar.gz`,
  () => "SHA256SUMS",
);
const coredns = onGitHub("coredns/coredns", ({ version, os, arch }) => `coredns_${version.slice(1)}_${os}_${arch}.tgz`);
/** Releases of the Prometheus project, which all use the same URL layout. */
const prometheusProject = (name: string): Release =>
  onGitHub(
    `prometheus/${name}`,
    ({ version, os, arch }) => `${name}-${version.slice(1)}.${os}-${arch}.tar.gz`,
    () => "sha256sums.txt",
  );

/** The Prometheus release for a version of its Go module: v0.305.0 is v3.5.0. */
export const prometheusRelease = (version: string): string => version.replace(/^v0\.(\d)0?(\d+)/, "v$1.$2");
/** The release that the Istio components are built from, with the commit; must match `data/images.yaml`. */
export const istioRelease = "1.31.0";

const releases: Readonly<Record<string, Release>> = {
  kubernetes,
  "kubernetes-previous": kubernetes,
  "control-plane": kubernetes,
  "control-plane-previous": kubernetes,
  etcd,
  "etcd-previous": etcd,
  coredns,
  "coredns-previous": coredns,
  registry: onGitHub(
    "distribution/distribution",
    ({ version, os, arch }) => `registry_${version.slice(1)}_${os}_${arch}.tar.gz`,
  ),
  helm,
  prometheus: numbered(prometheusProject("prometheus"), prometheusRelease),
  alertmanager: prometheusProject("alertmanager"),
  "node-exporter": prometheusProject("node_exporter"),
  "blackbox-exporter": prometheusProject("blackbox_exporter"),
  "opentelemetry-collector": onGitHub(
    "open-telemetry/opentelemetry-collector-releases",
    ({ version, os, arch }) => `otelcol-contrib_${version.slice(1)}_${os}_${arch}.tar.gz`,
  ),
  istioctl: numbered(
    onGitHub(
      "istio/istio",
      ({ version, os, arch }) => `istioctl-${version}-${os === "darwin" ? "osx" : os}-${arch}.tar.gz`,
    ),
    () => istioRelease,
  ),
  gitleaks: onGitHub(
    "gitleaks/gitleaks",
    ({ version, os, arch }) => `gitleaks_${version.slice(1)}_${os}_${arch === "amd64" ? "x64" : arch}.tar.gz`,
    ({ version }) => `gitleaks_${version.slice(1)}_checksums.txt`,
  ),
  actionlint: onGitHub(
    "rhysd/actionlint",
    ({ version, os, arch }) => `actionlint_${version.slice(1)}_${os}_${arch}.tar.gz`,
    ({ version }) => `actionlint_${version.slice(1)}_checksums.txt`,
  ),
  kubeconform: onGitHub(
    "yannh/kubeconform",
    ({ os, arch }) => `kubeconform-${os}-${arch}.tar.gz`,
    () => "CHECKSUMS",
  ),
  "kube-score": onGitHub(
    "zegl/kube-score",
    ({ version, os, arch }) => `kube-score_${version.slice(1)}_${os}_${arch}.tar.gz`,
    () => "checksums.txt",
  ),
};

/** A release file with binaries that quorum uses. */
export interface PublishedFile {
  readonly url: string;
  /** URL of the file's checksum. */
  readonly checksums: string;
  readonly programs: readonly string[];
}

/** The release files of a component's binaries; undefined if no download location is known. */
export function publishedFiles(
  part: string,
  version: string,
  programs: readonly string[],
  { os, arch }: Pick<Requested, "os" | "arch"> = {
    os: process.platform === "win32" ? "windows" : process.platform,
    arch: machineArch,
  },
): PublishedFile[] | undefined {
  const release = releases[part];
  if (release === undefined) return undefined;
  const files = new Map<string, PublishedFile>();
  for (const program of programs) {
    const desired = { version, os, arch, program };
    const url = release.file(desired);
    const others = files.get(url)?.programs ?? [];
    files.set(url, { url, checksums: release.checksums(desired), programs: [...others, program] });
  }
  return [...files.values()];
}

/** A network that drops packets would otherwise delay each download by minutes. */
const responseMilliseconds = 5000;

/** Downloads binaries from their projects' releases. */
export class ReleaseSites {
  readonly #address: (url: string) => string;
  readonly #silent = new Map<string, string>();

  /** @param address maps a published URL to the URL to request. @default unchanged */
  constructor(address: (url: string) => string = (url) => url) {
    this.#address = address;
  }

  /**
   * Downloads binaries of a component's release to a directory, and verifies their published checksums.
   *
   * @returns why they are not available; the directory is then unchanged
   */
  async fetch(
    part: string,
    version: string,
    programs: readonly string[],
    directory: string,
  ): Promise<string | undefined> {
    const files = publishedFiles(part, version, programs);
    if (files === undefined) return "its project publishes no programs that are known here";
    const work = mkdtempSync(join(directory, ".fetched-"));
    try {
      for (const { url, checksums } of files) await this.#fetchFile(url, checksums, work);
      const fetched = readdirSync(work, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
      for (const program of programs) {
        const file = fetched.find(({ name }) => programOf(name) === program);
        if (file === undefined) return `${files.map(({ url }) => url).join(", ")} has no ${program}`;
        chmodSync(join(file.parentPath, file.name), 0o755);
      }
      for (const { name, parentPath } of fetched)
        if (programs.includes(programOf(name))) renameSync(join(parentPath, name), join(directory, name));
      return undefined;
    } catch (error) {
      return (error as Error).message;
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  }

  /** Downloads the file to the directory, and extracts it if it is an archive. */
  async #fetchFile(url: string, checksums: string, directory: string): Promise<void> {
    const name = url.slice(url.lastIndexOf("/") + 1);
    const published = publishedChecksum(await (await this.#request(checksums)).text(), name);
    if (published === undefined) throw new Error(`${checksums} has no checksum of ${name}`);
    const target = join(directory, name);
    const { body } = await this.#request(url);
    await pipeline(Readable.fromWeb(body as ReadableStream), createWriteStream(target));
    const found = createHash("sha256");
    await pipeline(createReadStream(target), found);
    const checksum = found.digest("hex");
    if (checksum !== published) throw new Error(`${url} has the checksum ${checksum}, but ${published} is published`);
    if (/\.(tar\.gz|tgz)$/.test(name)) await run("tar", ["-C", directory, "-xzf", target]);
  }

  async #request(url: string): Promise<Response> {
    const { host } = new URL(url);
    const silent = this.#silent.get(host);
    if (silent !== undefined) throw new Error(silent);
    const giveUp = new AbortController();
    const timer = setTimeout(() => giveUp.abort(), responseMilliseconds);
    const response = await sendRequest(this.#address(url), { signal: giveUp.signal })
      .catch((error: unknown) => {
        const reason = `${host}: ${giveUp.signal.aborted ? "no answer" : reasonOf(error)}`;
        this.#silent.set(host, reason);
        throw new Error(reason);
      })
      .finally(() => clearTimeout(timer));
    if (!response.ok) throw new Error(`${url} answers ${response.status}`);
    return response;
  }
}

const programOf = (file: string): string => file.replace(/\.exe$/, "");

/** Reads a checksum from a list of `checksum  file`, or from a file with only the checksum. */
function publishedChecksum(text: string, name: string): string | undefined {
  const lines = text.trim().split("\n");
  const line =
    lines.length === 1
      ? lines[0]
      : lines.find(
          (item) =>
            item
              .trim()
              .split(/[\s*]+/)
              .at(-1) === name,
        );
  return /^[0-9a-f]{64}\b/.exec(line ?? "")?.[0];
}
