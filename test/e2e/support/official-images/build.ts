import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { debianLayer } from "../../../../src/local/debian-layer.ts";
import { machinePlatform } from "../../../../src/roots/platform.ts";
import { registryPort } from "../../../../src/local/local-registry.ts";
import { type Layer, putImage } from "../../../../src/oci/build-image.ts";
import { Repository } from "../../../../src/oci/repository.ts";
import { type OfficialImage, officialImages, type OfficialName } from "./definitions.ts";

/**
 * Builds images that behave like the official ones in the local registry, under their usual names, such as postgres:15.
 * Each is built once and cached.
 */
export async function ensureOfficialImages(names: readonly OfficialName[], log: (line: string) => void): Promise<void> {
  for (const name of names) {
    const repository = new Repository(`127.0.0.1:${registryPort}`, `library/${name}`);
    const image: OfficialImage = officialImages[name];
    const key = keyOf(name);
    const mark = `recipe-${createHash("sha256").update(key).digest("hex").slice(0, 16)}`;
    const [tagged, created] = await Promise.all([repository.find(image.tag), repository.find(mark)]);
    if (tagged.state === "found" && created.state === "found" && tagged.digest === created.digest) continue;
    log(`  building ${name}:${image.tag} of Debian's packages`);
    const options = optionsOf(join(import.meta.dirname, name), image);
    const rootfs = await debianLayer([image.program, ...(image.packages ?? [])], log, { options, key });
    await put(repository, image, rootfs, [image.tag, mark]);
  }
}

/** A key for an image's inputs, independent of the checkout's location. */
function keyOf(name: OfficialName): string {
  const files = ["prepare.sh", "docker-entrypoint.sh"].map((file) =>
    readFileSync(join(import.meta.dirname, name, file), "utf8"),
  );
  return JSON.stringify([officialImages[name], optionsOf(name, officialImages[name]), files]);
}

/** The mmdebstrap options other than the packages; `$1` is the root file system. */
function optionsOf(directory: string, { program, tag, user }: OfficialImage): string[] {
  const owner = `${user.name}:x:${user.id}:`;
  return [
    // The official images also contain the directories that packages create in /run.
    "--skip=cleanup/run",
    `--essential-hook=echo '${owner}' >>"$1/etc/group"; echo '${owner}${user.id}::${user.home}:/bin/bash' >>"$1/etc/passwd"`,
    // A tag that differs from Debian's package version would make the tests misleading.
    `--customize-hook=chroot "$1" dpkg-query --show --showformat='\${Version}' ${program} | grep -Eq '^([0-9]+:)?${tag.replaceAll(".", "\\.")}[.-]'`,
    `--customize-hook=cp '${directory}/docker-entrypoint.sh' "$1/usr/local/bin/" && cp '${directory}/prepare.sh' "$1/prepare.sh"`,
    '--customize-hook=chroot "$1" sh -e /prepare.sh && rm "$1/prepare.sh"',
  ];
}

async function put(
  repository: Repository,
  image: OfficialImage,
  rootfs: Layer,
  tags: readonly string[],
): Promise<void> {
  const settings = {
    Entrypoint: ["docker-entrypoint.sh"],
    Cmd: image.command,
    Env: Object.entries({ PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", ...image.env }).map(
      ([key, value]) => `${key}=${value}`,
    ),
    WorkingDir: image.workdir ?? "/",
    ...(image.stopSignal !== undefined && { StopSignal: image.stopSignal }),
  };
  await putImage(repository, { layers: [rootfs], settings, platform: machinePlatform, tags });
}
