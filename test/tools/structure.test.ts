import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { structureIn } from "../../tools/check-steps.ts";
import { runProcess } from "../../src/system/process.ts";
import { temporaryFolder } from "../support/programs.ts";

const root = join(import.meta.dirname, "../..");

async function check(cwd: string) {
  const { program, args } = structureIn(cwd);
  const { code, stdout } = await runProcess(program, args, { cwd });
  return { code, errors: [...stdout.matchAll(/error ([\w-]+): (\S+)/g)].map(([, rule, file]) => `${rule} ${file}`) };
}

test("there are no import cycles, and no imports from a higher layer", async () => {
  expect(await check(root)).toEqual({ code: 0, errors: [] });
});

function checkFiles(files: Readonly<Record<string, string>>) {
  const folder = temporaryFolder();
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return check(folder);
}

test("cycles and upward imports are rejected; type imports can go in any direction", async () => {
  const files = {
    "tsconfig.json": "{}",
    "plan/up.ts": 'import { made } from "../components/made.ts";\nexport const up = made;\n',
    "components/made.ts": "export const made = 1;\nexport interface Made {}\n",
    "plan/typed.ts": 'import type { Made } from "../components/made.ts";\nexport const typed: Made = {};\n',
    "stack/one.ts": 'import { other } from "./other.ts";\nexport const one = () => other;\n',
    "stack/other.ts": 'import { one } from "./one.ts";\nexport const other = () => one;\n',
  };
  const { code, errors } = await checkFiles(files);
  expect(code).not.toBe(0);
  expect(errors.sort()).toEqual(["no-circle stack/one.ts", "no-way-up-from-plan plan/up.ts"]);
});

test("directories below plan/ import each other in one direction, types included, and through their index.ts", async () => {
  const { errors } = await checkFiles({
    "tsconfig.json": "{}",
    "plan/hosts/index.ts": 'export { port, type Host } from "./hosts.ts";\n',
    "plan/hosts/hosts.ts":
      'import type { Step } from "../steps/index.ts";\nexport const port = 1;\nexport interface Host { step: Step }\n',
    "plan/steps/index.ts": 'export type { Step } from "./steps.ts";\n',
    "plan/steps/steps.ts":
      'import { port } from "../hosts/index.ts";\nexport const steps = port;\nexport interface Step { host: string }\n',
    "stack/stack.ts": 'import { steps } from "../plan/steps/steps.ts";\nexport const stack = steps;\n',
  });
  expect(errors.sort()).toEqual([
    "no-circle-of-directories plan/hosts",
    "no-circle-of-directories plan/steps",
    "only-by-index stack/stack.ts",
  ]);
});

test("separate directories are imported only through their entry point", async () => {
  const { errors } = await checkFiles({
    "tsconfig.json": "{}",
    "src/engine/direct/index.ts": 'export { up } from "./up.ts";\n',
    "engine/direct/up.ts": "export const up = 1;\n",
    "src/cli/commands/up.ts": 'export { up } from "../direct/index.ts";\n',
    "src/cli/commands/dev.ts": 'export { up } from "../direct/up.ts";\n',
    "tools/bench/run-benchmarks.ts": "export const run = 1;\n",
    "tools/bench/table.ts": "export const table = 1;\n",
    "engine/table.ts":
      'export const load = () => import("../../tools/bench/run-benchmarks.ts");\nexport { table } from "../../tools/bench/table.ts";\n',
  });
  expect(errors.sort()).toEqual([
    "only-by-entry-of-bench engine/table.ts",
    "only-by-entry-of-engine-direct src/cli/commands/dev.ts",
  ]);
});

test("no directory below plan/ or engine/ directly contains more than 25 files", () => {
  const files = globSync("{plan,engine}/**/*.*", { cwd: root });
  const crowded = [...Map.groupBy(files, (file) => dirname(file))].filter(([, own]) => own.length > 25);
  expect(crowded).toEqual([]);
});

test("no two exported types have the same name, unless a release has published both", () => {
  const published = JSON.parse(readFileSync(join(root, "test/compat/modules.json"), "utf8")) as object;
  const releasedNames = Object.values(published).flat();
  const directories = "{bench,components,config,engine,local,machine,oci,plan,policy,stack}";
  const types = globSync(["*.ts", `${directories}/**/*.ts`], {
    cwd: root,
    exclude: ["**/node_modules", "components/programs"],
  }).flatMap((file) =>
    [...readFileSync(join(root, file), "utf8").matchAll(/^export (?:interface|type|class) (\w+)/gm)].map(
      ([, name]) => ({ name, file }),
    ),
  );
  const isPublished = ({ name, file }: (typeof types)[number]) =>
    /^(components|plan)\//.test(file) && releasedNames.filter((released) => released === name).length > 1;
  expect(types.length).toBeGreaterThan(500);
  const shared = [...Map.groupBy(types, ({ name }) => name).values()].filter((same) => same.length > 1);
  expect(shared.filter((same) => !same.every(isPublished))).toEqual([]);
});
