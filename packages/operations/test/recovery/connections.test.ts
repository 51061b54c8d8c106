import { addressOf, AT_MS, changeRow, nameOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { track } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { leaderless, recoveryOf } from "./sample.ts";

test("each member that is cut off gets the remedy for its own connection error", () => {
  const cluster = new SampleCluster(5);
  for (const [index, error] of [
    [4, "Connection refused"],
    [5, "No route to host"],
  ] as const) {
    leaderless(cluster, index).line(index, () => ({ lastMessageMs: 60_000 }));
    cluster.at(index).change(() => ({ term: 7 }));
    changeRow(cluster, index, { connected: false });
    Object.assign(cluster.at(index), {
      logText: `${new Date(AT_MS).toISOString()}|00001|reconnect|INFO|${addressOf(1)}: connection attempt failed (${error})\n`,
    });
  }
  const { history } = track({ version: 1, databases: {} }, cluster.observation(AT_MS - 20_000));
  const { questions } = recoveryOf(cluster.observation(), { history });
  const remedyOf = (index: number) => questions.find(({ text }) => text.includes(nameOf(index)))?.remedy;
  expect([remedyOf(4), remedyOf(5)]).toEqual([expect.stringContaining("refused"), expect.stringContaining("route")]);
});
