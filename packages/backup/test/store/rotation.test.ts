import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  planRotation,
  type RotationBackup,
  type RotationPolicy,
  type RotationSet,
} from "../../src/catalogue/rotation.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const NOW_MS = Date.UTC(2026, 10, 25, 12);
const CID = "c1000000-0000-4000-8000-000000000000";
const REBUILT = "c2000000-0000-4000-8000-000000000000";

type Draft = Partial<RotationBackup> & { readonly id?: string; readonly bytes?: number };

/** One set with one backup, verified by default. The index grows by one each hour. */
function setAt(createdMs: number, draft: Draft = {}): RotationSet {
  const { id = `at ${(NOW_MS - createdMs) / HOUR_MS}`, bytes = 1, ...backup } = draft;
  const index = Math.round(createdMs / HOUR_MS);
  return { id, createdMs, bytes, backups: [{ database: "N", cid: CID, index, isVerified: true, ...backup }] };
}

const daysAgo = (days: number, draft?: Draft): RotationSet => setAt(NOW_MS - days * DAY_MS, draft);
const keptIds = (sets: readonly RotationSet[], policy: RotationPolicy, nowMs = NOW_MS): string[] =>
  planRotation(sets, policy, nowMs).keep.map(({ set }) => set.id);

const sets: fc.Arbitrary<RotationSet[]> = fc
  .uniqueArray(fc.integer({ min: 0, max: 24 * 800 }), { maxLength: 25 })
  .chain((hours) =>
    fc.tuple(
      ...hours.map((hour) =>
        fc
          .record({ bytes: fc.integer({ min: 1, max: 100 }), isVerified: fc.boolean() })
          .map((draft) => setAt(NOW_MS - hour * HOUR_MS, draft)),
      ),
    ),
  );

const count = fc.option(fc.integer({ min: 0, max: 6 }), { nil: undefined });
const policies: fc.Arbitrary<RotationPolicy> = fc
  .record({
    last: count,
    hourly: count,
    daily: count,
    weekly: count,
    monthly: count,
    yearly: count,
    withinMs: fc.option(
      fc.integer({ min: 0, max: 24 * 60 }).map((hours) => hours * HOUR_MS),
      { nil: undefined },
    ),
    bytesMax: fc.option(fc.integer({ min: 0, max: 800 }), { nil: undefined }),
    allowUnverified: fc.boolean(),
  })
  .filter(({ allowUnverified: _unused, ...rules }) => Object.values(rules).some((rule) => rule !== undefined));

/** Monday 00:00 UTC of the week that an instant lies in, found by walking back. */
function monday(ms: number): number {
  const day = new Date(ms);
  day.setUTCHours(0, 0, 0, 0);
  while (day.getUTCDay() !== 1) day.setUTCDate(day.getUTCDate() - 1);
  return day.getTime();
}

function period(rule: string, ms: number): string {
  const date = new Date(ms);
  const year = `${date.getUTCFullYear()}`;
  const month = `${year}-${date.getUTCMonth()}`;
  const day = `${month}-${date.getUTCDate()}`;
  if (rule === "weekly") return String(monday(ms));
  return (
    { last: String(ms), hourly: `${day} ${date.getUTCHours()}`, daily: day, monthly: month, yearly: year }[rule] ?? ""
  );
}

const isVerified = ({ backups }: RotationSet): boolean => backups.every((backup) => backup.isVerified);
const newer = (a: RotationSet, b: RotationSet): boolean => a.createdMs > b.createdMs;
const newest = (of: readonly RotationSet[]): RotationSet[] =>
  of.filter((set) => !of.some((other) => newer(other, set)));

