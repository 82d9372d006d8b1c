import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

/** The global setup that chooses where quorum is installed. Only the first command installs it, as most test files run none. */
export default function reserveInstallation(project: TestProject): () => void {
  const directory = mkdtempSync(join(tmpdir(), "quorum-installed-"));
  const root = join(directory, "quorum");
  Object.assign(project.config.env, { QUORUM_TEST_INSTALLATION: root });
  project.onTestsRerun(() => rmSync(root, { recursive: true, force: true }));
  return () => rmSync(directory, { recursive: true });
}
