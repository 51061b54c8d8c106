// node scripts/bundles.mjs: checks that the libraries work in a user's bundle, and the sizes of the install and of such bundles.
// `npm run check` does the same with the archives that it has built.
import assert from "node:assert/strict";
import {
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { archiveName, build, isBuilt, pack } from "./build.mjs";
import { asSubpaths } from "./build-top.mjs";
import { entriesOf, libraries, mainPackage, manifestOf, root, setup, withoutNpmOptions } from "./setup.mjs";
import { compareSizes, saveSizes } from "./sizes.mjs";
import { output, step } from "./steps.mjs";

/** The only fixed limit: a program that only parses a status must stay small. */
const PARSER_MAX_BYTES = 30_000;
/** These functions contain the simulator's page, which is measured by itself. */
const PAGE_WRITERS = ["simulatorPage", "report", "heatMapHtml"];

/** esbuild comes with tsup. */
const esbuild = () => createRequire(createRequire(import.meta.url).resolve("tsup"))("esbuild");

function install(specs, project) {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  const args = ["install", "--prefer-offline", "--no-audit", "--no-fund", ...specs];
  output("npm", args, { cwd: project, env: withoutNpmOptions() });
}

/** Bundles a program as `esbuild --bundle --platform=node` does in the project. A warning counts as a failure. */
function bundle(contents, project, outfile, options) {
  const stdin = { contents, resolveDir: project };
  const { warnings } = esbuild().buildSync({ stdin, outfile, bundle: true, platform: "node", ...options });
  assert.equal(warnings.length, 0, "esbuild has printed warnings");
  return outfile;
}

/** A program that keeps and loads all that every entry exports. */
function everyEntry() {
  const specifiers = libraries().flatMap((folder) => entriesOf(folder).map(({ specifier }) => specifier));
  const lines = specifiers.map((name, i) => `import * as e${i} from "${name}"; ok(Object.keys(e${i}).length > 0);`);
  return `import { ok } from "node:assert";\n${lines.join("\n")}\nconsole.log("done");`;
}

function runBundled(program, project, bare) {
  const required = esbuild().transformSync(program, { format: "cjs" }).code;
  for (const [text, format, file] of [
    [program, "esm", "import.mjs"],
    [program, "cjs", "import.cjs"],
    [required, "cjs", "require.cjs"],
  ]) {
    const path = bundle(text, project, join(bare, file), { format });
    assert.equal(output(process.execPath, [path], { cwd: bare }), "done");
  }
}

function weighParser(entry, project, bare) {
  const program = `export { parseClusterStatus } from "${entry}";`;
  const { size } = statSync(bundle(program, project, join(bare, "parser.mjs"), { format: "esm", minify: true }));
  console.log(`parseClusterStatus of ${entry} has ${size} bytes`);
  assert.ok(
    size <= PARSER_MAX_BYTES,
    `At most ${PARSER_MAX_BYTES} bytes are allowed. See "The build" in CONTRIBUTING.md.`,
  );
}

/** Adds up the files' lengths, which unlike their blocks do not depend on the file system. */
function installedBytes(project) {
  const modules = join(project, "node_modules");
  const entries = readdirSync(modules, { recursive: true }).map((name) => lstatSync(join(modules, name)));
  return entries.reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0);
}

/** Returns the sizes that may grow with the product. `top` and `main` are projects that have installed these packages. */
function measure(top, main, bare) {
  const load = (entry) => createRequire(join(top, "package.json"))(asSubpaths(entry));
  const inBrowser = (entry) => {
    const names = Object.keys(load(entry)).filter((name) => !PAGE_WRITERS.includes(name));
    const program = `export { ${names} } from "${asSubpaths(entry)}";`;
    return statSync(
      bundle(program, top, join(bare, "browser.mjs"), { platform: "browser", format: "esm", minify: true }),
    ).size;
  };
  return {
    "install of the top package": installedBytes(top),
    "install of the registry's main package": installedBytes(main),
    "browser bundle of cluster/core": inBrowser("@ovnha/cluster/core"),
    "browser bundle of simulator/core": inBrowser("@ovnha/simulator/core"),
    "simulator page, compressed": gzipSync(load("@ovnha/simulator/core").simulatorPage()).length,
  };
}

/** Checks the archives in a folder; returns 0, or 1 if something failed. */
export function checkBundles(archives) {
  const scratch = mkdtempSync(join(tmpdir(), "ovnha-bundles-"));
  const [top, main, apart, bare] = ["top", "main", "apart", "bare"].map((name) => join(scratch, name));
  const archiveOf = (folder) => join(archives, archiveName(manifestOf(folder)));
  try {
    for (const name of ["site.yaml", "status.txt"]) cpSync(join(root, "test", "published", name), join(bare, name));
    const work = readFileSync(join(root, "test", "bundled", "work.mjs"), "utf8");
    const spellings = [
      ["The top package", top, [`@ovnha/ovsdb@${archiveOf(root)}`], asSubpaths],
      ["The single packages", apart, libraries().map(archiveOf), (text) => text],
    ];
    const passed = spellings.flatMap(([name, project, specs, spell]) => [
      step(`${name}: install`, () => install(specs, project)),
      step(`${name}: every entry loads in a bundle`, () => runBundled(spell(everyEntry()), project, bare)),
      step(`${name}: the libraries work in a bundle`, () => runBundled(spell(work), project, bare)),
      step(`${name}: the parser is small`, () => {
        for (const entry of ["@ovnha/cluster", "@ovnha/cluster/core"]) weighParser(spell(entry), project, bare);
      }),
    ]);
    passed.push(
      step("No size has jumped since the last release", () => {
        install([archiveOf(mainPackage)], main);
        const sizes = measure(top, main, bare);
        saveSizes(archives, sizes);
        compareSizes(sizes);
      }),
    );
    return passed.includes(false) ? 1 : 0;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

if (process.argv[1]?.endsWith("bundles.mjs")) {
  setup();
  if (!isBuilt() && (await build()) !== 0) process.exit(1);
  const folder = mkdtempSync(join(tmpdir(), "ovnha-archives-"));
  try {
    pack(folder);
    process.exitCode = checkBundles(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
