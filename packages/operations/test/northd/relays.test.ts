/** The keeper plans with the site as it is written, relays included. */
import { parseSite } from "@ovnha/cluster/internal";
import { expect, test } from "vitest";
import { canSouthboundServe, northdSituation } from "../../src/northd/state.ts";
import { site, surveyOf } from "../recovery/surveys.ts";

test.each([
  [["m1", "m2"], true],
  [["m1"], false],
])("relays do not change whether the Southbound files of %j can form a quorum", (own, canServe) => {
  const entries = [1, 2, 3].map((n) => ({ name: `r${n}`, nb: false, sb: { relay: true, remote: `unix:/r${n}` } }));
  const relays = parseSite(JSON.stringify({ members: entries }), "site.yaml").members;
  const survey = surveyOf((state) => state);
  const situation = northdSituation({ ...site, members: [...site.members, ...relays] }, survey, []);
  expect(canSouthboundServe({ ...situation, sb: { ...situation.sb, works: false, own } })).toBe(canServe);
});
