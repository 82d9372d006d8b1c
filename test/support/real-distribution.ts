import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { registryProgram } from "../../src/local/registry-program.ts";
import { clusterRegistryConfig, registryPaths } from "../../src/plan/platform/index.ts";
import { freePort } from "./free-port.ts";
import { temporaryDirectory } from "./temporary-files.ts";

/** A real distribution on loopback with the configuration of a cluster's registry, until the test ends. */
export async function startDistribution() {
  const [directory, port, program] = [temporaryDirectory(), await freePort(), await registryProgram(console.log)];
  const [data, config] = [join(directory, "data"), join(directory, "config.yml")];
  writeFileSync(
    config,
    clusterRegistryConfig().replace(registryPaths.data, data).replace(":5000", `127.0.0.1:${port}`),
  );
  const child = spawn(program, ["serve", config], { stdio: "ignore", env: { OTEL_TRACES_EXPORTER: "none" } });
  onTestFinished(() => void child.kill());
  await vi.waitFor(() => fetch(`http://127.0.0.1:${port}/v2/`), { timeout: 60_000 });
  return { port, program, data, config };
}
