// npm run build: builds every public package into its dist folder, and then the top package, which contains them all.
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative } from "node:path";
import { stageForRegistry } from "./build-registry.mjs";
import { buildTop } from "./build-top.mjs";
import { buildTypes } from "./build-types.mjs";
import { bin, examples, publicPackages, root, run, setup, withoutNpmOptions } from "./setup.mjs";

const stamp = join(root, "dist", ".sources");
/** See scripts/unbuilt/stop/.npmignore/why.txt. */
const permitToPack = join(root, "scripts", "unbuilt", ".npmignore");

const builtPackages = () => [...publicPackages(), examples];

/** A digest of the files from which the build is made. */
function digestOfSources() {
  const hash = createHash("sha256");
  const add = (path) => {
    if (statSync(path).isFile()) return hash.update(`\n${relative(root, path)}\n`).update(readFileSync(path));
    for (const name of readdirSync(path).sort())
      if (!/^(\..*|node_modules|dist|test)$/.test(name)) add(join(path, name));
  };
  for (const name of ["package.json", "pnpm-lock.yaml", "tsconfig.base.json", "scripts"]) add(join(root, name));
  for (const folder of builtPackages()) add(folder);
  return hash.digest("hex");
}

/** The files and folders that a build writes. */
export function outputs() {
  return [permitToPack, ...[root, ...builtPackages()].map((folder) => join(folder, "dist"))];
}

/** Whether the last build was complete, and was made from the present sources. */
export function isBuilt() {
  return [stamp, ...outputs()].every((path) => existsSync(path)) && readFileSync(stamp, "utf8") === digestOfSources();
}

async function bundle(cwd) {
  const tsup = ["tsup", "--silent", "--config", join(root, "scripts", "tsup.config.mjs")];
  const [tool, ...args] = existsSync(join(cwd, "rolldown.config.ts")) ? ["rolldown", "--config"] : tsup;
  const [status] = await once(spawn(bin(tool), args, { cwd, stdio: ["ignore", "ignore", "inherit"] }), "exit");
  if (status !== 0) console.error(`${tool} could not build ${relative(root, cwd)}.`);
  return status === 0;
}

/** Builds everything; resolves to 0, or to 1 if a tool has failed. */
export async function build() {
  const digest = digestOfSources();
  for (const path of outputs()) rmSync(path, { recursive: true, force: true });
  const waiting = builtPackages();
  const work = async () => waiting.length === 0 || ((await bundle(waiting.shift())) && work());
  const results = await Promise.all(Array.from({ length: Math.min(availableParallelism(), 4) }, work));
  if (results.includes(false) || buildTypes() !== 0) return 1;
  buildTop();
  writeFileSync(permitToPack, "*\n");
  writeFileSync(stamp, digest);
  return 0;
}

/** The name that npm gives the archive of a package. */
export function archiveName({ name, version }) {
  return `${name.replace("@", "").replace("/", "-")}-${version}.tgz`;
}

/** Packs what was built into a folder: the top package, and each public package as a registry would get it. */
export function pack(folder, packages = [root, ...publicPackages()]) {
  const staging = mkdtempSync(join(tmpdir(), "ovnha-staging-"));
  try {
    const directories = packages.map((source) => (source === root ? root : stageForRegistry(source, staging)));
    const options = { env: withoutNpmOptions(), stdio: ["ignore", "ignore", "inherit"] };
    const status = run("npm", ["pack", "--loglevel=error", "--pack-destination", folder, ...directories], options);
    if (status !== 0) throw new Error(`npm pack failed with exit status ${status}`);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

if (process.argv[1]?.endsWith("build.mjs")) {
  setup();
  process.exit(await build());
}
