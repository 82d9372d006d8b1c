import { delimiter, join } from "node:path";
import { packageRoot } from "../src/system/paths.ts";
import { ensureParts, type ToolchainPartName } from "../src/local/toolchain/index.ts";
import { runProcess } from "../src/system/process.ts";

/** A check of the checkout. The pull request workflow runs each by name, so the two cannot diverge. */
export interface CheckStep {
  readonly name: string;
  readonly what: string;
  /** Required components; built if missing. */
  readonly parts?: readonly ToolchainPartName[];
  /** The commands to run; all of them run even if some fail. */
  readonly runs: () => readonly CheckRun[];
}

export interface CheckRun {
  readonly program: string;
  readonly args: readonly string[];
  /** Working directory. @default the checkout */
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
}

const node = (...args: string[]): CheckRun => ({ program: process.execPath, args });
const module = (path: string, ...args: string[]) => node(join(packageRoot, "node_modules", path), ...args);
const quorum = (...args: string[]) => node(join(packageRoot, "src/cli/main.ts"), ...args);
const vitest = (...args: string[]) =>
  module("vitest/vitest.mjs", "run", "--project", "unit", "--project", "integration", ...args);
const linters = join(packageRoot, "tools/lint/node_modules");
/** TypeScript 7. The checkout's own is 6, whose API Pulumi and the package's build call. */
const tsc = (cwd: string): CheckRun => ({ ...node(join(linters, "typescript/bin/tsc"), "--noEmit"), cwd });
const oxlint = (...args: string[]): CheckRun => ({
  ...node(join(linters, "oxlint/bin/oxlint"), "--format=unix", ...args),
  // It starts tsgolint for the rules that need types.
  env: { PATH: `${join(linters, ".bin")}${delimiter}${process.env["PATH"] ?? ""}` },
});
const stacks = ["dev", "prod"];
const dashboards = join(packageRoot, "src/dashboards-ui");

/** Directories with a lock file: the program, the sample app, the benchmarks' dependencies, the linters, and the dashboards page. */
export const lockedDirectories = [".", "app", "tools/bench", "tools/lint", "src/dashboards-ui"];

/**
 * Requests the registry's security advisories for a directory's lock file. Exits with 1 if there is one, or if the
 * registry does not respond.
 */
export const auditIn = (cwd: string): CheckRun => ({
  program: "npm",
  args: ["audit", "--package-lock-only", "--audit-level=high"],
  cwd,
});

export const checkSteps: readonly CheckStep[] = [
  {
    name: "format",
    what: "formatting, with Prettier",
    runs: () => [module("prettier/bin/prettier.cjs", "--check", ".")],
  },
  {
    name: "lint",
    what: "lint rules of the source and the tests, with oxlint",
    runs: () => [oxlint("--ignore-pattern=src/dashboards-ui", ".")],
  },
  {
    name: "wording",
    what: "non-standard terms, listed in tools/wording/words.tsv",
    runs: () => [node(join(packageRoot, "tools/wording/check.ts"))],
  },
  {
    name: "types",
    what: "the types of the program and of the sample app",
    runs: () => [packageRoot, join(packageRoot, "app")].map(tsc),
  },
  {
    name: "structure",
    what: "imports between directories, and circular ones, with dependency-cruiser",
    runs: () => [
      module("dependency-cruiser/bin/dependency-cruiser.mjs", "index.ts", "components", "policy", "src", "tools"),
    ],
  },
  {
    name: "pages",
    what: "types and lint rules of the pages, which have separate packages",
    runs: () => [
      { program: "npm", args: ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], cwd: dashboards },
      tsc(dashboards),
      oxlint("src/dashboards-ui"),
    ],
  },
  {
    name: "workflows",
    what: "GitHub workflows, with actionlint",
    parts: ["actionlint"],
    runs: () => [vitest("test/tools/workflows.")],
  },
  {
    name: "secrets",
    what: "secrets in files and in the Git history, with gitleaks",
    parts: ["gitleaks"],
    runs: () => [vitest("test/tools/secret-scan.integration.test.ts")],
  },
  {
    name: "dependencies",
    what: "known vulnerabilities (high and critical) of packages in the lock files, with npm audit",
    runs: () => lockedDirectories.map((directory) => auditIn(join(packageRoot, directory))),
  },
  {
    name: "policy",
    what: "policy rules, on the renders of dev and prod",
    runs: () => stacks.map((stack) => quorum("policy", "--stack", stack)),
  },
  {
    name: "rules",
    what: "tests of the alerts, with promtool",
    parts: ["prometheus"],
    runs: () => [vitest("test/data/rules/")],
  },
  {
    name: "schemas",
    what: "manifests of dev and prod against the schemas of each Kubernetes release, with kubeconform",
    parts: ["kubeconform"],
    runs: () => [vitest("test/program/conformance/")],
  },
  {
    name: "mesh",
    what: "manifests of dev and prod with a mesh, with istioctl and kube-score",
    runs: () => [
      node(
        join(packageRoot, "tools/main.ts"),
        "test",
        "soak",
        "test/soak/analyzers/mesh-analysis.test.ts",
        "test/soak/analyzers/mesh-schemas.test.ts",
        // A run with an option of vitest is not recorded, so the check changes no file.
        "--bail=1",
      ),
    ],
  },
  { name: "unit", what: "unit tests", runs: () => [node(join(packageRoot, "tools/main.ts"), "test", "unit")] },
  {
    name: "integration",
    what: "integration tests; those whose program is missing are skipped",
    runs: () => [node(join(packageRoot, "tools/main.ts"), "test", "integration")],
  },
];

/** Runs one step, with its output on this terminal. @returns the worst exit code */
export async function runStep({ parts = [], runs }: CheckStep): Promise<number> {
  await ensureParts(parts, (line) => console.error(line));
  let worst = 0;
  for (const { program, args, cwd = packageRoot, env = {} } of runs()) {
    const { code } = await runProcess(program, args, { cwd, env, inherit: true });
    worst = Math.max(worst, code);
  }
  return worst;
}
