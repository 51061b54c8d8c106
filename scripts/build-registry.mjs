// Lays out the packages that a release publishes. The main package, @ovnha/ovsdb, contains all libraries and the command, under
// the same import paths as the top package. Every other library depends on it and only re-exports its own part. So there is one
// copy of each class, the dependencies have no cycle, and the main package works as soon as it is published.
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { asSubpaths, builtExports, conditionsOf, copyDependencies, writeReexport } from "./build-top.mjs";
import { write } from "./build-types.mjs";
import { entriesOf, mainPackage, manifestOf, root, shippedLibraries } from "./setup.mjs";

/** A library's name in an import or a require. Other strings, such as the tool name in a backup manifest, must not change. */
const LIBRARY_IMPORT = /(?<=\b(?:from |import |import\(|require\()["'])@ovnha\/[\w/-]+/g;

function copy(paths, source, target) {
  for (const path of paths) cpSync(join(source, path), join(target, path), { recursive: true });
}

const filesWithoutCode = (source) => manifestOf(source).files.filter((path) => path !== "dist");

/** Copies a built library, and makes it import the other libraries through the main package's own name. */
function embed(library, target) {
  copy(manifestOf(library).files, library, target);
  for (const name of readdirSync(join(target, "dist"), { recursive: true })) {
    if (!/\.c?[jt]s$/.test(name)) continue;
    const path = join(target, "dist", name);
    writeFileSync(path, readFileSync(path, "utf8").replace(LIBRARY_IMPORT, asSubpaths));
  }
}

/** Fills the main package; returns the manifest fields that differ from its source. */
function stageMain(target) {
  const top = manifestOf(root);
  copy(filesWithoutCode(mainPackage), mainPackage, target);
  copy(
    top.files.filter((path) => path.startsWith("packages/")),
    root,
    target,
  );
  const exports = {};
  const imports = {};
  const dependencies = {};
  for (const library of shippedLibraries()) {
    const manifest = manifestOf(library);
    const place = `packages/${basename(library)}`;
    embed(library, join(target, place));
    copyDependencies(library, join(target, "node_modules"));
    for (const { name, specifier } of entriesOf(library))
      exports[asSubpaths(specifier).replace("@ovnha/ovsdb", ".")] = conditionsOf(`./${place}/dist/${name}`);
    for (const [name, conditions] of Object.entries(manifest.imports ?? {}))
      imports[name] = { ...conditions, module: `./${posix.join(place, conditions.module)}` };
    for (const name of Object.keys(manifest.dependencies ?? {}))
      if (!name.startsWith("@ovnha/"))
        dependencies[name] = `^${manifestOf(join(target, "node_modules", name)).version}`;
  }
  const client = exports["."];
  return {
    bin: top.bin,
    main: client.require.default,
    module: client.import.default,
    types: client.import.types,
    // The top package exports a pattern, which also matches "./index".
    exports: { ".": client, "./index": client, ...exports, "./package.json": "./package.json" },
    imports,
    dependencies,
    // The bundled copies omit tests and sources, which saves about 8 MB.
    bundleDependencies: Object.keys(dependencies),
    // Yarn must not keep the package in a zip file, because other programs read the command and the Helm chart.
    preferUnplugged: true,
  };
}

/** Fills a package other than the main one; returns the manifest fields that differ from its source. */
function stageSeparate(source, target) {
  const { files, exports, version } = manifestOf(source);
  if (exports === undefined) {
    // The command is a single file that needs no library.
    copy(files, source, target);
    return {};
  }
  copy(filesWithoutCode(source), source, target);
  for (const { name, specifier } of entriesOf(source)) writeReexport(join(target, "dist", name), asSubpaths(specifier));
  return { exports: builtExports(source), dependencies: { "@ovnha/ovsdb": `^${version}` } };
}

/** Writes a built package as a registry gets it, into a new subdirectory of `staging`; returns that directory. */
export function stageForRegistry(source, staging) {
  const target = join(staging, basename(source));
  const manifest = manifestOf(source);
  for (const key of ["files", "scripts", "imports", "dependencies", "devDependencies"]) delete manifest[key];
  Object.assign(manifest, source === mainPackage ? stageMain(target) : stageSeparate(source, target));
  write(join(target, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
  return target;
}
