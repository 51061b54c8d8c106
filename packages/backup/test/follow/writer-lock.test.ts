/** One writer for each directory and database. `faults.test.ts` kills a process that has the lock. */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { WriterLock } from "../../src/follow/edge/writer-lock.ts";

test.runIf(process.platform === "linux")("one writer has the lock, also after its file was deleted", async () => {
  const directory = join(temporaryFolder(), "long name ".repeat(25));
  mkdirSync(directory);
  await using first = new WriterLock(directory, "North");
  await using second = new WriterLock(directory, "North");
  await using south = new WriterLock(directory, "South");
  expect([await first.hold(), await second.hold(), await south.hold()]).toEqual([true, false, true]);
  rmSync(first.path);
  expect([await second.hold(), await first.hold(), await second.hold()]).toEqual([true, false, true]);
  await second[Symbol.asyncDispose]();
  expect(await first.hold()).toBe(true);
});

test("a missing flock tool is not mistaken for another writer", async () => {
  const directory = temporaryFolder();
  vi.stubEnv("PATH", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(new WriterLock(directory, "North").hold()).rejects.toMatchObject({ code: "NO_TOOL" });
});
