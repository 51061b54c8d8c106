/**
 * A restore or recovery that an earlier release began is finished, or taken back, by the command of today. In each record, the backup has
 * the switch "early", and the old files have "late" too. For a recovery, m2 and m3 have lost their files.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { realOvs, waitFor } from "../../../packages/testkit/src/index.ts";
import { releases } from "../baseline.ts";
import { addSwitch, KEYS, MEMBERS, namesServed, namesStored, SERVERS, service, tool } from "./lab.ts";
import { interrupted, ovnha, undo } from "./replay.ts";
import { snapshotPath } from "./snapshot.ts";

const LIMIT_MS = 180_000;
const RECORDS = releases()
  .filter((release) => existsSync(snapshotPath(release, "restore-moved")))
  .flatMap((release) => ["moved", "started"].map((moment) => [release, moment] as const));

test("the releases have recorded plans", () => {
  expect(RECORDS.map(([release]) => release)).toEqual(expect.arrayContaining(["07ecdb8", "0abdb71", "3bcfa19"]));
});

/** All members serve these rows as one cluster, and this machine knows that cluster as the valid one. */
async function expectWorking(folder: string, names: readonly string[]): Promise<void> {
  for (const member of MEMBERS) for (const key of KEYS) expect(await namesServed(folder, member, key)).toEqual(names);
  await addSwitch(folder, "m3", "next", 3);
  for (const member of MEMBERS)
    for (const key of KEYS)
      await waitFor(async () => (await namesServed(folder, member, key)).includes("next"), {
        what: `a new row on ${member}`,
      });
  const status = await waitFor(() => ovnha(folder, "status", "--json"), { what: "a good status" });
  expect(JSON.parse(status)).toMatchObject({ verdict: { health: "ok" }, operations: [] });
}

/** The cluster and the server of each file that the operation has moved aside. */
async function oldIds(folder: string, members: readonly string[]): Promise<string[]> {
  const aside = readdirSync(join(folder, "m1")).find((name) => name.startsWith("ovnha-restore-"))!;
  return idsOf(members.flatMap((member) => KEYS.map((key) => join(folder, member, aside, "old", `${key}.db`))));
}

function idsOf(files: readonly string[]): Promise<string[]> {
  return Promise.all(files.flatMap((file) => ["db-cid", "db-sid"].map((command) => tool("ovsdb-tool", command, file))));
}

/** These members have their old files again, with all rows. The others have no file, as before. */
async function expectTakenBack(folder: string, members: readonly string[], ids: readonly string[]): Promise<void> {
  for (const server of SERVERS) await service(folder, "stop", server);
  const files = SERVERS.map((server) => join(folder, `${server}.db`)).filter(existsSync);
  expect(await idsOf(files)).toEqual(ids);
  for (const member of members)
    for (const key of KEYS) expect(await namesStored(folder, member, key)).toEqual(["early", "late"]);
}

const withOvs = describe.skipIf(realOvs() === "skip");

withOvs.each(RECORDS)("%s was killed when it had %s", { timeout: LIMIT_MS }, (release, moment) => {
  test("restore --resume", async () => {
    const folder = await interrupted(release, `restore-${moment}`);
    await ovnha(folder, "restore", "--resume", join(folder, "work"), "--yes");
    await expectWorking(folder, ["early"]);
    await ovnha(folder, "restore", "--status", join(folder, "work"));
  });

  test("restore --undo", async () => {
    const folder = await interrupted(release, `restore-${moment}`);
    const ids = await oldIds(folder, MEMBERS);
    await undo(folder, moment, "restore", "--undo", join(folder, "work"), "--yes");
    await expectTakenBack(folder, MEMBERS, ids);
    for (const server of SERVERS) await service(folder, "start", server);
    await expectWorking(folder, ["early", "late"]);
  });

  test.each(["recover", "recover --resume"])("%s", async (line) => {
    const folder = await interrupted(release, `recover-${moment}`);
    await ovnha(folder, ...line.split(" "), "--yes");
    await expectWorking(folder, ["early", "late"]);
  });

  test("recover --undo", async () => {
    const folder = await interrupted(release, `recover-${moment}`);
    const ids = await oldIds(folder, ["m1"]);
    await undo(folder, moment, "recover", "--undo", "--yes");
    await expectTakenBack(folder, ["m1"], ids);
  });
});
