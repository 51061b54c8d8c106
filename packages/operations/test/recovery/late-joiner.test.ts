import { expect, it } from "vitest";
import { decide } from "../../src/planners/recover/decide.ts";
import { stillDispensable } from "../../src/steps/members.ts";
import { CLUSTER, idOf, OTHER } from "../rehearse/states.ts";
import { remembers, rivals, site, surveyOf } from "./surveys.ts";

it("a joining member may still enter the discarded cluster, although a peer has told it the site's cluster ID", () => {
  const file = { serverId: idOf(22), clusterId: CLUSTER, log: undefined };
  const survey = surveyOf((state) => state.cluster(OTHER, [1]).set(2, { file }), {
    ...rivals(),
    history: remembers(CLUSTER),
  });
  const decision = decide(site, survey.observation, survey)[0]!;
  const joiner = decision.servers[1]!;
  const { clusterId: _, ...withoutId } = joiner.file!;
  expect(stillDispensable(decision, { ...joiner, file: withoutId as typeof joiner.file })).toMatchObject([
    { condition: { type: "same-cluster", clusterId: OTHER } },
  ]);
});
