import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { localRunner } from "../../src/index.ts";

test("many commands share one listener of their signal, and the abort ends them all", async () => {
  const stop = new AbortController();
  const runs: Promise<unknown>[] = [];
  for (let count = 0; count < 3; count++)
    await new Promise<void>((started) => {
      const options = { signal: stop.signal, onStdout: () => started() };
      runs.push(localRunner().run("sh", ["-c", "echo; exec sleep 60"], options));
    });
  expect(getEventListeners(stop.signal, "abort")).toHaveLength(1);
  stop.abort();
  const canceled = { reason: { code: "CANCELED" } };
  expect(await Promise.allSettled(runs)).toMatchObject([canceled, canceled, canceled]);
});
