/** What the packages export: each name with one meaning, and every function with a doc comment. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { CompilerHost, Declaration } from "typescript";
import { expect, test } from "vitest";
import { ts } from "./compiler.ts";

/** Names that may be exported by several packages: each has one meaning, or is part of every state machine. */
const SHARED = new Set(["VERSION", "Json", "Uuid", "ZERO_UUID", "step", "deadlineMs", "Input", "Effect"]);

/** The files that export functions with argument checks. The wrapped function has the doc comment. */
const CHECKED = "/src/checked/";

const folder = join(import.meta.dirname, "../../packages");
/** The command line exports nothing, and the testkit is private. */
const packages = readdirSync(folder)
  .filter((name) => existsSync(join(folder, name, "src/index.ts")) && name !== "testkit")
  .sort();

interface Entry {
  readonly name: string;
  readonly package: string;
  readonly path: string;
}

/** Every entry of every package that others may import: `ovsdb`, `ovsdb/core`, …. */
const entries: readonly Entry[] = packages.flatMap((name) => {
  const manifest = JSON.parse(readFileSync(join(folder, name, "package.json"), "utf8")) as {
    exports: Record<string, { "ovnha-source"?: string }>;
  };
  return Object.entries(manifest.exports).flatMap(([entry, { "ovnha-source": source }]) =>
    source === undefined ? [] : [{ name: name + entry.slice(1), package: name, path: join(folder, name, source) }],
  );
});

// Names and comments need neither the library's types nor those of other packages.
const options = {
  noLib: true,
  types: [],
  allowImportingTsExtensions: true,
  noEmit: true,
  module: ts.ModuleKind.ESNext,
  customConditions: ["ovnha-source"],
};
const host: CompilerHost = {
  ...ts.createCompilerHost(options),
  jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  // Nor do they need the files that are only imported, unless `export { name };` passes one of their names on.
  resolveModuleNameLiterals: (literals, path, _project, _options, { statements }) => {
    const passesOn = statements.some((each) => ts.isExportDeclaration(each) && each.moduleSpecifier === undefined);
    return literals.map(({ parent, text }) =>
      passesOn || path.includes(CHECKED) || ts.isExportDeclaration(parent)
        ? ts.resolveModuleName(text, path, options, host)
        : { resolvedModule: undefined },
    );
  },
};
const program = ts.createProgram({ rootNames: entries.map(({ path }) => path), options, host });
const checker = program.getTypeChecker();

interface Exported {
  readonly name: string;
  readonly declarations: readonly Declaration[];
}

function exportsOf({ path }: Entry): Exported[] {
  const source = program.getSourceFile(path);
  const module = source === undefined ? undefined : checker.getSymbolAtLocation(source);
  if (module === undefined) return [];
  // The names of earlier releases are kept for old programs, and are no part of what a newcomer has to learn.
  const isCurrent = ({ declarations = [] }: { declarations?: Declaration[] }): boolean =>
    !declarations.some((each) => /\/deprecated(-core)?\.ts$/.test(each.getSourceFile().fileName));
  return checker
    .getExportsOfModule(module)
    .filter(isCurrent)
    .map((symbol) => {
      const target = (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
      const isWrapper = target.valueDeclaration?.getSourceFile().fileName.includes(CHECKED);
      const { declarations = [] } = isWrapper ? checker.getTypeOfSymbol(target).symbol : target;
      return { name: symbol.name, declarations };
    });
}

const exported = new Map(entries.map((entry) => [entry, exportsOf(entry)]));

function placeOf(declaration: Declaration): string {
  const source = declaration.getSourceFile();
  return `${relative(folder, source.fileName)}:${source.getLineAndCharacterOfPosition(declaration.getStart()).line + 1}`;
}

test("no name has two meanings in two packages", () => {
  const homes = new Map<string, Map<string, string>>();
  for (const [entry, names] of exported)
    for (const { name, declarations } of names) {
      const [first] = declarations;
      if (first === undefined) continue;
      const places = homes.get(name) ?? new Map<string, string>();
      homes.set(name, places.set(entry.package, placeOf(first)));
    }
  const twice = [...homes].filter(([name, places]) => !SHARED.has(name) && new Set(places.values()).size > 1);
  expect(twice.map(([name, places]) => `${name}: ${[...places.values()].join(", ")}`).join("\n")).toBe("");
});

test.each(packages)("every function that %s exports has a doc comment", (name) => {
  const names = [...exported].flatMap(([entry, found]) => (entry.package === name ? found : []));
  const bare = names.flatMap((each) => {
    const functions = each.declarations.filter(isFunction);
    const [first] = functions;
    return first === undefined || functions.some(hasComment) ? [] : [`${each.name} ${placeOf(first)}`];
  });
  expect([...new Set(bare)].join("\n")).toBe("");
});

test("deprecation notes name only import paths that the README's install provides", () => {
  const offered = entries.map(({ name }) => `@ovnha/${name.replace(/^(?!ovsdb\b)/, "ovsdb/")}`);
  const named = packages
    .map((name) => join(folder, name, "src"))
    .flatMap((src) => readdirSync(src, { recursive: true, encoding: "utf8" }).map((file) => join(src, file)))
    .filter((path) => path.endsWith(".ts"))
    .flatMap((path) => readFileSync(path, "utf8").match(/@deprecated.*?\*\//gs) ?? [])
    .flatMap((note) => note.match(/@ovnha\/[\w/-]+/g) ?? []);
  expect(named).toContain("@ovnha/ovsdb/simulator/core");
  expect([...new Set(named)].filter((path) => !offered.includes(path))).toEqual([]);
});

function isFunction(declaration: Declaration): boolean {
  if (ts.isFunctionDeclaration(declaration)) return true;
  const value = ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  return value !== undefined && (ts.isArrowFunction(value) || ts.isFunctionExpression(value));
}

function hasComment(declaration: Declaration): boolean {
  const statement = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  const { text } = declaration.getSourceFile();
  return ts.getLeadingCommentRanges(text, statement.pos)?.some(({ pos }) => text.startsWith("/**", pos)) === true;
}
