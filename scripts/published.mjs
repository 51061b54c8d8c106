// npm run check:published: installs the archives into empty projects, and runs the manual's examples on several runtimes.
// `npm run check` does the same with the archives that it has built.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { archiveName, build, isBuilt, pack } from "./build.mjs";
import { asSubpaths } from "./build-top.mjs";
import { entriesOf, libraries, manifestOf, publicPackages, root, setup, withoutNpmOptions } from "./setup.mjs";
import { download, downloadNode, output, step as tryStep } from "./steps.mjs";

const TOOLS = ["typescript@7.0.2", "@types/node@26.6.12", "tsx@4.23.16", "vitest@4.1.12"];

/** The first is the oldest Node.js that the packages promise to support. */
function downloadRuntimes() {
  return [
    { name: "Node.js 20", path: downloadNode("20.19.0") },
    { name: "Node.js 22", path: downloadNode("22.24.0") },
    { name: "Node.js 24", path: downloadNode("24.24.0") },
    { name: "Bun", path: download("bun@1.4.5", "bun") },
    { name: "Deno", path: download("deno@2.9.6", "deno"), args: ["run", "--allow-all"] },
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
  writeFileSync(join(project, "package.json"), "{}");
  const args = ["install", "--prefer-offline", "--no-audit", "--no-fund", ...specs];
  output("npm", args, { cwd: project, env: withoutNpmOptions() });
}

/** Installs the archives in a folder and uses them as a stranger would; returns 0, or 1 if something failed. */
export function checkPublished(archives) {
  const project = mkdtempSync(join(tmpdir(), "ovnha-published-"));
  // The README of a package imports it by the name that it has on a registry, so it runs in a project with those archives.
  const apart = join(project, "packages");
  mkdirSync(apart);
  const here = join(root, "test", "published");
  const archiveOf = (folder) => join(archives, archiveName(manifestOf(folder)));
  let failures = 0;
  const step = (name, action) => {
    if (!tryStep(name, action)) failures++;
  };
  try {
    const runtimes = downloadRuntimes();
    const specifiers = libraries().flatMap((folder) => entriesOf(folder).map(({ specifier }) => specifier));
    step("The archives for a registry: installed together, every entry and the command load", () => {
      install(publicPackages().map(archiveOf), apart);
      cpSync(join(here, "entries.mjs"), join(apart, "entries.mjs"));
      output(runtimes[0].path, ["entries.mjs", ...specifiers], { cwd: apart });
      output(join(apart, "node_modules", ".bin", "ovnha"), ["--version"]);
    });

    // The top package has the same files, so all further steps use it. It is installed as the README says.
    install([`@ovnha/ovsdb@${archiveOf(root)}`, ...TOOLS], project);
    const entries = specifiers.map(asSubpaths);
    cpSync(here, project, { recursive: true });
    extractExamples(join(root, "README.md"), "ovnha", project);
    for (const folder of publicPackages()) extractExamples(join(folder, "README.md"), basename(folder), apart);
    for (const page of readdirSync(join(root, "docs"), { recursive: true }).filter((path) => path.endsWith(".md")))
      extractExamples(join(root, "docs", page), page.slice(0, -".md".length).replaceAll("/", "-"), project);

    const nodes = runtimes.filter(({ name }) => name.startsWith("Node.js"));
    for (const { name, path, args = [] } of runtimes) {
      step(`${name}: import and require ${entries.length} entries`, () =>
        output(path, [...args, "entries.mjs", ...entries], { cwd: project }),
      );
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

    step("Examples of the manual: types, with the defaults of tsc --init", () => {
      // This file makes the compiler read the declarations of every entry for require.
      writeFileSync(
        join(project, "required.cts"),
        entries.map((entry, i) => `import e${i} = require("${entry}");\n`).join(""),
      );
      output("npx", ["tsc", "--init"], { cwd: project });
      output("npx", ["tsc", "--noEmit", "--types", "node"], { cwd: project });
    });

    const [oldest, , newest] = runtimes;
    const ways = [
      ["tsx on Node.js 20", oldest.path, "node_modules/tsx/dist/cli.mjs"],
      ["Node.js 24", newest.path],
    ];
    const namespaces = unshare();
    for (const [name, ...command] of ways) {
      step(`Examples without servers, ${name}`, () =>
        output("node", ["examples.mjs", "no-servers", ...command], { cwd: project }),
      );
      if (namespaces === undefined) continue;
      step(`Examples with servers, ${name}`, () =>
        output("unshare", [...namespaces, "./lab.sh", "node", "examples.mjs", "servers", ...command], { cwd: project }),
      );
    }
    if (namespaces === undefined) {
      const why =
        "Examples with servers were not run: they need ovsdb-server, ovsdb-tool, ovs-vswitchd, and unshare from util-linux.";
      console.log(why);
      if (process.env.OVNHA_REQUIRE_OVS === "1") failures++;
    }
  } catch (error) {
    failures++;
    console.error(error.message);
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
  return failures === 0 ? 0 : 1;
}

if (process.argv[1]?.endsWith("published.mjs")) {
  setup();
  if (!isBuilt() && (await build()) !== 0) process.exit(1);
  const folder = mkdtempSync(join(tmpdir(), "ovnha-archives-"));
  try {
    pack(folder);
    process.exitCode = checkPublished(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
