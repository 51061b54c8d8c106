/** The files of a restore that was undone stay on the members. They must not outrank the cluster that the undo has put back. */
import { expect, test } from "vitest";
import type { PlanRecord } from "../../src/plan/record.ts";
import { Lineage } from "../../src/survey/lineage.ts";
import { type Candidates, identify } from "../../src/survey/own-cluster.ts";

const NOW_MS = 1_800_000_000_000;
const ADDRESSES = [1, 2, 3].map((number) => `tcp:10.0.0.${number}:6644`);

function identified(ownRows: number) {
  const succession = { database: "sb", from: ["own"], to: "restored", source: { name: "backup", clusterId: "own" } };
  const records = [{ stage: "undone", successions: [succession], supersedes: [] }] as unknown as PlanRecord[];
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
    key: "sb",
    servers: ADDRESSES.map((address, index) =>
      index < 2 ? server("accident", address, ADDRESSES.slice(0, 2)) : server("own", address, ADDRESSES),
    ),
    lineage: new Lineage(records, "sb"),
    evidence: {
      setAside: [{ database: "sb", cid: "restored", addresses: ADDRESSES, takenMs: NOW_MS - 300_000 }],
      clusters: { sb: { own: young(ownRows), accident: young(240), restored: { totalRows: 420 } } },
    },
    nowMs: NOW_MS,
    isDerivedFromAccident: true,
  };
  return identify(candidates as unknown as Candidates);
}

test("a young Southbound that an undo has put back is the site's own after the founding story", () => {
  expect(identified(450)).toMatchObject({ clusterId: "own", accidental: ["accident"] });
});

test("if it has a small part of the rows, it was an accident itself", () => {
  expect(identified(100).clusterId).toBe("restored");
});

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
