// Installs what the project needs, once per state of the lock file, with nothing but Node and npm at hand.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const root = dirname(dirname(fileURLToPath(import.meta.url)));
/** The one place that says which pnpm: the field that pnpm itself obeys. */
export const pnpm = read("package.json").packageManager;
const stamp = join(root, "node_modules", ".ovnha-setup");

function read(file) {
  return JSON.parse(readFileSync(join(root, file), "utf8"));
}

function packageFolders() {
  const entries = readdirSync(join(root, "packages"), { withFileTypes: true });
  const folders = entries.filter((entry) => entry.isDirectory()).map((entry) => `packages/${entry.name}`);
  return folders.filter((folder) => existsSync(join(root, folder, "package.json"))).sort();
}

/** The folders of the packages that are meant for the registry, as absolute paths. */
export function publicPackages() {
  return packageFolders()
    .filter((folder) => read(`${folder}/package.json`).private !== true)
    .map((folder) => join(root, folder));
}

/** Reads the package.json of a folder. */
export function manifestOf(folder) {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
}

/** The public packages that can be imported. */
export function libraries() {
  return publicPackages().filter((folder) => manifestOf(folder).exports !== undefined);
}

/** The package that a registry gets with all libraries and the command in it. */
export const mainPackage = join(root, "packages", "ovsdb");
/** The helpers of the examples are built and shipped like a library, but are not published as a package. */
export const examples = join(root, "examples");

/** Everything that an installed `@ovnha/ovsdb` offers for import. */
export function shippedLibraries() {
  return [...libraries(), examples];
}

/** The entries of a library: `name` is "index" or a subpath such as "core", and `specifier` is what a program imports. */
export function entriesOf(folder) {
  const { name, exports } = manifestOf(folder);
  return Object.entries(exports)
    .filter(([path]) => !path.endsWith(".json"))
    .map(([path, { "ovnha-source": source }]) => ({
      name: path === "." ? "index" : path.slice("./".length),
      specifier: name + path.slice(1),
      source: join(folder, source),
    }));
}

/** A digest of everything an install depends on; the stamp holds the digest of the last good one. */
function state() {
  const top = ["package.json", "pnpm-lock.yaml", "pnpm-workspace.yaml", "examples/package.json", "bench/package.json"];
  const hash = createHash("sha256").update(process.version);
  for (const file of [...top, ...packageFolders().map((folder) => `${folder}/package.json`)]) {
    if (existsSync(join(root, file))) hash.update(`\n${file}\n`).update(readFileSync(join(root, file)));
  }
  return hash.digest("hex");
}

/** Ctrl-C reaches the command as well: it is its to answer, and this process waits for what it still has to say. */
function leaveToCommand() {}

/** Runs a command with the terminal's own input and output; returns its exit status. */
export function run(command, args, options = {}) {
  if (!process.listeners("SIGINT").includes(leaveToCommand)) process.on("SIGINT", leaveToCommand);
  const { status, signal, error } = spawnSync(command, args, { cwd: root, stdio: "inherit", ...options });
  // What was interrupted is not followed by the next step.
  if (signal === "SIGINT" || status === 130) process.exit(130);
  if (error !== undefined) console.error(`${command}: ${error.message}`);
  return status ?? 1;
}

/** The settings that say how to reach the registry, and where downloads are kept. */
const DOWNLOAD_SETTING =
  /registry$|proxy$|^(\/\/|_auth|fetch[_-])|^(ca|cafile|cert|key|strict[_-]ssl|cache|store[_-]dir|(user|global)config|(prefer[_-])?offline)$/i;

/**
 * The environment for an npm or pnpm that a script starts. npm passes its own options to scripts as variables, and
 * options such as --global, --omit=dev and --dry-run are not meant for a second install.
 */
export function withoutNpmOptions() {
  const isKept = (name) =>
    /^npm_config_/i.test(name) ? DOWNLOAD_SETTING.test(name.slice("npm_config_".length)) : name !== "NODE_ENV";
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => isKept(name)));
}

/** Ends the process on an older Node.js, where the tools would fail with errors that do not name the cause. */
function requireNode() {
  const oldest = Number(read("package.json").engines.node.slice(">=".length));
  if (Number.parseInt(process.versions.node, 10) >= oldest) return;
  console.error(
    `ovnha needs Node.js ${oldest} or newer, but this is ${process.version}.\nInstall it from https://nodejs.org, and run the command again.`,
  );
  process.exit(1);
}

export function setup() {
  requireNode();
  const wanted = state();
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === wanted) return;
  console.log(`Installing the project's tools with ${pnpm} (only when they change) …`);
  // No tool needs its install script, and our own `prepare` would start this function again.
  const flags = ["--frozen-lockfile", "--ignore-scripts", "--config.confirmModulesPurge=false"];
  const options = { cwd: root, env: withoutNpmOptions(), encoding: "utf8", maxBuffer: 64 * 1024 * 1024 };
  const done = spawnSync("npx", ["--yes", pnpm, "install", ...flags], options);
  if (done.status !== 0) {
    process.stderr.write(`${done.stdout ?? ""}${done.stderr ?? ""}${done.error?.message ?? ""}\n`);
    console.error(
      "The install failed. Check that the npm registry is reachable, and that\npnpm-lock.yaml is up to date with the package.json files.",
    );
    process.exit(done.status || 1);
  }
  // This cache holds resolved imports, and vitest does not notice when a package's `exports` change.
  rmSync(join(root, "node_modules", ".vitest-cache"), { recursive: true, force: true });
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, wanted);
}

/** The path of a tool that the project has installed. */
export function bin(name) {
  // Version 7 checks and declares types. Version 6 is only a library for tsup, typedoc and the tests, which need its API.
  if (name === "tsc") return join(root, "node_modules", "typescript-native", "bin", "tsc");
  return join(root, "node_modules", ".bin", name);
}
