import { readFileSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { START_STORY } from "./stories.ts";
import { run } from "./support.ts";

test("npm start kills a leader, loses the cluster, recovers it, and links to the simulator's page", async () => {
  const ran = await run("start");
  expect(ran).toEqual({
    status: 0,
    out: expect.stringMatching(START_STORY),
    err: expect.stringContaining("Verify that"),
  });
  // A path is never broken, and the length of the temporary directory varies.
  const lines = `${ran.out}${ran.err}`.split("\n");
  expect(lines.filter((line) => line.length > 80 && line.trim().includes(" "))).toEqual([]);
  const [url = "", ...others] = ran.out.match(/file:\S+/g) ?? [];
  expect(others).toEqual([]);
  expect(readFileSync(new URL(url), "utf8")).toContain('<main id="page">');
  rmSync(new URL(".", url), { recursive: true });
});
