import { rmSync } from "node:fs";
import { joinCluster } from "@ovnha/dbfile";
import { createFirstFile, SCHEMAS } from "@ovnha/testkit";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { joinsOf, kickedBy } from "../../recovery/sample.ts";
import { type Lab, SB, startLab } from "./lab.ts";

describe("members of five that lose their files and come back wrong", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab(5, [SB]);
  }, 120_000);
  afterEach(() => lab.forget(), 120_000);
  afterAll(() => lab?.[Symbol.asyncDispose]());

  it("B1, C1: one loses its file and asks its own old address; the ghost goes, and it asks the members", async () => {
    const [index = 0] = await lab.cluster().followers();
    const ghost = await lab.cluster().sid(index);
    const address = await lab.raftAddress(index);
    // ovsdb-tool wants a remote that is not its own; a host that has no name for it yet looks the same.
    await lab.loseFile(index, ["tcp:127.0.0.1:1"]);
    await lab.cluster().member(index).start();
    const { finding, verdict } = await lab.untilGhosts(1, "remotes-unreachable");
    expect(finding).toMatchObject({ members: [lab.name(index)], remedy: { isDestructive: false } });
    expect(verdict.quorum).toMatchObject({ state: "yes", configured: 5, live: 4, ghosts: 1 });
    const plan = await lab.recovery([`[sb] replace ${lab.name(index)}`]);
    expect(kickedBy(plan)).toContain(ghost);
    const [join] = joinsOf(plan);
    expect(join?.address).toBe(address);
    for (const wrong of [address, "tcp:127.0.0.1:1"]) expect(join?.remotes).not.toContain(wrong);
    await lab.recover(plan);
  }, 120_000);

  it("B2: the first node bootstraps a second cluster, and another joins it; both come back, one by one", async () => {
    const leader = await lab.cluster().waitForLeader();
    const [first = 0, second = 0] = await lab.cluster().followers();
    const cid = await lab.cluster().cid(leader);
    const address = await lab.raftAddress(first);
    await lab.loseFile(first, [address.replace(/\d+$/, "1")]);
    rmSync(lab.cluster().file(first));
    await createFirstFile(lab.cluster().file(first), SCHEMAS.southbound, address);
    await lab.cluster().member(first).start();
    const localAddress = await lab.raftAddress(second);
    await lab.loseFile(second, [address]);
    // Without a cluster id in its file, it would learn the real one if an old peer spoke first, and then join nothing.
    const [path, clusterId] = [lab.cluster().file(second), await lab.cluster().cid(first)];
    rmSync(path);
    await joinCluster({ path, name: SB, localAddress, remotes: [address], clusterId });
    await lab.cluster().member(second).start();
    const { finding, verdict } = await lab.until("cluster-id-mismatch");
    expect(finding).toMatchObject({ severity: "critical" });
    expect(finding.members.length).toBeLessThanOrEqual(2);
    expect(verdict).toMatchObject({ clusterId: cid, health: "critical", quorum: { state: "yes", configured: 5 } });
    const plan = await lab.recovery(
      [`stop the conflicting cluster on ${lab.names(first, second)}`, `[sb] replace ${lab.names(first, second)}`],
      { countsRows: true },
    );
    await lab.recover(plan);
    expect(await Promise.all([first, second].map((index) => lab.cluster().cid(index)))).toEqual([cid, cid]);
  }, 120_000);
});
