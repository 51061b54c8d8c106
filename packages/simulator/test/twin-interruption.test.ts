/** How far an interrupted run on real servers came. */
import { expect, test } from "vitest";
import { tellInterruption } from "../src/twin.ts";

test.each([
  [0, undefined, "before the first step"],
  [2, "stop m1", 'step 2 of 5 ("stop m1")'],
])("an interruption after %i steps", (stepsDone, last, text) => {
  expect(tellInterruption({ during: "schedule", atMs: 500, stepsDone, steps: 5, last })).toContain(text);
});
