/** Runs jobs of long tests, and writes the files that `.ci/summary.mjs` adds up. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Job } from "./jobs.ts";

export type RunOptions = {
  /** The top of the repository. */
  readonly cwd: string;
  /** The directory for each job's NAME.log, NAME.json and NAME.status. */
  readonly reports: string;
  /** A job that takes longer fails. */
  readonly limitSeconds: number;
  /** Stops the running jobs without giving them a result. */
  readonly signal?: AbortSignal;
  readonly onResult?: (job: Job, status: number, seconds: number) => void;
};

/** The time between SIGTERM and SIGKILL, in which the workers stop the servers that are outside their process group. */
const CLEANUP_SECONDS = 5;
/** timeout(1) sends SIGKILL only while its own child runs. It still does so if this process has already exited. */
const OUTLAST_SIGTERM = `trap 'sleep ${2 * CLEANUP_SECONDS}' TERM; "$@"`;
/** The shell's exit status for SIGKILL, which timeout(1) also sends to itself. */
const KILLED = 137;

/** Runs the jobs that have no result in the reports yet. A failed job is not repeated, so continuing a run cannot hide it. */
export async function runJobs(jobs: readonly Job[], options: RunOptions): Promise<void> {
  const pending = new Set(jobs.filter(({ name }) => !existsSync(join(options.reports, `${name}.status`))));
  const work = async (...kinds: readonly Job["needs"][]): Promise<void> => {
    for (const kind of kinds)
      for (const job of pending) {
        if (job.needs !== kind) continue;
        pending.delete(job);
        await runJob(job, options);
      }
  };
  // Host labs mostly wait, so two cores are enough for two labs and one other job.
  await Promise.all([work("host lab"), work("host lab", "local servers"), work("local servers")]);
  await work("whole machine");
}

async function runJob(job: Job, { cwd, reports, limitSeconds, signal, onResult }: RunOptions): Promise<void> {
  const startMs = performance.now();
  const report = join(reports, job.name);
  const vitestOptions = [
    "--fsModuleCache",
    "--reporter=verbose",
    "--reporter=json",
    `--outputFile.json=${report}.json`,
    ...(job.needs === "host lab" ? ["--maxConcurrency=1"] : []),
  ];
  const wrapper = job.release === undefined ? [] : [".ci/with-release", job.release];
  const tier = job.file.endsWith("/") ? "--all" : "--long";
  const command = [...wrapper, process.execPath, "scripts/test.mjs", tier, ...vitestOptions, job.file];
  const log = openSync(`${report}.log`, "w");
  // timeout(1) creates a process group, which includes vitest's workers.
  const limits = [`--kill-after=${CLEANUP_SECONDS}`, String(limitSeconds)];
  const child = spawn("timeout", [...limits, "sh", "-c", OUTLAST_SIGTERM, "sh", ...command], {
    cwd,
    env: { ...process.env, NO_COLOR: "1", ...job.environment },
    stdio: ["ignore", log, log],
    signal,
  });
  closeSync(log);
  // A worker can outlive vitest, and its lab would disturb the later jobs.
  child.once("exit", () => killGroup(child));
  await once(child, "exit");
  const status = child.exitCode ?? KILLED;
  writeFileSync(`${report}.status`, String(status));
  onResult?.(job, status, (performance.now() - startMs) / 1000);
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // All its processes have ended.
  }
}
