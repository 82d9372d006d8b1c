import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withLock } from "../../system/lock.ts";
import { cacheDir, ensureDir } from "../../system/paths.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { assertMayCompile } from "./compiling.ts";
import { fetchFromCondaForge } from "./conda-forge.ts";
import { patchedModFile, patchFiles } from "./module-patch.ts";
import { findProgram } from "../packages.ts";
import { isPackaged, type ToolchainPart, partDirectory, type ToolchainPartName, parts, partVersion } from "./parts.ts";
import { runsPackaged } from "./packaged-kubernetes.ts";
import { ReleaseSites } from "./releases.ts";
import { run } from "../../system/run.ts";
import { createOnce, twoAtATime } from "../../system/concurrency.ts";
import { TimeLeft } from "./time-left.ts";
import { isConcise, isTaskRunning, reportTask, verboseOnly } from "../../system/progress.ts";

function linkerFlags(name: ToolchainPartName): string {
  const part: ToolchainPart = parts[name];
  return `-s -w ${part.versionFlags?.(partVersion(name)) ?? ""}`.trim();
}

/** Cache key that changes exactly when the component's binaries would: it covers pins, flags and the machine's architecture. */
export function partKey(name: ToolchainPartName): string {
  const part: ToolchainPart = parts[name];
  const hash = createHash("sha256");
  const sources = isPackaged(name) ? [] : [...(part.sources ?? []), ...patchFiles(part.patches ?? [])];
  for (const file of ["go.mod", "go.sum", ...sources]) hash.update(readFileSync(join(partDirectory(name), file)));
  const edits = (part.patches ?? []).flatMap(({ edits, deletions }) => [edits ?? [], deletions ?? []].flat());
  return hash
    .update(JSON.stringify([linkerFlags(name), part.tags, part.binaries, process.arch, ...edits]))
    .digest("hex")
    .slice(0, 16);
}

export const partDir = (name: ToolchainPartName) => join(cacheDir, "bin", `${name}-${partKey(name)}`);

/** Path of a built binary, which may not exist yet. */
export const binaryPath = (name: ToolchainPartName, binary: string) => join(partDir(name), binary);

/**
 * The linker omits debug information, so the compiler need not generate it: a tenth of its work. Inlining is a third, and is only
 * enabled for code where clusters and benchmarks spend their time. The flags are the same for all components, as they share packages.
 */
const compilerFlags = () => [
  "-gcflags=all=-dwarf=false -l",
  ...[
    "std",
    // These two are busy only in a control plane that is compiled here.
    ...(runsPackaged() ? [] : ["k8s.io/api/...", "k8s.io/apiserver/..."]),
    ..."apimachinery cli-runtime client-go/rest client-go/tools kube-openapi kubectl"
      .split(" ")
      .map((name) => `k8s.io/${name}/...`),
    ..."json kustomize structured-merge-diff yaml".split(" ").map((name) => `sigs.k8s.io/${name}/...`),
    "go.etcd.io/...",
    "go.yaml.in/...",
    "golang.org/x/...",
    "google.golang.org/grpc/...",
    "google.golang.org/protobuf/...",
    "github.com/fxamacker/...",
    "github.com/gogo/...",
    "github.com/json-iterator/...",
    ..."client_golang client_model common procfs prometheus"
      .split(" ")
      .map((name) => `github.com/prometheus/${name}/...`),
    "helm.sh/...",
  ].map((inlined) => `-gcflags=${inlined}=-dwarf=false`),
];

export const goProgram = () => findProgram("go") ?? "go";

type Log = (line: string) => void;

const sites = new ReleaseSites();
const timeLeft = new TimeLeft();

/** Announces all components that will be needed, so that the remaining time can be estimated. */
export function announceParts(names: Iterable<ToolchainPartName>): void {
  timeLeft.expect([...names].filter((name) => !existsSync(partDir(name))));
}

/** Marks a component as not needed, because its published image is available. */
export function partNotNeeded(name: ToolchainPartName): void {
  timeLeft.done(name);
  reportCompiling();
}

/** Adds a component to the cache: its project's release, else conda-forge's package, else a build from its module if that is allowed. */
export async function ensurePart(name: ToolchainPartName, log: Log): Promise<void> {
  ensureDir(join(cacheDir, "bin"));
  await createOnce(partDir(name), () => buildAtomically(name, (work) => createPart(name, work, log)));
}

