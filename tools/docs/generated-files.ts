import { commandsPage } from "./commands.ts";
import { configurationPage } from "./configuration.ts";
import { referencePage } from "./component-reference.ts";
import { schemaText, stackSchema } from "./stack-schema.ts";

/** A generated file, which must not be edited by hand. */
export interface GeneratedFile {
  /** Relative to the project's directory. */
  readonly path: string;
  readonly text: string;
}

/**
 * The files that `npm run docs` generates. From the schema: the JSON schema of stack files and docs/reference/configuration.md.
 * From docstrings: docs/reference/components.md. From the command table: docs/reference/commands.md.
 */
export function generatedFiles(root: string): GeneratedFile[] {
  const schema = stackSchema();
  return [
    { path: "stack.schema.json", text: schemaText(schema) },
    { path: "docs/reference/configuration.md", text: configurationPage(schema) },
    { path: "docs/reference/commands.md", text: commandsPage() },
    { path: "docs/reference/components.md", text: referencePage(root) },
  ];
}
