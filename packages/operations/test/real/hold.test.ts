/** When a hold of the gate ends, on real servers. */
import { observe } from "@ovnha/cluster";
import { startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";
import { holdOf } from "../../src/execute/lock/edge/hold.ts";
import { protect } from "../../src/execute/lock/edge/protect.ts";
import { operationsUnderWay } from "../../src/execute/lock/edge/under-way.ts";

test("a hold outlasts an upgrade that restarts the servers before the reboot", async () => {
  await using lab = await startLoopback({ databases: ["nb"] });
  const { site } = lab;
  const lock = await protect(site, { kind: "gate" }, { isRescue: false, voters: {}, onNote: () => {} });
  const hold = await holdOf(lock, site, await observe(site), { member: "m2", forMs: 600_000 }, true);
  await lab.server("m2").service("restart");
  await lab.writeToAll();
  expect(await hold.finish()).toBeGreaterThan(0);
  await hold[Symbol.asyncDispose]();
  expect(await operationsUnderWay(site, 30_000)).toMatchObject([{ state: "holding", member: "m2" }]);
});
