import { readFileSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { run } from "./support.ts";

test("npm start kills a leader, loses the cluster, recovers it, and links to reports", async () => {
  const ran = await run("start");
  const story =
    /is killed[\s\S]*took over[\s\S]* 0 of them are missing[\s\S]*No member leads[\s\S]*\$ ovnha recover --yes[\s\S]*rebuild[\s\S]*writes again[\s\S]* 0 of them are missing/;
  expect(ran).toEqual({ status: 0, out: expect.stringMatching(story), err: expect.stringContaining("Prove that") });
  const reports = [...ran.out.matchAll(/file:\S+/g)].map(([url]) => new URL(url));
  expect(reports).toHaveLength(3);
  for (const url of reports) expect(readFileSync(url, "utf8")).toContain("<!doctype html>");
  rmSync(new URL(".", reports[0]), { recursive: true });
});
