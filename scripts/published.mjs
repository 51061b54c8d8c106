// npm run check:published: installs the top package, and the published packages from a temporary registry on loopback. It then runs
// the manual's programs and the examples. With a regular expression as its argument, it runs only the checks whose name matches.
// `npm run check` does the same with the archives that it has built.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { archiveName, build, isBuilt, pack } from "./build.mjs";
import { MANAGERS, registryInstalls } from "./published-installs.mjs";
import { startRegistry } from "./published-registry.mjs";
import { bin, examples, manifestOf, publicPackages, root, setup, withoutNpmOptions } from "./setup.mjs";
import { concurrentSteps, download, downloadNode, output, outputAsync, step as tryStep } from "./steps.mjs";

const TOOLS = ["typescript@7.1.2", "@types/node@26.6.13", "tsx@4.23.18", "vitest@5.1.2"];
/** The manual's tracing example needs these. They take 19 MB, so they are not dependencies of the workspace. */
const OPENTELEMETRY = ["@opentelemetry/api@1.9.1", "@opentelemetry/sdk-trace-node@2.12.2"];

/** The first is the oldest Node.js that the packages promise to support. */
function downloadRuntimes() {
  return [
    { name: "Node.js 26.0", path: downloadNode("26.0.0") },
    { name: "Node.js 26.15", path: downloadNode("26.15.1") },
    { name: "Bun", path: download("bun@1.5.0", "bun") },
    { name: "Deno", path: download("deno@2.9.10", "deno"), args: ["run", "--allow-all"] },
  ];
}

