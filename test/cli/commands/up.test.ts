import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { packageRoot } from "../../../src/system/paths.ts";
import { runProcess } from "../../../src/system/process.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** A module that logs each read of a file by the process. */
const readLogger = (file: string, log: string) => `
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
const { readFileSync } = fs;
fs.readFileSync = (path, ...rest) => {
  if (path === ${JSON.stringify(file)}) fs.appendFileSync(${JSON.stringify(log)}, "read\\n");
  return readFileSync(path, ...rest);
};
syncBuiltinESMExports();
`;

test.each(["direct", "cli"])("up with --engine %s reads the stack file once", async (engine) => {
  const directory = temporaryDirectory();
  const at = (name: string) => join(directory, name);
  const config = {
    "quorum:owner": "shop-1a2b3c",
    "quorum:controlPlane": { mode: "existing", context: "default", kubeconfig: at("kubeconfig") },
    "quorum:platform": "shared",
    "quorum:images": { registry: "localhost:5001" },
    "quorum:services": {},
    "quorum:monitoring": { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  };
  writeFileSync(at("stack.yaml"), stringify({ config }));
  writeFileSync(at("cluster.shop.yaml"), "format: 1\n");
  writeFileSync(at("logger.mjs"), readLogger(at("stack.yaml"), at("reads")));
  fakeProgram(
    "pulumi",
    `case "$1 $2" in "stack export") echo '{"deployment": {}}';; "stack output" | "config --json") echo '{}';; esac`,
  );
  await fakeKubectl();
  const logger = ["--import", pathToFileURL(at("logger.mjs")).href];
  const command = ["up", "--engine", engine, "--stack", "shop", "--config-file", at("stack.yaml")];
  const { code, stdout, stderr } = await runProcess(
    process.execPath,
    [...logger, join(packageRoot, "src/cli/main.ts"), ...command],
    {
      env: { XDG_CACHE_HOME: directory, PULUMI_BACKEND_URL: "s3://state" },
    },
  );
  expect(code, `${stdout}${stderr}`).toBe(0);
  expect(readFileSync(at("reads"), "utf8")).toBe("read\n");
});
