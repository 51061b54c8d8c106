/** The cases of `npm run pairs -- --advice`, in which the driver takes the place of `ovnha recover`. */
import { type Course, failureLines, followAdvice } from "../../advice/driver.ts";
import { MISTAKES, type Mistake } from "../../advice/mistakes.ts";
import { readReply } from "../../advice/reply.ts";
import type { Oracle } from "../oracle/oracle.ts";
import type { Scene } from "./faults.ts";
import type { Recovery } from "./run-case.ts";

/** The setup mistakes, by the names of their cases. */
export const SETUP_CASES: ReadonlyMap<string, Mistake> = new Map(
  Object.entries(MISTAKES).map(([name, mistake]) => [`setup:${name}`, mistake]),
);

/** Returns the outcome of a course without failures: "waits" if it stopped for an operator on its way to health. */
export function reachedBy({ stops }: Course): Recovery["reached"] {
  return stops.length > 0 ? "waits" : "healthy";
}

/** Follows the advice on a lab of hosts. The oracle judges the network after every change. */
export async function recoverByAdvice({ lab, repairs, ghosts }: Scene, oracle: Oracle): Promise<Recovery> {
  const startMs = performance.now();
  const harms: string[] = [];
  const course = await followAdvice({
    run: async (args) => readReply(await lab.operator.ovnha(args)),
    tasks: repairs,
    confirms: ghosts.map((address) => `--stopped ${address}`),
    async becomesHealthy(remaining) {
      const { worse, short } = await oracle.judge(remaining.length > 0 ? [] : "healthy", { isQuick: true });
      harms.push(...worse);
      return remaining.length + short.length === 0;
    },
  });
  const ms = performance.now() - startMs;
  lab.note(`driver: ${JSON.stringify(course)}`);
  return {
    reached: reachedBy(course),
    ms,
    worse: [...new Set(harms)],
    short: failureLines(course),
  };
}