/** Writes the TypeScript and JavaScript blocks of a page to NAME-1.mts, NAME-2.cjs, …. */
function extractExamples(page, name, project) {
  const blocks = [...readFileSync(page, "utf8").matchAll(/^```(ts|js)\n(.*?)^```$/gms)];
  for (const [i, [, language, code]] of blocks.entries())
    writeFileSync(join(project, `${name}-${i + 1}.${language === "ts" ? "mts" : "cjs"}`), code);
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

/** Returns every path that the top package offers for import. It reads the installed files, so that no path can be forgotten. */
function offeredPaths(project) {
  return readdirSync(join(project, "node_modules", "@ovnha/ovsdb", "dist"), { recursive: true })
    .filter((path) => path.endsWith(".js") && !path.startsWith("node_modules"))
    .map((path) => `@ovnha/ovsdb/${path.slice(0, -".js".length)}`)
    .concat("@ovnha/ovsdb");
}

/** Writes the manual's programs, and the scripts that test them, into a project. */
function addPrograms(project, entries) {
  cpSync(join(root, "test", "published"), project, { recursive: true });
  extractExamples(join(root, "README.md"), "ovnha", project);
  for (const page of readdirSync(join(root, "docs"), { recursive: true }).filter((path) => path.endsWith(".md")))
    extractExamples(join(root, "docs", page), page.slice(0, -".md".length).replaceAll("/", "-"), project);
  // This file makes the compiler read the declarations of every entry for require.
  writeFileSync(
    join(project, "required.cts"),
    entries.map((entry, i) => `import e${i} = require("${entry}");\n`).join(""),
  );
}

/** Checks the entries, the command and the simulator on each runtime. */
function checkRuntimes({ project, fromRegistry, entries, runtimes, step }) {
  const nodes = runtimes.filter(({ name }) => name.startsWith("Node.js"));
  for (const { name, path, args = [] } of runtimes) {
    step(`${name}: import and require ${entries.length} entries`, () => {
      for (const cwd of [project, fromRegistry]) output(path, [...args, "entries.mjs", ...entries], { cwd });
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

/** Returns the checks that run the manual's programs in each project, the longest first. */
function manualSteps(scratch, [oldest, newest]) {
  const tsx = [`tsx on ${oldest.name}`, oldest.path, join(scratch, "node_modules/tsx/dist/cli.mjs")];
  const tsc = join(scratch, "node_modules", ".bin", "tsc");
  const namespaces = unshare();
  const long = [];
  const short = [];
  for (const name of [...MANAGERS, "top"]) {
    const cwd = join(scratch, name);
    const [runtime, ...command] = name === "npm" ? tsx : [newest.name, newest.path];
    const withServers = () =>
      outputAsync("unshare", [...namespaces, "./lab.sh", "node", "examples.mjs", "servers", ...command], { cwd });
    const withoutServers = () => outputAsync("node", ["examples.mjs", "no-servers", ...command], { cwd });
    const types = async () => {
      await outputAsync(tsc, ["--init"], { cwd });
      await outputAsync(tsc, ["--noEmit", "--types", "node"], { cwd });
    };
    if (namespaces !== undefined && name !== "top")
      long.push([`${name}: the manual with servers, ${runtime}`, withServers]);
    short.push([`${name}: the manual without servers, ${runtime}`, withoutServers]);
    short.push([`${name}: types, with the defaults of tsc --init`, types]);
  }
  if (namespaces === undefined) {
    const why =
      "Examples with servers were not run: they need ovsdb-server, ovsdb-tool, ovs-vswitchd, and unshare from util-linux.";
    if (process.env.OVNHA_REQUIRE_OVS === "1") throw new Error(why);
    console.log(why);
  }
  return [...long, ...short];
}

/** Installs the archives in a folder and uses them as a new user would; resolves to 0, or to 1 if something failed. */
export async function checkPublished(archives, chosen = /./) {
  const scratch = mkdtempSync(join(tmpdir(), "ovnha-published-"));
  const project = join(scratch, "top");
  const results = [];
  const step = (name, action) => chosen.test(name) && results.push(tryStep(name, action));
  let registry;
  try {
    const runtimes = downloadRuntimes();
    // The projects are subdirectories, so they share the tools. The top package is installed as the README says.
    install([...TOOLS, ...OPENTELEMETRY], scratch);
    install([`@ovnha/ovsdb@${join(archives, archiveName(manifestOf(root)))}`], project);
    const entries = offeredPaths(project);
    for (const name of ["top", ...MANAGERS]) addPrograms(join(scratch, name), entries);

    registry = await startRegistry(join(scratch, "registry"), runtimes[1].path);
    if (!tryStep("Publish to the registry, and resume after a failure", () => registry.publish(archives))) return 1;
    if (!(await concurrentSteps(registryInstalls(scratch, registry, entries), 2))) return 1;
    // The README of a package imports that package by its own name.
    for (const name of MANAGERS)
      for (const folder of publicPackages())
        extractExamples(join(folder, "README.md"), basename(folder), join(scratch, name, "packages"));

    checkRuntimes({ project, fromRegistry: join(scratch, "npm"), entries, runtimes, step });
    // The programs spend much of their time waiting for servers.
    const copied = (...args) =>
      outputAsync(bin("tsx"), [join(examples, "test", "copied.ts"), ...args], { cwd: scratch });
    const steps = [
      ["top: each file of examples/ runs alone", () => copied(project)],
      ...manualSteps(scratch, runtimes),
      ["pnpm: one file of examples/ runs alone", () => copied(join(scratch, "pnpm"), "safe-edit")],
    ];
    results.push(
      await concurrentSteps(
        steps.filter(([name]) => chosen.test(name)),
        3,
      ),
    );
    return results.includes(false) ? 1 : 0;
  } catch (error) {
    console.error(error.message);
    return 1;
  } finally {
    await registry?.stop();
    rmSync(scratch, { recursive: true, force: true });
  }
}

if (process.argv[1]?.endsWith("published.mjs")) {
  setup();
  if (!isBuilt() && (await build()) !== 0) process.exit(1);
  const folder = mkdtempSync(join(tmpdir(), "ovnha-archives-"));
  try {
    pack(folder);
    process.exitCode = await checkPublished(folder, new RegExp(process.argv[2] ?? "."));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
