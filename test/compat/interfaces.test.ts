/** All that a release offered is still there. To repair a failure, bring the old form back beside the new one. */
import { beforeAll, describe, expect, test } from "vitest";
import { type Baseline, readBaseline, releases } from "./baseline.ts";
import { findLost, readOffers } from "./offers.ts";
import { findBreaks } from "./types/compare.ts";
import { readTypes } from "./types/roots.ts";

let today: Baseline;
beforeAll(async () => {
  today = { types: readTypes(), offers: await readOffers() };
}, 300_000);

test("the releases are recorded", () => {
  expect(releases()).toEqual(expect.arrayContaining(["07ecdb8", "cc7bc27", "dda4f55"]));
});

describe.each(releases())("release %s", (release) => {
  const released = readBaseline(release);

  // As one text: a list would be shortened in the report.
  test("exports and JSON outputs have compatible types", () => {
    expect(findBreaks(released.types, today.types).join("\n")).toBe("");
  });

  test("no command, flag, exit code, metric, or key of a site file or a scenario is lost", () => {
    expect(findLost(released.offers, today.offers).join("\n")).toBe("");
  });
});
