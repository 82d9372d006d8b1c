import { readFileSync } from "node:fs";
import { join } from "node:path";
import { format } from "prettier";
import { commandsPage } from "./commands.ts";
import { between, configurationPage, sectionTable } from "./configuration.ts";
import { referencePage } from "./component-reference.ts";
import { schemaText, stackSchema } from "./stack-schema.ts";

/** A generated file, which must not be edited by hand. */
export interface GeneratedFile {
  /** Relative to the project's directory. */
  readonly path: string;
  readonly text: string;
}

/**
 * The files that `npm run docs` generates. From the schema: the JSON schema of stack files, docs/reference/configuration.md and a table in the
 * README. From docstrings: docs/reference/components.md. From the command table: docs/reference/commands.md.
 */
export async function generatedFiles(root: string): Promise<GeneratedFile[]> {
  const schema = stackSchema();
  const readme = between(readFileSync(join(root, "README.md"), "utf8"), "configuration", sectionTable(schema));
  return [
    { path: "stack.schema.json", text: schemaText(schema) },
    { path: "docs/reference/configuration.md", text: configurationPage(schema) },
    { path: "docs/reference/commands.md", text: commandsPage() },
    { path: "docs/reference/components.md", text: referencePage(root) },
    { path: "README.md", text: await format(readme, { parser: "markdown", printWidth: 120 }) },
  ];
}
