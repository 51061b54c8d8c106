// Fills the top folder dist. A git URL can install only the top package, so that one offers all libraries: the client as its
// main entry, and the others as subpaths. They lie in dist/node_modules, where they find each other by their own names.
// So there is one copy of each class, and no registry is asked for them.
import { cpSync, existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { DECLARATIONS, write } from "./build-types.mjs";
import { entriesOf, manifestOf, root, shippedLibraries } from "./setup.mjs";

/**
 * What nothing loads from a dependency: README, tests, sources and their maps, zod's other flavours, and TypeScript in folders. The
 * types that ours refer to are at the top of their package, or end in `.d.cts`.
 */
const UNUSED = /^(node_modules|test|specs|src|README\.md|v3|(v4.)?mini)$|\.map$|[\\/].*\.m?ts$/;
/** prom-client loads this package only with require, and does not refer to its types. */
const UNUSED_IN = { "@opentelemetry/api": /\.(mjs|d\.cts)$/ };
/** This package runs from its sources. */
const USED_IN = { debug: "src" };

/** Returns what a user of the top package imports in place of a library's entry, or in place of each in a program. */
export function asSubpaths(text) {
  return text.replace(/(?<=^|["'])@ovnha\/(?!ovsdb\b)/g, "@ovnha/ovsdb/");
}

/**
 * Copies what a package needs from other authors. The top package can have no dependencies: in a global install from a git
 * URL, npm deletes their folder while it is still unpacking them (see prepare.mjs).
 */
export function copyDependencies(folder, modules) {
  const places = createRequire(join(folder, "package.json")).resolve.paths("any");
  for (const name of Object.keys(manifestOf(folder).dependencies ?? {})) {
    if (name.startsWith("@ovnha/")) continue;
    const source = realpathSync(places.map((place) => join(place, name)).find((path) => existsSync(path)));
    const copy = join(modules, name);
    if (!existsSync(copy)) {
      const isUsed = (part) => part === USED_IN[name] || !UNUSED.test(part);
      const filter = (path) => isUsed(relative(source, path)) && !UNUSED_IN[name]?.test(path);
      cpSync(source, copy, { recursive: true, filter });
      copyDependencies(source, modules);
    } else if (manifestOf(copy).version !== manifestOf(source).version) {
      throw new Error(`The libraries need two versions of ${name}. Make them use one, in pnpm-lock.yaml.`);
    }
  }
}

/** Returns the `exports` conditions of a built entry, given its path without an extension. */
export function conditionsOf(stem) {
  return {
    import: { types: `${stem}.d.ts`, default: `${stem}.js` },
    require: { types: `${stem}.d.cts`, default: `${stem}.cjs` },
  };
}

/** Returns the `exports` of a built library. */
export function builtExports(library) {
  const entries = entriesOf(library).map(({ name }) => [
    name === "index" ? "." : `./${name}`,
    conditionsOf(`./dist/${name}`),
  ]);
  return { ...Object.fromEntries(entries), "./package.json": "./package.json" };
}

/** Writes an entry that re-exports another, for import and for require, with types. */
export function writeReexport(stem, specifier) {
  for (const ending of ["js", ...DECLARATIONS]) write(`${stem}.${ending}`, `export * from "${specifier}";\n`);
  write(`${stem}.cjs`, `module.exports = require("${specifier}");\n`);
}

/** Needs the libraries built, with their types. */
export function buildTop() {
  const dist = join(root, "dist");
  for (const library of shippedLibraries()) {
    const { name, version, type, sideEffects, files, main, types, imports } = manifestOf(library);
    const copy = join(dist, "node_modules", name);
    const manifest = { name, version, type, sideEffects, main, types, imports, exports: builtExports(library) };
    write(join(copy, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
    for (const file of files) cpSync(join(library, file), join(copy, file), { recursive: true });
    copyDependencies(library, join(dist, "node_modules"));

    for (const { specifier } of entriesOf(library)) {
      writeReexport(join(dist, asSubpaths(specifier).slice("@ovnha/ovsdb/".length) || "index"), specifier);
    }
  }
}
