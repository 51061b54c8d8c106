// npm run check:published: installs the archive, and runs the manual's programs and the examples with it: those of this checkout,
// and those of the last release. With a regular expression as its argument, it runs only the checks whose name matches.
// `npm run check` does the same with the archive that it has built.
import { spawnSync } from "node:child_process";
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { checkArchive } from "./build.mjs";
import { managerSteps } from "./published-installs.mjs";
import { RELEASED_PROGRAMS, writePrograms } from "./published-programs.mjs";
import { entries, root, withoutNpmOptions } from "./setup.mjs";
import { concurrentSteps, download, downloadNode, output, outputAsync, step as tryStep } from "./steps.mjs";

const SCRIPTS = join(root, "test", "published");
const SPECIFIERS = entries().map(({ specifier }) => specifier);
/** Many users run their programs with tsx, which loads modules in its own way. */
const TOOLS = ["typescript@7.1.2", "@types/node@26.6.13", "tsx@4.23.18", "vitest@5.1.2"];
/** The oldest version that the cookbook promises to support. */
const OLDEST_TYPESCRIPT = "typescript@5.2.2";
/** The manual's tracing example needs these. They take 19 MB, so they are not dependencies of the workspace. */
const OPENTELEMETRY = ["@opentelemetry/api@1.9.1", "@opentelemetry/sdk-trace-node@2.12.2"];

/** The first is the oldest Node.js that the package promises to support, and the second is the newest. */
function downloadRuntimes() {
  return [
    { name: "Node.js 26.15.0", path: downloadNode("26.15.0") },
    { name: "Node.js 26.15.1", path: downloadNode("26.15.1") },
    { name: "Bun", path: download("bun@1.5.0", "bun") },
    { name: "Deno", path: download("deno@2.9.10", "deno"), args: ["run", "--allow-all"] },
  ];
}

/** Network, mount and process namespaces, in which examples run against the addresses and paths that they name. */
function unshare() {
  const args = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
  if (process.getuid?.() !== 0) args.unshift("--map-root-user");
  const possible = ["ovsdb-server", "ovsdb-tool", "ovs-vswitchd"].every(
    (tool) => spawnSync(tool, ["--version"]).status === 0,
  );
  return possible && spawnSync("unshare", [...args, "true"]).status === 0 ? args : undefined;
}

/** Runs `--help` of a program and of all its commands; returns the names of the commands. */
function helpOf(node, program, words = []) {
  const help = output(node, [program, ...words, "--help"]);
  // Commands are listed below one or more headings.
  const lists = [...help.matchAll(/^(?!Options|Arguments|Examples?)[A-Z].*:\n((?: .*\n?)+)/gm)];
  const list = /^Usage: .*\[command\]$/m.test(help) ? lists.map(([, lines]) => lines).join("") : "";
  const names = [...list.matchAll(/^ {2}([a-z][\w-]*)/gm)].map(([, name]) => name).filter((name) => name !== "help");
  return names.flatMap((name) => [[...words, name].join(" "), ...helpOf(node, program, [...words, name])]);
}

function install(specs, project) {
  mkdirSync(project, { recursive: true });
  // This is the module type that `npm init --yes` chooses.
  writeFileSync(join(project, "package.json"), '{ "type": "commonjs" }');
  const args = ["install", "--prefer-offline", "--no-audit", "--no-fund", ...specs];
  output("npm", args, { cwd: project, env: withoutNpmOptions() });
}

/** Creates a project with the programs of this checkout, and the scripts that test them. */
function createCurrent(project, archive) {
  install([archive], project);
  cpSync(SCRIPTS, project, { recursive: true });
  writePrograms(project);
  // This file makes the compiler read the declarations of every entry for require.
  const imports = SPECIFIERS.map((entry, i) => `import e${i} = require("${entry}");\n`);
  writeFileSync(join(project, "required.cts"), imports.join(""));
  cpSync(join(project, "library", "ovn.mts"), join(project, ".library", "ovn.cts"));
}

