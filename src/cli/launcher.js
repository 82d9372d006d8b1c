// Starts a checkout, with the machine's own Node: installs the dependencies, then continues with the Node that package.json pins.
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = join(dirname(fileURLToPath(import.meta.url)), "../..");
const windows = process.platform === "win32";

function fail(message) {
  console.error(`quorum: ${message}`);
  process.exit(1);
}

/** Installs the dependencies of a directory of the checkout from its lock file, again only when that file changes. */
export function install(directory) {
  const folder = join(root, directory);
  const lockFile = join(folder, "package-lock.json");
  const lock = createHash("sha256").update(readFileSync(lockFile)).digest("hex");
  const stamp = join(folder, "node_modules", ".quorum-lock");
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === lock) return;
  // Skipped if `npm ci` has just been run by hand: npm writes this file last.
  const installed = join(folder, "node_modules", ".package-lock.json");
  if (!existsSync(stamp) && existsSync(installed) && statSync(installed).mtimeMs > statSync(lockFile).mtimeMs)
    return writeFileSync(stamp, lock);
  console.error(`installing the dependencies of ${folder === root ? "quorum" : `${directory}/`} (npm ci)`);
  const npm = spawnSync("npm", ["ci", "--include=dev", "--no-audit", "--no-fund", "--loglevel=error"], {
    cwd: folder,
    stdio: ["ignore", 2, 2],
    shell: windows,
  });
  if (npm.error) fail(`npm could not be started: ${npm.error.message}; install npm beside node`);
  if (npm.status !== 0)
    fail(`npm ci ended with exit code ${npm.status}; its output is above; fix the errors and run the command again`);
  writeFileSync(stamp, lock);
}

/** The directory that the command was run from: npm changes to the checkout before it runs anything. */
function calledFrom() {
  const { INIT_CWD, npm_lifecycle_script } = process.env;
  const byNpm = npm_lifecycle_script?.includes("/launch.js ") && process.cwd() === root;
  return byNpm && INIT_CWD !== undefined ? INIT_CWD : process.cwd();
}

/** Runs `main`, a path in the checkout, with this process's arguments, and exits as it does. */
export function launch(main) {
  install(".");
  const node = join(root, "node_modules", "node", "bin", windows ? "node.exe" : "node");
  if (!existsSync(node))
    fail(
      "node_modules/node/bin has no node, because npm was told to run no install scripts; allow them for the package `node` and run `npm ci`",
    );
  // Node's compile cache is stored and removed with the dependencies; it saves a third of each command's own time.
  const compiled = process.env.NODE_COMPILE_CACHE ?? join(root, "node_modules", ".cache", "compiled");
  const path = `${dirname(node)}${windows ? ";" : ":"}${process.env.PATH ?? ""}`;
  const child = spawn(node, [join(root, main), ...process.argv.slice(2)], {
    cwd: root,
    stdio: "inherit",
    env: { ...process.env, PATH: path, NODE_COMPILE_CACHE: compiled, QUORUM_CALLED_FROM: calledFrom() },
  });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
  child.on("exit", (code, signal) => process.exit(code ?? 128 + (signal === "SIGINT" ? 2 : 15)));
}
