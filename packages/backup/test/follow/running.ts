/** A continuous backup of a real test cluster, and its comparison with the server. */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { type OvsdbCluster, removeFolder, runCommand, temporaryFolder, waitFor } from "@ovnha/testkit";
import { LAB_SCHEMA } from "@ovnha/testkit/lab-database";
import { expect, onTestFinished, vi } from "vitest";
import { type FollowEvent, followBackup, type FollowOptions } from "../../src/index.ts";
import { listStreams } from "../../src/catalogue/edge/streams.ts";

export const SCHEMA = {
  ...LAB_SCHEMA,
  tables: { ...LAB_SCHEMA.tables, Lab_Global: { isRoot: true, maxRows: 1, columns: { n: { type: "integer" } } } },
};

const SELECT_ALL = JSON.stringify([
  "Lab",
  ...Object.entries(SCHEMA.tables).map(([table, { columns }]) => {
    const stored = Object.entries(columns).filter(([, column]) => !("ephemeral" in column));
    return { op: "select", table, where: [], columns: ["_uuid", ...stored.map(([name]) => name)] };
  }),
]);

/** Keeps large integers exact by turning them into strings. */
function sortedRows(reply: string) {
  const results: { rows: object[] }[] = JSON.parse(reply.replace(/"size":(-?\d+)/g, '"size":"$1"'));
  return results.map(({ rows }) => rows.map((row) => JSON.stringify(Object.entries(row).sort())).sort());
}

export async function rowsOfServer(remote: string) {
  return sortedRows(await runCommand("ovsdb-client", ["query", remote, SELECT_ALL]));
}

export async function rowsOfFile(path: string) {
  return sortedRows(await runCommand("ovsdb-tool", ["query", path, SELECT_ALL]));
}

/** Waits until the state file claims the cluster's log index. The file must then have exactly the server's rows. */
export async function expectCurrent(cluster: OvsdbCluster, into: string) {
  const leader = await cluster.waitForLeader();
  const { cid, index = 0 } = await waitFor(async () => (await cluster.rows())[leader], { what: "the leader's index" });
  const copy = join(cluster.dir, "copy.db");
  const stream = await waitFor(
    async () => {
      const [newest] = await listStreams(into);
      if (newest === undefined || newest.state.clusterId !== cid || newest.state.index < index) return undefined;
      copyFileSync(newest.path, copy);
      return newest;
    },
    { what: `the continuous backup to reach index ${index}` },
  );
  expect(await rowsOfFile(copy)).toEqual(await rowsOfServer(cluster.member(leader).remote));
  const indexes = (await cluster.rows()).map((row) => row?.index ?? 0);
  expect(stream.state.index).toBeLessThanOrEqual(Math.max(...indexes));
  return stream;
}

export function startFollowing(remote: string, options: FollowOptions = {}) {
  const into = options.into ?? temporaryFolder();
  const events: FollowEvent[] = [];
  const abort = new AbortController();
  const done = followBackup({
    databases: [{ database: "Lab", remote }],
    ...options,
    into,
    signal: abort.signal,
    onEvent: (event) => events.push(event),
  });
  const stop = () => {
    abort.abort();
    return done;
  };
  return {
    into,
    events,
    stop,
    reasons: () => events.flatMap((event) => (event.type === "file" ? event.reason : [])),
    problem: (code: string) =>
      waitFor(() => events.some((event) => event.type === "problem" && event.error.code === code), { what: code }),
    async [Symbol.asyncDispose]() {
      await stop();
      if (options.into === undefined) removeFolder(into);
    },
  };
}

/** Sets the monotonic clock forward until the test ends. Timers and dates are not affected. */
export function skipTime(ms: number) {
  const now = performance.now.bind(performance);
  const spy = vi.spyOn(performance, "now").mockImplementation(() => now() + ms);
  onTestFinished(() => spy.mockRestore());
}
