import "./lazy-sdk.ts";
import "./resolve-own.ts";
import { runCommandLine } from "./command-line.ts";
import { commands } from "./command-table.ts";

await runCommandLine(commands);
