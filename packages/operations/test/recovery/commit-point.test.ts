/** A restore is finished by a recovery only after its first rename. */
import { describe, expect, test } from "vitest";
import type { PlanRecord } from "../../src/plan/record.ts";
import { CLUSTER, OTHER, type State } from "../rehearse/states.ts";
import { withLastWrites } from "./last-writes.ts";
import { actionsIn, aside, both, DAY_MS, NEXT, plan, record, surveyOf, withOldFile } from "./surveys.ts";

const restore = (stage: PlanRecord["stage"], from = CLUSTER): PlanRecord => {
  const successions = (["nb", "sb"] as const).map((database) => ({
    database,
    from: [from],
    to: NEXT,
    index: 9e12,
    source: { name: "/backups/dump" },
  }));
  return record(stage, { kind: "restore", atMs: -21 * DAY_MS, updatedMs: -21 * DAY_MS, successions });
};
const prepared = aside("ready", { cid: NEXT, index: 9e12, takenMs: -30 * DAY_MS });

/** Returns where Northbound is rebuilt from, if only m3 has a file in place. */
function sourceAfter(stage: PlanRecord["stage"], lastWriteMs: number, member?: typeof withOldFile) {
  const facts = {
    totalRows: 9,
    bornMs: -90 * DAY_MS,
    began: "empty",
    lastWriteMs,
    written: [],
    globalRow: "own",
  } as const;
  const more = { hosts: { records: [restore(stage)] }, setAside: prepared, clusters: both({ [CLUSTER]: facts }) };
  const survey = surveyOf((state: State) => state.with("wiped", 1, 2), { ...more, ...(member && { member }) });
  const planned = plan(withLastWrites(survey, { [CLUSTER]: lastWriteMs }));
  return planned.choice ? "a question" : actionsIn(planned).find((action) => action.kind === "fetch")?.at;
}

describe("with an interrupted restore", () => {
  test.each(["prepared", "stopped"] as const)("at the stage %s, the survivor counts", (stage) => {
    expect(sourceAfter(stage, -22 * DAY_MS)).toBe("m3");
  });

  test("if only a lost disk could show the first rename, the operator chooses", () => {
    expect(sourceAfter("moved", -22 * DAY_MS)).toBe("a question");
  });

  test("after the first rename, the restore is finished, however long ago that was", () => {
    expect(sourceAfter("moved", -22 * DAY_MS, withOldFile)).toBe("m1");
  });

  test("the survivor counts again once clients have written to it since", () => {
    expect(sourceAfter("moved", -DAY_MS, withOldFile)).toBe("m3");
  });

  test.each([0, 5])("a site with %d rows that may have lost the restore's data is left to the operator", (rows) => {
    const more = {
      hosts: { records: [restore("prepared", OTHER)] },
      setAside: prepared,
      rows: both({ [OTHER]: rows }),
    };
    const planned = plan(surveyOf((state: State) => state.cluster(OTHER, [1, 2, 3], 30), more));
    expect(planned.steps).toEqual([]);
    expect(planned.choice?.answers.map(({ keep }) => keep[0])).toEqual(expect.arrayContaining([NEXT.slice(0, 8)]));
  });
});
