import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A command as a document shows it. */
export interface ShownCommand {
  readonly file: string;
  readonly line: string;
}

const fence = /^```(sh|console|bash)[^\n]*\n([^]*?)^```/gm;

/** Commands in a page's code fences; a line that ends with a pipe or a backslash continues on the next. */
export function commandsOf(file: string, text: string): ShownCommand[] {
  return [...text.matchAll(fence)].flatMap(([, , body = ""]) =>
    body
      .replaceAll(/([|\\])\n\s*/g, (_, mark: string) => (mark === "|" ? "| " : ""))
      .split("\n")
      .map((line) => line.replace(/\s+#\s.*$/, "").trim())
      .filter((line) => line !== "" && !line.startsWith("#"))
      .map((line) => ({ file, line })),
  );
}

/** The commands of the READMEs and docs/. Runbooks have their own test, which runs each of their commands. */
export function shownCommands(root: string): ShownCommand[] {
  const files = [
    "README.md",
    "app/README.md",
    ...globSync("docs/**/*.md", { cwd: root, exclude: ["docs/runbooks"] }).sort(),
  ];
  return files.flatMap((file) => commandsOf(file, readFileSync(join(root, file), "utf8")));
}

/**
 * Commands that query the cluster of stack dev: an end-to-end test runs each verbatim. Port 9377 belongs to stack mesh, and 8080 to the
 * tutorial's app, whose commands test/soak/install/tutorial.test.ts runs. A download from GitHub is no query.
 */
export const askingCluster =
  /^(curl(?!.*(:9377|:8080|https:\/\/github\.com\/))|KUBECONFIG=\S+ kubectl|kubectl exec -n monitoring alertmanager-0) /;
