import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { assess, type Observation } from "@ovnha/cluster/core";
import { majorityOf, toleranceOf } from "@ovnha/cluster/internal/core";
import {
  gate,
  type GateReason,
  planElectionTimer,
  planKick,
  planLeave,
  planRollingRestart,
  renderPlan,
  timerLadder,
} from "../support/planned.ts";
import { addressOf, SampleCluster, idOf, keyOf, nameOf, shortOf, AT_MS } from "@ovnha/testkit/sample-cluster";

const SB = "OVN_Southbound";
const database = SB;

/** Which members are down, out of a size. */
const outage = fc
  .integer({ min: 1, max: 9 })
  .chain((size) => fc.tuple(fc.constant(size), fc.subarray(Array.from({ length: size }, (_, index) => index + 1))));

function built(size: number, down: readonly number[]): SampleCluster {
  const leader = Array.from({ length: size }, (_, index) => index + 1).find((index) => !down.includes(index)) ?? 1;
  const one = new SampleCluster(size, leader);
  for (const index of down) one.kill(index);
  return one;
}

describe("the arithmetic", () => {
  it("is that of the dumb twin", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 50 }), fc.integer({ min: 0, max: 50 }), (configured, live) => {
        let needed = 1;
        while (needed * 2 <= configured) needed++;
        expect(majorityOf(configured)).toBe(needed);
        let left = 0;
        while (live - (left + 1) >= needed) left++;
        expect(toleranceOf(live, configured)).toBe(left);
      }),
      { numRuns: sampleSize(100) },
    );
  });

  it("says no quorum exactly if fewer than a majority live", async () => {
    await fc.assert(
      fc.property(outage, ([size, down]) => {
        const quorum = assess(built(size, down).observation()).databases[0]?.quorum;
        const live = size - down.length;
        if (live === 0) return;
        expect(quorum).toMatchObject({ configured: size, live, state: live * 2 > size ? "yes" : "no" });
      }),
      { numRuns: sampleSize(200) },
    );
  });

  it("a gate never lets go what a majority needs", async () => {
    await fc.assert(
      fc.property(outage, fc.integer({ min: 1, max: 9 }), ([size, down], index) => {
        const one = built(size, down);
        const member = nameOf(((index - 1) % size) + 1);
        const verdict = gate(one.observation(AT_MS + 10_000), { member, previous: one.observation(), settleMs: 1_000 });
        const livesItself = !down.includes(((index - 1) % size) + 1);
        const left = size - down.length - Number(livesItself);
        if (left * 2 <= size) expect(verdict.isOpen).toBe(false);
        if (down.length === 0 && size >= 3 && size % 2 === 1)
          expect(verdict).toMatchObject({ isOpen: true, reasons: [] });
      }),
      { numRuns: sampleSize(200) },
    );
  });

  it("the ladder at most doubles, and ends where it should", async () => {
    const ms = fc.integer({ min: 100, max: 600_000 });
    await fc.assert(
      fc.property(ms, ms, (from, to) => {
        const rungs = [from, ...timerLadder(from, to)];
        expect(rungs.at(-1)).toBe(to);
        for (const [index, rung] of rungs.entries()) expect(rung).toBeLessThanOrEqual(2 * (rungs[index - 1] ?? rung));
        expect(rungs.length).toBeLessThan(16);
      }),
      { numRuns: sampleSize(100) },
    );
  });
});

describe("the gate", () => {
  const codes = (one: SampleCluster, options: Parameters<typeof gate>[1] = {}): string[] =>
    gate(one.observation(AT_MS + 10_000), {
      previous: new SampleCluster().observation(),
      settleMs: 1_000,
      ...options,
    }).reasons.map(({ code }) => code);

  it("needs two looks, far enough apart", () => {
    expect(gate(new SampleCluster().observation()).reasons.map(({ code }) => code)).toEqual(["NOT_SETTLED"]);
    expect(codes(new SampleCluster(), { settleMs: 60_000 })).toEqual(["NOT_SETTLED"]);
    expect(codes(new SampleCluster())).toEqual([]);
  });

  it("measures time with clocks that cannot be changed, or stays closed and says why", () => {
    const HOUR = 3_600_000;
    const textless = (one: SampleCluster, atMs: number): Observation => {
      const { monotonic: _none, ...observation } = one.observation(atMs);
      return observation;
    };
    const reasons = (first: Observation, second: Observation): GateReason[] => [
      ...gate(second, { previous: first, settleMs: 1_000 }).reasons,
    ];
    const unknown = [{ code: "NOT_SETTLED", text: expect.stringContaining("different machines") }];
    expect(reasons(textless(new SampleCluster(), AT_MS), textless(new SampleCluster(), AT_MS + HOUR))).toMatchObject(
      unknown,
    );
    // Two machines, and two starts of one, have no clock in common.
    const there = { ...new SampleCluster().observation(), monotonic: { startedMs: 1, endedMs: 2, boot: "another" } };
    expect(reasons(there, new SampleCluster().observation(AT_MS + HOUR))).toMatchObject(unknown);
    // The age of the leader's election is of the leader's own clock.
    const won = (agoMs: number, term = 7): SampleCluster => {
      const one = new SampleCluster();
      one.at(1).change(() => ({ term, electionWon: { agoMs } }));
      return one;
    };
    const at = (before: SampleCluster, after: SampleCluster): GateReason[] =>
      reasons(textless(before, AT_MS), textless(after, AT_MS + HOUR));
    expect(at(won(60_000), won(61_000))).toEqual([]);
    expect(at(won(60_000), won(60_999))).toMatchObject([{ code: "NOT_SETTLED", text: expect.stringContaining("999") }]);
    expect(at(won(60_000), won(20))).toMatchObject(unknown);
    expect(at(won(60_000), won(61_000, 8)).map(({ text }) => text)).toEqual(
      expect.arrayContaining([
        expect.stringContaining("different machines"),
        expect.stringContaining("just become the leader"),
      ]),
    );
    // Without a settle time there is no wait.
    expect(
      gate(textless(new SampleCluster(), AT_MS), { previous: textless(new SampleCluster(), AT_MS), settleMs: 0 })
        .isOpen,
    ).toBe(true);
  });

  it("sees who has not acknowledged what was there before", () => {
    expect(codes(new SampleCluster().line(3, () => ({ matchIndex: 99 })))).toContain("NOT_CAUGHT_UP");
    const slow = new SampleCluster();
    slow.at(1).change(() => ({ uncommitted: 5 }));
    expect(codes(slow)).toContain("NOT_COMMITTED");
    expect(codes(new SampleCluster(), { expected: { members: 5 } })).toContain("UNEXPECTED_SIZE");
  });
});

