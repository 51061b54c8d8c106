// node scripts/bundles.mjs: checks that the libraries work in a user's bundle, and the sizes of the install and of such bundles.
// `npm run check` does the same with the archive that it has built.
import assert from "node:assert/strict";
import {
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { checkArchive } from "./build.mjs";
import { libraryEntries, root, withoutNpmOptions } from "./setup.mjs";
import { compareSizes, saveSizes } from "./sizes.mjs";
import { output, step } from "./steps.mjs";

/** A program that only parses a status must stay small. */
const PARSER_MAX_BYTES = 30_000;
/** These functions contain the simulator's page, which is measured by itself. */
const PAGE_WRITERS = ["simulatorPage", "report", "heatMapHtml"];

/** esbuild comes with tsup. */
const esbuild = () => createRequire(createRequire(import.meta.url).resolve("tsup"))("esbuild");

function install(archive, project) {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), "{}");
  const args = ["install", "--prefer-offline", "--no-audit", "--no-fund", archive];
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
  const specifiers = libraryEntries().map(({ specifier }) => specifier);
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

/** Returns the sizes that may grow with the product. */
function measure(project, bare) {
  const load = createRequire(join(project, "package.json"));
  const inBrowser = (entry) => {
    const names = Object.keys(load(entry)).filter((name) => !PAGE_WRITERS.includes(name));
    const program = `export { ${names} } from "${entry}";`;
    return statSync(
      bundle(program, project, join(bare, "browser.mjs"), { platform: "browser", format: "esm", minify: true }),
    ).size;
  };
  return {
    install: installedBytes(project),
    "browser bundle of core": inBrowser("@ovnha/ovsdb/core"),
    "browser bundle of cluster/core": inBrowser("@ovnha/ovsdb/cluster/core"),
    "browser bundle of simulator/core": inBrowser("@ovnha/ovsdb/simulator/core"),
    "simulator page, compressed": gzipSync(load("@ovnha/ovsdb/simulator/core").simulatorPage()).length,
  };
}

/** Checks an archive; returns 0, or 1 if something failed. */
export function checkBundles(archive) {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "ovnha-bundles-"));
  const [project, bare] = ["project", "bare"].map((name) => join(scratch.path, name));
  for (const name of ["site.yaml", "status.txt"]) cpSync(join(root, "test", "published", name), join(bare, name));
  const work = readFileSync(join(root, "test", "bundled", "work.mjs"), "utf8");
  const passed = [
    step("Install", () => install(archive, project)),
    step("Every entry loads in a bundle", () => runBundled(everyEntry(), project, bare)),
    step("The libraries work in a bundle", () => runBundled(work, project, bare)),
    step("The parser is small", () => {
      for (const entry of ["@ovnha/ovsdb/cluster", "@ovnha/ovsdb/cluster/core"]) weighParser(entry, project, bare);
    }),
    step("No size has jumped since the last release", () => {
      const sizes = measure(project, bare);
      saveSizes(dirname(archive), sizes);
      compareSizes(sizes);
    }),
  ];
  return passed.includes(false) ? 1 : 0;
}

if (import.meta.main) process.exitCode = await checkArchive(checkBundles);
