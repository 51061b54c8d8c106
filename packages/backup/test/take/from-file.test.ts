/** Backups that are read from the database files of members. */
import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatRecord } from "@ovnha/dbfile/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { namesIn } from "@ovnha/testkit/lab-database";
import { CID, writeMember } from "@ovnha/testkit/member-files";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { takeBackup, type TakeOptions } from "../../src/index.ts";

describe("a backup from members' files", () => {
  let folder: string;
  let into: string;
  beforeEach(() => {
    folder = temporaryFolder();
    into = join(folder, "into");
    mkdirSync(into);
  });
  afterEach(() => removeFolder(folder));

  const take = async (file: string | readonly string[], more: Partial<TakeOptions> = {}) => {
    const { backups } = await takeBackup({ databases: [{ database: "Lab", file }], into, ...more });
    const [{ manifest }] = backups as [(typeof backups)[0]];
    return { rows: manifest.rows["T"], source: manifest.source, cluster: manifest.cluster };
  };
  /** Changes one byte in the middle of the record. */
  const damage = (path: string, offset: number): void => {
    const bytes = readFileSync(path);
    bytes[offset + 90] = (bytes[offset + 90] as number) ^ 1;
    writeFileSync(path, bytes);
  };

  test("refuses a file with damage in its middle, and saves the readable part only if any copy will do", async () => {
    const { path, offsets } = writeMember(folder, 0, 200);
    damage(path, offsets[42] as number);
    await expect(take(path)).rejects.toMatchObject({
      code: "NO_SOURCE",
      message: expect.stringMatching(/damaged.*cannot be used/),
    });
    expect(namesIn(into)).toEqual([]);
    const { rows, source } = await take(path, { accept: "any" });
    expect(rows).toBe(40);
    expect(source.warnings.join("\n")).toMatch(/damaged/);
  });

  test("takes a file whose last record was interrupted by a crash, without that record", async () => {
    const { path, offsets } = writeMember(folder, 0, 20);
    truncateSync(path, (offsets.at(-1) as number) + 30);
    const { rows, source } = await take(path, { includeUncommitted: true });
    expect(rows).toBe(20);
    expect(source.warnings.join("\n")).toMatch(/last record is incomplete/);
  });

  test("leaves out an entry that the server skips, and says so", async () => {
    const { path } = writeMember(folder, 0, 3);
    const id = (digit: number): string => `b000000${digit}-0000-4000-8000-000000000000`;
    for (const record of [
      { term: 1, index: 5, eid: id(1), data: [null, { T: { [id(2)]: { n: 1 }, [id(3)]: null } }] },
      { term: 1, index: 6, eid: id(4), data: [null, { T: { [id(5)]: { n: 2 } } }] },
      { commit_index: 6 },
    ])
      appendFileSync(
        path,
        formatRecord("CLUSTER", JSON.stringify(record), (bytes) => createHash("sha1").update(bytes).digest("hex")),
      );
    const { rows, source } = await take(path);
    expect(rows).toBe(4);
    expect(source.warnings.join("\n")).toMatch(/skips .*entry 5, .*table T/);
  });

  test("changes no text in silence, if a row is not valid UTF-8", async () => {
    const path = join(folder, "standalone.db");
    const columns = { name: { type: "string" }, status: { type: "string", ephemeral: true } };
    const records = [{ name: "Lab", tables: { T: { columns } } }, { T: { [CID]: { name: "caf\u00e9" } } }];
    for (const record of records) {
      const body = Buffer.from(`${JSON.stringify(record)}\n`, "latin1");
      appendFileSync(path, `OVSDB JSON ${body.length} ${createHash("sha1").update(body).digest("hex")}\n`);
      appendFileSync(path, body);
    }
    await expect(take(path)).rejects.toMatchObject({ code: "DAMAGED", message: expect.stringContaining(CID) });
    expect(namesIn(into)).toEqual([]);
    const { source } = await take(path, { accept: "any" });
    expect(source.warnings.join("\n")).toMatch(/UTF-8.*U\+FFFD/);
  });

  test("creates only the last part of a missing folder, and only if asked to", async () => {
    const databases = [{ database: "Lab", file: writeMember(folder, 0, 3).path }];
    const [near, far] = [join(into, "new"), join(into, "disk", "new")];
    await expect(takeBackup({ databases, into: near })).rejects.toMatchObject({ code: "NOT_FOUND" });
    await expect(takeBackup({ databases, into: far, createFolder: true })).rejects.toThrow(
      /disk does not exist\. Mount/,
    );
    expect(existsSync(join(into, "disk"))).toBe(false);
    const warningsOf = async () => (await takeBackup({ databases, into: near, createFolder: true })).warnings.join();
    expect(await warningsOf()).toContain(`created the directory ${near}`);
    expect(namesIn(near)).toHaveLength(2);
  });

  test("chooses the whole file with the newest log, and says which one", async () => {
    const old = writeMember(folder, 0, 15);
    const damaged = writeMember(folder, 1, 30);
    damage(damaged.path, damaged.offsets[8] as number);
    const newest = writeMember(folder, 2, 25);
    const { rows, source, cluster } = await take([old.path, damaged.path, newest.path]);
    expect({ rows, place: source.place, asked: source.asked, answered: source.answered }).toEqual({
      rows: 25,
      place: newest.path,
      asked: 3,
      answered: 2,
    });
    expect(cluster).toMatchObject({ cid: CID, index: 26 });
    expect(source.warnings.join("\n")).toContain(`read from ${newest.path}`);
  });

  test("takes in what only another member's file knows to be committed", async () => {
    const longer = writeMember(folder, 0, 20, 10);
    const knows = writeMember(folder, 1, 18, 17);
    expect((await take(longer.path)).rows).toBe(10);
    const { rows, source } = await take([knows.path, longer.path], { into: folder });
    expect({ rows, place: source.place }).toEqual({ rows: 17, place: longer.path });
  });

  test("refuses when every file is damaged, with the reason for each", async () => {
    const files = ([0, 1, 2] as const).map((member) => {
      const { path, offsets } = writeMember(folder, member, 20);
      damage(path, offsets[5] as number);
      return path;
    });
    await expect(take(files)).rejects.toMatchObject({ code: "NO_SOURCE", message: expect.stringContaining(files[2]!) });
  });
});
