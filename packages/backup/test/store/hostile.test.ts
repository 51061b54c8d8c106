/** Whatever lies in the folder of the backups: each function answers, or throws a BackupError, and ends. */
import { copyFileSync, rmSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { temporaryFolder } from "@ovnha/testkit";
import { damagedBytes, makeHostileFiles } from "@ovnha/testkit/hostile-files";
import { namesIn } from "@ovnha/testkit/lab-database";
import { writeMember } from "@ovnha/testkit/member-files";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { BackupError, listBackups, rotate, takeBackup, verifyBackup } from "../../src/index.ts";

describe("a hostile folder", () => {
  const folder = temporaryFolder();
  let backup: string;
  let sample: Buffer;
  beforeAll(async () => {
    const { path: file } = writeMember(temporaryFolder(), 0, 20);
    const { backups } = await takeBackup({ databases: [{ database: "Lab", file }], into: folder });
    backup = backups[0]!.path;
    sample = readFileSync(backup);
  });

  /** The answer, or undefined if the function refused. */
  async function ask<T>(work: Promise<T>, what: string): Promise<T | undefined> {
    return work.catch((error: unknown) => {
      expect(error, what).toBeInstanceOf(BackupError);
      return undefined;
    });
  }

  test("every hostile file as a backup, compressed or not, and as the source of one", async () => {
    const [scratch, into] = [temporaryFolder(), temporaryFolder()];
    for (const { name, path } of await makeHostileFiles(join(folder, "files"), sample, sampleSize(1_000_000))) {
      const report = await ask(verifyBackup(path, { scratch, bytesMax: 2 ** 24 }), name);
      if (!/every record twice|^second record: a prototype|half a surrogate/.test(name))
        expect(report?.ok, name).not.toBe(true);
      const packed = `${path}.gz`;
      renameSync(path, packed);
      expect((await ask(verifyBackup(packed, { scratch, bytesMax: 2 ** 24 }), name))?.ok, name).not.toBe(true);
      await ask(takeBackup({ databases: [{ database: "Lab", file: packed }], into, bytesMax: 2 ** 24 }), name);
      expect(namesIn(scratch), name).toEqual([]);
    }
  });

  test("every hostile file as a manifest or a mark", async () => {
    const own = temporaryFolder();
    const copy = join(own, basename(backup));
    copyFileSync(backup, copy);
    for (const { name, path } of await makeHostileFiles(
      join(folder, "manifests"),
      Buffer.from("OVSDB JSON {}"),
      sampleSize(1_000_000),
    )) {
      for (const suffix of [".manifest.json", ".verified.json"]) {
        const at = `${copy}${suffix}`;
        rmSync(at, { recursive: true, force: true });
        symlinkSync(path, at);
        expect((await listBackups(own)).backups, name).toEqual([]);
        await ask(verifyBackup(copy), name);
        expect((await rotate({ folder: own, policy: { last: 0 } })).remove, name).toEqual([]);
        rmSync(at, { recursive: true, force: true });
      }
    }
  });

  test("a backup that is damaged anywhere is found out", async () => {
    const own = temporaryFolder();
    const path = join(own, basename(backup));
    copyFileSync(`${backup}.manifest.json`, `${path}.manifest.json`);
    await fc.assert(
      fc.property(damagedBytes(sample), fc.boolean(), async (bytes, isPacked) => {
        fc.pre(!bytes.equals(sample));
        writeFileSync(path, isPacked ? gzipSync(bytes) : bytes);
        expect((await verifyBackup(path)).ok).toBe(false);
      }),
      { numRuns: sampleSize(60) },
    );
  });

  test("damaged manifests are broken ones, or say what they said", async () => {
    const own = temporaryFolder();
    const path = join(own, basename(backup));
    copyFileSync(backup, path);
    const manifest = readFileSync(`${backup}.manifest.json`);
    await fc.assert(
      fc.property(damagedBytes(manifest), async (bytes) => {
        writeFileSync(`${path}.manifest.json`, bytes);
        const { backups, broken } = await listBackups(own);
        expect(backups.length + broken.length).toBe(1);
      }),
      { numRuns: sampleSize(100) },
    );
  });

  test("a backup that is exchanged while it is checked gets no mark", async () => {
    const own = temporaryFolder();
    mkdirSync(join(own, "scratch"));
    const path = join(own, basename(backup));
    copyFileSync(backup, path);
    copyFileSync(`${backup}.manifest.json`, `${path}.manifest.json`);
    let isDone = false;
    const checking = verifyBackup(path, { record: true }).finally(() => {
      isDone = true;
    });
    const refused = expect(checking).rejects.toMatchObject({ code: "INCONSISTENT" });
    while (!isDone) {
      copyFileSync(backup, `${path}.new`);
      renameSync(`${path}.new`, path);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await refused;
    expect(namesIn(own).filter((name) => name.includes("verified"))).toEqual([]);
  });
});
