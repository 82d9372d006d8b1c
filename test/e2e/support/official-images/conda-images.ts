import { createHash } from "node:crypto";
import { chmodSync, existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { debianLayer } from "../../../../src/local/debian-layer.ts";
import { putFile, shared } from "../../../../src/local/image-recipes.ts";
import { archiveOf } from "../../../../src/local/local-images.ts";
import { machinePlatform } from "../../../../src/roots/platform.ts";
import { registryPort } from "../../../../src/local/local-registry.ts";
import { inTemporaryDirectory } from "../../../../src/system/files.ts";
import { ensureDir } from "../../../../src/system/paths.ts";
import { run } from "../../../../src/system/run.ts";
import { createLayer, putImage } from "../../../../src/oci/build-image.ts";
import { Repository } from "../../../../src/oci/repository.ts";

const postgres = (major: number) => ({
  packages: [`postgresql=${major}`],
  entrypoint: "postgres",
  command: "postgres",
  env: [`PGDATA=/var/lib/postgresql/${major < 18 ? "data" : `${major}/docker`}`, "LANG=C.UTF-8"],
});

/** Databases in versions that Debian does not have. They run as the user 999, and cannot start as root. */
const images = {
  "postgres:14": postgres(14),
  "postgres:18": postgres(18),
  "mysql:9": { packages: ["mysql-server=9", "mysql-client=9"], entrypoint: "mariadb", command: "mysqld", env: [] },
  "mongo:8": { packages: ["mongodb=8.0", "mongo-tools=100"], entrypoint: "mongo", command: "mongod", env: [] },
};

/** conda-forge has no mongosh; this is its makers' package. */
const mongosh = "mongosh@2.12.0";

/** Builds images that behave like the official ones from conda-forge's packages, in the local registry. Each is built once. */
export async function ensureCondaImages(names: readonly (keyof typeof images)[], log: (line: string) => void) {
  for (const reference of names) {
    const { packages, entrypoint, command, env } = images[reference];
    const [name = "", tag = ""] = reference.split(":");
    const script = join(import.meta.dirname, entrypoint, "docker-entrypoint.sh");
    const key = JSON.stringify([images[reference], shared, readFileSync(script, "utf8")]);
    const mark = `recipe-${createHash("sha256").update(key).digest("hex").slice(0, 16)}`;
    const repository = new Repository(`127.0.0.1:${registryPort}`, `library/${name}`);
    if ((await repository.find(mark)).state === "found") continue;
    log(`  building ${reference} of conda-forge's packages`);
    await inTemporaryDirectory(join(tmpdir(), "quorum-image-"), async (work) => {
      const image = ensureDir(join(work, "image"));
      const prefix = join(image, "opt", "conda");
      const from = ["--override-channels", "--channel", "conda-forge", "--always-copy"];
      await run("micromamba", ["create", "-qy", "-p", prefix, "--relocate-prefix", "/opt/conda", ...from, ...packages]);
      putFile(image, "/usr/local/bin/docker-entrypoint.sh", script);
      const user = `${name}:x:999:999::/tmp:/bin/bash`;
      writeFileSync(join(ensureDir(join(image, "etc")), "passwd"), `root:x:0:0::/root:/bin/bash\n${user}\n`);
      const settings = join(prefix, "share", "postgresql.conf.sample");
      if (existsSync(settings)) writeFileSync(settings, "listen_addresses = '*'\n", { flag: "a" });
      if (name === "mongo") {
        const shell = ensureDir(join(image, "opt", "mongosh"));
        await run("npm", ["install", "--ignore-scripts", "--omit=optional", "--no-audit", "--prefix", shell, mongosh]);
        putFile(image, "/usr/local/bin/node", process.execPath);
        symlinkSync("/opt/mongosh/node_modules/.bin/mongosh", join(image, "usr", "local", "bin", "mongosh"));
      }
      chmodSync(join(image, "usr", "local", "bin", "docker-entrypoint.sh"), 0o755);
      const layers = [await debianLayer(shared, log), await createLayer(archiveOf(image), join(work, "layer.tar.gz"))];
      const Env = ["PATH=/usr/local/bin:/usr/bin:/bin:/opt/conda/bin", ...env];
      const config = { Entrypoint: ["docker-entrypoint.sh"], Cmd: [command], Env };
      const stop = name === "postgres" && { StopSignal: "SIGINT" };
      await putImage(repository, {
        layers,
        settings: { ...config, ...stop },
        platform: machinePlatform,
        tags: [tag, mark],
      });
    });
  }
}
