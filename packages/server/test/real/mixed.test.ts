/** One of our members in a cluster of real ovsdb-server processes. */
import { join } from "node:path";
import { defineSchema, openDatabase, type OutcomeUnknownError } from "@ovnha/ovsdb";
import { startCluster } from "@ovnha/testkit/cluster";
import { ovsVersion } from "@ovnha/testkit/environment";
import { freePort, removeFolder, runCommand, temporaryFolder } from "@ovnha/testkit/processes";
import { waitFor } from "@ovnha/testkit/wait-for";
import { expect, test } from "vitest";
import { startMember } from "../../src/index.ts";

const LAB = defineSchema({
  name: "Lab",
  version: "1.0.0",
  tables: {
    Item: { isRoot: true, indexes: [["name"]], columns: { name: { type: "string" }, n: { type: "integer" } } },
  },
} as const);

test.skipIf(ovsVersion() === undefined)(
  "a member of ours joins, follows, votes, leads, compacts and leaves",
  async () => {
    await using real = await startCluster({ members: 2, schema: LAB.literal });
    const folder = temporaryFolder();
    const [file, control] = [join(folder, "lab.db"), join(folder, "lab.ctl")];
    const address = `tcp:127.0.0.1:${await freePort()}`;
    const first = (await runCommand("ovsdb-tool", ["db-local-address", real.file(0)])).trim();
    await runCommand("ovsdb-tool", ["join-cluster", file, "Lab", address, first]);
    const own = await startMember({ file, control, version: "3.1.0" });
    const appctl = (...args: string[]): Promise<string> =>
      runCommand("ovs-appctl", ["--timeout=10", "-t", control, ...args]);
    try {
      await waitFor(async () => own.isConnected, { what: "our member to join" });
      await using db = await openDatabase(LAB, { remote: `${real.remote},${own.remote}` });
      const replica = await db.replicate({ Item: true });
      const add = async (name: string): Promise<void> => {
        try {
          await db.transact((tx) => tx.insert("Item", { name }));
        } catch (error) {
          // The leader may change while a transaction is under way.
          const { committed } = (await (error as OutcomeUnknownError).resolve?.()) ?? {};
          if (committed !== true) await add(name);
        }
      };
      await add("through a real leader");
      expect(await appctl("cluster/status", "Lab")).toMatch(/Status: cluster member\nRole: follower[\s\S]*\(self\)/u);

      // The other real member would call an election too; it is told to wait.
      const leader = await real.waitForLeader();
      await real.member(1 - leader).appctl("cluster/failure-test", "delay-election");
      await real.member(leader).kill("SIGKILL");
      await waitFor(async () => own.isLeader && own.isConnected, { what: "our member to lead" });
      await add("through our leader");
      await appctl("ovsdb-server/compact", "Lab");
      await add("after a snapshot");
      // The other way round: a real member comes back and learns from ours what it has missed.
      await real.member(leader).start();
      await waitFor(async () => (await real.rows()).every((row) => row?.connected && row.index === own.index), {
        what: "all to be equal",
      });
      await appctl("cluster/failure-test", "transfer-leadership");
      await waitFor(async () => !own.isLeader && own.isConnected, { what: "a real leader" });
      await add("through a real leader again");
      await replica.until(() => [...replica.Item].length === 4);

      expect(await runCommand("ovsdb-tool", ["check-cluster", file, real.file(0), real.file(1)])).toBe("");
      await appctl("cluster/leave", "Lab");
      await waitFor(async () => !(await real.status(0)).includes(address), { what: "our member to have left" });
    } finally {
      await own.kill();
      removeFolder(folder);
    }
  },
);
