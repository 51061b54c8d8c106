/** Runs a sweep on all cores. The result does not depend on their number. */
import { fork } from "node:child_process";
import { availableParallelism } from "node:os";
import type { Agent } from "../../agent/agent.ts";
import { hasWriter } from "../../scenario/check.ts";
import { ScenarioError } from "../../scenario/error.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { runSeed, type SeedResult, type Sweep, summarize } from "../sweep.ts";
import { type WorkerProgram, workerProgram } from "../../edge/worker-program.ts";
import type { WorkerTask } from "../../edge/serve-sweep.ts";

export type SweepOptions = {
  /** Default: the number in the scenario. */
  readonly seeds?: number | undefined;
  /** Default 1. */
  readonly firstSeed?: number | undefined;
  readonly profile?: string | undefined;
  /** Programs that watch each run and act on it, as in `simulate`. With agents, all seeds run in this process. */
  readonly agents?: readonly Agent[] | undefined;
  /** Processes; default as many as there are cores, at most 16. 1 runs in this one, and so does every sweep inside a bundle. */
  readonly workers?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((done: number, of: number) => void) | undefined;
};

/** Seeds in one message: big enough to be cheap, small enough to show progress and to stop soon. */
const CHUNK = 10;

/** Runs many seeds of a scenario on all cores. After an abort it returns the results so far; `seeds` is their number. */
export async function sweep(scenario: Scenario, options: SweepOptions = {}): Promise<Sweep> {
  if (!hasWriter(scenario))
    throw new ScenarioError('a sweep measures write outages, but nothing writes; add a writer under "clients"');
  const { seeds = scenario.seeds, firstSeed = 1, profile, onProgress } = options;
  const results: SeedResult[] = [];
  const take = (more: readonly SeedResult[]): void => {
    results.push(...more);
    onProgress?.(results.length, seeds);
  };
  const jobs: Job[] = [];
  // A JavaScript caller may pass numeric strings, which `+` would concatenate.
  const end = Number(firstSeed) + Number(seeds);
  for (let from = Number(firstSeed); from < end; from += CHUNK)
    jobs.push({ scenario, profile, from, to: Math.min(end, from + CHUNK), take });
  await runJobs(jobs, options, options.agents);
  return summarize(scenario, results, profile);
}

/** Seeds of one scenario, and what takes their results. */
export type Job = WorkerTask & { readonly take: (results: readonly SeedResult[]) => void };

/** Fewer seeds than this are not worth a process's start. */
const WORTH = 40;

/** Runs jobs on all cores, in their order. After an abort it begins no further job. */
export async function runJobs(
  jobs: readonly Job[],
  options: Pick<SweepOptions, "workers" | "signal"> = {},
  agents: readonly Agent[] = [],
): Promise<void> {
  const workers = Math.min(options.workers ?? Math.min(16, availableParallelism()), jobs.length);
  const seeds = jobs.reduce((sum, { from, to }) => sum + to - from, 0);
  let next = 0;
  const claim = (): Job | undefined => (options.signal?.aborted === true ? undefined : jobs[next++]);
  // An agent is a function, which cannot be sent to another process.
  const program = workers > 1 && seeds >= WORTH && agents.length === 0 ? workerProgram() : undefined;
  if (program !== undefined) {
    await Promise.all(Array.from({ length: workers }, () => runWorker(program, claim, options.signal)));
    return;
  }
  for (let job = claim(); job !== undefined; job = claim()) {
    for (let seed = job.from; seed < job.to && options.signal?.aborted !== true; seed++)
      job.take([runSeed(job.scenario, seed, job.profile, agents)]);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

function runWorker(
  program: WorkerProgram,
  claim: () => Job | undefined,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { module, args, execArgv } = program;
  const child = fork(module, args, {
    execArgv: [...execArgv],
    // In a process group of its own: Ctrl-C is for this process alone, also while that one has only begun to load.
    detached: true,
    serialization: "advanced",
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  return new Promise((resolve, reject) => {
    let job: Job | undefined;
    const feed = (): void => {
      job = claim();
      if (job === undefined) return child.disconnect();
      const { take: _, ...task } = job;
      child.send(task);
    };
    child.on("message", (results) => {
      job?.take(results as readonly SeedResult[]);
      feed();
    });
    child.on("error", reject);
    child.on("exit", (code, by) => {
      // One that was ended with everything else while it had only begun to load has no results to lose.
      if (code === 0 || (by !== null && signal?.aborted === true)) return resolve();
      reject(new Error(`a simulation worker process exited with ${by ?? `status ${code}`}`));
    });
    feed();
  });
}
