/** A server is paused for as long as it builds one reply, so this test checks the size of the replies and not their duration. */
import { join } from "node:path";
import { openSession } from "@ovnha/client";
import { formatEndpoint } from "@ovnha/client/core";
import { type Dialer, socketDialer } from "@ovnha/client/transport";
import { type OvsdbCluster, serverRow, startCluster, temporaryFolder, waitFor } from "@ovnha/testkit";
import { LAB_SCHEMA, persistentRows, rowsOfFile } from "@ovnha/testkit/lab-database";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readLiveRows } from "../../src/take/edge/live-rows.ts";
import { takeFromServer } from "../../src/take/edge/from-server.ts";

const ROWS = 1_100;
let cluster: OvsdbCluster;
let leader: string;
let followers: string[];

beforeAll(async () => {
  cluster = await startCluster({ schema: LAB_SCHEMA, electionTimerMs: 60_000 });
  leader = cluster.members[await cluster.waitForLeader()]?.remote ?? expect.unreachable();
  followers = cluster.members.map(({ remote }) => remote).filter((remote) => remote !== leader);
  await using session = openSession(leader, { timeoutMs: 60_000 });
  await session.call("transact", [
    "Lab",
    ...Array(ROWS).fill({ op: "insert", table: "Empty", row: { note: "payload" } }),
  ]);
  const { index } = (await serverRow(leader, "Lab")) ?? {};
  for (const remote of followers)
    await waitFor(async () => (await serverRow(remote, "Lab"))?.index === index, { what: "replication" });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

test.each([
  ["a follower of a healthy cluster with one request", () => [leader, ...followers], false],
  ["the last follower in batches", () => [leader, followers[0], `unix:${temporaryFolder()}/down`], true],
  ["the leader in batches", () => [leader], true],
])("backups and live reads read %s", async (_, remotes, inBatches) => {
  const sentAllRows: string[] = [];
  const transport: Dialer = (to, events) =>
    socketDialer({})(to, {
      ...events,
      message: (message, bytes) => {
        if (JSON.stringify(message).split("payload").length > ROWS) sentAllRows.push(formatEndpoint(to));
        events.message(message, bytes);
      },
    });
  const servers = { remote: remotes().join(","), transport };
  const path = join(temporaryFolder(), "backup.db");
  await takeFromServer(servers, "Lab", path, { bytesMax: 1e9, catchUpMs: 60_000 });
  expect(await rowsOfFile(path)).toEqual(await persistentRows(leader));
  let rows = 0;
  await readLiveRows(servers, "Lab", { columns: () => new Map([["Empty", ["note"]]]), onRow: () => rows++ });
  expect(rows).toBe(ROWS);
  expect(sentAllRows).toEqual(inBatches ? [] : [followers[0], followers[0]]);
});
