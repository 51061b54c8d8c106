/**
 * The rules that every file of this repository keeps, as one pure function from paths and texts to complaints.
 * It reads syntax trees, not text, so that a word in a comment or in a string is never taken for a use.
 */
import { posix } from "node:path";
import type { Identifier, Node, PropertyAssignment, SourceFile } from "typescript";
import { ts } from "./compiler.ts";

/** Path from the top folder, with forward slashes, to the text of the file. */
export type Files = ReadonlyMap<string, string>;

export type Rule = "cycle" | "imports" | "purity" | "core" | "length" | "tests" | "suppression" | "output";

export interface Complaint {
  readonly rule: Rule;
  readonly path: string;
  /** Counts from 1. */
  readonly line: number;
  readonly message: string;
}

/** What each package may import. Everything else is forbidden; `/core` allows that entry alone. */
export const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  ovsdb: [],
  raft: [],
  runner: [],
  dbfile: ["@ovnha/client/core", "@ovnha/client/internal", "@ovnha/raft"],
  ovn: ["@ovnha/client"],
  cluster: ["@ovnha/client", "@ovnha/raft", "@ovnha/runner", "@ovnha/dbfile"],
  simulator: ["@ovnha/raft", "@ovnha/cluster/core"],
  server: [
    "@ovnha/client/core",
    "@ovnha/client/internal",
    "@ovnha/client/transport",
    "@ovnha/raft",
    "@ovnha/dbfile",
    "@ovnha/cluster/core",
  ],
  backup: ["@ovnha/client", "@ovnha/dbfile", "@ovnha/runner", "@ovnha/cluster"],
  operations: [
    ...["@ovnha/client", "@ovnha/dbfile", "@ovnha/runner", "@ovnha/cluster", "@ovnha/backup"],
    ...["@ovnha/simulator/core", "@ovnha/ovn/internal"],
  ],
  cli: ["@ovnha/"],
  testkit: ["@ovnha/"],
};

/** Packages whose folders are layers: each imports only from those before it. */
export const FOLDER_ORDER: Readonly<Record<string, readonly string[]>> = {
  backup: [
    ...["store", "catalogue", "http", "offsite", "identify", "remote", "host", "directories"],
    ...["take", "verify", "archive", "follow", "tool", "rebuild", "rehearse", "checked"],
  ],
  cluster: [
    ...["input", "status", "control", "site", "reach", "observe", "quorum", "history", "identity", "advice"],
    ...["findings", "verdict", "notices", "paste", "metrics", "checked"],
  ],
  cli: [
    ...["terminal", "site", "report", "page", "types", "backup", "file", "change", "cluster", "drill", "keep"],
    ...["protect", "sandbox", "sim", "reference", "deprecated"],
  ],
  operations: [
    "plan",
    "survey",
    "memory",
    "steps",
    "northd",
    "planners",
    "rehearse",
    "execute",
    "convert",
    "examine",
    "keeper",
    "protect",
    "undelete",
    "checked",
  ],
};

/** Files in no folder that every folder of their package may import. */
const BELOW_ALL_FOLDERS = /\/src\/(address|arguments|signatures|error|version|command|counts)\.ts$/;

export const LINES_MAX = 400;

/** Packages that are an edge from end to end: one starts processes, the other reads arguments and prints. */
const ALL_EDGE = new Set(["testkit", "cli"]);
/** Every build replaces this file with a constant, so pure files may import it. The simulator's browser.test.ts checks that. */
const CONSTANT_WHEN_BUILT = "packages/simulator/src/edge/page-script.ts";
/** A package that does not depend on the client bundles the argument checks, through its arguments.ts. */
const ARGUMENT_CHECKS = "packages/ovsdb/src/arguments/index.ts";
/** Warns about wrong calls, also in a browser, which has only the console for that. */
const WARNINGS = "packages/ovsdb/src/arguments/warn.ts";
const TESTKIT = "@ovnha/testkit";
/** Tests of a server need a client and an observer, and tests of the twin and of `ovn` need servers. Undelete is tested on OVN's schema. */
const FOR_TESTS: Readonly<Record<string, readonly string[]>> = {
  server: ["@ovnha/client", "@ovnha/cluster"],
  simulator: ["@ovnha/server"],
  ovn: ["@ovnha/server"],
  operations: ["@ovnha/ovn"],
};

