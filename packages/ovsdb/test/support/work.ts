import { Session } from "node:inspector";

type Coverage = {
  readonly result: readonly {
    readonly url: string;
    readonly functions: readonly { readonly ranges: readonly { readonly count: number }[] }[];
  }[];
};

/**
 * How often functions in `src` are called during `run`: a measure of work that does not depend on the machine. Loops and
 * built-in functions do not count, but what they call does. (`detailed` would let the optimizer hide calls.)
 */
export function countWork(run: () => void): number {
  // V8 misses calls of functions that an earlier test has left half warm, or marked for the optimizer. One run uses that up.
  countOnce(run);
  return countOnce(run);
}

function countOnce(run: () => void): number {
  const session = new Session();
  session.connect();
  try {
    session.post("Profiler.enable");
    session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
    run();
    let work = 0;
    session.post("Profiler.takePreciseCoverage", (error, coverage: unknown) => {
      if (error !== null) throw error;
      for (const { url, functions } of (coverage as Coverage).result)
        if (url.includes("/ovsdb/src/"))
          for (const { ranges } of functions) for (const { count } of ranges) work += count;
    });
    return work;
  } finally {
    session.post("Profiler.stopPreciseCoverage");
    session.disconnect();
  }
}
