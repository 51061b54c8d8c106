/** Which emergency backups remain after failed verifications. */
import { readFileSync, writeFileSync } from "node:fs";
import { listBackups, takeBackup, verifyBackup } from "@ovnha/backup";
import { temporaryFolder } from "@ovnha/testkit";
import { writeMember } from "@ovnha/testkit/member-files";
import { beforeEach, expect, test } from "vitest";
import { recordCopies } from "../../src/keeper/edge/rescued-copies.ts";
import { SavedState } from "../../src/keeper/edge/saved-state.ts";

let into: string;
let stateFolder: string;
beforeEach(() => {
  into = temporaryFolder();
  stateFolder = temporaryFolder();
});

/** Saves a copy as a restarted keeper would, and returns the paths that failed verification. */
async function rescue(rows: number, { isDamaged = false, isDoubtful = false } = {}): Promise<string[]> {
  const file = writeMember(temporaryFolder(), 0, rows).path;
  const { backups } = await takeBackup({ databases: [{ database: "Lab", file }], into });
  if (isDamaged) for (const { path } of backups) writeFileSync(path, readFileSync(path).reverse());
  for (const { path, manifest } of isDoubtful ? backups : [])
    writeFileSync(`${path}.manifest.json`, JSON.stringify({ ...manifest, doubt: "the cluster is unknown" }));
  return await recordCopies(backups, new SavedState(stateFolder), undefined);
}

async function rowCounts(): Promise<unknown[]> {
  return (await listBackups(into)).backups.map(({ manifest }) => manifest.rows["T"]);
}

test("copies that fail replace only each other, until one passes", async () => {
  await rescue(100);
  for (const rows of [10, 11, 12]) expect(await rescue(rows)).toHaveLength(1);
  expect(await rowCounts()).toEqual([100, 12]);
  for (const rows of [13, 14]) await rescue(rows, { isDamaged: true });
  expect(await rowCounts()).toEqual([100, 14, 12]);
  expect(await rescue(101)).toEqual([]);
  expect(await rowCounts()).toEqual([101]);
});

test("a doubtful copy replaces only another doubtful one", async () => {
  await rescue(100);
  await rescue(10);
  for (const rows of [11, 12]) await rescue(rows, { isDoubtful: true });
  expect(await rowCounts()).toEqual([100, 12, 10]);
});

test("a copy that the operator has accepted is not replaced by one that fails", async () => {
  await rescue(100);
  const [path = ""] = await rescue(40);
  await verifyBackup(path, { record: true, acceptLoss: true });
  await rescue(10);
  expect(await rowCounts()).toEqual([100, 40, 10]);
});
