/** Rotation must recognize a backup of a stale server, whichever release wrote or reads its manifest. */
import { readFileSync } from "node:fs";
import { realOvs, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { LAB_SCHEMA } from "@ovnha/testkit/lab-database";
import { expect, test } from "vitest";
import { takeBackup } from "../../src/index.ts";
import { type BackupSource, mayBeOld, parseManifest } from "../../src/store/manifest.ts";

const sourceIn = (path: string | URL): BackupSource => parseManifest(readFileSync(path, "utf8"), "manifest").source;

test("a manifest of dda4f55 marks a standby only by its warning", () => {
  const source = sourceIn(new URL("../fixtures/standby-dda4f55.manifest.json", import.meta.url));
  expect(mayBeOld(source)).toBe(true);
  expect(mayBeOld({ ...source, place: "tcp:192.0.2.1:6641" })).toBe(false);
  expect(mayBeOld({ ...source, mayBeOld: false })).toBe(false);
});

test.skipIf(realOvs() === "skip").each([true, false])(
  "a new manifest marks a stale source (standby: %s)",
  async (isStandby) => {
    const into = temporaryFolder();
    const extraArgs = isStandby ? [`--sync-from=unix:${into}/absent`] : [];
    await using server = await startStandalone({ schemas: [LAB_SCHEMA], extraArgs });
    const { backups } = await takeBackup({
      databases: [{ database: "Lab", remote: server.remote }],
      into,
      accept: "any",
    });
    const source = sourceIn(backups[0]!.manifestPath);
    expect(mayBeOld({ ...source, warnings: [] })).toBe(isStandby);
  },
);
