import { install, launch } from "../src/cli/launcher.js";

const [command, ...words] = process.argv.slice(2);
const asksForHelp = words.some((word) => ["--help", "-h"].includes(word));
if (["test", "lint", "check"].includes(command) && !asksForHelp) install("app");
if (["lint", "check"].includes(command) && !asksForHelp) install("tools/lint");
launch("tools/main.ts");
