/** Whatever the planner chooses, a plan leaves only dispensable data behind. The planner here always chooses the older cluster. */
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import type { RecoveryOptions } from "../../src/planners/recover/plan.ts";
import type { ClusterBackups, ClusterFacts, Survey } from "../../src/survey/survey.ts";
import { CLUSTER, idOf, OTHER, type State } from "../rehearse/states.ts";
import { withLastWrites } from "./last-writes.ts";
import { both, DAY_MS, plan, surveyOf } from "./surveys.ts";

vi.mock("../../src/survey/own-cluster.ts", async (original) => ({
  ...(await original()),
  identify: (databases: object[]) =>
    databases.map((database) => ({
      ...database,
      clusterId: CLUSTER,
      isKnown: true,
      accidental: [OTHER],
      consented: [],
      alternatives: [],
      bootstraps: [],
    })),
}));

const HOUR_MS = 3_600_000;
const ORIGINAL_MS = -10 * DAY_MS;
const original: ClusterFacts = {
  totalRows: 900,
  bornMs: undefined,
  began: "unknown",
  lastWriteMs: ORIGINAL_MS,
  written: [],
  globalRow: "original",
};

describe("a second cluster with a quorum", () => {
  const split = surveyOf((state: State) => state.cluster(OTHER, [1, 2], 30));
  function planFor(rows: number, facts: Partial<ClusterFacts>, options?: RecoveryOptions & Pick<Survey, "uniqueRows">) {
    const other = { ...original, totalRows: rows, bornMs: 0, lastWriteMs: 0, globalRow: "other", ...facts };
    const counted = {
      rows: both({ [CLUSTER]: 900, [OTHER]: rows }),
      clusters: both({ [CLUSTER]: original, [OTHER]: other }),
    };
    return plan(withLastWrites({ ...split, ...counted }, { [CLUSTER]: ORIGINAL_MS, [OTHER]: 0 }), options);
  }

  const histories = fc.record({
    origin: fc.constantFrom("wipe", "manual restore", "manual restore of another site"),
    isCompacted: fc.boolean(),
    rows: fc.oneof(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 301, max: 2_000 })),
    usedHours: fc.oneof(fc.integer({ min: 0, max: 23 }), fc.integer({ min: 24, max: 200 })),
  });

  test("is discarded without a flag only if it is the small, recent result of a wipe", async () => {
    await fc.assert(
      fc.property(histories, ({ origin, isCompacted, rows, usedHours }) => {
        const facts = {
          began: isCompacted ? "unknown" : origin === "wipe" ? "empty" : "with rows",
          globalRow: origin === "manual restore" ? "original" : "other",
          bornMs: -usedHours * HOUR_MS,
        } as const;
        const { steps, choice } = planFor(rows, facts);
        // After a compaction, only the lock file has a date, and the cluster may be as old as the original's last write.
        const isDispensable = origin === "wipe" && !isCompacted && rows <= 300 && usedHours < 24;
        expect(steps.length > 0).toBe(isDispensable);
        if (isDispensable) return;
        expect(choice?.answers).toHaveLength(2);
        expect(planFor(rows, facts, { accept: ["SECOND_CLUSTER"] }).rebuilt).toHaveLength(2);
      }),
    );
  });

  test("is discarded after a compaction if the original was written within its last day", () => {
    const lastWriteMs = ORIGINAL_MS + 23 * HOUR_MS;
    expect(planFor(2, { bornMs: lastWriteMs, lastWriteMs }).rebuilt).toHaveLength(2);
  });

  test("is kept after a compaction if it has more rows than log entries, as a manual restore does", () => {
    const lastWriteMs = ORIGINAL_MS + 23 * HOUR_MS;
    expect(planFor(200, { bornMs: lastWriteMs, lastWriteMs }).choice?.answers).toHaveLength(2);
  });

  test("is discarded at any size if it is recent, and the original has all its named rows", () => {
    const compared = (count: number) => ({ uniqueRows: { [OTHER]: { [CLUSTER]: { count, examples: [] } } } });
    expect(planFor(800, { began: "empty" }, compared(0)).rebuilt).toHaveLength(2);
    expect(planFor(800, { began: "empty" }, compared(1)).steps).toEqual([]);
    expect(planFor(800, { began: "empty", bornMs: -2 * DAY_MS }, compared(0)).steps).toEqual([]);
  });

  test("is kept if the original's last write has no time", () => {
    const other = { ...original, totalRows: 500, bornMs: -5 * DAY_MS, lastWriteMs: 0 };
    const clusters = both({ [CLUSTER]: { ...original, lastWriteMs: undefined }, [OTHER]: other });
    const counted = { rows: both({ [CLUSTER]: 900, [OTHER]: 500 }), clusters };
    expect(plan(withLastWrites({ ...split, ...counted }, { [OTHER]: 0 })).steps).toEqual([]);
  });

  test("is discarded at any age if no client has written to it", () => {
    expect(planFor(0, { bornMs: -9 * DAY_MS }).rebuilt).toHaveLength(2);
  });
});

describe("a backup of a cluster that no member has", () => {
  const survivor = withLastWrites(
    surveyOf((state: State) => state.with("wiped", 1, 2)),
    { [CLUSTER]: ORIGINAL_MS },
  );
  function planFor(more: Partial<ClusterBackups>, options?: RecoveryOptions) {
    const common = { path: "/backups/later.db", firstMs: 0, lastMs: 0, clientRows: 900, totalRows: 900 };
    const own = { ...common, clusterId: CLUSTER, globalRow: "original", firstMs: ORIGINAL_MS, lastMs: ORIGINAL_MS };
    const other = { ...common, clusterId: idOf(700), globalRow: "other", ...more };
    return plan({ ...survivor, clusterBackups: both([own, other]) }, options);
  }
  const few = { clientRows: 5, totalRows: 5 };
  const soonAfter = { firstMs: ORIGINAL_MS + HOUR_MS, lastMs: ORIGINAL_MS + HOUR_MS };

  test.each([
    ["has the site's data from after a rebuild", { globalRow: "original", ...few }],
    ["was refilled", {}],
    ["is of an earlier installation, which no operator has given up", { firstMs: -40 * DAY_MS, lastMs: -20 * DAY_MS }],
    ["may have been in use for days before its only backup", few],
    ["is small, but may be an earlier installation that had returned", { ...few, ...soonAfter }],
    ["was in use for days", { ...few, firstMs: -3 * DAY_MS }],
  ])("stops a rebuild from an older file if it %s", (_what, backups) => {
    const { steps, blockers } = planFor(backups);
    expect(steps).toEqual([]);
    expect(blockers[0]).toMatchObject({ code: "NEWER_FILE", remedy: expect.stringContaining("the backup later.db") });
    expect(planFor(backups, { accept: ["NEWER_FILE"] }).rebuilt).toHaveLength(2);
  });

  test.each([
    ["is older than the file, and on its line", { globalRow: "original", firstMs: -40 * DAY_MS, lastMs: -20 * DAY_MS }],
    ["has no rows of clients", { clientRows: 0, firstMs: -3 * DAY_MS }],
    [
      "is only a short continuous backup of a wiped site",
      { clientRows: undefined, totalRows: undefined, isRejected: true, ...soonAfter },
    ],
  ])("does not stop it if it %s", (_what, backups) => {
    expect(planFor(backups).rebuilt).toHaveLength(2);
  });
});
