import { readdirSync } from "node:fs";
import { join } from "node:path";
import { partDirectory } from "../../../src/local/toolchain/parts.ts";
import { run } from "../../../src/system/run.ts";
import { goProgram } from "../../../src/local/toolchain/programs.ts";

/** The CRD files of cert-manager's release, one per kind. */
export async function certManagerKinds(): Promise<string[]> {
  const args = ["mod", "download", "-json", "github.com/cert-manager/cert-manager"];
  const { Dir } = JSON.parse(await run(goProgram(), args, { cwd: partDirectory("cert-manager") })) as { Dir: string };
  const directory = join(Dir, "deploy", "crds");
  return readdirSync(directory).flatMap((name) => (name.endsWith(".yaml") ? [join(directory, name)] : []));
}
