import { createHash } from "node:crypto";
import { createReadStream, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../plan/util/index.ts";
import { cacheDir, ensureDir } from "../system/paths.ts";
import { run } from "../system/run.ts";
import { createOnce } from "../system/concurrency.ts";
import { type Layer, createLayer } from "../oci/build-image.ts";

const debianSuite = "bookworm";

/** Options for a root file system with only the files of the packages and their dependencies. */
export const onlyExtracted = { options: ["--variant=extract"], key: "extract" };

/**
 * A minimal Debian root file system with the given packages, as an image layer, cached after the first build.
 *
 * @param extra options of mmdebstrap, such as hooks, with a key for the cache
 */
export async function debianLayer(
  packages: readonly string[],
  log: (line: string) => void,
  extra: { readonly options: readonly string[]; readonly key: string } = { options: [], key: "" },
): Promise<Layer> {
  const hash = createHash("sha256")
    .update(`${packages.join(",")}${extra.key}`)
    .digest("hex")
    .slice(0, 16);
  const file = join(ensureDir(join(cacheDir, "rootfs")), `${debianSuite}-${hash}.tar.gz`);
  const note = `${file}.json`;
  await createOnce(note, async () => {
    const archive = `${file}.making`;
    await createRootfs(archive, packages, log, extra.options);
    const layer = await createLayer(createReadStream(archive), file);
    rmSync(archive);
    writeFileSync(`${note}.making`, JSON.stringify(layer));
    renameSync(`${note}.making`, note);
  });
  return { ...(parseJson(readFileSync(note, "utf8"), note) as Layer), file };
}

async function createRootfs(
  target: string,
  packages: readonly string[],
  log: (line: string) => void,
  extra: readonly string[],
): Promise<void> {
  log(`  making a Debian ${debianSuite} root file system with ${packages.join(", ") || "only the base"}`);
  const logFile = join(ensureDir(join(cacheDir, "logs")), "mmdebstrap.log");
  await run(
    "mmdebstrap",
    [
      "--variant=minbase",
      // Safe, because an incomplete result is discarded.
      "--dpkgopt=force-unsafe-io",
      // The files that dpkg's path-exclude would skip. With that option mmdebstrap first extracts each package
      // separately, which is twice the work.
      `--customize-hook=cd "$1" && rm -rf usr/share/doc/* usr/share/man/* usr/share/locale/* usr/share/info/* etc/alternatives/*.[0-9].gz etc/dpkg/dpkg.cfg.d/99mmdebstrap`,
      ...extra,
      ...(packages.length === 0 ? [] : [`--include=${packages.join(",")}`]),
      "--format=tar",
      debianSuite,
      target,
    ],
    { logFile },
  );
}
