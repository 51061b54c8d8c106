/** The recovery from the founding story's disaster is killed at random moments, and then continued. */
import { canLab, loseQuorum, NO_COMPLAINT, RECOVER, startLab, startOracle } from "@ovnha/testkit/lab";
import { pace } from "@ovnha/testkit/pace";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";

const KILLS = 20;

/** One moment in each twentieth of the steps, and a delay after it. Moments in time would mostly fall into waits. */
const MOMENTS = (await fc.sample(fc.noBias(fc.tuple(fc.nat(99), fc.nat(200))), { numRuns: KILLS })).map(
  ([part, delayMs], index) => ({
    percent: (100 * index + part) / KILLS,
    delayMs,
    options: index % 2 === 0 ? ["--resume"] : [],
  }),
);

describe.skipIf(!canLab())("ovnha recover receives SIGKILL", () => {
  test.concurrent.each(MOMENTS)("$delayMs ms after $percent % of its steps, $options", async (moment) => {
    await using lab = await startLab();
    using oracle = await startOracle(lab);
    const { operator } = lab;
    await operator.meet(lab.member("m1"));
    await loseQuorum(lab);
    await oracle.before();
    const first = await operator.ovnha(RECOVER, {
      // In the last step, the process could exit before the signal arrives.
      at: ({ number, count }) => number > ((count - 1) * moment.percent) / 100,
      make: () => pace(moment.delayMs).then(() => operator.kill()),
    });
    expect(first.isInterrupted, lab.transcript).toBe(true);

    const second = await operator.ovnha([...RECOVER, ...(first.code === 0 ? [] : moment.options)]);
    expect(second.code, lab.transcript).toBe(0);
    expect(await oracle.judge("healthy", { isQuick: true }), lab.transcript).toEqual(NO_COMPLAINT);
  });
});
