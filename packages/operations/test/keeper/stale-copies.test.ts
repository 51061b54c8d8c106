/** Which work directories a keeper removes. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { removeStaleCopies } from "../../src/keeper/edge/stale-copies.ts";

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
