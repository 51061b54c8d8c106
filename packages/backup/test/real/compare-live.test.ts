import { ovsdbTransact, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { fillLab, LAB_SCHEMA } from "@ovnha/testkit/lab-database";
import { expect, test } from "vitest";
import { takeBackup, verifyBackup } from "../../src/index.ts";

test("a comparison with the live database reports what has changed since", async () => {
  await using server = await startStandalone({ schemas: [LAB_SCHEMA] });
  await fillLab(server.remote);
  const live = { remote: server.remote };
  const databases = [{ database: "Lab", ...live }];
  const { backups } = await takeBackup({ databases, into: temporaryFolder(), gzip: true });
  const path = backups[0]!.path;
  expect((await verifyBackup(path, { live })).live).toMatchObject({ tables: {}, equal: 16, rows: 16 });
  await ovsdbTransact(server.remote, "Lab", [
    { op: "insert", table: "Empty", row: { note: "new" } },
    { op: "delete", table: "Bare", where: [] },
    { op: "update", table: "Port", where: [["name", "==", "plain"]], row: { up: false, tag: 4 } },
    { op: "update", table: "Switch", where: [], row: { session: "ephemeral columns are no change" } },
  ]);
  const { ok, live: since } = await verifyBackup(path, { live });
  expect(ok).toBe(true);
  expect(since?.tables).toEqual({
    Empty: { added: 1, removed: 0, changed: 0 },
    Bare: { added: 0, removed: 2, changed: 0 },
    Port: { added: 0, removed: 0, changed: 1 },
  });
  expect(since?.examples.find(({ kind }) => kind === "changed")?.columns?.toSorted()).toEqual(["tag", "up"]);
});
