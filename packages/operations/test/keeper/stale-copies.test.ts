/** Which work directories a keeper removes. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { removeStaleCopies } from "../../src/keeper/edge/stale-copies.ts";
import { COPY_PREFIX } from "../../src/survey/edge/member-file.ts";

test("those of processes that have exited go, also if the process ID is in use again", async () => {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-stale-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const running = [`keeper-${process.pid}`, `keeper-${process.ppid}`];
  const unrelated = ["keeper-notes", "rescued"];
  for (const name of [...running, ...unrelated, `keeper-${spawnSync("true").pid}`]) mkdirSync(join(folder, name));
  await removeStaleCopies(folder);
  expect(readdirSync(folder).sort()).toEqual([...running, ...unrelated].sort());

  for (const name of [...running, ...unrelated]) utimesSync(join(folder, name), 0, 0);
  await removeStaleCopies(folder);
  expect(readdirSync(folder).sort()).toEqual(unrelated);
});

test("a recent copy stays, because its process may be in another container that shares the directory", async () => {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-stale-"));
  vi.stubEnv("TMPDIR", folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const copy = mkdtempSync(join(folder, `${COPY_PREFIX}${spawnSync("true").pid}-`));
  await removeStaleCopies(folder);
  expect(readdirSync(folder)).toHaveLength(1);

  const beforeThisProcess = Date.now() / 1_000 - process.uptime() - 1;
  utimesSync(copy, beforeThisProcess, beforeThisProcess);
  await removeStaleCopies(folder);
  expect(readdirSync(folder)).toEqual([]);
});
