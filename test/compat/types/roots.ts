/** Finds the types that users depend on: the exports of every entry, and what every command prints with `--json`. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type * as TS from "typescript";
import { ts } from "../../repository/compiler.ts";
import { type Graph, graphOf } from "./graph.ts";

type Root = readonly [name: string, types: readonly TS.Type[]];

const TOP = join(import.meta.dirname, "../../..");
const PACKAGES = join(TOP, "packages");
const COMMANDS = join(PACKAGES, "cli/src/commands.ts");
const PROGRAM = join(PACKAGES, "cli/src/program.ts");
const PRINTERS = new Set(["printJson", "printJsonLine"]);

export function compilerOptions(): TS.CompilerOptions {
  const { config } = ts.readConfigFile(join(TOP, "tsconfig.base.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, TOP);
  return { ...options, noErrorTruncation: true, typeRoots: [join(TOP, "node_modules/@types")] };
}

/** The types of this checkout. */
export function readTypes(): Graph {
  const entries = publicEntries();
  const options = compilerOptions();
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  const program = ts.createProgram([...entries.values(), COMMANDS, PROGRAM], options, host);
  const exported = [...entries].flatMap(([entry, path]) => exportsOf(program, entry, path));
  const outputs = [...commandFiles(program.getSourceFile(COMMANDS)!)].map(
    ([command, path]): Root => [`ovnha ${command} --json`, outputsOf(program, path, "define")],
  );
  const errors: Root = ["ovnha --json", outputsOf(program, PROGRAM, "runOvnha")];
  return graphOf(program, new Map([...exported, ...outputs, errors].filter(([, types]) => types.length > 0)));
}

/** The source of each entry that is published, by the name that a program imports. */
function publicEntries(): Map<string, string> {
  const entries = new Map<string, string>();
  for (const folder of readdirSync(PACKAGES)) {
    const path = join(PACKAGES, folder, "package.json");
    if (!existsSync(path)) continue;
    const { exports = {}, private: isPrivate } = JSON.parse(readFileSync(path, "utf8"));
    if (isPrivate === true) continue;
    for (const entry of Object.keys(exports)) {
      const source = exports[entry]?.["ovnha-source"];
      // The scope is left out, because a release may rename it.
      if (source !== undefined && entry !== "./internal")
        entries.set(folder + entry.slice(1), join(PACKAGES, folder, source));
    }
  }
  return entries;
}

/** A class is both a value and a type. */
export function exportsOf(program: TS.Program, entry: string, path: string): Root[] {
  const checker = program.getTypeChecker();
  return exportedSymbols(program, path).flatMap((exported) => {
    const symbol = resolved(checker, exported);
    const roots: Root[] = [];
    if (symbol.flags & ts.SymbolFlags.Type)
      roots.push([`${entry}: type ${exported.name}`, [checker.getDeclaredTypeOfSymbol(symbol)]]);
    if (symbol.flags & ts.SymbolFlags.Value && !exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration)) {
      // The value of a constant such as VERSION is free to change.
      const type = checker.getTypeOfSymbol(symbol);
      roots.push([`${entry}: ${exported.name}`, [type.isLiteral() ? checker.getBaseTypeOfLiteralType(type) : type]]);
    }
    return roots;
  });
}

function exportedSymbols(program: TS.Program, path: string): TS.Symbol[] {
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(path)!);
  return module === undefined ? [] : checker.getExportsOfModule(module);
}

function resolved(checker: TS.TypeChecker, symbol: TS.Symbol): TS.Symbol {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

/** Reads the table of commands: the file that each of them loads. */
function commandFiles(table: TS.SourceFile): Map<string, string> {
  const lists = new Map<string, readonly TS.Expression[]>();
  for (const statement of table.statements.filter(ts.isVariableStatement))
    for (const { name, initializer } of statement.declarationList.declarations)
      if (initializer && ts.isArrayLiteralExpression(initializer)) lists.set(name.getText(table), initializer.elements);
  const filesOf = (list: string, group: string): [string, string][] =>
    (lists.get(list) ?? []).flatMap((entry): [string, string][] => {
      const text = entry.getText(table);
      const name = group + /name: "(.+?)"/.exec(text)?.[1];
      const file = /import\("(.+?)"\)/.exec(text)?.[1];
      if (file !== undefined) return [[name, join(table.fileName, "..", file)]];
      return filesOf(/commands: (\w+)/.exec(text)?.[1] ?? "", `${name} `);
    });
  return new Map(filesOf("COMMANDS", ""));
}

/** The types of all that is printed as JSON by an exported function, or by the code of the command line that it uses. */
export function outputsOf(program: TS.Program, path: string, name: string): TS.Type[] {
  const checker = program.getTypeChecker();
  const home = path.slice(0, path.lastIndexOf("/src/") + 1);
  const reached = new Set<TS.Node>();
  const reach = (symbol: TS.Symbol | undefined): void => {
    const declaration = symbol && resolved(checker, symbol).valueDeclaration;
    const file = declaration?.getSourceFile().fileName ?? "";
    // The table of commands leads to all of them, and each has a root of its own.
    if (declaration === undefined || !file.startsWith(home) || file === COMMANDS) return;
    const statement = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
    if (statement.parent !== undefined && ts.isSourceFile(statement.parent)) reached.add(declaration);
  };
  const outputs = new Set<TS.Type>();
  const visit = (node: TS.Node): void => {
    if (ts.isCallExpression(node) && ts.isIdentifier(node.expression) && PRINTERS.has(node.expression.text))
      outputs.add(checker.getTypeAtLocation(node.arguments[1]!));
    if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      const module = checker.getSymbolAtLocation(node.arguments[0]!);
      for (const symbol of module === undefined ? [] : checker.getExportsOfModule(module)) reach(symbol);
    }
    // To resolve the name of a member would need the types of all expressions, which takes long.
    if (ts.isPropertyAccessExpression(node)) visit(node.expression);
    else if (ts.isPropertyAssignment(node)) visit(node.initializer);
    else if (ts.isIdentifier(node)) reach(checker.resolveName(node.text, node, ts.SymbolFlags.Value, true));
    else if (!ts.isTypeNode(node)) ts.forEachChild(node, visit);
  };
  reach(exportedSymbols(program, path).find((symbol) => symbol.name === name));
  for (const declaration of reached) visit(declaration);
  return [...outputs];
}
