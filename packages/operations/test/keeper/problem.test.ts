/** How the keeper describes a fault that it cannot repair. */
import { expect, test } from "vitest";
import { last } from "./rounds.ts";

test("two full disks are reported once, with the code of the failed precondition", () => {
  const decision = last((state) => state.with("full", 2, 3));
  expect(decision).toMatchObject({ state: "needs-person", code: "no-open-question" });
  expect(decision.text.match(/disk full/g)).toHaveLength(1);
});
