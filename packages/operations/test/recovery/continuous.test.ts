/** Which file of the continuous backup a recovery chooses, and what it says about the losses. */
import { statSync, truncateSync } from "node:fs";
import { expect, test } from "vitest";
import type { SearchedSite } from "../../src/survey/edge/site-backups.ts";
import { placesOf } from "../../src/survey/edge/places.ts";
import { SiteFiles } from "../../src/survey/edge/site-files.ts";
import { LAST, seen, twoWiped } from "../keeper/rounds.ts";
import { OTHER, SB, type State } from "../rehearse/states.ts";
import { backupDirectory, writeStream } from "../survey/stream-files.ts";
import { actionsIn, type More, plan, site, spares, surveyOf } from "./surveys.ts";

const allWiped = (state: State) => state.with("wiped", 1, 2, 3);
const filesIn = (directories: Partial<SearchedSite>) =>
  new SiteFiles(placesOf({ ...site, ...directories }, undefined, undefined));

async function recovery(backups: string, more: More = {}, fault = allWiped) {
  const planned = plan(await filesIn({ backups }).add(surveyOf(fault, more)));
  const [source] = actionsIn(planned).flatMap((action) => (action.kind === "convert" ? action.from : []));
  return { source, losses: planned.losses.join("\n") };
}

test("of overlapping files, the one with the highest index is used", async () => {
  const backups = backupDirectory();
  const path = writeStream(backups, { index: 41 });
  writeStream(backups, { index: 40, startMs: 8_000 });
  expect((await recovery(backups)).source).toBe(path);
});

test.each([
  ["was rolled back", {}],
  ["was replaced", { clusterId: OTHER }],
])("a later file with a lower index is used if the cluster %s", async (_about, state) => {
  const backups = backupDirectory();
  writeStream(backups);
  const path = writeStream(backups, { ...state, index: 30, startMs: 20_000, currentMs: 30_000 });
  expect((await recovery(backups)).source).toBe(path);
});

test("the files of another site are ignored", async () => {
  const backups = backupDirectory();
  writeStream(backups, {}, "10.9.9");
  expect((await recovery(backups)).source).toBeUndefined();
});

test("a truncated file is used as far as it reaches, if that is further than the others", async () => {
  const backups = backupDirectory();
  writeStream(backups);
  const path = writeStream(backups, { snapshotIndex: 45, index: 50, startMs: 8_000 });
  truncateSync(path, statSync(path).size - 1);
  expect(await recovery(backups)).toEqual({ source: path, losses: expect.stringContaining(path) });
});

test("a truncated file is passed over, and named", async () => {
  const backups = backupDirectory();
  const truncated = writeStream(backups, { index: 50, startMs: 8_000 });
  truncateSync(truncated, statSync(truncated).size - 1);
  expect((await recovery(backups, {}, twoWiped)).losses).toContain(truncated);
  const intact = writeStream(backups);
  expect(await recovery(backups)).toEqual({ source: intact, losses: expect.stringContaining(truncated) });
});

test("a survivor with the same index is preferred, unless its log ends in an outdated term", async () => {
  const backups = backupDirectory();
  const path = writeStream(backups, { index: LAST });
  expect((await recovery(backups, { history: seen() }, twoWiped)).source).toMatch(/nb.source.db$/);
  expect((await recovery(backups, { history: seen(LAST, 8) }, twoWiped)).source).toBe(path);
});

test("a keeper sees the last sync, also while it uses its emergency directory", async () => {
  const configuredBackups = backupDirectory();
  const files = filesIn({ backups: backupDirectory(), configuredBackups });
  for (const index of [40, 41]) {
    writeStream(configuredBackups, { index });
    expect((await files.add(surveyOf(allWiped, { history: seen() }))).backups).toMatchObject([{ index }]);
  }
});

test("a loss of writes and traffic is stated as certain only if a later commit is known", async () => {
  const backups = backupDirectory();
  writeStream(backups);
  writeStream(backups, { database: SB });
  expect((await recovery(backups, { history: seen(40) })).losses).toMatch(/^\[nb, sb] any .*00:00:09.*$/);
  expect((await recovery(backups, { history: seen(41) })).losses).toMatch(
    /observed later commits.*--northbound-first/s,
  );
});

test("if only Northbound is followed, the plan warns that the older Southbound interrupts newer ports", () => {
  const backups = [spares({ kind: "standalone file", isContinuous: true, term: undefined })[0]!, spares({})[1]!];
  expect(plan(surveyOf(allWiped, { backups })).losses.at(-1)).toContain("until ovn-northd");
});
