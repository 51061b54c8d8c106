/** A restore is finished by a recovery only after its first rename. */
import { describe, expect, test } from "vitest";
import type { PlanRecord } from "../../src/plan/record.ts";
import type { MemberFacts } from "../../src/survey/facts.ts";
import { CLUSTER, OTHER, type State } from "../rehearse/states.ts";
import { withLastWrites } from "./last-writes.ts";
import { actionsIn, aside, both, DAY_MS, NEXT, plan, record, surveyOf } from "./surveys.ts";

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

function withOldFile(facts: MemberFacts): MemberFacts {
  if (!facts.reachable || facts.name !== "m1" || facts.databases.nb === undefined) return facts;
  const old = { plan: "0000aaaa", state: "old", path: "/db/old", sizeBytes: 1, modifiedMs: 0 } as const;
  return { ...facts, databases: { ...facts.databases, nb: { ...facts.databases.nb, aside: [old] } } };
}

/** Returns where Northbound is rebuilt from, if only m3 has a file in place. */
function sourceAfter(stage: PlanRecord["stage"], lastWriteMs: number, member?: typeof withOldFile) {
  const more = { hosts: { records: [restore(stage)] }, setAside: prepared, ...(member && { member }) };
  const survey = surveyOf((state: State) => state.with("wiped", 1, 2), more);
  const actions = actionsIn(plan(withLastWrites(survey, { [CLUSTER]: lastWriteMs })));
  return actions.find((action) => action.kind === "fetch")?.at;
}

describe("with an interrupted restore", () => {
  test.each(["prepared", "stopped", "moved"] as const)(
    "at the stage %s and no rename, the survivor counts",
    (stage) => {
      expect(sourceAfter(stage, -22 * DAY_MS)).toBe("m3");
    },
  );

  test("after the first rename, the restore is finished, however long ago that was", () => {
    expect(sourceAfter("moved", -22 * DAY_MS, withOldFile)).toBe("m1");
  });

  test("the survivor counts again once clients have written to it since", () => {
    expect(sourceAfter("moved", -DAY_MS, withOldFile)).toBe("m3");
  });

  test.each([
    [0, "blockers"],
    [5, "warnings"],
  ] as const)("a site with %d rows is left alone, and the plan's %s name the restore", (rows, field) => {
    const more = {
      hosts: { records: [restore("prepared", OTHER)] },
      setAside: prepared,
      rows: both({ [OTHER]: rows }),
    };
    const planned = plan(surveyOf((state: State) => state.cluster(OTHER, [1, 2, 3], 30), more));
    expect(planned.steps).toEqual([]);
    expect(planned[field].map(({ text }) => text).join()).toContain("/backups/dump");
  });
});