const IMPURE_GLOBALS = new Set(["performance", "process", "Buffer", "setTimeout", "setInterval", "setImmediate"]);
const IMPURE_MEMBERS = new Set([
  ...["Date.now", "Math.random", "crypto.randomUUID", "crypto.randomBytes", "crypto.getRandomValues"],
  ...[...IMPURE_GLOBALS].map((name) => `globalThis.${name}`),
]);
const IMPURE_NAMES = new Set([...IMPURE_MEMBERS].map((member) => member.split(".")[1]));
const TEST_FUNCTIONS = new Set(["it", "test", "describe", "bench", "suite"]);

type Place =
  | { readonly kind: "src" | "test"; readonly package: string }
  | { readonly kind: "examples" | "bench" }
  | { readonly kind: "top" };

interface Import {
  readonly specifier: string;
  readonly line: number;
}

interface Links {
  readonly path: string;
  readonly place: Place;
  readonly imports: readonly Import[];
}

interface Source extends Links {
  readonly text: string;
  /** Ends where no rule can be broken any more. */
  readonly tree: SourceFile;
  /** All nodes of the tree, in the order of the text. */
  readonly nodes: readonly Node[];
}

/** Every broken rule: first those between files, then those of each file. */
export function findComplaints(files: Files): Complaint[] {
  const graph = new Map<string, Links>();
  const complaints: Complaint[] = [];
  for (const [path, text] of files) {
    if (!path.endsWith(".ts")) continue;
    // No syntax tree outlives its turn: the garbage collector would need more time than all rules.
    const source = readSource(path, text);
    graph.set(path, { path, place: source.place, imports: source.imports });
    for (const check of [
      checkImports,
      checkFolders,
      checkPurity,
      checkLength,
      checkTests,
      checkSuppressions,
      checkOutput,
    ])
      complaints.push(...check(source));
  }
  return [...checkCycles(graph), ...[...graph.values()].flatMap((links) => checkCore(links, graph)), ...complaints];
}

/** Every node that breaks a rule has one of these words. Without its words here, the planted violations of a rule fail. */
const SUSPECT =
  /\b(import|require|from\s*["'/]|setTimeout|setInterval|console|stdout|stderr)|\.\s*(only|assert)\b|\b(only|retry)\s*[:/]|@ts-/g;
const SUSPECT_IF_PURE = new RegExp(`${SUSPECT.source}|\\b(Date|${[...IMPURE_NAMES].join("|")})\\b`, "g");

/** The text up to the first statement at the top level that follows all suspect words. In most files, that is the imports. */
function suspectPart(text: string, words: RegExp): string {
  const last = [...text.matchAll(words)].at(-1)?.index;
  if (last === undefined) return "";
  const length = text.slice(last).search(/;\n\n\S/);
  return length === -1 ? text : text.slice(0, last + length + 1);
}

function readSource(path: string, text: string): Source {
  const place = placeOf(path);
  const part = suspectPart(text, isPure({ path, place }) ? SUSPECT_IF_PURE : SUSPECT);
  const options = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  const tree = ts.createSourceFile(path, part, options);
  const nodes: Node[] = [];
  // One walk for all rules. It also sets the parents, for which the parser would make a slower one.
  let parent: Node = tree;
  const collect = (node: Node): void => {
    const above = parent;
    (node as { parent: Node }).parent = above;
    nodes.push(node);
    parent = node;
    ts.forEachChild(node, collect);
    parent = above;
  };
  ts.forEachChild(tree, collect);
  return { path, text, place, tree, nodes, imports: findImports(tree, nodes) };
}

function placeOf(path: string): Place {
  const [top, name, folder] = path.split("/");
  if (top === "examples" || top === "bench") return { kind: top };
  if (top !== "packages" || name === undefined) return { kind: "top" };
  return folder === "src" || folder === "test" ? { kind: folder, package: name } : { kind: "top" };
}

function lineOf(tree: SourceFile, position: number): number {
  return tree.getLineAndCharacterOfPosition(position).line + 1;
}

function visit(node: Node, look: (node: Node) => void): void {
  look(node);
  ts.forEachChild(node, (child) => visit(child, look));
}

/** Import and export declarations, `import()`, `require()` and `import("…").Type`. */
function findImports(tree: SourceFile, nodes: readonly Node[]): Import[] {
  const found: Import[] = [];
  for (const node of nodes) {
    const target = importTarget(node);
    if (target !== undefined && ts.isStringLiteralLike(target)) {
      found.push({ specifier: target.text, line: lineOf(tree, target.getStart(tree)) });
    }
  }
  return found;
}

function importTarget(node: Node): Node | undefined {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) return node.moduleSpecifier;
  if (ts.isExternalModuleReference(node)) return node.expression;
  if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) return node.argument.literal;
  if (!ts.isCallExpression(node)) return undefined;
  const { expression } = node;
  const loads =
    expression.kind === ts.SyntaxKind.ImportKeyword || (ts.isIdentifier(expression) && expression.text === "require");
  return loads ? node.arguments[0] : undefined;
}

