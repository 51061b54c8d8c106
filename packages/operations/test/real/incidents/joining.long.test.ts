import { ovsdbTransact } from "@ovnha/testkit";
import { describe, expect, it } from "vitest";
import { joinsOf, kickedBy } from "../../recovery/sample.ts";
import { NB, SB, startLab } from "./lab.ts";
import { startSlowLink } from "./slow-link.ts";

// A join is stuck only after ten seconds, so the tests wait side by side.
describe.concurrent("incidents of joining, seen and healed", () => {
  it("C1: a server joins at a client port, or at no port at all; its join file is created again", async () => {
    await using lab = await startLab();
    const [index = 0] = await lab.cluster().followers();
    const member = lab.name(index);
    const leader = await lab.cluster().waitForLeader();
    const stale: Record<string, string> = { [SB]: lab.cluster().member(leader).remote, [NB]: "tcp:127.0.0.1:1" };
    for (const [database, remote] of Object.entries(stale)) {
      await lab.kick(index, database);
      await lab.loseFile(index, [remote], database);
      await lab.cluster(database).member(index).start();
    }
    const unreachable = await lab.until("remotes-unreachable", NB);
    expect(unreachable.finding).toMatchObject({ members: [member], remedy: { kind: "repair" } });
    for (const database of [SB, NB]) {
      const { finding, verdict } = await lab.until("joining-stuck", database);
      expect(finding).toMatchObject({ members: [member], remedy: { isDestructive: false } });
      expect(finding.remedy.text).toContain("retry the join");
      expect(verdict).toMatchObject({ health: "warning", quorum: { state: "yes", configured: 2, live: 2 } });
      const key = database === SB ? "sb" : "nb";
      const plan = await lab.recovery([`[${key}] replace ${member}`], { databases: [key] });
      // In case it is added at the last moment.
      expect(kickedBy(plan)).toEqual([await lab.cluster(database).sid(index)]);
      const members = await Promise.all(
        [...lab.cluster(database).members.keys()]
          .filter((one) => one !== index)
          .map((one) => lab.raftAddress(one, database)),
      );
      expect(joinsOf(plan)).toMatchObject([{ remotes: members }]);
      await lab.recover(plan);
    }
    await lab.forget();
  }, 120_000);

  it("C3: a server catches up for ever, over a connection that trickles; it gets a new join file", async () => {
    await using lab = await startLab(3, [SB]);
    const [index = 0, other = 0] = await lab.cluster().followers();
    // After a change of the leader, the server would join at once past the slow link. A leader that is alone stays the leader.
    for (const each of [index, other]) await lab.kick(each);
    const leader = await lab.cluster().waitForLeader();
    // The link needs four minutes for this row, however small the schema is.
    await ovsdbTransact(lab.cluster().member(leader).unix, SB, [
      { op: "insert", table: "RBAC_Role", row: { name: "x".repeat(100_000) } },
    ]);
    // The row must be in the snapshot: a server that has the snapshot knows the leader's own address, and dials it.
    await lab.cluster().member(leader).appctl("ovsdb-server/compact", SB);
    await using link = await startSlowLink(await lab.raftAddress(leader));
    await lab.loseFile(index, [link.remote]);
    await lab.cluster().member(index).start();
    await lab.until("join-in-progress");
    // A busy leader misses a look now and then. The join has lasted all the same.
    lab.cluster().member(leader).pause();
    await lab.judge();
    lab.cluster().member(leader).resume();
    expect(Object.keys(lab.history.databases[SB]?.findings ?? {}).join()).toContain("join-in-progress");
    const { finding } = await lab.until("catchup-stuck");
    expect(finding).toMatchObject({ severity: "warning", remedy: { isDestructive: false } });
    expect(finding.members[0]).toContain(await lab.raftAddress(index));
    const plan = await lab.recovery([`[sb] replace ${lab.names(index, other)}`]);
    await lab.recover(plan);
    await lab.forget();
  }, 120_000);
});