describe("plans", () => {
  it("kick: refused for the living, on one word, by half an id, or without a majority after", () => {
    const code = (one: SampleCluster, target: string): string[] =>
      planKick(one.observation(), target, { database }).blockers.map(({ code: each }) => each);
    expect(code(new SampleCluster(), nameOf(3))).toContain("NOT_SILENT");
    expect(code(new SampleCluster(), "ffff")).toEqual([]);
    expect(code(new SampleCluster(), "nobody")).toEqual(["NOT_FOUND"]);
    expect(code(new SampleCluster().kill(3), keyOf(3))).toEqual(["FULL_ID_UNKNOWN"]);
    expect(code(built(5, [3, 4, 5]), keyOf(3))).toEqual(expect.arrayContaining(["NO_QUORUM", "QUORUM_AFTER"]));
    const plan = planKick(new SampleCluster().kill(3).observation(), addressOf(3), {
      database,
      serverIds: { [keyOf(3)]: idOf(3) },
    });
    expect(plan).toMatchObject({ blockers: [], quorumAfter: { configured: 2, needed: 2, live: 2 } });
    expect(plan.witnesses.length).toBeGreaterThanOrEqual(2);
    expect(plan.steps.filter(({ isDestructive }) => isDestructive)).toHaveLength(1);
    expect(plan.warnings).toHaveLength(2);
    expect(renderPlan(planKick(built(3, [2, 3]).observation(), shortOf(2), { database }))).toContain("REFUSED");
  });

  it("are the same again, and done once they are done", async () => {
    const observation = new SampleCluster().kill(3).observation();
    const options = { database, serverIds: { [keyOf(3)]: idOf(3) } };
    expect(planKick(observation, keyOf(3), options)).toEqual(planKick(observation, keyOf(3), options));
    const after = new SampleCluster(2).observation();
    expect(planKick(after, idOf(3), { database })).toMatchObject({ isDone: true, steps: [], blockers: [] });
    expect(planElectionTimer(after, 1_000, { database })).toMatchObject({ isDone: true, steps: [] });
    await fc.assert(
      fc.property(outage, ([size, down]) => {
        const seen = built(size, down).observation();
        expect(planRollingRestart(seen)).toEqual(planRollingRestart(seen));
      }),
      { numRuns: sampleSize(50) },
    );
  });

  it("leave: not the last, not without a leader", () => {
    expect(
      planLeave(new SampleCluster(1).observation(), nameOf(1), { database }).blockers.map(({ code }) => code),
    ).toContain("LAST_MEMBER");
    expect(planLeave(new SampleCluster().observation(), nameOf(2), { database }).blockers).toEqual([]);
  });

  it("restart: the leader comes last, and no member is restarted while something is wrong", () => {
    expect(planRollingRestart(new SampleCluster(3, 2).observation()).order.map(({ member }) => member)).toEqual([
      nameOf(1),
      nameOf(3),
      nameOf(2),
    ]);
    expect(planRollingRestart(new SampleCluster().kill(3).observation()).blockers.map(({ code }) => code)).toEqual(
      expect.arrayContaining(["NOT_HEALTHY", "QUORUM_AFTER"]),
    );
  });

  it("timer: through the leader, each step committed first", () => {
    const { steps } = planElectionTimer(new SampleCluster().observation(), 5_000, { database });
    expect(steps.map(({ command }) => command?.args.at(-1))).toEqual(["2000", "4000", "5000"]);
    expect(new Set(steps.map(({ member }) => member))).toEqual(new Set([nameOf(1)]));
  });
});
