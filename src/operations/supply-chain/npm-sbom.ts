import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listOf, mapOf, parseJson, withoutKeys } from "../../plan/util/index.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { runPackageManager } from "../../system/package-manager.ts";
import { lastLines } from "../../system/process.ts";
import { remembered } from "./remembered.ts";

export interface Component {
  readonly type: string;
  readonly name: string;
  readonly version?: string;
  readonly purl?: string;
  readonly "bom-ref"?: string;
  readonly [field: string]: unknown;
}

export interface Sbom {
  readonly bomFormat: "CycloneDX";
  readonly specVersion: string;
  readonly metadata: Readonly<Record<string, unknown>> & { readonly component?: Component };
  readonly components: readonly Component[];
  readonly dependencies?: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
  readonly [field: string]: unknown;
}

/** The production packages of a directory's lock file. The same file gives the same bytes, so it is read once. */
export function npmSbom(context: string): Promise<Sbom> {
  const [manifest = "", lock = ""] = ["package.json", "package-lock.json"].map((file) =>
    readFileSync(join(context, file), "utf8"),
  );
  return remembered("npm-sbom", `${manifest}\0${lock}`, async () => {
    const fields = mapOf(parseJson(manifest, join(context, "package.json")));
    if (fields["version"] !== undefined) return forProduction(await runNpmSbom(context, context));
    // npm refuses an app without a version.
    return inTemporaryDirectory(join(tmpdir(), "quorum-sbom-"), async (copy) => {
      const own = { name: "app", ...fields, version: "0.0.0" };
      const locked = mapOf(parseJson(lock, join(context, "package-lock.json")));
      const packages = { ...mapOf(locked["packages"]), "": own };
      writeFileSync(join(copy, "package.json"), JSON.stringify(own));
      writeFileSync(join(copy, "package-lock.json"), JSON.stringify({ ...locked, packages }));
      return forProduction(await runNpmSbom(copy, context));
    });
  });
}

async function runNpmSbom(cwd: string, context: string): Promise<Sbom> {
  // Not `--omit dev`, which also omits the production packages that a development tool uses.
  const args = ["sbom", "--package-lock-only", "--include=dev", "--sbom-format=cyclonedx", "--sbom-type=application"];
  const { code, stdout, stderr } = await runPackageManager("npm", args, cwd);
  if (code === 0) return parseJson(stdout, "the output of npm sbom") as Sbom;
  throw new Error(`the SBOM of ${context} failed: ${lastLines(stderr, 5).join("\n")}; fix its package-lock.json`);
}

/** Without development packages, and without the fields that differ between two runs. */
function forProduction({ bomFormat, specVersion, metadata, components, dependencies = [] }: Sbom): Sbom {
  const isDevelopment = ({ properties }: Component) =>
    listOf(properties).some((property) => mapOf(property)["name"] === "cdx:npm:package:development");
  const kept = components.filter((component) => !isDevelopment(component));
  const refs = new Set([metadata.component, ...kept].map((component) => component?.["bom-ref"]));
  return {
    bomFormat,
    specVersion,
    version: 1,
    metadata: withoutKeys(metadata, "timestamp"),
    components: kept,
    dependencies: dependencies
      .filter(({ ref }) => refs.has(ref))
      .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((other) => refs.has(other)) })),
  };
}
