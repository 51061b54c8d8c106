/** Older or empty data must never take the place of the continuous backup without a word. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { takeBackup, verifyBackup } from "@ovnha/backup";
import { entriesIn, SiteCatalogue } from "@ovnha/backup/internal";
import { createCluster } from "@ovnha/dbfile";
import { expect, test } from "vitest";
import { withAlternative } from "../../src/planners/restore/edge/alternative.ts";
import { unreadContinuousFiles } from "../../src/survey/edge/continuous.ts";
import { readSource } from "../../src/survey/edge/source.ts";
import { site } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER } from "../rehearse/states.ts";
import { backupDirectory, writeStream } from "./stream-files.ts";

/** Backs up the file of a member whose log index is 1. */
async function backUpMember(into: string, clusterId: string, record: boolean) {
  const directory = backupDirectory();
  const [source, file] = [writeStream(directory), join(directory, "member.db")];
  await createCluster({ source, path: file, clusterId, localAddress: "tcp:10.0.0.1:6643" });
  for (const { path } of (await takeBackup({ databases: [{ database: NB, file }], into })).backups)
    await verifyBackup(path, { record });
}

test.each([
  ["a later copy of a lagging member", CLUSTER, true, false],
  ["an unverified backup of another cluster", OTHER, false, false],
  ["a verified backup of another cluster", OTHER, true, true],
])("whether %s is offered instead", async (_name, clusterId, isVerified, isOffered) => {
  const backups = backupDirectory();
  await backUpMember(backups, clusterId, isVerified);
  const { alternative } = await withAlternative(await readSource(writeStream(backups)), { isNamed: false });
  expect(alternative !== undefined).toBe(isOffered);
});

test.each([
  ["later had a lower index", 0, 3_600_000, 0],
  ["later had a higher index", 2, 3_600_000, 1],
  ["had a lower index before", 0, -3_600_000, 1],
])("a backup of a cluster that %s", async (_name, index, laterMs, kept) => {
  const backups = backupDirectory();
  await backUpMember(backups, CLUSTER, true);
  writeStream(backups, { index, currentMs: Date.now() + laterMs });
  expect(new SiteCatalogue(await entriesIn(backups), {}, Date.now()).sources().full).toHaveLength(kept);
});

test.each([
  ["no state", (path: string) => rmSync(`${path}.stream.json`)],
  ["a damaged schema", (path: string) => writeFileSync(path, "garbage")],
])("a newest file with %s is reported", async (_name, damage) => {
  const backups = backupDirectory();
  writeStream(backups);
  const path = writeStream(backups, { startMs: 5_000 });
  const unread = () => unreadContinuousFiles({ ...site, backups }, { key: "nb", database: NB });
  expect(await unread()).toEqual([]);
  damage(path);
  expect(await unread()).toMatchObject([{ path }]);
});
