import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { contextHash } from "../../components/image/context-hash.ts";
import { pageSources } from "../plan/monitoring/index.ts";
import { attempt } from "../plan/util/index.ts";
import { inTemporaryDirectory } from "../system/files.ts";
import { withLock } from "../system/lock.ts";
import { cacheDir, ensureDir, packageRoot } from "../system/paths.ts";
import { run } from "../system/run.ts";

/*
 * The image of the dashboards page is made from built files. A release has them; a checkout builds them once.
 */

/** The image's build context, relative to the project: the same wherever quorum is installed. */
export const pageContext = ".quorum/dashboards-page";

/** Whether a build is that of quorum's own page, and not of one that replaces it. */
export function isShippedPage(build: { readonly context: string; readonly dockerfile?: string | undefined }): boolean {
  const { context, dockerfile = `${context}/Dockerfile` } = build;
  return (
    posix.join(context, "Dockerfile") === `${pageSources}/Dockerfile` &&
    posix.normalize(dockerfile) === `${pageSources}/Dockerfile`
  );
}

/** Has the hash of the sources of the built files beside it. */
const stampFile = "sources.txt";

const stampOf = (directory: string) => attempt(() => readFileSync(join(directory, stampFile), "utf8"));

/** Identifies the page of an installed release; undefined for a checkout. */
export const releasedPage = (from: string): string | undefined => stampOf(join(from, pageSources));

/** The directory with the Dockerfile and the built page. @param from the package or the checkout */
export async function builtPage(log: (line: string) => void, from = packageRoot): Promise<string> {
  const sources = join(from, pageSources);
  if (releasedPage(from) !== undefined) return sources;
  const hash = contextHash({ context: sources, dockerfile: join(sources, "Dockerfile"), args: {} });
  const cache = ensureDir(join(cacheDir, "dashboards-page"));
  const built = join(cache, hash);
  await withLock(join(cache, "lock"), async () => {
    if (existsSync(built)) return;
    log(`building the page of dashboards from ${pageSources}, once for this machine`);
    await inTemporaryDirectory(join(cache, "build-"), async (directory) => {
      renameSync(await build(sources, directory, hash), built);
    });
  });
  return built;
}

async function build(sources: string, directory: string, hash: string): Promise<string> {
  const [work, result] = [join(directory, "work"), ensureDir(join(directory, "result"))];
  cpSync(sources, work, { recursive: true, filter: (path) => path !== join(sources, "node_modules") });
  const install = ["ci", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"];
  await (process.platform === "win32"
    ? run("cmd", ["/c", "npm", ...install], { cwd: work })
    : run("npm", install, { cwd: work }));
  const vite = ["node_modules/vite/bin/vite.js", "build", "--outDir", join(result, "page")];
  await run(process.execPath, vite, { cwd: work, env: { NODE_ENV: "production" } });
  // The image's SBOM is made from the lock file.
  for (const file of ["Dockerfile", "package.json", "package-lock.json"])
    cpSync(join(sources, file), join(result, file));
  writeFileSync(join(result, stampFile), hash);
  return result;
}

/** Lets a project's `pageContext` exist without building the page. `preparePage` replaces it, as it has no stamp. */
export function reservePageContext(project: string): void {
  writeFileSync(join(ensureDir(join(project, pageContext), 0o700), "Dockerfile"), "", { flag: "a" });
}

/** Copies the built page into a project's `pageContext`, unless it is there. */
export async function preparePage(project: string, log: (line: string) => void, from = packageRoot): Promise<void> {
  const [built, context] = [await builtPage(log, from), join(project, pageContext)];
  ensureDir(join(context, ".."), 0o700);
  await withLock(`${context}.lock`, () => {
    if (stampOf(context) !== stampOf(built)) {
      rmSync(context, { recursive: true, force: true });
      // The stamp is last, so that an interrupted copy is repeated.
      for (const name of ["page", "Dockerfile", "package.json", "package-lock.json", stampFile])
        cpSync(join(built, name), join(context, name), { recursive: true });
    }
    return Promise.resolve();
  });
}
