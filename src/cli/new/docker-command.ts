import { parseJson } from "../../plan/util/index.ts";
import { runProcess } from "../../system/process.ts";
import type { ConfiguredImage, ImageConfig } from "../../oci/image-config.ts";

const limitMilliseconds = 5000;

/** The output of Docker on this machine; undefined without Docker, or if the command fails. */
async function docker(args: readonly string[]): Promise<string | undefined> {
  const signal = AbortSignal.timeout(limitMilliseconds);
  const result = await runProcess("docker", args, { signal }).catch(() => undefined);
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
