import { existsSync, lstatSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ConfiguredImage, ImageConfig } from "../../oci/image-config.ts";
import { parseJson } from "../../plan/util/index.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { runProcess } from "../../system/process.ts";
import { imageFacts, type ImageFacts } from "./image-facts.ts";

const limitMilliseconds = 5000;
const containerMilliseconds = 600_000;

/** The output of Docker on this machine; undefined without Docker, or if the command fails. */
async function docker(
  args: readonly string[],
  limit: number | "none" = limitMilliseconds,
  cwd = process.cwd(),
): Promise<string | undefined> {
  const signal = limit === "none" ? undefined : AbortSignal.timeout(limit);
  const result = await runProcess("docker", args, { signal, cwd }).catch(() => undefined);
  return result?.code === 0 ? result.stdout : undefined;
}

/** Names of Docker's volumes; undefined without Docker. */
export async function dockerVolumes(): Promise<ReadonlySet<string> | undefined> {
  const names = await docker(["volume", "ls", "--format", "{{.Name}}"]);
  return names === undefined ? undefined : new Set(names.split("\n").filter((name) => name !== ""));
}

/** The configuration of an image that Docker has. */
export async function dockerImage(image: string): Promise<ConfiguredImage | undefined> {
  const config = await docker(["image", "inspect", "--format", "{{json .Config}}", image]);
  if (config === undefined) return undefined;
  return { config: parseJson(config, image) as ImageConfig, history: [], layers: [], platforms: [] };
}

/** Builds an image, and reads its configuration and its users; undefined if that fails. */
export async function dockerBuild(args: readonly string[], directory: string): Promise<ImageFacts | undefined> {
  // A first build downloads its base image and its dependencies.
  const id = (await docker(["build", "--quiet", ...args], "none", directory))?.trim();
  const image = id === undefined ? undefined : await dockerImage(id);
  // It is never started.
  const container = image && (await docker(["create", "--entrypoint=none", id ?? ""], containerMilliseconds))?.trim();
  if (image === undefined || container === undefined) return undefined;
  return inTemporaryDirectory(join(tmpdir(), "quorum-users-"), async (work) => {
    const read = async (name: string) => {
      const file = join(work, name);
      await docker(["cp", `${container}:/etc/${name}`, file], containerMilliseconds);
      return existsSync(file) && lstatSync(file).isFile() ? readFileSync(file, "utf8") : undefined;
    };
    return imageFacts(image, { passwd: await read("passwd"), group: await read("group") });
  }).finally(() => docker(["rm", "--volumes", container], containerMilliseconds));
}
