import type { ManifestSources } from "../../plan/calls/index.ts";
import type { Config } from "../../config/parse.ts";

/** The configuration with the objects of its manifests and charts, as they were written. The program reports errors in these files. */
export async function withObjects(config: Config): Promise<Config & { readonly additions: ManifestSources }> {
  if (Object.keys({ ...config.charts, ...config.manifests }).length === 0) return { ...config, additions: {} };
  const { readManifestSources } = await import("../../program/read-manifests.ts");
  return { ...config, additions: (await readManifestSources(config)).additions };
}
