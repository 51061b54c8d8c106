/** A rebuild from the runbook leaves the old files on the members, but no record of a plan. */
import { expect, test } from "vitest";
import { Lineage } from "../../src/survey/lineage.ts";
import { type Candidates, identify } from "../../src/survey/own-cluster.ts";

const NOW_MS = 1_800_000_000_000;
const ADDRESSES = [1, 2, 3].map((number) => `tcp:10.0.0.${number}:6644`);

test("after two members are wiped, the rebuilt Southbound outranks the file that it was made from", () => {
  const server = (clusterId: string, member: number, size: number, index: number) => ({
    clusterId,
    address: ADDRESSES[member],
    listed: ADDRESSES.slice(0, size).map((address) => ({ address })),
    member: { tools: { kind: "local" } },
    view: {},
    log: { index },
  });
  const compacted = { bornMs: NOW_MS - 900_000, began: "unknown" };
  const sb = {
    former: { ...compacted, totalRows: 385 },
    rebuilt: { ...compacted, totalRows: 421 },
    accident: { bornMs: NOW_MS - 60_000, began: "empty", totalRows: 271 },
  };
  const candidates = {
    key: "sb",
    servers: [server("accident", 0, 2, 40), server("accident", 1, 2, 40), server("rebuilt", 2, 3, 179_862_890_423_250)],
    lineage: new Lineage([], "sb"),
    evidence: {
      setAside: [{ database: "sb", cid: "former", addresses: ADDRESSES, takenMs: NOW_MS - 300_000 }],
      clusters: { sb },
    },
    nowMs: NOW_MS,
    northbound: { accidental: ["accident"], servers: [] },
  };
  expect(identify(candidates as unknown as Candidates)).toMatchObject({
    clusterId: "rebuilt",
    accidental: ["accident"],
  });
});
