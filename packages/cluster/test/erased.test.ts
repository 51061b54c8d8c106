/** Who is blamed for an erased Southbound, and which advice could cause one. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess, explainPaste, type MemberClients } from "../src/core.ts";
import { noticesOf } from "../src/notices/notices.ts";
import { diagnose } from "../src/notices/diagnose.ts";
import { logOf, siteFacts, splitCluster } from "./two-databases.ts";

const ERASED = { isFromOtherNorthbound: true, datapaths: { north: 10, south: 4 } };
const DAY_MS = 86_400_000;

function active(...addresses: string[]): Partial<MemberClients> {
  return { state: "active", northdLog: logOf(DAY_MS, ...addresses.map((to) => `reconnect|INFO|${to}: connected`)) };
}

const MISLED = active("tcp:10.0.0.2:6641", "tcp:10.0.0.3:6641", "tcp:10.0.0.1:6642");
const LOCAL = active("unix:/run/ovn/ovnnb_db.sock", "unix:/run/ovn/ovnsb_db.sock");

test.each<[string, Partial<MemberClients>[], RegExp]>([
  ["a misled member", [{}, MISLED, LOCAL], /on node2 holds .* tcp:10\.0\.0\.3:6641/],
  ["the wiped member", [{}, active("tcp:10.0.0.3:6642"), MISLED], /on node3 holds/],
  ["a member without a log", [{}, active(), active()], /on node2 probably holds/],
  ["another host", [{}, {}, LOCAL], /host that ovnha cannot see/],
  ["a silent host", [{}, {}, { state: "unknown" }], /cannot see, possibly node3/],
  ["nobody", [{ state: "paused" }, { state: "stopped" }, LOCAL], /has since stopped/],
])("the lock holder is %s", (_name, clients, text) => {
  for (const cluster of [splitCluster(), new SampleCluster(3).kill(3)])
    expect(noticesOf(siteFacts(clients, ERASED, cluster))).toMatchObject([
      {
        code: "southbound-erased",
        text: expect.stringMatching(text),
        command: ["ovnha", "recover"],
        isRecoverable: true,
      },
    ]);
});

test.each([
  ["a backlog", active(), { ...ERASED, isFromOtherNorthbound: false }],
  ["an empty site", active(), { ...ERASED, datapaths: { north: 0, south: 0 } }],
  ["a loss of only half", active(), { ...ERASED, datapaths: { north: 10, south: 5 } }],
  ["a Southbound that a good instance is refilling", LOCAL, ERASED],
])("%s is not reported as erased", (_name, holder, reading) => {
  expect(noticesOf(siteFacts([holder], reading))).toEqual([]);
});

test("the notice explains content-lost only in Southbound", () => {
  const facts = siteFacts([MISLED], ERASED, splitCluster());
  const id = "77777777-aaaa-4bbb-8ccc-000000000000";
  const expected = { clusterIds: { OVN_Northbound: id, OVN_Southbound: id } };
  const { databases } = diagnose(assess(facts.observation, { expected }), noticesOf(facts), false).verdict;
  const kinds = databases.map(({ findings }) => findings.find(({ code }) => code === "content-lost")?.remedy.kind);
  expect(kinds).toEqual(["inspect", "none"]);
});

test.each<[string, Partial<MemberClients>]>([
  ["northd-standby", {}],
  ["northd-cut-off", { state: "active", cutOff: ["Northbound"] }],
  ["northd-hung", { state: "silent", process: { pid: 9, state: "T", ticks: 1 } }],
])("the remedy for %s has to wait while a Northbound member is unverified", (code, clients) => {
  const waits = { code, remedy: expect.stringMatching(/^Do not pause.* node3/) };
  expect(noticesOf(siteFacts([clients], {}, new SampleCluster(3).kill(3)))).toMatchObject([waits]);
  expect(noticesOf(siteFacts([clients]))).not.toMatchObject([waits]);
});

test("no pod is restarted to start ovn-northd during a split brain", () => {
  const facts = { ...siteFacts([{ state: "stopped" }], {}, splitCluster()), isInPods: true };
  expect(noticesOf(facts)).toMatchObject([{ code: "northd-down", command: ["ovnha", "recover"] }]);
});

test("advice about a pasted log asks for the cluster IDs before a restart", () => {
  const refusal = "ovsdb_cs|INFO|tcp:10.0.0.1:6642: server does not have OVN_Northbound database";
  const { logs } = explainPaste(logOf(0, "ovn_northd|INFO|started", refusal)?.text ?? "");
  expect(logs[0]?.notices?.[0]?.remedy).toContain("same cluster ID");
});
