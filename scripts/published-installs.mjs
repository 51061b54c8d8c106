// Installs the published packages from the temporary registry with each package manager, and checks what they offer.
import assert from "node:assert/strict";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { asSubpaths } from "./build-top.mjs";
import { write } from "./build-types.mjs";
import { entriesOf, libraries, manifestOf, pnpm, publicPackages, root } from "./setup.mjs";
import { download, outputAsync } from "./steps.mjs";

/** Each gets a project of its name with the main package alone, and a project `packages` inside it with all packages. */
export const MANAGERS = ["npm", "pnpm", "yarn"];

const { version, bin, files } = manifestOf(root);
const MAIN = `@ovnha/ovsdb@${version}`;
const ALL = publicPackages().map((source) => `${manifestOf(source).name}@${version}`);
const SEPARATE_ENTRIES = libraries().flatMap((source) => entriesOf(source).map(({ specifier }) => specifier));

function addScripts(project, ...names) {
  for (const name of names) cpSync(join(root, "test", "published", name), join(project, name));
}

async function checkCommands(directory) {
  for (const name of Object.keys(bin)) assert.ok(existsSync(join(directory, name)), `the command ${name} is missing`);
  assert.equal(await outputAsync(join(directory, "ovnha"), ["--version"]), version);
}

/** Writes programs that compile only if both spellings have the same types. Copies of a class with private members differ. */
function addTypeComparisons(project) {
  const lines = SEPARATE_ENTRIES.flatMap((entry, i) => [
    `declare const separate${i}: typeof import("${entry}");`,
    `const subpath${i}: typeof import("${asSubpaths(entry)}") = separate${i};`,
  ]);
  for (const ending of ["mts", "cts"]) write(join(project, "types", `same.${ending}`), lines.join("\n"));
}

async function installWith(command, project, { url, env }, entries) {
  const add = (specs, cwd) => {
    write(join(cwd, "package.json"), "{}");
    return outputAsync(command, ["add", `--registry=${url}`, ...specs], { cwd, env });
  };
  await add([MAIN], project);
  await outputAsync("node", ["entries.mjs", ...entries], { cwd: project });
  await checkCommands(join(project, "node_modules", ".bin"));
  for (const path of files.filter((each) => each.startsWith("packages/")))
    assert.ok(existsSync(join(project, "node_modules", "@ovnha/ovsdb", path)), `${path} is missing`);

  const separate = join(project, "packages");
  await add(ALL, separate);
  addScripts(separate, "spellings.mjs");
  addTypeComparisons(separate);
  await outputAsync("node", ["spellings.mjs", ...SEPARATE_ENTRIES], { cwd: separate });
  await checkCommands(join(separate, "node_modules", ".bin"));
}

/** Plug'n'Play has no node_modules, ignores bundled dependencies, and refuses every import that is not declared. */
async function installWithPlugAndPlay(command, cwd, { url, env }) {
  write(join(cwd, "package.json"), "{}");
  write(join(cwd, "yarn.lock"), "");
  write(
    join(cwd, ".yarnrc.yml"),
    JSON.stringify({
      npmRegistryServer: url,
      unsafeHttpWhitelist: ["127.0.0.1"],
      enableTelemetry: false,
      // Yarn refuses a release in its first day, and these were published a moment ago.
      npmPreapprovedPackages: ["@ovnha/*"],
    }),
  );
  addScripts(cwd, "spellings.mjs");
  const yarn = (...args) => outputAsync(command, args, { cwd, env });
  await yarn("add", ...ALL);
  await yarn("node", "spellings.mjs", ...SEPARATE_ENTRIES);
  assert.equal(await yarn("ovnha", "--version"), version);
}

async function installGlobally(prefix, { url, env }) {
  await outputAsync("npm", ["install", "--global", `--prefix=${prefix}`, `--registry=${url}`, MAIN], {
    cwd: env.HOME,
    env,
  });
  await checkCommands(join(prefix, "bin"));
}

/** Returns the installs as steps. `entries` are the import paths of the top package. */
export function registryInstalls(scratch, registry, entries) {
  const commands = { npm: "npm", pnpm: download(pnpm, "pnpm"), yarn: download("yarn@1.22.22", "yarn") };
  const yarn4 = download("@yarnpkg/cli-dist@4.19.0", "yarn");
  return [
    ...MANAGERS.map((name) => [
      `${name}: every path, the command, and one copy of each class`,
      () => installWith(commands[name], join(scratch, name), registry, entries),
    ]),
    ["Yarn 4 with Plug'n'Play", () => installWithPlugAndPlay(yarn4, join(scratch, "yarn4"), registry)],
    ["npm: global install", () => installGlobally(join(scratch, "global"), registry)],
  ];
}
