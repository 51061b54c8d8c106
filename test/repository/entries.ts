/** The entry points of the package that users install, and what each exports, according to the compiler. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { CompilerHost, Declaration, Symbol as CompilerSymbol } from "typescript";
import { ts } from "./compiler.ts";

export type Exported = {
  /** What a program imports, such as `@ovnha/ovsdb/cluster`. */
  readonly entry: string;
  readonly name: string;
  readonly isValue: boolean;
  readonly isType: boolean;
  readonly declarations: readonly Declaration[];
};

const TOP = join(import.meta.dirname, "../..");

// Names and comments need neither the standard library nor the types of other packages.
const OPTIONS = { noLib: true, types: [], allowImportingTsExtensions: true, module: ts.ModuleKind.ESNext };

/** Returns the exports of every entry in the top package.json. */
export function readExports(): Exported[] {
  const manifest = JSON.parse(readFileSync(join(TOP, "package.json"), "utf8"));
  const entries = Object.entries<{ "ovnha-source"?: string }>(manifest.exports).flatMap(
    ([subpath, { "ovnha-source": source }]) =>
      source === undefined ? [] : [{ entry: manifest.name + subpath.slice(1), path: join(TOP, source) }],
  );
  const program = ts.createProgram({ rootNames: entries.map(({ path }) => path), options: OPTIONS, host: newHost() });
  const checker = program.getTypeChecker();
  return entries.flatMap(({ entry, path }) =>
    checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(path)!)!).map((symbol) => {
      const { flags, declarations = [] } = checker.getAliasedSymbol(symbol);
      const isValue = (flags & ts.SymbolFlags.Value) !== 0 && !isTypeOnly(symbol);
      return { entry, name: symbol.name, isValue, isType: (flags & ts.SymbolFlags.Type) !== 0, declarations };
    }),
  );
}

function isTypeOnly({ declarations = [] }: CompilerSymbol): boolean {
  return declarations.some(ts.isTypeOnlyImportOrExportDeclaration);
}

/** Leaves out the files that are only imported, because no exported name comes from them. */
function newHost(): CompilerHost {
  const host: CompilerHost = {
    ...ts.createCompilerHost(OPTIONS),
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
    resolveModuleNameLiterals: (literals, path) =>
      literals.map(({ parent, text }) =>
        ts.isExportDeclaration(parent)
          ? ts.resolveModuleName(text, path, OPTIONS, host)
          : { resolvedModule: undefined },
      ),
  };
  return host;
}
