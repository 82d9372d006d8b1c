// Gives a real process the compiled modules: a script of a test, or a command that quorum itself starts, such as the supervisor.
import "../../../src/cli/lazy-sdk.ts";
import { createModules, installedRoot } from "./modules.ts";

globalThis.requireQuorum = createModules(installedRoot, globalThis);
