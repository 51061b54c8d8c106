/** The simulator is compared with what was measured on real servers of 3.1.0 and 3.7.1. */
import { expect, test } from "vitest";
import { MEASURES } from "../src/twin/measured.ts";
import { measure } from "../src/twin/measures.ts";

test("M1 to M21 are there; few seeds are enough for outcomes, and too few to judge a spread of times", () => {
  for (let i = 1; i <= 21; i++) expect(MEASURES.some(({ id }) => id.replace(/[a-d]$/, "") === `M${i}`)).toBe(true);
  const rows = measure(4);
  expect(rows.filter(({ agrees, isSure }) => isSure && !agrees)).toEqual([]);
  expect(rows.some(({ isSure }) => !isSure)).toBe(true);
});