/** The sentences of the policy's documentation for one cluster with right clocks, executed one by one. */
function keptByDefinition(all: readonly RotationSet[], policy: RotationPolicy): Set<string> {
  const kept = new Set<RotationSet>();
  const rules = ["last", "hourly", "daily", "weekly", "monthly", "yearly"] as const;
  const isOnlySize = rules.every((rule) => policy[rule] === undefined) && policy.withinMs === undefined;
  for (const alike of [all.filter(isVerified), all.filter((set) => !isVerified(set))]) {
    for (const rule of rules) {
      const of = (set: RotationSet): string => period(rule, set.createdMs);
      for (const set of alike) {
        const isNewestOfPeriod = !alike.some((other) => of(other) === of(set) && newer(other, set));
        const newerPeriods = new Set(alike.filter((other) => of(other) !== of(set) && newer(other, set)).map(of));
        if (isNewestOfPeriod && newerPeriods.size < (policy[rule] ?? 0)) kept.add(set);
      }
    }
    for (const set of alike)
      if (policy.withinMs !== undefined && newest(alike)[0]!.createdMs - set.createdMs <= policy.withinMs)
        kept.add(set);
  }
  if (isOnlySize) for (const set of all) kept.add(set);
  const { bytesMax } = policy;
  if (bytesMax !== undefined) {
    const before = [...kept];
    const isAhead = (a: RotationSet, b: RotationSet): boolean =>
      isVerified(a) === isVerified(b) ? newer(a, b) : isVerified(a);
    for (const set of before) {
      const upToHere = before.filter((other) => other === set || isAhead(other, set));
      if (upToHere.reduce((sum, { bytes }) => sum + bytes, 0) > bytesMax) kept.delete(set);
    }
  }
  for (const set of [...newest(all), ...newest(all.filter(isVerified))]) kept.add(set);
  if (!all.some(isVerified) && policy.allowUnverified !== true) for (const set of all) kept.add(set);
  return new Set([...kept].map(({ id }) => id));
}

