import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { isServed } from "../local/charts.ts";
import { toolPath } from "../local/tools.ts";
import { attempt } from "../plan/util/index.ts";
import { inTemporaryDirectory, writeAtomically } from "../system/files.ts";
import { cacheDir, ensureDir, packageRoot, projectRoot } from "../system/paths.ts";
import { lastLines, runProcess } from "../system/process.ts";

/** A chart as arguments of helm. */
interface ChartLocation {
  readonly chart: string;
  readonly repository?: string;
  readonly version?: string;
}

/** The project's committed copies of its pinned charts. */
const savedCharts = "quorum-charts";

/** quorum's own repository has no copies of others' charts, so a checkout keeps them in the cache. */
const isCheckout = projectRoot === packageRoot;
const directory = join(isCheckout ? cacheDir : projectRoot, savedCharts);

const timeoutSeconds = 120;

/**
 * The project's copy of a pinned chart, which is downloaded at its first use. A chart without a version, or one that cannot be saved, stays
 * where it is.
 *
 * @param ofModule finds the same chart in a Go module, for machines that have Go and reach only package registries
 * @throws if there is no copy yet, and the download fails
 */
export async function savedChart(
  { chart, repository, version }: { chart: string; repository?: string | undefined; version?: string | undefined },
  ofModule?: () => Promise<string>,
): Promise<ChartLocation> {
  const remote = { chart, ...(repository !== undefined && { repository }) };
  if (version === undefined) return remote;
  const name = archiveName({ ...remote, version });
  const file = join(directory, name);
  if (existsSync(file)) return { chart: file };

  const usesModule = ofModule !== undefined && repository !== undefined && !(await isServed(repository));
  // Without Go, helm tries the site for longer, and reports why that fails.
  const source = usesModule ? await ofModule().catch(() => undefined) : undefined;
  if (source !== undefined && isCheckout) return { chart: source };
  const title = `chart ${posix.basename(chart)} ${version}${source === undefined ? "" : " of its Go module"}`;
  const pull = ["pull", chart, "--version", version, ...(repository === undefined ? [] : ["--repo", repository])];
  return inTemporaryDirectory(join(tmpdir(), "quorum-chart-"), async (work) => {
    const args = [...(source === undefined ? pull : ["package", source]), "--destination", work];
    const helm = await toolPath("helm");
    const { code, stderr } = await runProcess(helm, args, { signal: AbortSignal.timeout(timeoutSeconds * 1000) });
    if (code !== 0) {
      const reason = lastLines(stderr, 1)[0]?.replace(/^Error: /, "") ?? `no answer within ${timeoutSeconds} s`;
      const copy = isCheckout ? "" : `, or save a copy of the chart as ${savedCharts}/${name}`;
      throw new Error(`${title} cannot be downloaded (${reason}); try again once its site serves it${copy}`);
    }
    attempt(() => save(join(work, readdirSync(work)[0] ?? name), file));
    if (!existsSync(file)) {
      console.error(`warning: ${title} cannot be saved in ${directory}, so each deployment downloads it`);
      return source === undefined ? { ...remote, version } : { chart: source };
    }
    if (!isCheckout)
      console.error(
        `saved ${title} in ${savedCharts}/; commit that directory, so that no deployment or rollback needs the chart's site`,
      );
    return { chart: file };
  });
}

/** The hash tells repositories apart. It leaves out the credentials of a URL, which can change. */
function archiveName({ chart, repository = "", version = "" }: ChartLocation): string {
  const origin = `${repository.replace(/\/+$/, "")}/${chart}`.replace(/\/\/[^/]*@/, "//");
  const hash = createHash("sha256").update(origin).digest("hex").slice(0, 8);
  return `${posix.basename(chart)}-${version}-${hash}.tgz`.replaceAll(/[^\w.+-]/g, "_");
}

function save(archive: string, file: string): void {
  const content = readFileSync(archive);
  // Many Node projects ignore all such archives.
  const ignoreFile = join(ensureDir(directory), ".gitignore");
  if (!existsSync(ignoreFile)) writeFileSync(ignoreFile, "!*.tgz\n");
  writeAtomically(file, content);
}
