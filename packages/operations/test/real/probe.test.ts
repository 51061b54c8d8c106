/** On the real server: what the test write changes, and that it holds up no other client. */
import { type OvsdbCluster, realOvs, SCHEMAS, startCluster, waitFor } from "@ovnha/testkit";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openSession, type RawSession } from "@ovnha/client";
import { probeWrite } from "../../src/execute/probe/edge/write.ts";

const NB = "OVN_Northbound";

describe("the test write", () => {
  let cluster: OvsdbCluster;
  let session: RawSession;

  beforeAll(async () => {
    cluster = await startCluster({ members: 1, schema: SCHEMAS.northbound });
    session = openSession(cluster.member(0).remote, {});
  }, 30_000);
  afterAll(async () => {
    await session?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  const transact = (...operations: readonly object[]): Promise<unknown> =>
    session.call("transact", [NB, ...operations] as never);

  async function index(): Promise<number> {
    const where = [["name", "==", NB]];
    const reply = await session.call("transact", [
      "_Server",
      { op: "select", table: "Database", where, columns: ["index"] },
    ] as never);
    return (reply as unknown as [{ rows: [{ index: number }] }])[0].rows[0].index;
  }

  it("is impossible in an empty database: nothing else reaches the log", async () => {
    const { remote } = cluster.member(0);
    expect(await probeWrite(remote, { database: NB })).toMatchObject({ type: "impossible" });
    const named = { op: "insert", table: "Logical_Switch", row: { name: "x" } };
    // Until a transaction is committed, the index may lack the entry of the first election.
    await transact(named);
    await transact({ op: "delete", table: "Logical_Switch", where: [] });
    const before = await index();
    await transact(named, { op: "delete", table: "Logical_Switch", where: [["name", "==", "x"]] });
    await transact({ op: "insert", table: "Logical_Switch_Port", row: { name: "unreferenced" } });
    await transact({ op: "comment", comment: "x" });
    await transact({ op: "commit", durable: true });
    expect(await index()).toBe(before);
    await transact(named);
    expect(await index()).toBe(before + 1);
    await transact({ op: "update", table: "Logical_Switch", where: [], row: { name: "x" } });
    expect(await index()).toBe(before + 1);
  });

  const idsOf = async (table: string): Promise<unknown> =>
    ((await transact({ op: "select", table, where: [], columns: ["external_ids"] })) as [{ rows: object[] }])[0].rows;
  const ours = ["ovnha-probe", expect.any(String)];

  it("sets one key of the global row, and leaves the others", async () => {
    await transact({ op: "insert", table: "NB_Global", row: { external_ids: ["map", [["a", "b"]]] } });
    await probeWrite(cluster.member(0).remote, { database: NB });
    expect(await idsOf("NB_Global")).toEqual([{ external_ids: ["map", [["a", "b"], ours]] }]);
    expect(await idsOf("Logical_Switch")).toEqual([{ external_ids: ["map", []] }]);
  });

  // The small schema that stands in for that of OVN lacks this table.
  it.skipIf(realOvs() === "skip")(
    "prefers a row of Connection, and each of several writes at once changes it",
    async () => {
      const target = `punix:${cluster.dir}/listener`;
      await transact(
        { op: "insert", table: "Connection", "uuid-name": "one", row: { target } },
        { op: "update", table: "NB_Global", where: [], row: { connections: ["named-uuid", "one"] } },
      );
      const [before, global] = [await index(), await idsOf("NB_Global")];
      await Promise.all([1, 2, 3].map(() => probeWrite(cluster.member(0).remote, { database: NB })));
      expect(await index()).toBe(before + 3);
      expect(await idsOf("Connection")).toEqual([{ external_ids: ["map", [ours]] }]);
      expect(await idsOf("NB_Global")).toEqual(global);
    },
  );

  it("keeps a row that it knows, and replaces one that is gone", async () => {
    const { remote } = cluster.member(0);
    const first = await probeWrite(remote, { database: NB });
    if (first.type !== "committed") throw new Error(first.type);
    const again = await probeWrite(remote, { database: NB, target: first.target });
    expect(again).toMatchObject({ type: "committed", target: first.target, indexBefore: first.indexAfter });
    const gone = { ...first.target, row: "00000000-0000-4000-8000-000000000001" };
    expect(await probeWrite(remote, { database: NB, target: gone })).toMatchObject({ target: first.target });
  });

  it("is told as failed within its limit when it can't be committed", async () => {
    await cluster.member(0).kill("SIGKILL");
    const probe = await probeWrite(cluster.member(0).remote, { database: NB, timeoutMs: 1_000 });
    expect(probe).toMatchObject({ type: "failed" });
  });
});

it("does not hold up a write that arrives before it is committed", { timeout: 60_000 }, async () => {
  await using cluster = await startCluster({ members: 3, schema: SCHEMAS.northbound, electionTimerMs: 2_000 });
  const place = await cluster.waitForLeader();
  const { remote } = cluster.member(place);
  await using other = openSession(remote, {});
  const insert = (name: string): Promise<unknown> =>
    other.call("transact", [NB, { op: "insert", table: "Logical_Switch", row: { name } }], { timeoutMs: 20_000 });
  await insert("first");
  const followers = cluster.members.filter((_member, index) => index !== place);
  for (const follower of followers) follower.pause();
  const probe = probeWrite(remote, { database: NB, timeoutMs: 30_000 });
  await waitFor(async () => (await cluster.status(place)).includes("Entries not yet committed: 1"), {
    what: "the entry of the test write",
  });
  const behind = insert("behind");
  // The server reads the requests of a connection in order, so it has parked the write when it answers this.
  await other.call("echo", []);
  for (const follower of followers) follower.resume();
  expect(await probe).toMatchObject({ type: "committed" });
  expect(await behind).toEqual([{ uuid: expect.anything() }]);
});