/** Adds a component to the cache if no compilation is needed. @returns whether the cache has it */
export async function fetchPart(name: ToolchainPartName, log: Log): Promise<boolean> {
  // Without the lock, which a process that compiles the component holds for minutes.
  if (!existsSync(partDir(name)))
    await buildAtomically(name, async (work) => (await fetchInto(name, work, log)) === undefined);
  return existsSync(partDir(name));
}

/** @param create fills a directory, which becomes the component's unless it returns false */
async function buildAtomically(name: ToolchainPartName, create: (work: string) => Promise<boolean>): Promise<void> {
  const bin = ensureDir(join(cacheDir, "bin"));
  await inTemporaryDirectory(join(bin, `.${name}-`), async (work) => {
    if ((await create(work)) && !existsSync(partDir(name))) renameSync(work, partDir(name));
  });
}

/** @returns why the component is unavailable without compiling */
async function fetchInto(name: ToolchainPartName, work: string, log: Log): Promise<string | undefined> {
  const { binaries, packages }: ToolchainPart = parts[name];
  const version = partVersion(name);
  const programs = Object.keys(binaries);
  const unpublished = await sites.fetch(name, version, programs, work);
  const unpackaged =
    unpublished === undefined || packages === undefined
      ? unpublished
      : await fetchFromCondaForge(packages, version.slice(1), programs, work);
  if (unpackaged !== undefined) return packages === undefined ? unpackaged : `${unpublished}; ${unpackaged}`;
  verboseOnly(log)(
    `${name} ${version} downloaded ${unpublished === undefined ? "from its release" : "from conda-forge"}`,
  );
  partNotNeeded(name);
  return undefined;
}

/** If set to 1, a missing binary is an error instead of minutes of building: for tests without a cluster. */
const nothingBuiltVariable = "QUORUM_NOTHING_BUILT";

function refuseUnasked(name: ToolchainPartName): void {
  if (process.env[nothingBuiltVariable] === "1")
    throw new Error(`${name} is missing, and ${nothingBuiltVariable} is set`);
}

async function createPart(name: ToolchainPartName, work: string, log: Log): Promise<boolean> {
  refuseUnasked(name);
  const missing = await fetchInto(name, work, log);
  if (missing === undefined) return true;
  // There are no sources here to compile that release from.
  if (isPackaged(name))
    throw new Error(
      `${name} ${partVersion(name)}, which the local hosts run, is unavailable (${missing}); try again, or delete the hosts with all their volumes (npx quorum local reset) and run: npx quorum start --compile`,
    );
  assertMayCompile(`${name} ${partVersion(name)}`, missing);
  if (findProgram("go") === undefined)
    throw new Error(
      `${name} ${partVersion(name)} can neither be downloaded (${missing}) nor built, as go was not found; install Go 1.27 or newer from go.dev`,
    );
  await buildPart(name, work, log);
  return true;
}

/** conda-forge's package of a program, which may be older than the program's component. */
export interface CondaPackage {
  readonly name: string;
  /** With the leading v. */
  readonly version: string;
}

/** Adds a single binary of a component to the cache: from its project's release, else from conda-forge, else as `ensurePart` does. */
export async function ensureProgram(
  name: ToolchainPartName,
  program: string,
  conda: CondaPackage,
  log: Log,
): Promise<string> {
  const directoryOf = (version: string) => ensureDir(join(cacheDir, "tools", `${name}-${version}`));
  const [released, packaged] = [directoryOf(partVersion(name)), directoryOf(conda.version)];
  const file = process.platform === "win32" ? `${program}.exe` : program;
  const cached = [released, packaged].map((directory) => join(directory, file)).find((path) => existsSync(path));
  if (cached !== undefined) return cached;
  refuseUnasked(name);
  const unpublished = await sites.fetch(name, partVersion(name), [program], released);
  if (unpublished === undefined) return join(released, file);
  const unpackaged = await fetchFromCondaForge([conda.name], conda.version.slice(1), [program], packaged);
  if (unpackaged === undefined) {
    log(`${program} ${conda.version} downloaded from conda-forge`);
    return join(packaged, program);
  }
  assertMayCompile(`${program} ${partVersion(name)}`, `${unpublished}; ${unpackaged}`);
  await ensurePart(name, log);
  return binaryPath(name, program);
}

/**
 * Runs a process with low CPU priority, as the apps may be starting at the same time. If Linux schedules by session
 * first, that needs a separate session.
 */
