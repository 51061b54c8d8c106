/** A member that stays down must not make the keeper copy the leader's file in every round. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSite } from "@ovnha/cluster";
import { realOvs } from "@ovnha/testkit";
import { startLoopback } from "@ovnha/testkit/loopback";
import { expect, test, vi } from "vitest";
import { Keeper } from "../../src/keeper/edge/keeper.ts";
import * as raftLog from "../../src/survey/edge/raft-log.ts";

test.skipIf(realOvs() === "skip")("the logs are compared once", { timeout: 150_000 }, async () => {
  await using lab = await startLoopback();
  writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), keeper: { may: [] } }));
  await lab.writeToAll();
  const site = await readSite(lab.path);
  const keeper = new Keeper({ workFolder: join(lab.folder, "work"), stateFolder: join(lab.folder, "state") });
  await keeper.round(site);
  const leader = await lab.leader();
  const [follower] = lab.servers("nb").filter(({ file }) => file !== leader.file);
  await follower!.kill();
  await leader.transact([{ op: "insert", table: "Address_Set", row: { name: "later" } }]);

  using reads = vi.spyOn(raftLog, "readRaftLog");
  for (let round = 0; round < 8; round++) await keeper.round(site);
  expect(reads.mock.calls.map(([path]) => path)).toEqual([follower!.file, leader.file]);
});
