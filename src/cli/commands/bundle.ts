import { workspace } from "../../engine/stack-file/load-stack.ts";
import { readOptions } from "../options/options.ts";
import { count, list } from "../../plan/util/index.ts";
import { printLine } from "../../system/output.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { requireOutsideRegistry } from "../../plan/images/index.ts";
import { withRenderedConfig } from "../../operations/stack/rendered-config.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum bundle`: a stack, its images included, as one file for an air-gapped cluster. */
export async function bundle(argv: string[]): Promise<number> {
  const options = readOptions("bundle", argv);
  const { out } = options;
  if (out === undefined) throw new Error("bundle needs --out FILE, the output file, such as dev.tar");
  const { createBundle } = await import("../bundle/air-gap-bundle.ts");
  const { writeTar } = await import("../bundle/write-tar.ts");
  const stack = (await withRenderedConfig(createRun(options), "deployment")).stack.onThisMachine();
  const config = stack.config();
  requireOutsideRegistry(config.images, "bundle");
  const { entries, images, secrets } = await createBundle({
    stack: stack.values(),
    config,
    program: programFile(workspace),
    log: () => undefined,
  });
  printLine(`${count(images.length, "image")}:`);
  for (const { named, manifest } of images) printLine(`  ${named.slice(named.indexOf("/") + 1)}@${manifest.digest}`);
  const byTag = Object.entries(config.images.builds).flatMap(([name, { digest }]) =>
    digest === undefined ? name : [],
  );
  if (byTag.length > 0)
    printLine(
      `bundled as last pushed with the tag ${options.stack}, which may differ from your files and from what runs: ${list(byTag)}; choose another with quorum:images.builds.NAME.digest`,
    );
  const size = await writeTar(entries, out);
  printLine(`${out}: ${count(entries.length, "file")}, ${Math.ceil(size / 2 ** 20)} MiB`);
  if (secrets.length > 0) printLine(`to be set before the installation: ${secrets.join(", ")}`);
  printLine(`there: tar -xf ${out} && ./install.sh REGISTRY`);
  return 0;
}