/** Creates a project with the programs of the last release, and the scripts that test them. */
function createReleased(project, archive) {
  install([archive], project);
  for (const name of globSync("*.{mjs,sh,txt,yaml}", { cwd: SCRIPTS }))
    cpSync(join(SCRIPTS, name), join(project, name));
  cpSync(RELEASED_PROGRAMS, project, { recursive: true });
}

/** Checks the entries, the command and the simulator on each runtime. */
function checkRuntimes({ project, runtimes, step }) {
  const nodes = runtimes.filter(({ name }) => name.startsWith("Node.js"));
  for (const { name, path, args = [] } of runtimes) {
    step(`${name}: import and require ${SPECIFIERS.length} entries`, () => {
      output(path, [...args, "entries.mjs", ...SPECIFIERS], { cwd: project });
    });
  }
  step("ovnha: every command prints its help", () => {
    const commands = helpOf(nodes[0].path, join(project, "node_modules", ".bin", "ovnha"));
    if (commands.length < 20) throw new Error(`ovnha --help lists only ${commands.join(", ")}`);
  });
  step("ovnha: one file that needs Node.js alone", () => {
    const alone = mkdtempSync(join(tmpdir(), "ovnha-alone-"));
    try {
      cpSync(
        join(project, "node_modules", "@ovnha/ovsdb", "packages", "cli", "dist", "ovnha.mjs"),
        join(alone, "ovnha.mjs"),
      );
      for (const { path } of nodes)
        for (const args of ["--version", "sim plan --seeds 1", "sim list", "sim page s5 --write page.html"])
          output(path, ["ovnha.mjs", ...args.split(" ")], {
            cwd: alone,
            env: { PATH: "/usr/bin:/bin", HOME: alone },
          });
      // A sandbox serves until it is ended.
      const serve = `exec 3< <(exec "$0" ovnha.mjs sandbox --foreground); read -t 60 line <&3; kill $!; [ "$line" = ready ]`;
      for (const { path } of nodes) output("bash", ["-c", serve, path], { cwd: alone });
    } finally {
      rmSync(alone, { recursive: true });
    }
  });
  step("Simulated runs are the same on every Node.js", () => {
    const [first, ...others] = nodes.map(({ path }) => output(path, ["hashes.mjs"], { cwd: project }));
    if (others.some((hashes) => hashes !== first)) throw new Error([first, ...others].join("\n\n"));
  });

  step("The simulator's page is the same from the command, and from both entries on every runtime", () => {
    output(join(project, "node_modules", ".bin", "ovnha"), ["sim", "page", "--write", "page.html"], { cwd: project });
    for (const { path, args = [] } of runtimes) output(path, [...args, "page.mjs", "page.html"], { cwd: project });
  });
}

/** Returns the checks that run the programs of a project's manual with a command, the longest first. */
function manualSteps(title, cwd, command) {
  const run = (program, ...args) => outputAsync(program, [...args, ...command], { cwd });
  const withoutServers = [`${title}: the manual without servers`, () => run("node", "examples.mjs", "no-servers")];
  const namespaces = unshare();
  if (namespaces !== undefined) {
    const withServers = () => run("unshare", ...namespaces, "./lab.sh", "node", "examples.mjs", "servers");
    return [[`${title}: the manual with servers`, withServers], withoutServers];
  }
  const why =
    "Examples with servers were not run: they need ovsdb-server, ovsdb-tool, ovs-vswitchd, and unshare from util-linux.";
  if (process.env.OVNHA_REQUIRE_OVS === "1") throw new Error(why);
  console.log(why);
  return [withoutServers];
}

/** Returns the texts of a project's examples by name. */
function examplesOf(project) {
  const files = globSync("examples/*.mts", { cwd: project, exclude: ["examples/stories.mts"] }).sort();
  return new Map(files.map((file) => [basename(file, ".mts"), readFileSync(join(project, file), "utf8")]));
}

