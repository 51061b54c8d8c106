/** A backup of a server that could not load its file is intact, and has no rows. */
import { expect, test } from "vitest";
import type { State } from "../rehearse/states.ts";
import { CLUSTER } from "../rehearse/states.ts";
import { plan, remembers, spares, surveyOf } from "./surveys.ts";

const planFor = (fault: "damaged" | "wiped", rows: Record<string, number>) =>
  plan(
    surveyOf((state: State) => state.with(fault, 1, 2, 3), { history: remembers(CLUSTER), backups: spares({ rows }) }),
  );

test("a recovery does not replace damaged files with a backup that has no rows", () => {
  const { steps, blockers } = planFor("damaged", { Logical_Switch: 0 });
  expect(steps).toEqual([]);
  expect(blockers.map(({ code }) => code)).toContain("NO_FILE");
});

test.each([
  ["damaged", { NB_Global: 1 }],
  ["wiped", {}],
] as const)("it restores the backup if the files are %s and the backup has the rows %j", (fault, rows) => {
  expect(planFor(fault, rows).rebuilt).toHaveLength(2);
});