/** The file that a relative import names, from the top folder. */
function resolve(path: string, specifier: string): string {
  return posix.normalize(posix.join(posix.dirname(path), specifier));
}

function isInside(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

function allows(entry: string, specifier: string): boolean {
  if (entry.endsWith("/")) return specifier.startsWith(entry);
  return specifier === entry || (entry.split("/").length === 2 && specifier.startsWith(`${entry}/`));
}

/** Where a relative import has to end, as far as there is a bound. */
function homeOf(place: Place): string | undefined {
  if (place.kind === "src") return `packages/${place.package}/src`;
  if (place.kind === "test") return `packages/${place.package}`;
  return place.kind === "top" ? undefined : place.kind;
}

function checkFolders({ path, place, imports }: Source): Complaint[] {
  const order = place.kind === "src" ? FOLDER_ORDER[place.package] : undefined;
  const folderOf = (file: string): string | undefined => /^packages\/[^/]+\/src\/([^/]+)\//.exec(file)?.[1];
  const own = folderOf(path);
  // The entries are in no folder, and may export from all.
  if (order === undefined || own === undefined) return [];
  const layers = `the folders are ${order.join(", ")}`;
  if (!order.includes(own)) return [{ rule: "imports", path, line: 1, message: `${own} is not a layer; ${layers}` }];
  return imports.flatMap(({ specifier, line }): Complaint[] => {
    const file = specifier.startsWith(".") ? resolve(path, specifier) : path;
    // The earlier commands translate their arguments, and then run the whole program.
    const isOldCommand = own === "deprecated" && file.endsWith("/src/program.ts");
    const target = BELOW_ALL_FOLDERS.test(file) || isOldCommand ? own : folderOf(file);
    if (target !== undefined && order.indexOf(target) <= order.indexOf(own)) return [];
    const message = `${own} imports ${specifier}, but may import only from folders before it; ${layers}`;
    return [{ rule: "imports", path, line, message }];
  });
}

function checkImports({ path, place, imports }: Source): Complaint[] {
  const complaints: Complaint[] = [];
  const complain = (line: number, message: string): unknown =>
    complaints.push({ rule: "imports", path, line, message });
  const home = homeOf(place);
  for (const { specifier, line } of imports) {
    if (specifier.startsWith(".")) {
      const target = resolve(path, specifier);
      if (target === ARGUMENT_CHECKS && path === `${home}/arguments.ts`) continue;
      if (home !== undefined && !isInside(target, home)) complain(line, `${specifier} leaves ${home}`);
      continue;
    }
    if (specifier.startsWith("/") || specifier.startsWith("file:"))
      complain(line, `${specifier} names a place on one machine`);
    if (!specifier.startsWith("@ovnha/")) continue;
    if (place.kind !== "src" && place.kind !== "test") continue;
    const table = MAY_IMPORT[place.package];
    const own = `@ovnha/${place.package}`;
    const forTests = place.kind === "test" ? [TESTKIT, own, ...(FOR_TESTS[place.package] ?? [])] : [];
    if (table === undefined) complain(line, `${place.package} is missing from the import table`);
    else if (![...table, ...forTests].some((entry) => allows(entry, specifier))) {
      complain(line, `${place.package} ${place.kind} may not import ${specifier}`);
    }
  }
  return complaints;
}

/** Files that import each other, also through others, and also only for types. One complaint per cycle. */
function checkCycles(sources: ReadonlyMap<string, Links>): Complaint[] {
  const complaints: Complaint[] = [];
  const state = new Map<string, "open" | "done">();
  const walk = (source: Links, way: readonly string[]): void => {
    state.set(source.path, "open");
    for (const { specifier, line } of source.imports) {
      const next = specifier.startsWith(".") ? sources.get(resolve(source.path, specifier)) : undefined;
      if (next === undefined || next === source) continue;
      const seen = state.get(next.path);
      if (seen === undefined) walk(next, [...way, next.path]);
      if (seen !== "open") continue;
      const cycle = [...way.slice(way.indexOf(next.path)), next.path].map((path) => path.replace(/^.*\/src\//, ""));
      complaints.push({ rule: "cycle", path: source.path, line, message: cycle.join(" → ") });
    }
    state.set(source.path, "done");
  };
  for (const source of sources.values())
    if (source.place.kind === "src" && !state.has(source.path)) walk(source, [source.path]);
  return complaints;
}

/** A file that may name neither time nor chance nor the outside world. */
function isPure({ path, place }: Pick<Source, "path" | "place">): boolean {
  return place.kind === "src" && !ALL_EDGE.has(place.package) && !isEdge(path) && path !== WARNINGS;
}

function isEdge(path: string): boolean {
  return /\/src\/(.*\/)?edge(\/|$)/.test(path);
}

function checkPurity(source: Source): Complaint[] {
  if (!isPure(source)) return [];
  const { path, tree, nodes, imports } = source;
  const complaints: Complaint[] = [];
  const complain = (line: number, what: string): unknown =>
    complaints.push({ rule: "purity", path, line, message: `${what} belongs in a folder named edge` });
  const isIndex =
    /^packages\/[^/]+\/src\/(checked\/\w+|deprecated|index|internal|kubernetes|paste|site|stream|transport|twin|watch)\.ts$/.test(
      path,
    );
  for (const { specifier, line } of imports) {
    if (isNodeModule(specifier)) complain(line, specifier);
    const target = specifier.startsWith(".") ? resolve(path, specifier) : "";
    if (!isIndex && isEdge(target) && target !== CONSTANT_WHEN_BUILT)
      complain(line, `a file that imports ${specifier}`);
  }
  for (const node of nodes) {
    const what = impureUse(node);
    if (what !== undefined) complain(lineOf(tree, node.getStart(tree)), what);
  }
  return complaints;
}

const NODE_MODULES = new Set(
  "assert buffer child_process cluster crypto dgram dns events fs http http2 https net os path perf_hooks process stream timers tls tty url util v8 vm worker_threads zlib".split(
    " ",
  ),
);

function isNodeModule(specifier: string): boolean {
  return specifier.startsWith("node:") || NODE_MODULES.has(specifier.split("/")[0] ?? "");
}

function impureUse(node: Node): string | undefined {
  if (ts.isNewExpression(node) && node.expression.getText() === "Date" && (node.arguments?.length ?? 0) === 0)
    return "new Date()";
  if (ts.isCallExpression(node) && ts.isIdentifier(node.expression) && node.expression.text === "Date") return "Date()";
  if (ts.isPropertyAccessExpression(node) || ts.isQualifiedName(node)) {
    // getText() is slow on long expressions, so the name of the member is compared first.
    if (!IMPURE_NAMES.has((ts.isQualifiedName(node) ? node.right : node.name).text)) return undefined;
    const text = node.getText().replace(/\s|\?(?=\.)|globalThis\.(?=.*\.)/g, "");
    return IMPURE_MEMBERS.has(text) ? text : undefined;
  }
  if (ts.isElementAccessExpression(node) && ts.isStringLiteralLike(node.argumentExpression)) {
    const text = `${node.expression.getText()}.${node.argumentExpression.text}`;
    return IMPURE_MEMBERS.has(text) ? text : undefined;
  }
  return ts.isIdentifier(node) && IMPURE_GLOBALS.has(node.text) && isReference(node) ? node.text : undefined;
}

/** Whether an identifier stands for a value or a type in scope, and is not the name of a member or a declaration. */
function isReference(node: Identifier): boolean {
  const { parent } = node;
  if (ts.isPropertyAccessExpression(parent)) return parent.expression === node;
  if (ts.isQualifiedName(parent)) return parent.left === node;
  if (ts.isShorthandPropertyAssignment(parent)) return true;
  if (ts.isBindingElement(parent)) return parent.initializer === node;
  if (ts.isImportSpecifier(parent) || ts.isExportSpecifier(parent)) return false;
  return (parent as { readonly name?: Node }).name !== node;
}

/** `core.ts` and all it reaches: no `node:`, no edge. */
function checkCore(source: Links, sources: ReadonlyMap<string, Links>): Complaint[] {
  if (!/^packages\/[^/]+\/src\/core\.ts$/.test(source.path)) return [];
  const complaints: Complaint[] = [];
  const seen = new Set([source.path]);
  const queue: { readonly at: Links; readonly way: string }[] = [{ at: source, way: "core.ts" }];
  for (const { at, way } of queue) {
    for (const { specifier, line } of at.imports) {
      const complain = (message: string): unknown => complaints.push({ rule: "core", path: at.path, line, message });
      if (isNodeModule(specifier)) complain(`the core reaches ${specifier}: ${way}`);
      if (!specifier.startsWith(".")) continue;
      const path = resolve(at.path, specifier);
      if (path === CONSTANT_WHEN_BUILT) continue;
      if (isEdge(path)) complain(`the core reaches the edge: ${way} → ${path}`);
      const next = sources.get(path);
      if (next === undefined || seen.has(path)) continue;
      seen.add(path);
      queue.push({ at: next, way: `${way} → ${path.split("/src/")[1] ?? path}` });
    }
  }
  return complaints;
}

function checkLength({ path, text, place }: Source): Complaint[] {
  const lines = text.split("\n").length - (text.endsWith("\n") ? 1 : 0);
  if (place.kind === "top" || lines <= LINES_MAX || text.startsWith("// Generated by ")) return [];
  return [{ rule: "length", path, line: LINES_MAX + 1, message: `${lines} lines; at most ${LINES_MAX}` }];
}

function isTest({ path, place }: Source): boolean {
  return place.kind === "test" || path.startsWith("examples/test/") || path.endsWith(".test.ts");
}

function checkTests(source: Source): Complaint[] {
  const { path, tree, nodes, imports } = source;
  const complaints: Complaint[] = [];
  const complain = (line: number, message: string): unknown => complaints.push({ rule: "tests", path, line, message });
  const isConfig = /(^|\/)vitest\.config\.ts$/.test(path);
  if (!isTest(source) && !isConfig) return [];
  for (const { specifier, line } of imports) {
    if (/^(node:)?timers\/promises$/.test(specifier)) complain(line, "a test waits for an event, not for time");
  }
  for (const node of nodes) {
    const line = (): number => lineOf(tree, node.getStart(tree));
    if (isOnly(node)) complain(line(), "only() leaves the other tests out");
    if (isRetry(node, isConfig)) complain(line(), "a test that needs a second try hides a fault");
    if (isSleep(node)) complain(line(), "a test waits for an event, not for time");
    if (isUnawaitedProperty(node)) complain(line(), "without await, the test ends before its property is checked");
  }
  return complaints;
}

/** The leftmost name of `test.concurrent.each(…)`. */
function rootName(node: Node): string {
  if (ts.isPropertyAccessExpression(node) || ts.isCallExpression(node)) return rootName(node.expression);
  return ts.isTaggedTemplateExpression(node) ? rootName(node.tag) : node.getText();
}

function isOnly(node: Node): boolean {
  if (ts.isPropertyAssignment(node) && node.name.getText() === "only") return isTestOption(node);
  return ts.isPropertyAccessExpression(node) && node.name.text === "only" && TEST_FUNCTIONS.has(rootName(node));
}

/** `fc.assert(…)` as a statement of its own. It returns a promise, even if the property is synchronous. */
function isUnawaitedProperty(node: Node): boolean {
  if (!ts.isExpressionStatement(node) || !ts.isCallExpression(node.expression)) return false;
  const callee = node.expression.expression;
  return ts.isPropertyAccessExpression(callee) && callee.name.text === "assert" && rootName(callee) === "fc";
}

function isRetry(node: Node, isConfig: boolean): boolean {
  if (!ts.isPropertyAssignment(node) || node.name.getText() !== "retry") return false;
  return isConfig || isTestOption(node);
}

/** Whether a property belongs to the options given to `test` or `describe` themselves. */
function isTestOption(node: PropertyAssignment): boolean {
  const call = node.parent.parent;
  return ts.isCallExpression(call) && TEST_FUNCTIONS.has(rootName(call.expression));
}

/** `new Promise((resolve) => setTimeout(resolve, …))`, however the call of `resolve` is wrapped. */
function isSleep(node: Node): boolean {
  if (!ts.isNewExpression(node) || node.expression.getText() !== "Promise") return false;
  const executor = node.arguments?.[0];
  if (executor === undefined || !(ts.isArrowFunction(executor) || ts.isFunctionExpression(executor))) return false;
  const done = executor.parameters[0]?.name.getText();
  let sleeps = false;
  visit(executor.body, (inner) => {
    if (!ts.isCallExpression(inner) || !/^(globalThis\.)?set(Timeout|Interval)$/.test(inner.expression.getText()))
      return;
    const then = inner.arguments[0];
    if (then !== undefined && (then.getText() === done || callsOnly(then, done))) sleeps = true;
  });
  return sleeps;
}

/** Whether a function does nothing but call `name`. */
function callsOnly(node: Node, name: string | undefined): boolean {
  if (!ts.isArrowFunction(node) && !ts.isFunctionExpression(node)) return false;
  const [only, ...more] = ts.isBlock(node.body) ? node.body.statements : [node.body];
  const call = only !== undefined && ts.isExpressionStatement(only) ? only.expression : only;
  return more.length === 0 && call !== undefined && ts.isCallExpression(call) && call.expression.getText() === name;
}

function checkSuppressions({ path, tree, text }: Source): Complaint[] {
  if (!/@ts-(ignore|nocheck)\b/.test(text)) return [];
  const complaints: Complaint[] = [];
  // Comments are between the tokens; the text of a token, such as a string, is not searched.
  const look = (node: Node): void => {
    if (node.kind >= ts.SyntaxKind.FirstJSDocNode && node.kind <= ts.SyntaxKind.LastJSDocNode) return;
    const children = node.getChildren(tree);
    for (const child of children) look(child);
    if (children.length > 0) return;
    const trivia = text.slice(node.pos, node.getStart(tree));
    for (const { index, 0: found } of trivia.matchAll(/@ts-(ignore|nocheck)\b/g)) {
      const message = `${found} hides every error; @ts-expect-error with a reason hides one`;
      complaints.push({ rule: "suppression", path, line: lineOf(tree, node.pos + index), message });
    }
  };
  look(tree);
  return complaints;
}

/** Packages print through `writer` of the command line, which makes control characters visible. */
function checkOutput({ path, place, tree, nodes }: Source): Complaint[] {
  if (place.kind !== "src" || place.package === "testkit" || path.startsWith("packages/cli/src/terminal/")) return [];
  if (path === WARNINGS) return [];
  const complaints: Complaint[] = [];
  for (const node of nodes) {
    if (!ts.isPropertyAccessExpression(node)) continue;
    const { expression, name } = node;
    const target = ts.isPropertyAccessExpression(expression) ? expression.name : expression;
    if (!ts.isIdentifier(target)) continue;
    const writes = name.text === "write" && (target.text === "stdout" || target.text === "stderr");
    if (!writes && target.text !== "console") continue;
    const message = `${target.text}.${name.text} prints control characters; print with writer() of packages/cli/src/terminal`;
    complaints.push({ rule: "output", path, line: lineOf(tree, node.getStart(tree)), message });
  }
  return complaints;
}
