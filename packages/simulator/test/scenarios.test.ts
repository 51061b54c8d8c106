/** Every shipped scenario ends as its file says, and tells why. */
import { describe, expect, test } from "vitest";
import { shippedScenarios } from "../src/edge/scenarios.ts";
import { parseScenario } from "../src/index.ts";
import { formatScenario } from "../src/scenario/format.ts";
import { unexpected } from "./support/seeds.ts";

describe.each(shippedScenarios().map((scenario) => [scenario.name, scenario] as const))("%s", (_name, scenario) => {
  test("ends as expected", () => expect(unexpected(scenario, 1)).toEqual([]));

  test("says why, and survives being written and read", () => {
    expect(scenario.title).not.toBe("");
    expect(scenario.reason).not.toBe("");
    const again = parseScenario(formatScenario(scenario));
    const bare = (value: typeof scenario): unknown => ({
      ...value,
      steps: value.steps.map((step) => ({ ...step, line: undefined })),
    });
    expect(bare(again)).toEqual(bare(scenario));
  });
});
