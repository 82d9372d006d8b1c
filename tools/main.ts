import "../src/cli/lazy-sdk.ts";
import { runCommandLine } from "../src/cli/command-line.ts";
import { allCommands } from "./command-table.ts";

await runCommandLine(allCommands);
