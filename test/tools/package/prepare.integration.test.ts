import { cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { inTemporaryDirectory } from "../../../src/system/files.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";

test("npm builds the package for another project, but not for npx in a checkout", () =>
  inTemporaryDirectory(join(tmpdir(), "prepare-"), async (directory) => {
    const [checkout, app] = [join(directory, "checkout"), join(directory, "app")];
    const script = "tools/package/prepare.js";
    cpSync(join(packageRoot, script), join(checkout, script));
    const manifest = { name: "sample", version: "1.0.0", type: "module", bin: "command.sh" };
    writeFileSync(
      join(checkout, "package.json"),
      JSON.stringify({ ...manifest, scripts: { prepare: `node ${script}` } }),
    );
    writeFileSync(join(checkout, "command.sh"), "#!/bin/sh\necho ran\n", { mode: 0o755 });
    writeFileSync(
      join(checkout, "tools/launch.js"),
      'import { writeFileSync } from "node:fs";\nwriteFileSync("dist", "");\n',
    );
    const env = {
      npm_config_cache: join(directory, "cache"),
      npm_config_offline: "true",
      npm_config_update_notifier: "false",
    };

    expect(await run("npx", ["sample"], { cwd: join(checkout, "tools"), env })).toBe("ran\n");
    expect(existsSync(join(checkout, "dist"))).toBe(false);

    mkdirSync(app);
    writeFileSync(join(app, "package.json"), "{}");
    await run("npm", ["install", "--install-links", checkout], { cwd: app, env });
    expect(existsSync(join(app, "node_modules/sample/dist"))).toBe(true);
  }));
