// npm run check:installs: installs the package with npm in every way, outside the clone, and does the main jobs with each result.
// With a text as its argument, it tries only the ways that have it in their name.
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, relative } from "node:path";
import { checkArchive, outputs } from "./build.mjs";
import { manifestOf, root, withoutNpmOptions } from "./setup.mjs";
import { concurrentSteps, download, downloadNode, output, outputAsync } from "./steps.mjs";

const { bin, files, version } = manifestOf(root);

/** Copies the files of this clone as they are now, with the build or without, and commits them in the new folder. */
function snapshot(folder, extra = []) {
  const listed = output("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: root });
  for (const path of [...listed.split("\0"), ...extra.map((each) => relative(root, each))])
    if (path !== "" && existsSync(join(root, path))) cpSync(join(root, path), join(folder, path), { recursive: true });
  // Variables of a git hook, and the settings of the user, must not apply to the new repository.
  const env = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: "/dev/null" };
  const commit = ["-c", "user.name=Check", "-c", "user.email=check@example.org", "commit", "-qm", "Snapshot"];
  for (const args of [["init", "-q"], ["add", "--force", "."], commit]) output("git", args, { cwd: folder, env });
  return folder;
}

/** An npm on a Node.js. The result runs it with arguments, in a folder, and with further variables. */
function npmOf(npmVersion, nodeVersion) {
  const programs = [download(`npm@${npmVersion}`, "npm"), downloadNode(nodeVersion)];
  const PATH = [...programs.map(dirname), process.env.PATH].join(delimiter);
  // Another prefix would hide the settings of this machine, such as its registry.
  const npm_config_globalconfig = output("npm", ["config", "get", "globalconfig"]);
  const settings = { npm_config_globalconfig, npm_config_prefer_offline: "true", npm_config_audit: "false" };
  return (args, cwd, more) =>
    outputAsync("npm", args, { cwd, env: { ...withoutNpmOptions(), ...settings, PATH, ...more } });
}

function useInstalled(project, commands) {
  for (const name of Object.keys(bin)) assert.ok(existsSync(join(commands, name)), `the command ${name} is missing`);
  for (const path of files.filter((each) => each.startsWith("packages/")))
    assert.ok(existsSync(join(project, "node_modules", "@ovnha/ovsdb", path)), `${path} is missing`);
  for (const name of ["job.mjs", "status.txt"]) cpSync(join(root, "test", "published", name), join(project, name));
  output(process.execPath, ["job.mjs", join(commands, "ovnha")], { cwd: project });
}

/** Installs with `npm ARGS` under a prefix in `place`. The libraries in a global install are tried through a link. */
async function globally(place, npm, args, { env, before } = {}) {
  const prefix = join(place, "prefix");
  mkdirSync(join(prefix, "lib"), { recursive: true });
  await npm([...args, "--prefix", prefix], place, env);
  before?.(join(prefix, "bin", "ovnha"));
  const link = join(place, "node_modules", "@ovnha/ovsdb");
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(join(prefix, "lib", "node_modules", "@ovnha/ovsdb"), link);
  useInstalled(place, join(prefix, "bin"));
}

async function inProject(place, npm, source, ...flags) {
  writeFileSync(join(place, "package.json"), "{}");
  await npm(["install", `@ovnha/ovsdb@${source}`, ...flags], place);
  useInstalled(place, join(place, "node_modules", ".bin"));
}

function waysOf(archive, scratch) {
  const [npm11, npm12] = [npmOf("11.21.3", "26.15.0"), npmOf("12.2.3", "26.15.1")];
  const clone = snapshot(join(scratch, "clone"));
  const url = `git+file://${clone}`;
  // The build takes most of the time, and is the same with every npm. In this repository, `prepare` finds it done.
  const builtUrl = `git+file://${snapshot(join(scratch, "built"), outputs())}`;
  const allowGit = "--allow-git=all";
  const global = ["install", "--global"];
  const hasVersion = (printed) => assert.equal(printed, version);
  const askVersion = (command) => hasVersion(output(command, ["--version"]));
  return {
    "git URL, global, npm 11, NODE_ENV=production": (place) =>
      globally(place, npm11, [...global, url], { env: { NODE_ENV: "production" } }),
    "git URL, global, npm 12": (place) => globally(place, npm12, [...global, allowGit, builtUrl]),
    "git URL, project, npm 12, --omit=dev": (place) => inProject(place, npm12, url, allowGit, "--omit=dev"),
    "git URL, npx": async (place) => hasVersion(await npm11(["exec", "--yes", "--", builtUrl, "--version"], place)),
    "git URL, --ignore-scripts fails": async (place) => {
      await assert.rejects(inProject(place, npm12, url, allowGit, "--ignore-scripts"), /npm error code EISDIR/);
      await assert.rejects(globally(place, npm11, [...global, url, "--ignore-scripts"]), /npm error code EISDIR/);
    },
    "archive, global, --ignore-scripts": (place) => globally(place, npm12, [...global, archive, "--ignore-scripts"]),
    "archive, project": (place) => inProject(place, npm11, archive),
    // npm 12 runs no script of a linked folder, so the command builds it. The ways after this one find it built.
    "folder, global, npm 12": (place) => globally(place, npm12, [...global, clone], { before: askVersion }),
    "folder, project": (place) => inProject(place, npm11, clone),
    "folder, npm link": (place) => globally(place, npm11, ["link", clone]),
  };
}

/** Tries the ways whose name has this text, with this archive; resolves to 0, or 1 if one has failed. */
export async function checkInstalls(archive, text = "") {
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), "ovnha-installs-")));
  try {
    const ways = Object.entries(waysOf(archive, scratch));
    const chosen = ways.filter(([name]) => name.includes(text));
    if (chosen.length === 0) throw new Error(`No way has "${text}" in its name.`);
    const steps = chosen.map(([name, way]) => [name, () => way(mkdtempSync(join(scratch, "place-")))]);
    // The installs from a directory share one build, so they must run in order.
    const ordered = steps.filter(([name]) => name.startsWith("folder"));
    const independent = steps.filter((step) => !ordered.includes(step));
    const passed = [await concurrentSteps(independent, 2), await concurrentSteps(ordered, 1)];
    return passed.includes(false) ? 1 : 0;
  } catch (error) {
    console.error(error.message);
    return 1;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

if (import.meta.main) process.exitCode = await checkArchive((archive) => checkInstalls(archive, process.argv[2]));
