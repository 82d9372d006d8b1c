import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { debianLayer } from "../../../src/local/debian-layer.ts";
import { machineAuthorities } from "../../../src/local/image-recipes.ts";
import { archiveOf } from "../../../src/local/local-images.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { createLayer, type ImageRuntimeSettings, putImage } from "../../../src/oci/build-image.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { machinePlatform } from "../../../src/roots/platform.ts";
import { inTemporaryDirectory } from "../../../src/system/files.ts";
import { ensureDir } from "../../../src/system/paths.ts";

/** Pushes an image that behaves like an official one, from Debian's packages and further files. */
export async function putBase(
  reference: string,
  packages: readonly string[],
  { Env = [], ...settings }: ImageRuntimeSettings,
  files: Readonly<Record<string, string>> = {},
): Promise<void> {
  const [name = "", tag = ""] = reference.split(":");
  await inTemporaryDirectory(join(tmpdir(), "quorum-image-"), async (work) => {
    const image = ensureDir(join(work, "image"));
    for (const [path, text] of Object.entries(files)) {
      ensureDir(dirname(join(image, path)));
      writeFileSync(join(image, path), text);
    }
    await putImage(new Repository(`127.0.0.1:${registryPort}`, `library/${name}`), {
      layers: [await debianLayer(packages, console.log), await createLayer(archiveOf(image), join(work, "files.gz"))],
      settings: { ...settings, Env: ["PATH=/usr/local/bin:/usr/sbin:/usr/bin", ...Env] },
      platform: machinePlatform,
      tags: [tag],
    });
  });
}

/** Pushes `python:3.11-slim`. Its pip trusts the same CAs as this machine. */
export const putPython = () =>
  putBase(
    "python:3.11-slim",
    ["python3-pip", "python-is-python3"],
    { Cmd: ["python3"], Env: ["PIP_BREAK_SYSTEM_PACKAGES=1", `PIP_CERT=${machineAuthorities}`] },
    { [machineAuthorities]: readFileSync(machineAuthorities, "utf8") },
  );
