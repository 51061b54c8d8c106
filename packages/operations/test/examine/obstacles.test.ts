/** A repeated examination must not start kubectl for the obstacles in every round. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assess } from "@ovnha/cluster/core";
import { reachOf } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { recentObstacles } from "../../src/examine/edge/obstacles.ts";
import { observed, State, siteOf } from "../rehearse/states.ts";

test("obstacles are skipped without permission, and are read again sooner during an outage", async () => {
  const folder = temporaryFolder();
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => {
    now.mockRestore();
    removeFolder(folder);
  });
  const kubectl = join(folder, "kubectl");
  writeFileSync(kubectl, `#!/bin/sh\necho >>'${folder}/calls'; echo Forbidden >&2; exit 1\n`, { mode: 0o700 });
  const calls = (): number => readFileSync(join(folder, "calls")).length;
  const plain = siteOf(3, true);
  const members = plain.members.map((member) => ({ ...member, tools: { ...member.tools, kubectl } }));
  const reach = reachOf({ ...plain, members }, new AbortController().signal, undefined);
  const healthy = assess(observed(new State()));

  expect(await recentObstacles(reach, healthy)).toEqual({});
  const first = calls();
  now.mockReturnValue(600_000);
  await recentObstacles(reach, healthy);
  expect(calls()).toBe(first);
  await recentObstacles(reach, { ...healthy, health: "critical" });
  expect(calls()).toBe(2 * first);
});
