import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import ts from "typescript";
import { checkedFile } from "./checked-components.ts";

const table = "components/compat/released-modules.ts";

/** A name that a published module exports. */
interface ReleasedExport {
  /** The module's import path, below the package's name. */
  readonly path: string;
  readonly name: string;
  /** The compiled file that declares it today, from the package's root. */
  readonly file: string;
  readonly declaredName: string;
  readonly isType: boolean;
}

function releasedExports(root: string): ReleasedExport[] {
  const source = ts.createSourceFile(table, readFileSync(join(root, table), "utf8"), ts.ScriptTarget.Latest);
  let paths: readonly string[] = [];
  return source.statements.filter(ts.isExportDeclaration).flatMap((statement) => {
    const comment = ts.getLeadingCommentRanges(source.text, statement.pos)?.at(-1);
    if (comment !== undefined) paths = source.text.slice(comment.pos, comment.end).split(" ").slice(1);
    const from = (statement.moduleSpecifier as ts.StringLiteral).text;
    const file = posix.join(posix.dirname(table), from).replace(/\.ts$/, ".js");
    return (statement.exportClause as ts.NamedExports).elements.flatMap(({ name, propertyName = name, isTypeOnly }) =>
      paths.map((path) => ({
        path,
        name: name.text.replace(/\$\d+$/, ""),
        file,
        declaredName: propertyName.text,
        isType: statement.isTypeOnly || isTypeOnly,
      })),
    );
  });
}

/**
 * Writes `exports/`, the only directory of the package that programs can import: the entries `index` and `stack`, and each module that a release
 * has published. A module imports only the files that declare its names, so that pure functions do not load Pulumi.
 *
 * @param checked the components that are exported from `checkedFile`
 */
export function writeReleasedModules(root: string, out: string, checked: readonly string[]): void {
  const modules = Map.groupBy(releasedExports(root), ({ path }) => path);
  for (const [path, names] of new Map([["index", []], ...modules])) {
    const target = posix.join("exports", path);
    const from = (file: string) => `from "${posix.relative(posix.dirname(target), file)}";\n`;
    const start = path === "index" ? `export * ${from("components/index.js")}` : "";
    const code = names
      .filter(({ isType }) => !isType)
      .map(
        ({ name, declaredName, file }) =>
          `export { ${declaredName} as ${name} } ${from(checked.includes(declaredName) ? checkedFile : file)}`,
      );
    if (path === "index") code.push(`export { ${checked.join(", ")} } ${from(checkedFile)}`);
    const note = path === "index" ? "" : "/** @deprecated Only the package's main entry is its API. */ ";
    const declarations = names.map(
      ({ name, declaredName, file }) => `export { ${note}${declaredName} as ${name} } ${from(file)}`,
    );
    mkdirSync(join(out, dirname(target)), { recursive: true });
    writeFileSync(join(out, `${target}.js`), start + code.join(""));
    writeFileSync(join(out, `${target}.d.ts`), start + declarations.join(""));
  }
  const deploy = 'export { deploy } from "../src/program/deploy.js";\n';
  writeFileSync(join(out, "exports/stack.js"), deploy);
  const types =
    'export type { DeployOptions, ProgramConfig, ProgramValues, StackOutputs, StackTarget } from "../src/program/deploy-types.js";\n';
  writeFileSync(join(out, "exports/stack.d.ts"), deploy + types);
  // The table has been compiled only to check it.
  for (const ending of [".js", ".d.ts"]) rmSync(join(out, table.replace(/\.ts$/, ending)));
}
