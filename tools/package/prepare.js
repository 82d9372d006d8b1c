// Compiles the package for `npm install git+https://…`. npm also runs this after `npm ci` in a checkout, where nothing needs it.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "..", "..");
// Only set while npm packs the package.
if (process.env.npm_package_resolved !== undefined) {
  const pinned = join(root, "node_modules", "node", "bin", "node");
  const node = existsSync(pinned) ? pinned : process.execPath;
  const { status } = spawnSync(node, [join(root, "tools/main.ts"), "build"], { cwd: root, stdio: "inherit" });
  process.exit(status ?? 1);
}
