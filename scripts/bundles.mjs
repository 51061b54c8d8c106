// node scripts/bundles.mjs: checks the size of the install, and that the libraries work in a user's bundle and keep it small.
// `npm run check` does the same with the archives that it has built.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { archiveName, build, isBuilt, pack } from "./build.mjs";
import { asSubpaths } from "./build-top.mjs";
import { entriesOf, libraries, mainPackage, manifestOf, root, setup, withoutNpmOptions } from "./setup.mjs";
import { output, step } from "./steps.mjs";

/** The size of the last release. The check is meant to catch a jump, such as a new dependency, and not ordinary growth. */
const RELEASED_INSTALL_MB = 29.9;
const INSTALL_GROWTH_MAX = 1.1;
const PARSER_MAX_BYTES = 30_000;

/** esbuild comes with tsx. */
const esbuild = () => createRequire(createRequire(import.meta.url).resolve("tsx"))("esbuild");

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

function weighInstall(project) {
  const mb = Number.parseInt(output("du", ["-sk", "node_modules"], { cwd: project }), 10) / 1024;
  console.log(`The install takes ${mb.toFixed(1)} MB`);
  assert.ok(
    mb <= RELEASED_INSTALL_MB * INSTALL_GROWTH_MAX,
    `That is over 10 % more than the ${RELEASED_INSTALL_MB} MB of the last release.`,
  );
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
      step("The top package is small", () => weighInstall(top)),
      step("The registry's main package is small", () => {
        install([archiveOf(mainPackage)], main);
        weighInstall(main);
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
