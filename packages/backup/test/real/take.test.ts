import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type OvsdbServer, realOvs, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { fillLab, LAB_SCHEMA, namesIn, persistentRows, rowsOfFile } from "@ovnha/testkit/lab-database";
import { makePki } from "@ovnha/testkit/pki";
import { filesTls } from "@ovnha/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { takeBackup } from "../../src/index.ts";
import { parseManifest } from "../../src/store/manifest.ts";

describe("a backup of a server", () => {
  let server: OvsdbServer;
  beforeAll(async () => {
    server = await startStandalone({ schemas: [LAB_SCHEMA] });
    await fillLab(server.remote);
  });
  afterAll(() => server?.[Symbol.asyncDispose]());

  const take = (into: string, more: object = {}): ReturnType<typeof takeBackup> =>
    takeBackup({ databases: [{ database: "Lab", remote: server.remote }], into, ...more });

  test.each([undefined, 1, 9])("has every row with its uuid, as a real server reads it (gzip %s)", async (gzip) => {
    const into = temporaryFolder();
    const { backups } = await take(into, { gzip });
    const [backup] = backups;
    expect(await rowsOfFile(backup!.path)).toEqual(await persistentRows(server.remote));
    expect(statSync(backup!.path).mode & 0o777).toBe(0o640);
    expect(statSync(backup!.manifestPath).mode & 0o777).toBe(0o640);
    expect(namesIn(into)).toEqual([backup!.path, backup!.manifestPath].map((path) => path.slice(into.length + 1)));
    const manifest = parseManifest(readFileSync(backup!.manifestPath, "utf8"), "manifest");
    expect(manifest).toEqual(JSON.parse(JSON.stringify(backup!.manifest)));
    expect(manifest).toMatchObject({
      database: "Lab",
      schema: { version: "1.2.3" },
      rows: { Switch: 7, Port: 7, Empty: 0, Bare: 2 },
      source: { kind: "server", model: "standalone", place: server.remote },
    });
    const bytes = readFileSync(backup!.path);
    expect(manifest.file).toMatchObject({
      bytes: bytes.length,
      sha256: createHash("sha256").update(bytes).digest("hex"),
    });
  });

  test.skipIf(realOvs() === "skip")("is what every subcommand of ovsdb-tool reads without a complaint", async () => {
    const { backups } = await take(temporaryFolder());
    for (const command of ["db-name", "db-version", "db-is-standalone", "compact", "show-log"]) {
      const { status, stderr } = spawnSync("ovsdb-tool", [command, backups[0]!.path], { encoding: "utf8" });
      expect({ command, status, stderr }).toEqual({ command, status: 0, stderr: "" });
    }
  });

  test("leaves nothing behind when the disk is full", async ({ skip }) => {
    const into = join(temporaryFolder(), "small");
    mkdirSync(into);
    if (spawnSync("mount", ["-t", "tmpfs", "-o", "size=16k", "none", into]).status !== 0) skip("no right to mount");
    try {
      // A block must be written before the disk is full, so the file is made longer than the disk.
      await expect(take(into)).resolves.toBeDefined();
      writeFileSync(join(into, "ballast"), Buffer.alloc(4_096));
      await expect(take(into)).rejects.toMatchObject({ code: "IO", remedy: expect.stringContaining("free space") });
      expect(namesIn(into).filter((name) => name.startsWith("."))).toEqual([]);
    } finally {
      spawnSync("umount", [into]);
    }
  });

  test("speaks TLS, and refuses a server that it can't trust", async () => {
    const pki = await makePki(temporaryFolder());
    await using secure = await startStandalone({ schemas: [LAB_SCHEMA], listen: "ssl", tls: pki.server });
    await fillLab(secure.unix);
    const databases = [{ database: "Lab", remote: secure.remote }];
    const into = temporaryFolder();
    const { backups } = await takeBackup({ databases, into, tls: filesTls(pki.client) });
    expect(await rowsOfFile(backups[0]!.path)).toEqual(await persistentRows(secure.unix));
    const stranger = filesTls({ ...pki.client, ca: pki.stranger.ca });
    await expect(takeBackup({ databases, into: temporaryFolder(), tls: stranger })).rejects.toMatchObject({
      code: "NO_SOURCE",
    });
  });
});