/** Returns the checks that run the examples. Of the last release, those run that have changed since, and always one more. */
function exampleSteps(current, released, node, tsx) {
  const now = examplesOf(current);
  const changed = [...examplesOf(released)].filter(([name, text]) => name === "safe-edit" || text !== now.get(name));
  const run = (cwd, examples, ...args) =>
    outputAsync("node", ["copied.mjs", examples.map(([name]) => name).join(), ...args], { cwd });
  return [
    ["Current: each example runs alone", () => run(current, [...now], "mts", ...node)],
    ["Last release: the examples run alone, as CommonJS", () => run(released, changed, "ts", ...tsx)],
  ];
}

/** Returns the checks of the declarations. */
function typeSteps(current, released, tsc) {
  const withDefaults = async (cwd) => {
    await outputAsync(tsc, ["--init"], { cwd });
    await outputAsync(tsc, ["--noEmit", "--types", "node"], { cwd });
  };
  const strict = ["--strict", "--skipLibCheck", "--module", "node16", "--types", "node"];
  const oldest = [...strict, "--target", "ES2022", "--lib", "ES2022,ESNext.Disposable", "--noEmit"];
  const emit = [...strict, "--ignoreConfig", "--declaration", "--emitDeclarationOnly", "--outDir", ".declared"];
  const compile = (compiler, ...args) => outputAsync(compiler, args, { cwd: current });
  return [
    ["Current: types, with the defaults of tsc --init", () => withDefaults(current)],
    ["Last release: types, with the defaults of tsc --init", () => withDefaults(released)],
    [
      `Types for CommonJS with ${OLDEST_TYPESCRIPT}`,
      () => compile(download(OLDEST_TYPESCRIPT, "tsc"), ...oldest, "required.cts", ".library/ovn.cts"),
    ],
    // Each file is compiled alone, because another file's imports would help the compiler to name the types.
    ["An ES library can emit declarations", () => compile(tsc, ...emit, "library/ovn.mts")],
    ["A library on /operations can emit declarations", () => compile(tsc, ...emit, "library/operations.mts")],
    ["A CommonJS library can emit declarations", () => compile(tsc, ...emit, ".library/ovn.cts")],
  ];
}

/** Installs the archive and uses it as a new user would; resolves to 0, or to 1 if something failed. */
export async function checkPublished(archive, chosen = /./) {
  const scratch = mkdtempSync(join(tmpdir(), "ovnha-published-"));
  const [current, released] = ["current", "released"].map((name) => join(scratch, name));
  const results = [];
  const step = (name, action) => chosen.test(name) && results.push(tryStep(name, action));
  try {
    const runtimes = downloadRuntimes();
    const [oldest, newest] = runtimes;
    // The projects are subdirectories, so they share the tools.
    install([...TOOLS, ...OPENTELEMETRY], scratch);
    createCurrent(current, archive);
    createReleased(released, archive);
    checkRuntimes({ project: current, runtimes, step });

    const tsx = [newest.path, join(scratch, "node_modules/tsx/dist/cli.mjs")];
    const steps = [
      ...exampleSteps(current, released, [newest.path], tsx),
      ...manualSteps(`Current, on ${oldest.name}`, current, [oldest.path]),
      ...manualSteps(`Last release, with tsx on ${newest.name}`, released, tsx),
      ...typeSteps(current, released, join(scratch, "node_modules", ".bin", "tsc")),
      ...managerSteps(archive, scratch),
    ].filter(([name]) => chosen.test(name));
    // The programs spend much of their time waiting for servers.
    results.push(await concurrentSteps(steps, 3));
    return results.includes(false) ? 1 : 0;
  } catch (error) {
    console.error(error.message);
    return 1;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

if (import.meta.main)
  process.exitCode = await checkArchive((archive) => checkPublished(archive, new RegExp(process.argv[2] ?? ".")));
