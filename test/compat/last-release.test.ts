/** What the last release documented is still there. `npm run check` also compiles and runs that release's programs. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { OFFERS } from "./baseline.ts";
import { findLost, readOffers } from "./offers.ts";

const released = readFileSync(OFFERS, "utf8").trim().split("\n");
const today = await readOffers();

// As one text, because the report would shorten a list.
test("no export, command, flag, exit code, metric, or key of a site file or a scenario is lost", () => {
  expect(findLost(released, today).join("\n")).toBe("");
});

test.each([
  "@ovnha/ovsdb exports openDatabase",
  "@ovnha/ovsdb exports type TlsOptions",
  "ovnha recover --undo",
  "metric ovn_cluster_health",
  "site.members",
])("the loss of %j would be found", (line) => {
  const without = today.filter((each) => each !== line);
  expect(findLost(released, without)).toEqual([line]);
});

test("a newly required flag would be found", () => {
  const stricter = today.map((line) => line.replace(/^(ovnha status needs only) \{\}$/, "$1 {--site}"));
  expect(findLost(released, stricter)).toEqual(["ovnha status needs only {}"]);
});
