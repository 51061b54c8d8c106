import { waitFor } from "@ovnha/testkit";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import type { RecoveryPlan } from "../../../src/index.ts";
import { actsOf, kickedBy } from "../../recovery/sample.ts";
import { type Lab, SB, startLab } from "./lab.ts";

describe("incidents of a cluster of five, seen and healed", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab(5, [SB]);
  }, 60_000);
  afterEach(() => lab.forget(), 120_000);
  afterAll(() => lab?.[Symbol.asyncDispose]());

  it("A3, A5: three of five die; members that claim to be connected do not count, and the dead ones are started", async () => {
    const leader = await lab.cluster().waitForLeader();
    const followers = await lab.cluster().followers();
    for (const index of followers.slice(0, 3)) await lab.cluster().member(index).kill("SIGKILL");
    const { verdict } = await lab.until("no-leader");
    expect(verdict).toMatchObject({ health: "critical", quorum: { state: "no", configured: 5, needed: 3, live: 2 } });
    expect(lab.cluster().member(leader).isRunning).toBe(true);
    const plan = await lab.plan();
    expect(actsOf(plan).toSorted()).toEqual(followers.slice(0, 3).map((index) => `start.sb.${lab.name(index)}`));
    await lab.recover(plan);
    await lab.untilWell();
  }, 40_000);

  it("B1: two lose their files and join again; both ghosts count, and are forgotten one after the other", async () => {
    const leader = await lab.cluster().waitForLeader();
    const wiped = (await lab.cluster().followers()).slice(0, 2);
    const ghosts: string[] = [];
    for (const index of wiped) {
      ghosts.push(await lab.cluster().sid(index));
      await lab.loseFile(index, [await lab.raftAddress(leader)]);
      await lab.cluster().member(index).start();
      await lab.cluster().waitConnected();
    }
    const { quorum } = (await lab.untilGhosts(2)).verdict;
    expect(quorum).toMatchObject({ state: "yes", configured: 7, needed: 4, live: 5, ghosts: 2 });
    // An id that was heard a moment ago is not removed: its silence has to last first.
    const planBoth = (): Promise<RecoveryPlan | undefined> =>
      lab.plan().then((found) => (kickedBy(found).length === 2 ? found : undefined));
    const plan = await waitFor(planBoth, { what: "both ghosts to be silent", deadlineMs: 60_000 });
    expect(kickedBy(plan).toSorted()).toEqual(ghosts.toSorted());
    expect(actsOf(plan)).toHaveLength(2);
    await lab.recover(plan);
  }, 120_000);
});
