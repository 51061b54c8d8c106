/** The planner refuses what is fatal and proposes what is not; the adviser's rate is what chance and the simulator say. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import { describe, expect, test } from "vitest";
import { parseScenario, planWait, ScenarioError, simulate } from "../../src/index.ts";
import { advise, falseElection, falseElectionsPerDay, timerLadder } from "../../src/plan/advise.ts";
import { whatIf } from "../../src/plan/what-if.ts";
import { runSeed } from "../../src/search/sweep.ts";
import { agrees, sample } from "../../src/odds/sampled.ts";

const MASTERS = {
  members: 3,
  electionTimerMs: 1000,
  order: ["m3", "m2", "m1"],
  how: "kill",
  downMs: 500,
  profile: "3.7.1",
  seeds: sampleSize(6, 3),
} as const;

describe("planWait", () => {
  test("takes times with units, which win over those in milliseconds", async () => {
    const quick = { ...MASTERS, seeds: 1, findsWait: false };
    const written = await planWait({ ...quick, down: "6s", timer: "0.5s", wait: "20s", target: "1m" });
    expect(written).toMatchObject({ asked: { wait: 20_000 }, targetMs: 60_000 });
    expect(written).toEqual(
      await planWait({ ...quick, downMs: 6000, electionTimerMs: 500, wait: 20_000, targetMs: 60_000 }),
    );
    // @ts-expect-error A program in JavaScript can pass any text.
    await expect(planWait({ wait: "soon" })).rejects.toThrow('wait: "soon"');
    // @ts-expect-error A number does not say whether it means seconds.
    await expect(planWait({ down: 30 })).rejects.toThrow('down: "30"');
  });

  test("refuses s5, disks wiped in turn, and proposes s6, the kick after each", async () => {
    const found = await planWait({ ...MASTERS, wipe: true, wait: "joined", findsWait: false });
    expect(found.asked).toMatchObject({ word: "fatal", fatalShare: 1 });
    expect(found.fatalStep).toBe(3);
    expect(found.why).toContain("old ID still counts");
    expect(found.instead).toMatchObject({ wipe: true, kick: true, wait: "healthy" });
    expect(found.instead?.word).not.toBe("fatal");
    expect(found.steps.map(({ member }) => member)).toEqual(["m3", "m2", "m1"]);
    expect(found.steps[0]?.commands.join("\n")).toContain("cluster/kick");
  });

  test("restarts too fast: the smallest wait is about the time down, and with it the target is met", async () => {
    const found = await planWait({ ...MASTERS, downMs: 6000, wait: 2000 });
    expect(found.asked.word).toBe("outage");
    expect(found.meetsTarget).toBe(false);
    expect(found.smallestWaitMs).toBeGreaterThanOrEqual(4000);
    expect(found.smallestWaitMs).toBeLessThanOrEqual(12_000);
    expect(found.instead?.wait).toBe("healthy");
    // What is proposed holds for seeds that were not tried.
    const scenario = whatIf({ ...MASTERS, downMs: 6000, wipe: false, kick: false, wait: found.smallestWaitMs! });
    for (let seed = 7; seed < sampleSize(25, 12); seed++)
      expect(runSeed(scenario, seed).longestOutageMs).toBeLessThanOrEqual(found.targetMs);
  });

  test("a plan that leaves a ghost is not good, though writes never stop", async () => {
    const found = await planWait({ ...MASTERS, members: 5, order: ["m3"], wipe: true });
    expect(found).toMatchObject({ meetsTarget: false, asked: { word: "safe", end: { spare: 1, ghosts: 1 } } });
    expect(found.answer).toMatch(/^Do not follow this plan\. Instead, remove each .* old server ID\. /);
    expect(found.instead).toMatchObject({ kick: true, end: { spare: 2, ghosts: 0 } });
    expect(found.steps[0]?.ovnha).toEqual(["ovnha replace m3 --accept still-alive"]);
  });

  test.each([7000, 600_000])("names and approves no fixed wait between wiped members: %i ms", async (wait) => {
    const found = await planWait({ wipe: true, kick: true, down: "6s", wait, timer: "5s", profile: "3.5.0", seeds: 2 });
    expect(found).toMatchObject({ meetsTarget: false, smallestWaitMs: undefined, instead: { wait: "healthy" } });
    expect(found.answer).toMatch(/^Do not follow this plan\. .*until each wiped member has rejoined .* removed/);
    expect(found.why).toContain("no fixed wait is safe");
  });

  test("is refused with words", async () => {
    await expect(planWait({ ...MASTERS, order: [] })).rejects.toThrow("order is empty");
    await expect(planWait({ ...MASTERS, order: ["m9"] })).rejects.toThrow(ScenarioError);
    await expect(planWait({ ...MASTERS, order: ["m2", "m3", "m2"] })).rejects.toThrow("restarts m2 twice");
    await expect(planWait({ ...MASTERS, kick: true })).rejects.toThrow('add "wipe"');
  });
});

describe("advise", () => {
  const stalls = { p50Ms: 200, p99Ms: 2000, perDay: 24 };

  test("the smallest timer: it will do, and 100 ms less would not", async () => {
    const found = advise({ stalls });
    expect(found.falsePerDay).toBeLessThanOrEqual(0.01);
    expect(falseElectionsPerDay(found.electionTimerMs - 100, 3, 0.5, stalls)).toBeGreaterThan(0.01);
    expect(found.ladderMs.at(-1)).toBe(found.electionTimerMs);
    expect(found.falsePerDayNow).toBeGreaterThan(found.falsePerDay);
  });

  test("longer stalls and smaller bearable rates never make it smaller", async () => {
    const timer = (p50Ms: number, falsePerDay: number): number =>
      advise({ stalls: { p50Ms, p99Ms: 5 * p50Ms, perDay: 24 }, falsePerDay }).electionTimerMs;
    for (const p50Ms of [50, 200, 800]) {
      expect(timer(2 * p50Ms, 0.01)).toBeGreaterThanOrEqual(timer(p50Ms, 0.01));
      expect(timer(p50Ms, 0.001)).toBeGreaterThanOrEqual(timer(p50Ms, 0.01));
    }
  });

  test("the timer outlasts the longest job and the age of the last heartbeat", () => {
    const found = advise({ stalls, rttMs: 30, longestJobMs: 8000, currentMs: 8000 });
    expect(found).toMatchObject({ electionTimerMs: 12_000, notes: [expect.stringContaining("longest job")] });
    expect(() => advise({ stalls, longestJobMs: 401_000 })).toThrow("shorten the job");
  });

  test("its rate is what chance says", async () => {
    const sigma = Math.log(10) / 2.3263;
    const got = sample(1, 9, 200_000, (chance) => {
      const normal = Math.sqrt(-2 * Math.log(1 - chance.unit())) * Math.cos(2 * Math.PI * chance.unit());
      const silenceMs = 200 * Math.exp(sigma * normal) + (chance.unit() * 1000) / 3 + 0.5;
      return silenceMs > 1000 + Math.min(chance.unit(), chance.unit()) * 1000 ? 24 : 0;
    });
    expect(agrees(falseElectionsPerDay(1000, 3, 0.5, stalls), got)).toBe(true);
  });

  test.each([700, 1000, 1300])("and what the simulator says: a leader frozen for %d ms", (stallMs) => {
    const n = 150;
    let elected = 0;
    const scenario = parseScenario(
      `version: 1\nname: f\ncluster: { members: 3, timer: 1s }\nclients: [{ kind: writer, rate: 1/m }]\nschedule: [{ at: 4s, pause: m1, for: ${stallMs}ms }]\nrun: { for: 9s }\n`,
    );
    for (let seed = 1; seed <= n; seed++) {
      const steps = scenario.steps.map((step) => ({ ...step, at: { ms: 4_000 + ((seed * 37) % 1000) } }));
      if (simulate({ ...scenario, steps }, { seed, trace: "none" }).leaderChanges > 0) elected++;
    }
    const p = falseElection(1000, 3, 0.5, stallMs);
    expect(Math.abs(elected / n - p)).toBeLessThan(3 * Math.sqrt((p * (1 - p) + 0.01) / n) + 0.03);
  });

  test("the ladder doubles at most, and goes down in one step", async () => {
    expect(timerLadder(1000, 16_000)).toEqual([2000, 4000, 8000, 16_000]);
    expect(timerLadder(1000, 5000)).toEqual([2000, 4000, 5000]);
    expect(timerLadder(5000, 1000)).toEqual([2500, 1250, 1000]);
    expect(timerLadder(1000, 1000)).toEqual([]);
  });

  test("what no timer helps against is said", async () => {
    expect(() => advise({ stalls: { p50Ms: 400_000, p99Ms: 4_000_000, perDay: 24 } })).toThrow(
      "reduce the leader's stalls",
    );
    expect(advise({ members: 2, stalls }).notes.join()).toContain("fewer than three");
  });
});
