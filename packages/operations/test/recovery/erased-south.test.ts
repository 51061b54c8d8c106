import { expect, test } from "vitest";
import { CLUSTER, OTHER } from "../rehearse/states.ts";
import { plan, rivals, surveyOf } from "./surveys.ts";

test.each([
  [0, true],
  [1, true],
  [60, false],
  [undefined, false],
])("beside 63 switches and routers, a Southbound with %s datapaths is named as erased: %s", (datapaths, isNamed) => {
  const { rows, clusters = {} } = rivals();
  const counted = (key: "nb" | "sb", count: number | undefined) => ({
    ...clusters[key],
    [CLUSTER]: { ...clusters[key]![CLUSTER]!, datapaths: count },
  });
  const survey = surveyOf((state) => state.cluster(OTHER, [1]), {
    rows,
    clusters: { nb: counted("nb", 63), sb: counted("sb", datapaths) },
  });
  const named = plan(survey).problems.filter((text) => /Southbound has lost data.*traffic/.test(text));
  expect(named).toHaveLength(isNamed ? 1 : 0);
});
