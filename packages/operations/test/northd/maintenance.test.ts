import { expect, it } from "vitest";
import { NorthdWatch } from "../../src/execute/edge/northd-watch.ts";
import { planRestart } from "../../src/index.ts";
import { siteWith } from "../support/planned.ts";
import { World } from "../support/world.ts";

const site = siteWith((member, database) => ({ restart: [["restart", database, member]] }));

/** Prepares the first restart of Southbound. Some members of the site have no runner, and so cannot be asked. */
async function beforeRestart(northboundOf: (member: string) => number) {
  const world = new World();
  const plan = planRestart(site, await world.observe());
  world.onRun = (member) => {
    const id = ["uuid", `00000000-0000-4000-8000-00000000000${northboundOf(member)}`];
    const row = {
      name: "OVN_Northbound",
      model: "clustered",
      connected: true,
      leader: true,
      cid: id,
      sid: id,
      index: 5,
    };
    return { stdout: JSON.stringify([{ rows: [row] }, { rows: [] }]) };
  };
  await using watch = new NorthdWatch(plan, { site, runners: world.runners });
  await watch.beforeStep(plan.steps.find(({ id }) => id.startsWith("restart."))!);
}

it("refuses to restart Southbound only while Northbound has a split brain", async () => {
  await expect(beforeRestart(() => 1)).resolves.toBeUndefined();
  await expect(beforeRestart((member) => (member === "node1" ? 2 : 1))).rejects.toMatchObject({ code: "REFUSED" });
});
