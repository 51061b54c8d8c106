/** A server is paused for as long as it builds one reply, so these tests check the size of the replies and not their duration. */
import { openSession } from "@ovnha/client";
import { formatEndpoint } from "@ovnha/client/core";
import { type Dialer, socketDialer } from "@ovnha/client/transport";
import { type OvsdbCluster, serverRow, startCluster, waitFor } from "@ovnha/testkit";
import { LAB_SCHEMA } from "@ovnha/testkit/lab-database";
import { afterAll, beforeAll, expect, test } from "vitest";
import { compareContent } from "../../src/execute/probe/edge/content.ts";

const ROWS = 2_500;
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

/** Records which servers send all rows, or all UUIDs, in one reply. `alter` changes the leader's replies. */
function recorder(alter?: (text: string) => string): { transport: Dialer; dumped: string[]; listed: string[] } {
  const [dumped, listed]: [string[], string[]] = [[], []];
  const transport: Dialer = (to, events) =>
    socketDialer({})(to, {
      ...events,
      message: (message, bytes) => {
        const remote = formatEndpoint(to);
        const text = JSON.stringify("result" in message ? message.result : null);
        if (text.split("payload").length > ROWS) dumped.push(remote);
        else if (text.split("initial").length > ROWS) listed.push(remote);
        if (alter !== undefined && remote === leader) Object.assign(message, { result: JSON.parse(alter(text)) });
        events.message(message, bytes);
      },
    });
  return { transport, dumped, listed };
}

test("a content comparison reads all members in batches, and only one follower lists a large table", async () => {
  const { transport, dumped, listed } = recorder();
  const result = await compareContent([leader, ...followers], { database: "Lab", transport });
  expect(result).toMatchObject({ type: "equal", members: Array(3).fill({ rows: ROWS }) });
  expect({ dumped, listed }).toEqual({ dumped: [], listed: [followers[0]] });
});

test.each([
  ["another value", (text: string) => text.replace("payload", "changed")],
  ["a missing row", (text: string) => text.replace('{"note":"payload"}', "")],
  [
    "an extra row",
    (text: string) =>
      text
        .replace(`"count":${ROWS}`, `"count":${ROWS + 1}`)
        .replace(/"Empty":\{(?="[0-9a-f]{8}-)/, '$&"11111111-1111-4111-8111-111111111111":{"initial":{}},')
        .replace(/(?<="payload"\}\]\},)\{"rows":\[\]\}|\{"rows":\[\]\}(?=,\{"rows":\[\{"note")/, '{"rows":[{}]}'),
  ],
])("a content comparison finds %s on the leader", async (_, alter) => {
  const { transport } = recorder(alter);
  expect((await compareContent([leader, ...followers], { database: "Lab", transport })).type).toBe("different");
});
