/** What remains of Southbound's decision while Northbound is in doubt. */
import { expect, test } from "vitest";
import { NB } from "../rehearse/states.ts";
import { acts, plan, surveyOf } from "./surveys.ts";

test("a Southbound that waits for Northbound still warns against stopping a server that the quorum needs", () => {
  const survey = surveyOf((state) =>
    state.database === NB ? state.with("wiped", 1, 2, 3) : state.with("deleted", 2).with("isolated", 3),
  );
  const planned = plan(survey);
  expect(acts(planned)).toEqual([]);
  expect(planned.blockers.map(({ code }) => code)).toEqual(["NO_FILE", "NO_TOLERANCE", "SECOND_CLUSTER"]);
});
