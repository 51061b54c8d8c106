// npm run check: lint, types, compatibility, build, documentation, the archive, bundles, and every way to install.
// With an empty folder as its argument, it leaves the archive there.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { archiveIn, build, pack } from "./build.mjs";
import { buildSite } from "./docs.mjs";
import { checkBundles } from "./bundles.mjs";
import { checkInstalls } from "./installs.mjs";
import { checkPublished } from "./published.mjs";
import { bin, root, run, setup } from "./setup.mjs";

const [, , kept] = process.argv;
const directory = kept ?? mkdtempSync(join(tmpdir(), "ovnha-archive-"));
const archive = archiveIn(directory);

function lintArchive() {
  pack(directory);
  return run(bin("publint"), ["run", archive, "--strict"]) || run(bin("attw"), [archive, "--profile", "node16"]);
}

setup();
// These tests mostly wait for servers, and do not use the build, so they run beside the steps that need only one core.
const compatibility = once(spawn("npm", ["run", "--silent", "check:compat"], { cwd: root, stdio: "inherit" }), "exit");
const steps = [
  ["lint", () => run("npm", ["run", "--silent", "lint"])],
  ["types", () => run("npm", ["run", "--silent", "typecheck"])],
  ["build", build],
  ["publint, attw", lintArchive],
  ["bundles and sizes", () => checkBundles(archive)],
  ["documentation", buildSite],
  ["what earlier releases offered and stored", async () => (await compatibility)[0]],
  ["the package as published", () => checkPublished(archive)],
  ["the ways to install", () => checkInstalls(archive)],
];

// A failed step does not stop the others, so that one run reports everything.
const failed = [];
for (const [name, step] of steps) {
  console.log(`\n— ${name}`);
  if ((await step()) !== 0) failed.push(name);
}
if (kept === undefined) rmSync(directory, { recursive: true, force: true });
console.log(failed.length === 0 ? "\nAll checks passed." : `\nFailed: ${failed.join("; ")}`);
process.exit(failed.length === 0 ? 0 : 1);
