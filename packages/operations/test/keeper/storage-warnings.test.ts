/** The check for backups in RAM, which the keeper and `doctor` wait for. */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { storageWarnings } from "../../src/memory/edge/ram.ts";

test.skipIf(!existsSync("/dev/shm"))("the directory is inspected only after its mount has responded", async () => {
  const backups = "/dev/shm/ovnha-backups";
  expect(await storageWarnings(backups, undefined, undefined)).toEqual([expect.stringContaining("is in RAM")]);
  expect(await storageWarnings(backups, undefined, AbortSignal.abort())).toEqual([]);
});
