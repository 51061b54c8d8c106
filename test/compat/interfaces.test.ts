/** All that a release offered is still there. To repair a failure, bring the old form back beside the new one. */
import { beforeAll, describe, expect, test } from "vitest";
import { type Baseline, readBaseline, releases } from "./baseline.ts";
import { findLost, readOffers } from "./offers.ts";
import { findBreaks } from "./types/compare.ts";
import { readTypes } from "./types/roots.ts";

/**
 * OVN has made `Network_Function.outport` optional, and added three columns. The generated types have to follow, and these are
 * the ways in which the comparison reports that. The generator itself refuses to drop a table, a column or an enumerated value.
 */
const FROM_NEWER_OVN = [
  'Northbound.literal: no longer accepts { name: "OVN_Northbound", version: "7.18.0", tables }',
  'Northbound.literal: no longer has { name: "OVN_Northbound", version: "7.18.0", tables }',
  "NorthboundDatabase.edit(argument 2)(argument 1).readWhere(argument 2)[]<Extract>: no longer accepts indexed",
  "Given<generic>[]<Extract>: no longer accepts indexed",
  'Southbound.literal: no longer accepts { name: "OVN_Southbound", version: "21.8.0", tables }',
  'Southbound.literal: no longer has { name: "OVN_Southbound", version: "21.8.0", tables }',
  "SouthboundDatabase.edit(argument 2)(argument 1).readWhere(argument 2)[]<Extract>: no longer accepts indexed",
  "ColumnsOf<indexed><indexed>.Address_Set.columns.options is new and not optional",
  "ColumnsOf<indexed><indexed>.Network_Function.columns.outport.type.min is new and not optional",
  "DesiredRow: has fewer type arguments",
];
const ACCEPTED: Readonly<Record<string, readonly string[]>> = { cc7bc27: FROM_NEWER_OVN, dda4f55: FROM_NEWER_OVN };

let today: Baseline;
beforeAll(async () => {
  today = { types: readTypes(), offers: await readOffers() };
}, 300_000);

test("the releases are recorded", () => {
  expect(releases()).toEqual(
    expect.arrayContaining(["07ecdb8", "cc7bc27", "dda4f55", "974982f", "0abdb71", "3bcfa19"]),
  );
});

describe.each(releases())("release %s", (release) => {
  const released = readBaseline(release);

  // As one text: a list would be shortened in the report.
  test("exports and JSON outputs have compatible types", () => {
    const breaks = findBreaks(released.types, today.types);
    expect(breaks.join("\n")).toBe((ACCEPTED[release] ?? []).join("\n"));
  });

  test("no command, flag, exit code, metric, or key of a site file or a scenario is lost", () => {
    expect(findLost(released.offers, today.offers).join("\n")).toBe("");
  });
});
