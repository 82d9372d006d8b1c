// Builds the package for `npm install git+https://…#main`. npm also runs this after `npm ci` in a checkout, where nothing needs it.
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const { npm_package_resolved: source, npm_command: command, npm_config_local_prefix: project } = process.env;
// The first `npx quorum` in a checkout also has a source: it links the checkout into npm's cache.
if (source !== undefined && !(command === "exec" && project === process.cwd())) {
  // Standard output belongs to npm.
  const { status } = spawnSync(process.execPath, [join(import.meta.dirname, "../launch.js"), "build"], {
    stdio: ["ignore", 2, 2],
  });
  process.exit(status ?? 1);
}
