// Writes the type declarations of the libraries. The native compiler needs seconds for them, and tsup would need minutes.
//
// dist/types has one copy of each declaration, in the format of CommonJS. ES modules can import that too, but before
// TypeScript 5.8 the reverse is an error. Each entry point has two short files, for import and for require, that re-export it.
//
// A library that is built on ours infers types that no entry point exports, such as that of a nested field. Its compiler can
// write such a type only if some module of ours exports it. So each entry point loads `inferred/ENTRY`, which exports all of them.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { basename, dirname, join, relative, sep } from "node:path";
import { bin, entries, root, run, write } from "./setup.mjs";

const dist = join(root, "dist");
const scratch = join(root, "node_modules", ".cache", "declarations");
/** A module's name in an import, an export or an import type. The first two alternatives skip comments, which have examples. */
const SPECIFIER = /\/\*.*?\*\/|\/\/[^\n]*|(?<=\b(?:from |import |import\()["'])([^"'\s]+)(?=["'])/gs;
const TYPE_DECLARATION = /^export (?:type|interface|declare (?:abstract )?class) (\w+)/gm;
/** The compiler can replace a type alias by its definition, but it needs a name for these. */
const UNEXPORTED_NOMINAL = /^(?=interface |declare (?:abstract )?class )/gm;

const isDependency = (module) => relative(root, module).split(sep).includes("node_modules");
const withoutEnding = (module) => module.replace(/\.c?[jt]s$/, "");

/** Returns the declarations of a module: those that the compiler has written for a source, or those beside a dependency's code. */
function readDeclarations(module) {
  const stem = withoutEnding(isDependency(module) ? module : join(scratch, relative(root, module)));
  return readFileSync(existsSync(`${stem}.d.cts`) ? `${stem}.d.cts` : `${stem}.d.ts`, "utf8");
}

/** Returns the place of a module's declarations, without an ending, such as `dist/types/ovsdb/index` or `dist/types/zod/index`. */
function placeOf(module) {
  const path = relative(root, module).replaceAll(sep, "/");
  return join(dist, "types", withoutEnding(path.replace(/^.*node_modules\/|^packages\/|(?<=\/)src\//g, "")));
}

/** Returns the specifier by which a file in `directory` imports the declarations of a module. */
function specifierOf(module, directory) {
  const path = relative(directory, placeOf(module)).replaceAll(sep, "/");
  return `${path.startsWith("../") ? "" : "./"}${path}.cjs`;
}

/** Copies the declarations of a module into dist/types, with relative imports only; returns the modules that they import. */
function place(module) {
  const imported = [];
  const text = readDeclarations(module).replace(SPECIFIER, (match, specifier) => {
    if (specifier === undefined || isBuiltin(specifier)) return match;
    const isRelative = specifier.startsWith(".");
    imported.push(isRelative ? join(dirname(module), specifier) : createRequire(module).resolve(specifier));
    return specifierOf(imported.at(-1), dirname(placeOf(module)));
  });
  write(`${placeOf(module)}.d.cts`, isDependency(module) ? text : text.replace(UNEXPORTED_NOMINAL, "export "));
  return imported;
}

/** Places the declarations that an entry needs; returns their modules. `importsOf` has those that are already in place. */
function placeAll(source, importsOf) {
  const modules = new Set([source]);
  // The loop also visits the members that it adds.
  for (const module of modules)
    for (const imported of importsOf.getOrInsertComputed(module, place)) modules.add(imported);
  return [...modules];
}

/**
 * Returns the names of the other entry points that export the types of these modules. A user's compiler can name an inferred type only
 * through an entry point that it has loaded, so `/ovn` must load the main entry. A pure entry loads only pure ones.
 */
function entriesNaming(modules, entry) {
  const files = basename(entry.source) === "core.ts" ? ["core.ts"] : ["index.ts", "core.ts"];
  const isUsed = (directory) => modules.some((module) => module.startsWith(directory + sep));
  const others = entries().filter(
    ({ source }) => source !== entry.source && files.includes(basename(source)) && isUsed(dirname(source)),
  );
  return [...new Set(others.map(({ name }) => name))];
}

/** Returns declarations that export every type of our own modules among these. A name that is taken gets a number. */
function inferredTypes(modules) {
  const counts = new Map();
  const uniqueName = (name) => {
    counts.set(name, (counts.get(name) ?? 0) + 1);
    return counts.get(name) === 1 ? name : `${name} as ${name}_${counts.get(name)}`;
  };
  const lines = modules
    .filter((module) => !isDependency(module))
    .flatMap((module) => {
      const found = readFileSync(`${placeOf(module)}.d.cts`, "utf8").matchAll(TYPE_DECLARATION);
      const names = Array.from(found, ([, name]) => uniqueName(name));
      const from = specifierOf(module, join(dist, "inferred"));
      return names.length === 0 ? [] : `export type { ${names.join(", ")} } from "${from}";\n`;
    });
  return lines.join("");
}

function writeEntry(entry, modules) {
  write(join(dist, "inferred", `${entry.name}.d.cts`), inferredTypes(modules));
  for (const format of ["", "c"]) {
    const others = entriesNaming(modules, entry).map((name) => `./${name}.${format}js`);
    const imports = [...others, `./inferred/${entry.name}.cjs`].map((path) => `import "${path}";\n`);
    const text = `${imports.join("")}export * from "${specifierOf(entry.source, dist)}";\n`;
    write(join(dist, `${entry.name}.d.${format}ts`), text);
  }
}

/** Returns the exit status of the compiler. */
export function buildTypes() {
  rmSync(scratch, { recursive: true, force: true });
  const config = {
    extends: join(root, "tsconfig.base.json"),
    // `npm test` and `npm run check` check the types.
    compilerOptions: { noEmit: false, noCheck: true, emitDeclarationOnly: true, rootDir: root, outDir: scratch },
    include: [join(root, "packages/*/src"), join(root, "examples/src")],
    exclude: ["cli", "testkit"].map((name) => join(root, "packages", name)),
  };
  write(join(scratch, "tsconfig.json"), JSON.stringify(config));
  const status = run(bin("tsc"), ["-p", scratch], { stdio: ["ignore", 2, 2] });
  if (status !== 0) return status;
  const importsOf = new Map();
  for (const entry of entries()) writeEntry(entry, placeAll(entry.source, importsOf));
  return 0;
}
