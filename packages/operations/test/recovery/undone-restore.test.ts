/** The files of a restore that was undone or abandoned stay on the members. They must not outrank the cluster that has stayed in use. */
import { DATABASE_NAMES } from "@ovnha/cluster/core";
import { describe, expect, test } from "vitest";
import type { PlanRecord } from "../../src/plan/record.ts";
import { Lineage } from "../../src/survey/lineage.ts";
import { type Candidates, identify } from "../../src/survey/own-cluster.ts";

const NOW_MS = 1_800_000_000_000;
const ADDRESSES = [1, 2, 3].map((number) => `tcp:10.0.0.${number}:6644`);

function identified({ key = "sb", stage, backup, ownRows }) {
  const succession = { database: key, from: ["own"], to: "restored", source: { name: "backup", clusterId: backup } };
  const records = [{ stage, successions: [succession], supersedes: [] }] as unknown as PlanRecord[];
  const server = (clusterId: string, address: string, listed: string[]) => ({
    clusterId,
    address,
    listed: listed.map((each) => ({ address: each })),
    member: { tools: { kind: "local" } },
    view: {},
    log: { index: 50 },
  });
  const young = (totalRows: number) => ({ bornMs: NOW_MS - 600_000, began: "empty", totalRows });
  const candidates = {
    key,
    servers: ADDRESSES.map((address, index) =>
      index < 2 ? server("accident", address, ADDRESSES.slice(0, 2)) : server("own", address, ADDRESSES),
    ),
    lineage: new Lineage(records, key),
    evidence: {
      setAside: [{ database: key, cid: "restored", addresses: ADDRESSES, takenMs: NOW_MS - 300_000 }],
      clusters: { [key]: { own: young(ownRows), accident: young(240), restored: { totalRows: 420 } } },
      rows: { nb: { own: ownRows, accident: 240, restored: 420 } },
      history: { databases: { [DATABASE_NAMES[key]]: { clusterId: "own" } } },
    },
    nowMs: NOW_MS,
    isDerivedFromAccident: true,
  };
  return identify(candidates as unknown as Candidates);
}

describe.each(["undone", "prepared", "stopped"])(
  "after a restore that ended as %s, and then the founding story",
  (stage) => {
    test.each(["own", "earlier"])(
      "a young Southbound is the site's own, if the backup was of the %s cluster",
      (backup) => {
        expect(identified({ stage, backup, ownRows: 450 })).toMatchObject({
          clusterId: "own",
          accidental: ["accident"],
        });
      },
    );

    test("a cluster with a small part of another cluster's rows was an accident itself", () => {
      expect(identified({ stage, backup: "earlier", ownRows: 100 }).clusterId).toBe("restored");
    });

    test.each(["nb", "sb"])("[%s] a cluster with a small part of its own backup's rows is the site's own", (key) => {
      expect(identified({ key, stage, backup: "own", ownRows: 100 }).clusterId).toBe("own");
    });
  },
);

test("a cluster that was rebuilt from an interrupted plan's file descends from that plan's source", () => {
  const record = (stage: string, from: string, to: string) => ({
    stage,
    successions: [{ database: "sb", from: [from], to, source: { clusterId: from } }],
  });
  const records = [
    record("done", "prepared", "rebuilt"),
    record("moved", "own", "prepared"),
    record("moved", "own", "unused"),
  ];
  expect(new Lineage(records as unknown as PlanRecord[], "sb").generations("rebuilt")).toEqual([
    "own",
    "prepared",
    "rebuilt",
  ]);
});
