import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { withAllMonitoring } from "./monitoring-settings.ts";
import { packageRoot } from "../../src/system/paths.ts";

export type Sections = Record<string, Record<string, unknown>>;

/** A placeholder for a secret, as in a render. */
const unset = "unset:secret";

const files = {
  dev: "Pulumi.dev.yaml",
  // Pulumi.prod.yaml has charts, and unit tests have no helm.
  prod: "test/fixtures/prod-with-addons.yaml",
  rented: "Pulumi.prod.yaml",
  mesh: "Pulumi.mesh.yaml",
  everything: "test/fixtures/everything.yaml",
};

/**
 * The sections of a stack's file, without the `quorum:` prefix and with placeholders for its secrets; `everything` has
 * every component.
 */
export function stackSections(stack: keyof typeof files): Sections {
  const file = join(packageRoot, files[stack]);
  const { config } = parse(readFileSync(file, "utf8")) as { config: Record<string, Record<string, unknown>> };
  const rendered = JSON.stringify(config).replaceAll(/\{"secure":"[^"]*"\}/g, JSON.stringify(unset));
  const entries = Object.entries(JSON.parse(rendered) as Sections);
  const sections = Object.fromEntries(entries.map(([key, value]) => [key.replace(/^quorum:/, ""), value]));
  if (stack !== "everything") return sections;
  return { ...sections, monitoring: withAllMonitoring(sections["monitoring"] as Record<string, object>) };
}

/** The same with what a user would set: secrets, an SSH key, and the digest of a pushed image. */
export function runnableSections(stack: keyof typeof files): Sections {
  const { controlPlane, ...rest } = stackSections(stack);
  const text = JSON.stringify(rest)
    .replaceAll("0".repeat(64), "c".repeat(64))
    .replaceAll(unset, "https://secret.example.com");
  return {
    ...(JSON.parse(text) as Sections),
    controlPlane: { ...controlPlane, ssh: { user: "root", privateKey: "PRIVATE KEY" } },
  };
}
