/** What can change between the making of a plan and its steps. */
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { hasServed, initialState } from "../../../src/plan/progress.ts";
import { execute, planRestart, planRestore, readOperation } from "../../../src/index.ts";
import { siteWith } from "../../support/planned.ts";
import { makeFacts, makeSite } from "../../support/scene.ts";
import { LOOK_MS, World } from "../../support/world.ts";

test("the settle time begins again when a member fails for a moment", async () => {
  const site = siteWith((member, database) => ({ restart: [["restart", database, member]] }));
  const world = new World();
  const plan = planRestart(site, await world.observe(), { members: ["node2"] });
  const [failedAt, settle] = [8, 10];
  const restartedAt: number[] = [];
  world.onLook = (look) => (look === failedAt ? world.down.add(3) : world.down.clear());
  world.onRun = () => {
    restartedAt.push(world.looks);
    return { exitCode: 1 };
  };
  await execute(plan, { ...world.options, site, settleMs: settle * LOOK_MS });
  expect(restartedAt[0]).toBeGreaterThan(failedAt + settle);
});

test("clients may have written as soon as the start of a new server has begun", () => {
  const plan = planRestore(makeSite(), makeFacts());
  const state = initialState(plan);
  expect(hasServed(plan, state)).toBe(false);
  expect(hasServed(plan, { ...state, steps: new Map(state.steps).set("start", "begun") })).toBe(true);
});

test("the work folder of a process that was killed while planning says that nothing was changed", async () => {
  await expect(readOperation(temporaryFolder())).rejects.toThrow("nothing was changed");
});