describe("a rotation", () => {
  test("keeps what the definition keeps, and every set is either kept or removed", async () => {
    await fc.assert(
      fc.property(sets, policies, (all, policy) => {
        const { keep, remove, freedBytes } = planRotation(all, policy, NOW_MS);
        const ids = keep.map(({ set }) => set.id);
        expect(new Set(ids)).toEqual(keptByDefinition(all, policy));
        expect([...ids, ...remove.map(({ id }) => id)].sort()).toEqual(all.map(({ id }) => id).sort());
        expect(freedBytes).toBe(remove.reduce((sum, { bytes }) => sum + bytes, 0));
        expect(keep.every(({ reasons }) => reasons.length > 0)).toBe(true);
      }),
      { numRuns: sampleSize(1_000) },
    );
  });

  test("is stable: what it keeps, it keeps again", async () => {
    await fc.assert(
      fc.property(sets, policies, (all, policy) => {
        const rules = { last: 0, ...policy, bytesMax: undefined };
        const once = planRotation(all, rules, NOW_MS).keep.map(({ set }) => set);
        expect(planRotation(once, rules, NOW_MS).remove).toEqual([]);
      }),
    );
  });

  test("removes nothing more because of a backup with a wrong date or a wrong index", async () => {
    const date = fc.oneof(fc.constantFrom(0, NOW_MS, 8.64e15), fc.integer({ min: 0, max: 2 * NOW_MS }));
    const index = fc.oneof(fc.constantFrom(0, Number.MAX_SAFE_INTEGER), fc.maxSafeInteger().map(Math.abs));
    const lie = fc.record({ isVerified: fc.boolean(), id: fc.constant("lie") }).chain((draft) =>
      fc.oneof(
        date.map((createdMs) => setAt(createdMs, { ...draft, index: 1 })),
        index.map((wrong) => setAt(1, { ...draft, index: wrong })),
      ),
    );
    await fc.assert(
      fc.property(sets, policies, lie, (all, { bytesMax: _unused, ...policy }, wrong) => {
        const rules = { ...policy, last: policy.last ?? 1 };
        fc.pre(all.some(isVerified));
        const kept = new Set(keptIds([...all, wrong], rules));
        for (const id of keptIds(all, rules)) expect(kept).toContain(id);
      }),
      { numRuns: sampleSize(1_000) },
    );
  });

  test("removes nothing while the clock of this host is far behind", () => {
    const all = [0, 1, 2, 3].map((days) => daysAgo(days));
    expect(planRotation(all, { last: 1 }, 0).remove).toEqual([]);
  });

  test("removes nothing by age because the clock is far ahead, or because no new backups were taken", () => {
    const all = [0, 1, 2, 9].map((days) => daysAgo(days));
    expect(keptIds(all, { withinMs: 3 * DAY_MS }, NOW_MS + 900 * DAY_MS)).toEqual(["at 0", "at 24", "at 48"]);
  });

  test("keeps the good backups when newer ones lost rows, and so have no mark", () => {
    const good = [10, 11, 12].map((days) => daysAgo(days));
    const bad = [0, 1, 2, 3, 4].map((days) => daysAgo(days, { isVerified: false, bytes: 10 }));
    expect(keptIds([...good, ...bad], { daily: 3 })).toEqual(["at 0", "at 24", "at 48", ...good.map(({ id }) => id)]);
    expect(keptIds([...good, ...bad], { bytesMax: 5 })).toEqual(["at 0", ...good.map(({ id }) => id)]);
  });

  test("keeps the last verified backup of a cluster that was replaced, and continues its history", () => {
    const before = [5, 6, 7, 8].map((days) => daysAgo(days));
    const after = [0, 1].map((days) => daysAgo(days, { cid: REBUILT, index: 10 - days }));
    expect(keptIds([...before, ...after], { last: 1 })).toEqual(["at 0", "at 120"]);
    expect(keptIds([...before, ...after], { last: 4 })).toEqual(["at 0", "at 24", "at 120", "at 144"]);
  });

  test("counts two clusters in one folder separately", () => {
    const one = [0, 1, 2, 3].map((days) => daysAgo(days));
    const other = one.map(({ createdMs }, day) =>
      setAt(createdMs - HOUR_MS, { id: `other ${day}`, cid: REBUILT, index: 100 - day }),
    );
    const kept = keptIds([...one, ...other], { daily: 2 });
    expect(kept.sort()).toEqual(["at 0", "at 24", "other 0", "other 1"]);
  });

  test("keeps a set as long as one of its databases needs it", () => {
    const both = (days: number, isSouthVerified: boolean): RotationSet => {
      const set = daysAgo(days);
      const [north] = set.backups as [RotationBackup];
      return { ...set, backups: [north, { ...north, database: "S", isVerified: isSouthVerified }] };
    };
    expect(keptIds([both(0, false), both(1, false), both(2, true), both(3, true)], { last: 1 })).toEqual([
      "at 0",
      "at 48",
    ]);
  });

  test("keeps grandfather, father and son", () => {
    const daily = Array.from({ length: 400 }, (_none, days) => daysAgo(days, { id: `day${days}` }));
    const { keep } = planRotation(daily, { daily: 7, weekly: 4, monthly: 12 }, NOW_MS);
    const of = (rule: string): string[] =>
      keep.filter(({ reasons }) => reasons.includes(rule)).map(({ set }) => set.id);
    expect(of("daily")).toEqual(["day0", "day1", "day2", "day3", "day4", "day5", "day6"]);
    // 25 November 2026 is a Wednesday: the newest of each week are that day and the Sundays before.
    expect(of("weekly")).toEqual(["day0", "day3", "day10", "day17"]);
    expect(of("monthly").slice(0, 3)).toEqual(["day0", "day25", "day56"]);
    expect(of("monthly")).toHaveLength(12);
  });

  test.each([{}, { last: -1 }, { daily: 1.5 }, { withinMs: Number.NaN }])("refuses the policy %o", (policy) => {
    expect(() => planRotation([], policy, NOW_MS)).toThrow(expect.objectContaining({ code: "ARGUMENT" }));
  });
});
