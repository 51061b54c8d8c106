import { renameSync } from "node:fs";
import { dumpRows } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { damage } from "./damage.ts";
import { type Lab, SB, startLab } from "./lab.ts";

describe("a quorum that is lost for good", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab(5, [SB]);
  }, 120_000);
  afterAll(() => lab?.[Symbol.asyncDispose]());

  it("A2: two files are lost and one is damaged; the better of the two whole ones becomes a new cluster", async () => {
    const cluster = lab.cluster();
    const old = await cluster.cid();
    const best = await cluster.waitForLeader();
    const [behind = 0, damaged = 0, ...lost] = await cluster.followers();
    await cluster.member(behind).kill("SIGTERM");
    for (let number = 0; number < 3; number++) await lab.write();
    await cluster.waitConnected();
    const rows = await rowsOf(lab, best);
    expect(rows.length).toBeGreaterThan(2);
    for (const index of [damaged, ...lost]) await cluster.member(index).kill("SIGKILL");
    damage(cluster.file(damaged));
    for (const index of lost) renameSync(cluster.file(index), `${cluster.file(index)}.gone`);
    await lab.until("no-quorum");
    // Two can be had of the three that it takes, so that starting is no way out.
    const plan = await lab.recovery([`[sb] rebuild the cluster from the database file on ${lab.name(best)}`]);
    expect(plan).toMatchObject({
      rebuilt: [SB],
      losses: [expect.stringContaining("after the corrupt part")],
      questions: [],
    });
    await lab.recover(plan);
    expect(await cluster.cid(best)).not.toBe(old);
    await cluster.waitConnected();
    for (const index of cluster.members.keys()) expect(new Map(await rowsOf(lab, index))).toEqual(new Map(rows));
  }, 120_000);
});

/** Without `_version`, which is no part of a file. */
async function rowsOf(lab: Lab, index: number): Promise<(readonly [row: string, columns: object])[]> {
  const dumped = await dumpRows(lab.cluster().member(index).unix, SB);
  return [...dumped].flatMap(([table, rows]) =>
    [...rows].map(([uuid, { _version: _, ...columns }]) => [`${table} ${uuid}`, columns] as const),
  );
}
