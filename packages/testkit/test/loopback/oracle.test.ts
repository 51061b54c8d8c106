/** Each check of the oracle finds the bug that is planted for it. */
import { expect, test } from "vitest";
import { complaints, type DatabaseState, type Demand, type LabState } from "../../src/loopback/oracle.ts";
import { demandOf, PAIRS } from "../../src/loopback/pairs.ts";
import { pageOf } from "../../src/loopback/table.ts";

const ALL = ["m1", "m2", "m3"];
const WRITES = ["write_1", "write_2"];

function state(change: Partial<DatabaseState> = {}): LabState {
  const well = {
    serving: ALL,
    copies: ALL,
    stored: WRITES,
    served: WRITES,
    missingRows: [],
    clusters: 1,
    configured: 3,
  };
  return { members: 3, databases: [{ key: "nb", ...well, ...change }], foreign: ["pid 1"], isTranslating: true };
}

const DOWN = state({ serving: [] });

test("a cure passes, and so does doing nothing where nothing is possible", () => {
  expect(complaints(DOWN, state(), "healthy")).toEqual([]);
  expect(complaints(DOWN, DOWN, [])).toEqual([]);
});

test.each<[string, LabState, LabState, Demand]>([
  ["writes are lost: write_2", DOWN, state({ served: ["write_1"] }), []],
  ["writes are lost: write_1", DOWN, state({ serving: [], stored: ["write_2"] }), []],
  ["1 rows are lost", DOWN, state({ missingRows: ["ACL 1"] }), []],
  ["fewer members serve", state(), state({ serving: ["m1", "m2"] }), []],
  ["fewer members have a file", DOWN, state({ serving: [], copies: ["m1"] }), []],
  ["2 clusters accept writes", DOWN, state({ clusters: 2 }), []],
  ["a foreign server was changed", DOWN, { ...DOWN, foreign: ["pid 2"] }, []],
  ["accepts no writes", DOWN, DOWN, ["nb"]],
  ["only [m1,m2] of 3", DOWN, state({ serving: ["m1", "m2"] }), "healthy"],
  ["4 servers are configured", DOWN, state({ configured: 4 }), "healthy"],
  ["does not translate", DOWN, { ...state(), isTranslating: false }, "healthy"],
])("planted: %s", (text, before, after, demand) => {
  expect(complaints(before, after, demand)).toEqual([expect.stringContaining(text)]);
});

test("each of the 182 pairs hits two members, and one database twice", () => {
  expect(new Set(PAIRS.map(({ name }) => name)).size).toBe(182);
  for (const [first, second] of PAIRS.map(({ hits }) => hits)) {
    expect(first.member).not.toBe(second.member);
    expect(first.keys.some((key) => second.keys.includes(key))).toBe(true);
  }
});

test.each<[string, Demand]>([
  ["3:wiped+wiped", "healthy"],
  ["3:cut-both-ways+dead", ["nb", "sb"]],
  ["3:full-disk+full-disk", []],
  ["5:full-disk+full-disk", ["nb", "sb"]],
])("%s demands %j", (name, demand) => {
  expect(PAIRS.filter((pair) => pair.name === name).map(demandOf)).toEqual([demand]);
});

test("the page shows a failure in its cell, with the reason", () => {
  const page = pageOf(
    [{ name: "3:ghost+dead", outcome: "FAILED", ms: 2_000, complaints: ["why"], transcript: "" }],
    "",
  );
  expect(page).toContain("| dead | FAILED 2 |");
  expect(page).toContain("- `3:ghost+dead`: why");
});
