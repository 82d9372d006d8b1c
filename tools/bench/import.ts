import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../src/system/run.ts";
import type { BenchOptions, MeasuredCommand } from "./measure.ts";
import { compare, install, installed } from "./package.ts";
import type { Row } from "./table.ts";

const compose = `services:
  web: { build: ., ports: ["8080:8080"], volumes: [".:/app"], env_file: .env, healthcheck: { test: "curl -f localhost:8080/up" } }
  worker: { build: ., command: work, volumes: ["./src:/app/src"], env_file: .env, container_name: the-worker }
`;

/** Measures `init` in a repository of 50,000 source files, next to one of 500. */
export async function benchImport({ rounds = 7, log }: BenchOptions): Promise<Row[]> {
  const parent = mkdtempSync(join(tmpdir(), "quorum-bench-"));
  try {
    log("building, packing and installing the package");
    await install(parent);
    log("init with 500 and 50,000 source files");
    const [small, large] = [await initIn(parent, 500), await initIn(parent, 50_000)];
    return await compare("init, 50,000 source files", large, ["500 files", small], rounds);
  } finally {
    rmSync(parent, { recursive: true, force: true });
  }
}

/** Writes an app whose files Git tracks. The command removes its stack file first, and finds no cluster. */
async function initIn(parent: string, files: number): Promise<MeasuredCommand> {
  const cwd = join(parent, `app-${files}`);
  for (let index = 0; index < files; index++) {
    const directory = join(cwd, "src", `part-${Math.floor(index / 100)}`);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, `file-${index}.js`), `export const value = ${index};\n`);
  }
  writeFileSync(join(cwd, "compose.yaml"), compose);
  writeFileSync(join(cwd, "Dockerfile"), "FROM scratch\nWORKDIR /app\nCOPY . .\nUSER 1000\n");
  await run("sh", ["-c", "git init --quiet && git add . && echo MODE=fast >.env && ln -s ../node_modules"], { cwd });
  const { file, args } = installed(parent, "init", "--context=none", "--registry=localhost:5000");
  return { file: "sh", args: ["-c", 'rm -f Pulumi.dev.yaml && exec "$@"', "sh", file, ...args], cwd };
}
