import { expect, test } from "vitest";
import { planRestore } from "../../src/index.ts";
import { site, spares, surveyOf } from "../recovery/surveys.ts";
import { OTHER } from "../rehearse/states.ts";

test("a restore in a split brain does not count the members of two clusters as one quorum", () => {
  const { hosts } = surveyOf((state) => state.cluster(OTHER, [3]));
  const { blockers } = planRestore(site, { ...hosts, sources: spares({}) });
  const alive = blockers.filter(({ code }) => code === "STILL_ALIVE");
  expect(alive.map(({ advice }) => advice?.flatMap(({ command }) => command?.name ?? []))).toEqual([
    ["recover"],
    ["recover"],
  ]);
});
