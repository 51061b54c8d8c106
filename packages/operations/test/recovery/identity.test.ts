/** A plan and the identity that the disk guard of a member remembers. */
import { expect, test } from "vitest";
import { SB } from "../rehearse/states.ts";
import { plan, surveyOf } from "./surveys.ts";

const identity = "/var/lib/ovnha/identity.json";

test("a member that forgets twice in one plan keeps each identity under a name of its own, because no move overwrites", () => {
  const survey = surveyOf((state) => state.with("wiped", ...(state.database === SB ? [2, 3] : [3])), {
    member: (facts) => ({ ...facts, identity }),
  });
  const actions = plan(survey).steps.flatMap((step) => [
    ...step.do,
    ...(step.undo?.kind === "actions" ? step.undo.actions : []),
  ]);
  const names = actions.flatMap((one) =>
    one.kind === "move" && one.at === "m3" && one.from === identity ? one.to : [],
  );
  expect(names).toHaveLength(4);
  expect(new Set(names).size).toBe(4);
});
