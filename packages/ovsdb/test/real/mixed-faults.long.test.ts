/** Random schedules. To run one again: OVNHA_SEED=12345 npm run test:long -- mixed-faults */
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { describeStep, runSchedule, scheduleOf } from "./mixed-faults.ts";

const SCHEDULES = 6;
const STEPS = 5;
const given = process.env["OVNHA_SEED"];
const first = given === undefined ? Math.floor(Math.random() * 2 ** 31) : Number(given);
const seeds = Array.from({ length: given === undefined ? SCHEDULES : 1 }, (_none, index) => first + index);

describe.skipIf(realOvs() === "skip")("a cluster under random faults, two or three at once", () => {
  test.each(seeds)("loses, doubles and invents nothing (OVNHA_SEED=%i)", { timeout: 600_000 }, async (seed) => {
    const steps = await scheduleOf(seed, STEPS);
    console.log([`OVNHA_SEED=${seed}`, ...steps.map(describeStep)].join("\n  "));
    const { committed } = await runSchedule(steps);
    expect(committed).toBeGreaterThan(0);
  });
});
