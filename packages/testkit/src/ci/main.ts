/** The program behind `.ci/long`, and behind the long tests of `.ci/run`. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { newerFolder } from "../lab/machine.ts";
import { exit, readArguments, readPart } from "../lab/script.ts";
import { essentialJobs, type Job, newestReleaseJobs, remainingJobs, TOP } from "./jobs.ts";
import { runJobs } from "./run-jobs.ts";

const USAGE = `Usage: .ci/long [OPTIONS] [TEXT...]

Runs the long tests, lab trials and fault combinations that .ci/run leaves out.

  TEXT           only the jobs whose names contain it, such as cli-keep or hosts-
  --shard I/N    only the I-th of N shards
  --essential    run the long tests of .ci/run instead
  --reports DIR  keep the results here, and skip the jobs that already have one
  --list         print the names of the jobs, and run nothing`;

const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
const { values, positionals } = readArguments({ shard: text, reports: text, essential: flag, list: flag }, USAGE);
const release = newerFolder() ?? exit(64, "Start this program with .ci/long, and without OVNHA_LAB_OVS.");
const newest = (): string => process.env["OVNHA_NEWEST_OVS"] ?? exit(64, "Start this program with .ci/long.");
const all = values.essential ? essentialJobs(release) : [...remainingJobs(), ...newestReleaseJobs(newest())];
for (const word of positionals)
  if (!all.some(({ name }) => name.includes(word)))
    exit(64, `No job has "${word}" in its name; --list shows the names.`);
const named = all.filter(({ name }) => positionals.length === 0 || positionals.some((word) => name.includes(word)));
const jobs = readPart("--shard", values.shard, named);
if (values.list) exit(0, jobs.map(({ name }) => name).join("\n"));

const reports = resolve(values.reports ?? mkdtempSync(join(tmpdir(), "ovnha-long-")));
mkdirSync(reports, { recursive: true });
console.log(`${jobs.length} jobs. Their logs are in ${reports}`);

const interruption = new AbortController();
// The test kit has its own listeners, which end the process at once.
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
  process.prependListener(name, () => {
    interruption.abort();
    exit(130, `Interrupted. To continue, repeat the command with --reports ${reports}`);
  });

function onResult({ name }: Job, status: number, seconds: number): void {
  console.log(`${status === 0 ? "passed" : "FAILED"} ${seconds.toFixed().padStart(4)} s  ${name}`);
  if (status !== 0) console.log(readFileSync(join(reports, `${name}.log`), "utf8"));
}

const limitSeconds = 60 * (values.essential ? 20 : 90);
await runJobs(jobs, { cwd: TOP, reports, limitSeconds, signal: interruption.signal, onResult });
process.exitCode =
  spawnSync(process.execPath, [join(TOP, ".ci/summary.mjs"), reports], { stdio: "inherit" }).status ?? 1;
