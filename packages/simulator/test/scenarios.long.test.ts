/** Every shipped scenario ends as its file says, for many seeds. */
import { expect, test, vi } from "vitest";
import { shippedScenarios } from "../src/edge/scenarios.ts";
import { unexpected } from "./support/seeds.ts";

vi.setConfig({ testTimeout: 300_000 });

test.each(shippedScenarios().map((scenario) => [scenario.name, scenario] as const))("%s", (_name, scenario) => {
  expect(unexpected(scenario, 100)).toEqual([]);
});
