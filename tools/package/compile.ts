import { globSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import ts from "typescript";

/** Sources whose declarations are published, with all that these import. */
const declared = ["components/index.ts", "components/compat/released-modules.ts", "src/program/deploy.ts"];

/**
 * Compiles quorum's sources to `out`, as Node does not strip types below `node_modules`. `npm run check` checks the types.
 *
 * @returns the program of the published declarations
 * @throws if a published type cannot be declared
 */
export function compile(root: string, out: string): ts.Program {
  const { config } = ts.readConfigFile(join(root, "tsconfig.json"), (file) => ts.sys.readFile(file)) as {
    config: object;
  };
  const options: ts.CompilerOptions = {
    ...ts.parseJsonConfigFileContent({ ...config, files: declared, include: [] }, ts.sys, root).options,
    ...{ noEmit: false, noCheck: true, rootDir: root, outDir: out, rewriteRelativeImportExtensions: true },
  };
  const write = (file: string, text: string) => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  };
  for (const file of globSync("{components,policy,src}/**/*.ts", { cwd: root, exclude: ["src/dashboards-ui/**"] })) {
    const compilerOptions = {
      ...options,
      module: ts.ModuleKind.ESNext,
      moduleResolution: ts.ModuleResolutionKind.Bundler,
    };
    const { outputText } = ts.transpileModule(ts.sys.readFile(join(root, file)) ?? "", { compilerOptions });
    // The compiler misses the dynamic imports of a declaration that follows `using`.
    write(join(out, file.replace(/\.ts$/, ".js")), outputText.replaceAll(/(import\("\.[^"]*)\.ts"/g, '$1.js"'));
  }

  const files = new Set(declared.map((file) => join(root, file)));
  const program = ts.createProgram([...files], { ...options, declaration: true, emitDeclarationOnly: true });
  // A set's iteration includes what is added during it.
  for (const file of files) {
    const { diagnostics } = program.emit(program.getSourceFile(file), (target, text) => {
      for (const { fileName } of ts.preProcessFile(text).importedFiles)
        if (/^\..*\.ts$/.test(fileName)) files.add(resolve(dirname(file), fileName));
      // The compiler does not rewrite import extensions in declarations.
      write(target, text.replaceAll(/((?:from|import|import\()\s*"\.[^"]*)\.ts"/g, '$1.js"'));
    });
    const [problem] = diagnostics.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, " "));
    if (problem !== undefined)
      throw new Error(`${relative(root, file)} has a type that cannot be published: ${problem}`);
  }
  return program;
}
