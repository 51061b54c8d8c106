// npm run build: builds the libraries into dist, and the command into packages/cli/dist.
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { buildTypes } from "./build-types.mjs";
import { bin, entries, examples, manifestOf, productPackages, root, run, setup, withoutNpmOptions } from "./setup.mjs";

const cli = join(root, "packages", "cli");
const stamp = join(root, "dist", ".sources");
/** See scripts/unbuilt/stop/.npmignore/why.txt. */
const permitToPack = join(root, "scripts", "unbuilt", ".npmignore");

/** A digest of the files from which the build is made. */
function digestOfSources() {
  const hash = createHash("sha256");
  const add = (path) => {
    if (statSync(path).isFile()) return hash.update(`\n${relative(root, path)}\n`).update(readFileSync(path));
    for (const name of readdirSync(path).sort())
      if (!/^(\..*|node_modules|dist|test)$/.test(name)) add(join(path, name));
  };
  for (const name of ["package.json", "pnpm-lock.yaml", "tsconfig.base.json", "scripts"]) add(join(root, name));
  for (const folder of [...productPackages(), examples]) add(folder);
  return hash.digest("hex");
}

/** The files and folders that a build writes. */
export function outputs() {
  return [permitToPack, join(root, "dist"), join(cli, "dist")];
}

/** Whether the last build was complete, and was made from the present sources. */
export function isBuilt() {
  return [stamp, ...outputs()].every((path) => existsSync(path)) && readFileSync(stamp, "utf8") === digestOfSources();
}

/** Runs a bundler; resolves to whether it has succeeded. */
async function bundle(tool, args, cwd) {
  const [status] = await once(spawn(bin(tool), args, { cwd, stdio: ["ignore", "ignore", "inherit"] }), "exit");
  if (status !== 0) console.error(`${tool} failed with exit status ${status}.`);
  return status === 0;
}

/** `require` loads the ES modules. These one-line files only give the declarations for CommonJS a module of the same format. */
function writeRequireEntries() {
  for (const { name } of entries())
    writeFileSync(join(root, "dist", `${name}.cjs`), `module.exports = require("./${name}.js");\n`);
}

/** Builds everything; resolves to 0, or to 1 if a tool has failed. */
export async function build() {
  const digest = digestOfSources();
  for (const path of outputs()) rmSync(path, { recursive: true, force: true });
  const results = await Promise.all([
    bundle("tsup", ["--silent", "--config", join(root, "scripts", "tsup.config.mjs")], root),
    bundle("rolldown", ["--config"], cli),
  ]);
  if (results.includes(false) || buildTypes() !== 0) return 1;
  writeRequireEntries();
  writeFileSync(permitToPack, "*\n");
  writeFileSync(stamp, digest);
  return 0;
}

/** The path of the package's archive in a directory. */
export function archiveIn(directory) {
  const { name, version } = manifestOf(root);
  return join(directory, `${name.replace("@", "").replace("/", "-")}-${version}.tgz`);
}

/** Packs what was built into a directory; returns the path of the archive. */
export function pack(directory) {
  const options = { env: withoutNpmOptions(), stdio: ["ignore", "ignore", "inherit"] };
  const status = run("npm", ["pack", "--loglevel=error", "--pack-destination", directory], options);
  if (status !== 0) throw new Error(`npm pack failed with exit status ${status}`);
  return archiveIn(directory);
}

/** Builds if necessary, and runs a check on a temporary archive; resolves to the check's exit status. */
export async function checkArchive(check) {
  setup();
  if (!isBuilt() && (await build()) !== 0) return 1;
  const directory = mkdtempSync(join(tmpdir(), "ovnha-archive-"));
  try {
    return await check(pack(directory));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

if (process.argv[1]?.endsWith("build.mjs")) {
  setup();
  process.exit(await build());
}
