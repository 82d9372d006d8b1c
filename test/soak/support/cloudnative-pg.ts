import { createHash } from "node:crypto";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { debianLayer } from "../../../src/local/debian-layer.ts";
import { putFile, shared } from "../../../src/local/image-recipes.ts";
import { archiveOf } from "../../../src/local/local-images.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import {
  binaryPath,
  ensureParts,
  goProgram,
  partDirectory,
  partKey,
  partVersion,
} from "../../../src/local/toolchain/index.ts";
import { createLayer, putImage } from "../../../src/oci/build-image.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { machineArch, machinePlatform } from "../../../src/roots/platform.ts";
import { inTemporaryDirectory } from "../../../src/system/files.ts";
import { ensureDir } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";

const part = "cloudnative-pg";
const version = partVersion(part).slice(1);
/** The version that the plugin's own image has. */
const barman = "barman[cloud]==3.20.0";

async function moduleOf(name: string) {
  const args = ["mod", "download", "-json", `github.com/cloudnative-pg/${name}`];
  return JSON.parse(await run(goProgram(), args, { cwd: partDirectory(part) })) as { Dir: string; Version: string };
}

/** The two files that the manual downloads. The plugin's module names the images of its main branch, which its release replaces. */
export async function releasedManifests(): Promise<Record<string, string>> {
  const [operator, plugin] = await Promise.all([moduleOf(part), moduleOf("plugin-barman-cloud")]);
  const sidecar = btoa(`ghcr.io/cloudnative-pg/plugin-barman-cloud-sidecar:${plugin.Version}`);
  return {
    "k8s/cnpg/operator.yaml": readFileSync(join(operator.Dir, `releases/cnpg-${version}.yaml`), "utf8"),
    "k8s/cnpg/plugin.yaml": readFileSync(join(plugin.Dir, "manifest.yaml"), "utf8")
      .replace("-testing:main", `:${plugin.Version}`)
      .replace(/SIDECAR_IMAGE: \|\n( {4}.*\n)+/, `SIDECAR_IMAGE: ${sidecar}\n`),
  };
}

async function ensureImage(name: string, tag: string, fill: (root: string) => Promise<void> | void): Promise<void> {
  const repository = new Repository(`127.0.0.1:${registryPort}`, `cloudnative-pg/${name}`);
  const recipe = createHash("sha256")
    .update(readFileSync(import.meta.filename))
    .update(`${partKey(part)} ${tag}`);
  const mark = `recipe-${recipe.digest("hex").slice(0, 16)}`;
  if ((await repository.find(mark)).state === "found") return;
  await inTemporaryDirectory(join(tmpdir(), "quorum-image-"), async (work) => {
    const root = ensureDir(join(work, "image"));
    await fill(root);
    writeFileSync(join(ensureDir(join(root, "etc")), "passwd"), "postgres:x:26:26::/var/lib/postgresql:/bin/bash\n");
    const layers = [
      await debianLayer(shared, console.log),
      await createLayer(archiveOf(root), join(work, "layer.tar.gz")),
    ];
    const settings = { Entrypoint: ["/manager"], User: "26", Env: ["PATH=/usr/bin:/bin:/opt/conda/bin"] };
    await putImage(repository, { layers, settings, platform: machinePlatform, tags: [tag, mark] });
  });
}

const install = (root: string, ...packages: string[]) =>
  run("micromamba", [
    ...["create", "-qy", "-p", join(root, "opt/conda"), "--relocate-prefix", "/opt/conda"],
    ...["--override-channels", "--channel", "conda-forge", "--always-copy", ...packages],
  ]);

/** Builds the project's four images in the local registry, under their published names. */
export async function provideOperatorImages(postgresTag: string): Promise<void> {
  await ensureParts([part], console.log);
  const { Version: pluginTag } = await moduleOf("plugin-barman-cloud");
  const addPlugin = (root: string) => putFile(root, "/manager", binaryPath(part, "plugin-barman-cloud"));
  await ensureImage(part, version, (root) => {
    putFile(root, `/operator/manager_${machineArch}`, binaryPath(part, part));
    symlinkSync(`operator/manager_${machineArch}`, join(root, "manager"));
  });
  await ensureImage("plugin-barman-cloud", pluginTag, addPlugin);
  await ensureImage("postgresql", postgresTag, async (root) => void (await install(root, "postgresql=18")));
  await ensureImage("plugin-barman-cloud-sidecar", pluginTag, async (root) => {
    addPlugin(root);
    await install(root, "python=3.13", "pip", "psycopg2");
    const python = join(root, "opt/conda/bin/python");
    await run(python, ["-m", "pip", "install", "--quiet", barman]);
    await run(python, [
      "-m",
      "compileall",
      "-qqf",
      "--invalidation-mode",
      "unchecked-hash",
      join(root, "opt/conda/lib/python3.13"),
    ]);
    await run("sh", ["-c", `sed -i '1c#!/opt/conda/bin/python' "$0"/opt/conda/bin/barman*`, root]);
  });
}
