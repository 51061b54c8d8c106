import { addressOf, changeRow, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess } from "../../src/core.ts";
import { withLog } from "./start-cases.ts";

const ANSWER = { ok: true, via: "x", atMs: 0, tookMs: 1 };

test.each([
  ["has left its cluster", { status: { ...ANSWER, value: { type: "unknown-cluster" } }, server: ANSWER }],
  ["has no reachable control socket", { status: undefined }],
])("a member that %s is not blamed for connecting to a Raft port", (_, answers) => {
  const cluster = changeRow(new SampleCluster(), 3, { connected: false });
  withLog(cluster, 3, [`reconnect|INFO|${addressOf(1)}: connected`]);
  Object.assign(cluster.at(3), answers);
  const codes = assess(cluster.observation()).databases[0]?.findings.map(({ code }) => code);
  expect(codes).not.toEqual([]);
  expect(codes).not.toContain("connect-failed");
});
