// node .ci/long-sample.mjs REPORTS [SECONDS]: runs long test files for about 8 minutes, in an order that the commit's hash decides.
// The same commit always runs the same files first. A file that takes more than SECONDS fails.
// node .ci/long-sample.mjs --list: prints all files of this rotation. `npm run test:long` runs every long test.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";

/** How long the earlier stages of CI took. */
const ELAPSED_MS = Number(process.env.OVNHA_CI_ELAPSED_SECONDS ?? 0) * 1000;
/** No further file starts after 7 minutes of the rotation, or after 50 minutes of the whole run. The first file always runs. */
const BUDGET_MS = Math.min(7 * 60_000, 50 * 60_000 - ELAPSED_MS);
/** A slow machine must not reach this limit, so a file of the rotation should take a third of it at most. */
const FILE_S = 900;
/** CI never runs these. packages/testkit/CI.md gives the reason for each, and a test compares the two lists. */
const LEFT_OUT = [
  "packages/cli/test/backup/real/live.long.test.ts",
  "packages/cli/test/change/real/recover-killed.long.test.ts",
  "packages/simulator/test/real/twin.long.test.ts",
];
/** It looks for etcd and Kubernetes on PATH. Other files must not find a real kubectl there. */
const NEEDS_KUBERNETES = "packages/cli/test/deploy/api-server.long.test.ts";

const output = (command, ...args) => execFileSync(command, args, { encoding: "utf8" }).trim();

function rotation() {
  const lab = readFileSync(new URL("lab", import.meta.url), "utf8");
  const commit = output("git", "rev-parse", "HEAD");
  const rank = (path) => createHash("sha256").update(commit).update(path).digest("hex");
  return output("git", "ls-files", "*.long.test.ts")
    .split("\n")
    .filter((path) => path !== "" && !LEFT_OUT.includes(path) && !lab.includes(path))
    .sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
}

function environmentOf(file) {
  if (file !== NEEDS_KUBERNETES) return process.env;
  const programs = join(output("packages/testkit/fetch-kubernetes.sh", "--where"), "bin");
  return { ...process.env, PATH: `${programs}${delimiter}${process.env.PATH}` };
}

/** Runs one file at a time, because some of them need the whole machine. */
function runSample(reports, limitS = FILE_S) {
  const files = rotation();
  const startedMs = Date.now();
  let count = 0;
  for (const file of files) {
    if (count > 0 && Date.now() - startedMs > BUDGET_MS) break;
    console.log(`\n=== long test ${++count} of ${files.length}: ${file}`);
    // The summary names a failed run by its report.
    const report = join(reports, file.replaceAll("/", "-"));
    const args = [`--outputFile.json=${report}.json`, "--reporter=default", "--reporter=json", file];
    // timeout(1) ends vitest and its workers too.
    const command = ["--kill-after=10", String(limitS), "node", "scripts/test.mjs", "--long", ...args];
    const { status } = spawnSync("timeout", command, { stdio: "inherit", env: environmentOf(file) });
    writeFileSync(`${report}.status`, String(status ?? 1));
  }
  console.log(`\n${count} of ${files.length} long test files were started.`);
}

if (process.argv[2] === "--list") console.log(rotation().join("\n"));
else runSample(...process.argv.slice(2));
