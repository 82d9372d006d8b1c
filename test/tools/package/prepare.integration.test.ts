import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";

test("npm builds the package for another project, but not for npx in a checkout", async () => {
  const script = "tools/package/prepare.js";
  const manifest = { name: "sample", version: "1.0.0", type: "module", bin: "command.sh" };
  const { root: checkout } = temporaryWorkspace({
    [script]: readFileSync(join(packageRoot, script), "utf8"),
    "package.json": JSON.stringify({ ...manifest, scripts: { prepare: `node ${script}` } }),
    "command.sh": "#!/bin/sh\necho ran\n",
    "tools/launch.js": 'import { writeFileSync } from "node:fs";\nwriteFileSync("dist", "");\n',
  });
  const env = {
    npm_config_cache: temporaryDirectory(),
    npm_config_offline: "true",
    npm_config_update_notifier: "false",
  };

  expect(await run("npx", ["sample"], { cwd: join(checkout, "tools"), env })).toBe("ran\n");
  expect(existsSync(join(checkout, "dist"))).toBe(false);

  const { root: app } = temporaryWorkspace({ "package.json": "{}" });
  await run("npm", ["install", "--install-links", checkout], { cwd: app, env });
  expect(existsSync(join(app, "node_modules/sample/dist"))).toBe(true);
});
