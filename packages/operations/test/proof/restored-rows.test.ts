/** The rules that judge a new cluster: whether it has its rows, why not, and whether clients have written to it. */
import type { FileFacts, Observation } from "@ovnha/cluster/core";
import { describe, expect, it } from "vitest";
import { exitErrorIn, hasFailedAtStart, loadErrorIn } from "../../src/execute/edge/server-log.ts";
import { findNewWrites } from "../../src/execute/new-writes.ts";
import { findRowLoss } from "../../src/execute/proof/restored-rows.ts";
import { step } from "../../src/plan/step.ts";

describe("the rows of a restored database", () => {
  const network = { NB_Global: 1, Logical_Switch: 90, Logical_Router: 10, ACL: 500 };
  it.each([
    [network, network, undefined],
    [network, { Logical_Switch: 50 }, undefined],
    [network, { ...network, Logical_Switch: 39 }, "most"],
    [network, { NB_Global: 1 }, "most"],
    [network, {}, "all"],
    [{ Address_Set: 3 }, {}, "all"],
    [{ Address_Set: 3 }, { NB_Global: 1 }, undefined],
    [{ Address_Set: 0 }, {}, undefined],
  ])("of %j, now %j, lack %s", (source, now, extent) => {
    expect(findRowLoss("OVN_Northbound", source, now)?.extent).toBe(extent);
  });
});

describe("the error of a server that rejects its file", () => {
  const opened = "2027-01-01T00:00:00.000Z|00001|vlog|INFO|opened log file x\n";
  const error = (rows: string): string =>
    `2027-01-01T00:00:00.001Z|00003|ovsdb_server|ERR|syntax "${rows}": unknown table: No table named X.\n`;
  const later = "2027-01-01T00:00:00.002Z|00004|ovsdb_server|INFO|ovsdb-server (Open vSwitch) 3.1.0\n";

  it("is quoted without the rows, even if they fill the part of the log that is read", () => {
    const log = opened + error("x".repeat(300_000)) + later;
    for (const read of [log, log.slice(-200_000)]) {
      expect(loadErrorIn(read)).toMatch(/No table named X\.$/);
      expect(loadErrorIn(read)?.length).toBeLessThan(300);
    }
  });

  it("shows a failed start only if that server has logged it before it was ready", () => {
    const id = "2027-01-01T00:00:00.000Z|00002|raft|INFO|local server ID is abcd\n";
    expect(hasFailedAtStart(opened + id + error("{}") + later, "abcd1234")).toBe(true);
    expect(hasFailedAtStart(opened + id + error("{}") + later, "ffff1234")).toBe(false);
    expect(hasFailedAtStart(opened + id + later + error("{}"), "abcd1234")).toBe(false);
    expect(hasFailedAtStart(error("{}"), "abcd1234")).toBe(false);
  });

  it("is not taken from an earlier run, or from a line that is merely cut", () => {
    expect(loadErrorIn(opened + error("{}") + opened + later)).toBeUndefined();
    expect(loadErrorIn(later.slice(30) + later)).toBeUndefined();
  });
});

describe("an undo of a new cluster", () => {
  const finished = { servers: {}, index: 100, entryId: "e", dateMs: 5_000.5 };
  const common = { kind: "create-cluster", database: "nb", from: "/a", to: "/b", address: "", cid: "new" } as const;
  const files = ["m1", "m2"].map((member) => ({ ...common, member, sid: member, electionTimerMs: 1, finished }));
  const plan = { steps: [step({ id: "create.nb", phase: "prepare", title: "", do: files })] };
  const unused = { path: "/db", clusterId: "new", lastIndex: 105, lastWriteMs: 5_000 };
  const withSecond = (file: FileFacts | undefined): Observation => {
    const members = [unused, file].map((one, at) => ({
      member: `m${at + 1}`,
      disk: { ok: true, value: { process: "stopped", file: one } },
    }));
    return { databases: [{ database: "OVN_Northbound", members }] } as unknown as Observation;
  };

  it("loses nothing if the files have only the entries of elections", () => {
    expect(findNewWrites(plan, withSecond(unused))).toBeUndefined();
  });

  it.each([
    ["has a later transaction", { ...unused, lastWriteMs: 6_000 }],
    ["has a transaction from a clock that is behind", { ...unused, lastWriteMs: 4_000 }],
    ["belongs to another cluster", { ...unused, clusterId: "other" }],
    ["cannot be read", { path: "/db", clusterId: "new" }],
    ["is missing", undefined],
  ])("could lose a write if one file %s", (_what, file) => {
    expect(findNewWrites(plan, withSecond(file))).toBeDefined();
  });

  it("could lose a write if a start script has created the cluster", () => {
    expect(findNewWrites({ steps: [] }, withSecond(unused))).toBeDefined();
  });
});

it("quotes the warning with which Open vSwitch 4.0 gives up a file, but not that of an earlier start", () => {
  const opened = "2027-01-09T23:01:49.973Z|00001|vlog|INFO|opened log file /log";
  const warning =
    "2027-01-09T23:01:49.985Z|00003|ovsdb_server|WARN|failed to open database '/nb.db': I/O error: /nb.db: failed to lock lockfile (Resource temporarily unavailable)";
  const last = "2027-01-09T23:01:49.985Z|00004|ovsdb_server|WARN|failed to configure databases";
  expect(exitErrorIn([opened, warning, last].join("\n"))).toEqual({ text: warning });
  expect(exitErrorIn([opened, warning, last, opened].join("\n"))).toBeUndefined();
});
