import { globSync } from "glob";
import { commandsPage } from "./commands.ts";
import { configurationPages, pagesDirectory } from "./configuration.ts";
import { referencePage } from "./component-reference.ts";
import { readApi } from "./component-types.ts";
import { schemaText, stackSchema } from "./stack-schema.ts";

/** A generated file, which must not be edited by hand. */
export interface GeneratedFile {
  /** Relative to the project's directory. */
  readonly path: string;
  readonly text: string;
}

/**
 * The files that `npm run docs` generates. From the schema: the JSON schema of stack files and their reference.
 * From docstrings: docs/reference/components.md. From the command table: docs/reference/commands.md.
 */
export function generatedFiles(root: string): GeneratedFile[] {
  const schema = stackSchema();
  return [
    { path: "stack.schema.json", text: schemaText(schema) },
    ...Object.entries(configurationPages(schema)).map(([path, text]) => ({ path, text })),
    { path: "docs/reference/commands.md", text: commandsPage() },
    { path: "docs/reference/components.md", text: referencePage(readApi(root)) },
  ];
}

/** Pages that are no longer generated, such as that of a renamed section. */
export function obsoleteFiles(root: string, files: readonly GeneratedFile[]): string[] {
  const found = globSync(`${pagesDirectory}/*.md`, { cwd: root, posix: true });
  return found.filter((page) => !files.some(({ path }) => path === page)).sort();
}