const lowPriority = [
  "-c",
  'if [ -e /proc/self/autogroup ]; then exec setsid -w /bin/sh -c \'echo 19 >/proc/self/autogroup; exec nice -n 19 "$0" "$@"\' "$0" "$@"; else exec nice -n 19 "$0" "$@"; fi',
];

const lostConnection = /timeout|connection reset|unexpected EOF/i;

/** Retries up to twice after a lost connection: on a busy machine the module proxy may take too long to respond. */
export async function withRetries<Result>(work: () => Promise<Result>): Promise<Result> {
  for (let remaining = 2; ; remaining--) {
    try {
      return await work();
    } catch (error) {
      if (remaining === 0 || !lostConnection.test((error as Error).message)) throw error;
    }
  }
}

const compiling = new Set<ToolchainPartName>();

/** One task for all builds, which ends when no announced one is left. */
function reportCompiling(): void {
  const left = timeLeft.toString();
  const text = [left, [...compiling].join(", ")].filter((part) => part !== "").join("; ");
  if (text === "") reportTask({ name: "programs", state: "done", text: "compiled" });
  else if (compiling.size > 0 || isTaskRunning("programs")) reportTask({ name: "programs", state: "running", text });
}

async function buildPart(name: ToolchainPartName, work: string, report: Log): Promise<void> {
  const log = verboseOnly(report);
  if (isConcise() && !isTaskRunning("programs"))
    report(`compiling programs from their Go modules, once; they are kept in ${cacheDir}`);
  compiling.add(name);
  reportCompiling();
  const part: ToolchainPart = parts[name];
  const started = Date.now();
  log(
    `building ${name} ${partVersion(name)} from its Go module (once; kept in ${cacheDir}) ${timeLeft.toString()}`.trimEnd(),
  );
  const source = join(cacheDir, "source", `${name}-${partKey(name)}`);
  const ticking = setInterval(
    () => log(`  still building ${name}, ${Math.round((Date.now() - started) / 1000)} s`),
    30_000,
  );
  try {
    // Less frequent garbage collection in the Go tools saves a tenth of the compiler's work.
    const environment = { CGO_ENABLED: part.usesCgo ? "1" : "0", GOFLAGS: "-mod=readonly -trimpath", GOGC: "400" };
    const cwd = partDirectory(name);
    const logFile = join(ensureDir(join(cacheDir, "logs")), `${name}.log`);
    writeFileSync(logFile, "");
    const flags = [
      ...compilerFlags(),
      ...(part.unoptimized === undefined ? [] : [`-gcflags=${part.unoptimized}=-dwarf=false -l -N`]),
      ...(part.tags === undefined ? [] : ["-tags", part.tags]),
      ...(part.patches === undefined
        ? []
        : [`-modfile=${await patchedModFile(goProgram(), cwd, part.patches, ensureDir(source))}`]),
    ];
    const go = (command: string, ...args: string[]) =>
      withRetries(() =>
        run("/bin/sh", [...lowPriority, goProgram(), command, ...flags, ...args], { cwd, env: environment, logFile }),
      );
    const binaries = Object.entries(part.binaries);
    const packages = binaries.map(([, path]) => path);
    // Downloads the modules.
    await go("list", ...packages);
    // Compiles without linking, on all cores. Two Go commands at the same time would both compile the packages that they share.
    await withLock(join(cacheDir, "compile.lock"), () => go("list", "-export", ...packages));
    for (const [binary, path] of binaries)
      await go("build", "-ldflags", linkerFlags(name), "-o", join(work, binary), path);
  } finally {
    clearInterval(ticking);
    compiling.delete(name);
    rmSync(source, { recursive: true, force: true });
  }
  const seconds = Math.round((Date.now() - started) / 1000);
  timeLeft.done(name, seconds);
  reportCompiling();
  log(`  ${name} built in ${seconds} s`);
}

/** Components that hosts run outside of images. */
export const hostParts = ["kubernetes", "etcd"] as const satisfies readonly ToolchainPartName[];

export const hasParts = (names: readonly ToolchainPartName[]): boolean =>
  names.every((name) => existsSync(partDir(name)));

/** Builds the components that are missing from the cache. */
export async function ensureParts(names: readonly ToolchainPartName[], log: Log): Promise<void> {
  await twoAtATime(names, (name) => ensurePart(name, log));
}
