// Installs what the project needs, once per state of the lock file, with nothing but Node and npm at hand.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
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

/** Reads the package.json of a folder. */
export function manifestOf(folder) {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
}

/** The libraries and the command, as absolute paths. The test kit is the only package that users do not get. */
export function productPackages() {
  return packageFolders()
    .filter((folder) => folder !== "packages/testkit")
    .map((folder) => join(root, folder));
}

/** The helpers of the examples are built and shipped like a library. */
export const examples = join(root, "examples");

/** The public entry points, from `exports`. A program imports `specifier`, and gets `dist/NAME.js`, which is built from `source`. */
export function entries() {
  const { name, exports } = manifestOf(root);
  return Object.entries(exports)
    .filter(([, conditions]) => conditions["ovnha-source"] !== undefined)
    .map(([path, conditions]) => ({
      name: basename(conditions.import.default, ".js"),
      specifier: name + path.slice(1),
      source: join(root, conditions["ovnha-source"]),
    }));
}

/** The entry points without the helpers of the examples, which start the command and therefore cannot be bundled. */
export function libraryEntries() {
  return entries().filter(({ source }) => !source.startsWith(examples));
}

/** Writes a file, and creates its directory if necessary. */
export function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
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
  const oldest = read("package.json").engines.node.slice(">=".length);
  if (process.versions.node.localeCompare(oldest, "en", { numeric: true }) >= 0) return;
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
