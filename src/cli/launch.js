import { launch } from "./launcher.js";

launch("src/cli/main.ts");
