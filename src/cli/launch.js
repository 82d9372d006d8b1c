#!/usr/bin/env node
// The command `quorum`. It runs on the machine's own Node, so it uses no recent syntax.
import { existsSync } from "node:fs";
import Module from "node:module";

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`quorum: node is ${process.versions.node}, but 26 or newer is needed; install it from nodejs.org`);
  process.exit(1);
}

const exists = (path) => existsSync(new URL(path, import.meta.url));
if (exists("main.ts")) (await import("./launcher.js")).launch("src/cli/main.ts");
else {
  Module.enableCompileCache();
  // A package that npm has built from a branch has the compiled files in dist/.
  await import(exists("main.js") ? "./main.js" : "../../dist/src/cli/main.js");
}
