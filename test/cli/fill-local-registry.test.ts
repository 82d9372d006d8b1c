import { afterAll, expect, it, vi } from "vitest";
import type { Run } from "../../src/operations/stack/run.ts";
import { fillLocalRegistry } from "../../src/operations/deploy/open-stack.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { writeUnavailable } from "../../src/local/unavailable-images.ts";
import { ensureImages } from "../../src/local/local-images.ts";
import { NotCompiledError } from "../../src/local/toolchain/index.ts";
import { stackSections } from "../support/stack-sections.ts";

// A worker keeps the modules of its other test files, which must neither lack these mocks here nor get them later.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock("../../src/local/local-images.ts");
vi.mock("../../src/local/unavailable-images.ts");
vi.mock(import("../../src/local/cluster-project.ts"), async (original) => ({
  ...(await original()),
  registryRuns: () => true,
}));

it("up skips an exporter that would have to be compiled, and names the command that does so", async () => {
  vi.mocked(ensureImages).mockImplementation((names) =>
    names.includes("blackbox-exporter")
      ? Promise.reject(new NotCompiledError("no release"))
      : Promise.resolve(["loki"]),
  );
  const log = vi.fn();
  const stack = { name: "dev", config: () => parseConfig(stackSections("dev")) };
  await fillLocalRegistry({ options: {}, stack, log } as unknown as Run);
  expect(writeUnavailable).toHaveBeenCalledWith(expect.anything(), "dev", ["loki", "blackbox-exporter"]);
  expect(log).toHaveBeenCalledWith(
    expect.stringMatching(/^blackbox-exporter is skipped.*npx quorum start --stack dev$/),
  );
});
