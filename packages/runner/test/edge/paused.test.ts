import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { localRunner } from "../../src/index.ts";

test("output is complete although this process was paused after the program had exited", async () => {
  const folder = mkdtempSync(join(tmpdir(), "runner-"));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  // Not a spy: `restoreAllMocks` of a later test file would bring the fake timer back.
  const fake = globalThis.setTimeout;
  let timers = 0;
  const counting = (callback: () => void, ms: number): NodeJS.Timeout => {
    timers++;
    return fake(callback, ms);
  };
  globalThis.setTimeout = Object.assign(counting, fake) as typeof setTimeout;
  onTestFinished(() => {
    globalThis.setTimeout = fake;
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  const script = 'cd "$1"; mkfifo go; (read -r word < go; echo "$word"; touch written) &';
  const running = localRunner().run("sh", ["-c", script, "sh", folder]);
  // The first timer limits the program. The second one begins when it has exited.
  while (timers < 2) await new Promise((turn) => setImmediate(turn));
  writeFileSync(join(folder, "go"), "last\n");
  while (!existsSync(join(folder, "written")));
  vi.advanceTimersToNextTimer();
  expect((await running).stdout).toBe("last\n");
});
