import { anyFaults, wrongValues } from "@ovnha/testkit/faults";
import type { Fault } from "@ovnha/testkit/faulty-server";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { useLyingServer } from "../../support/lying-story.ts";

test("a wrong value in any place of any message", async () => {
  expect(wrongValues.length).toBeGreaterThan(1_000);
  const failures: { readonly lie: Fault; readonly error: unknown }[] = [];
  for (const lie of wrongValues) await useLyingServer([lie], false).catch((error) => failures.push({ lie, error }));
  expect(failures).toEqual([]);
}, 600_000);

test("whatever a server sends, at length", async () => {
  await fc.assert(fc.property(anyFaults, fc.boolean(), useLyingServer), { numRuns: 2_000 });
}, 600_000);
