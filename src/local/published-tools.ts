import { symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Layer } from "../oci/build-image.ts";
import { ensureDir } from "../system/paths.ts";
import { run } from "../system/run.ts";
import { debianLayer } from "./debian-layer.ts";

/** The programs and CA certificates of a published image, according to its publisher's Dockerfile. */
export interface PublishedTools {
  /** Origin of its shell and utilities: Debian's essential packages, BusyBox as in Alpine, or none as in a distroless image. */
  readonly shell: "debian" | "busybox" | "none";
  /** Further programs, as regular expressions for their whole names. */
  readonly programs: readonly string[];
  readonly caCertificates: boolean;
}

/**
 * Hides the programs and CA certificates of a root file system that the published image lacks, so that a pod that needs them also fails
 * on the local cluster. The root file system itself stays the same, and is unpacked only once for all images that share it.
 *
 * @param image directory of the layer above `root`
 * @see https://github.com/opencontainers/image-spec/blob/main/layer.md#whiteouts
 */
export async function hideUnpublished(
  image: string,
  root: Layer,
  { shell, programs, caCertificates }: PublishedTools,
  log: (line: string) => void,
): Promise<void> {
  const present = await programsOf(root);
  const essential = new Set(shell === "debian" ? await programsOf(await debianLayer([], log)) : []);
  const applets = shell === "busybox" ? await addBusybox(image, root) : [];
  const published = new RegExp(`^(${programs.join("|")})$`);
  const hidden = present.filter(
    (path) => !essential.has(path) && !applets.includes(path) && !published.test(basename(path)),
  );
  for (const path of [...hidden, ...(caCertificates ? [] : ["./etc/ssl/certs"])])
    writeFileSync(join(ensureDir(join(image, dirname(path))), `.wh.${basename(path)}`), "");
}

async function programsOf({ file }: Layer): Promise<string[]> {
  return (await run("tar", ["-tzf", file])).split("\n").filter((path) => /^\.\/(usr\/)?s?bin\/[^/]+$/.test(path));
}

/**
 * Adds the static BusyBox of a root file system to an image, with a link for each applet.
 *
 * @returns the paths of the binary and the links
 */
export async function addBusybox(image: string, root: Layer, directory = "usr/bin"): Promise<string[]> {
  const bin = ensureDir(join(image, directory));
  await run("tar", ["-C", bin, "-xzf", root.file, "--strip-components=3", "./usr/bin/busybox"]);
  const names = (await run(join(bin, "busybox"), ["--list"])).trim().split("\n");
  for (const name of names) if (name !== "busybox") symlinkSync(`/${directory}/busybox`, join(bin, basename(name)));
  return ["busybox", ...names].map((name) => `./${directory}/${name}`);
}
