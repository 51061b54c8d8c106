/** A paste may be out of date, so it gets a finding's unconfirmed advice instead of the destructive remedy. */
import { expect, test } from "vitest";
import { FINDINGS } from "../../src/findings/index.ts";

const DESTRUCTIVE = Object.values(FINDINGS).filter(({ remedy }) => remedy.untilConfirmed !== undefined);

test.each(DESTRUCTIVE)("the unconfirmed advice for $code leads to a check of the live cluster", ({ remedy }) => {
  expect(remedy.untilConfirmed).toContain("`ovnha recover`");
});
