import { parseJson } from "../plan/util/index.ts";
import { run } from "../system/run.ts";
import {
  goProgram,
  type ToolchainPart,
  partDirectory,
  type ToolchainPartName,
  parts,
  partVersion,
} from "./toolchain/index.ts";

interface PartAge {
  readonly name: string;
  readonly version: string;
  /** The latest release on the module proxy; for a previous minor version, its latest patch release. */
  readonly newest: string;
  /** Why the version is pinned. */
  readonly held?: string;
}

/** Every component of the toolchain that follows releases, with the latest available version. */
export async function partAges(): Promise<PartAge[]> {
  // The proxy only serves commits for Istio: its release is set in src/local/toolchain/releases.ts.
  const names = (Object.keys(parts) as ToolchainPartName[]).filter((name) => parts[name].module !== "istio.io/istio");
  return Promise.all(
    names.map(async (name) => {
      const args = ["list", "-m", "-versions", "-json", parts[name].module];
      const response = await run(goProgram(), args, { cwd: partDirectory(name) });
      const { Versions: versions = [] } = parseJson(response, "the answer of go list") as { Versions?: string[] };
      const version = partVersion(name);
      const { held }: ToolchainPart = parts[name];
      return {
        name,
        version,
        newest: newestOf(versions, name.endsWith("-previous") ? version : undefined) ?? version,
        ...(held === undefined ? {} : { held }),
      };
    }),
  );
}

/** @param like restricts the result to this version's minor release */
export function newestOf(versions: readonly string[], like?: string): string | undefined {
  const minor = (version: string) => version.split(".").slice(0, 2).join(".");
  const releases = versions.filter(
    (version) => /^v\d+\.\d+\.\d+$/.test(version) && (like === undefined || minor(version) === minor(like)),
  );
  return releases.sort((a, b) => a.localeCompare(b, "en", { numeric: true })).at(-1);
}
