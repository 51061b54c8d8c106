/** The simulator agrees with what was measured on real servers of 3.1.0 and 3.7.1. */
import { expect, test, vi } from "vitest";
import { measure } from "@ovnha/simulator/internal/core";
import { run } from "../support/terminal.ts";

vi.setConfig({ testTimeout: 300_000 });

test("M1 to M21 are within what was measured", () => {
  expect(measure(100).filter(({ agrees }) => !agrees)).toEqual([]);
});

test("with few seeds, rows cannot be judged, and none is reported as different", async () => {
  const { code, out } = await run("sim", "twin", "--measures", "--seeds", "20");
  const rows = measure(20);
  const unsure = rows.filter(({ agrees }) => !agrees);
  expect(unsure.length).toBeGreaterThan(0);
  expect(unsure.every(({ isSure }) => !isSure)).toBe(true);
  expect(out).toContain(`agrees with ${rows.length - unsure.length} of ${rows.length} `);
  expect(out).toContain(`too few to evaluate ${unsure.length} row`);
  expect(out).not.toContain("differs");
  expect(code).toBe(1);
});
