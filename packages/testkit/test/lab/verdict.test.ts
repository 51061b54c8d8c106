/** The oracle's rules, and the cases of `npm run pairs`, without a lab. */
import { describe, expect, test } from "vitest";
import { type Bindings, erasureOf } from "../../src/lab/oracle/bindings.ts";
import { lastSentIn, type PathState, pathOf } from "../../src/lab/oracle/packets.ts";
import {
  type DatabaseState,
  type NetworkState,
  NO_COMPLAINT,
  packetLosses,
  verdictOf,
} from "../../src/lab/oracle/verdict.ts";
import { caseOf, demandOf, namesOfRun } from "../../src/lab/pairs/cases.ts";
import { FAULT_NAMES } from "../../src/lab/pairs/faults.ts";
import { pageOf } from "../../src/lab/pairs/table.ts";

const ALL = ["m1", "m2", "m3"];

/** One path, which has lost `count` packets in a row. */
function pathsOf(sent: number, firstLost = 0, count = 0, isAlive = true): PathState[] {
  return [{ name: "tunnel", isAlive, sent, lost: Array.from({ length: count }, (_none, index) => firstLost + index) }];
}

function stateOf(network: Partial<NetworkState> = {}, database: Partial<DatabaseState> = {}): NetworkState {
  const members = { serving: ALL, answering: ALL, copies: ALL, configured: ALL, addresses: ALL };
  return {
    databases: [{ key: "nb", ...members, missingRows: [], clusters: 1, ...database }],
    ...{ acknowledged: ["a", "b"], kept: ["a", "b"], northds: ALL, flows: 100, strangers: ["x"] },
    ...{ isTranslating: true, isFollowing: true, wasReset: false, paths: pathsOf(50), ...network },
  };
}

describe("the verdict", () => {
  test.each<[string, Partial<NetworkState>, Partial<DatabaseState>?]>([
    ["1 acknowledged writes are lost", { kept: ["a"] }],
    ["are lost, from c", { acknowledged: ["a", "b", "c"] }],
    ["no longer translates", { isTranslating: false }],
    ["no longer follows", { isFollowing: false }],
    ["ovn-northd runs on [m1]", { northds: ["m1"] }],
    ["have 99 flows", { flows: 99 }],
    ["has died", { paths: pathsOf(90, 90, 1, false) }],
    ["was dead for a second", { paths: pathsOf(90, 51, 10) }],
    ["another site", { strangers: ["y"] }],
    ["1 rows are lost", {}, { missingRows: ["row"] }],
    ["fewer members serve", {}, { serving: ["m1", "m2"] }],
    ["2 clusters", {}, { clusters: 2 }],
  ])("is worse: %s", (text, network, database) => {
    expect(verdictOf(stateOf(), stateOf(network, database), []).worse).toEqual([expect.stringContaining(text)]);
  });

  test("without a quorum, a stopped survivor and a lost file are worse", () => {
    const before = stateOf({}, { serving: [], answering: ["m1"], copies: ["m1"] });
    expect(verdictOf(before, before, [])).toEqual(NO_COMPLAINT);
    expect(verdictOf(before, before, ["nb"])).toEqual({ worse: [], short: [expect.stringContaining("no writes")] });
    expect(verdictOf(before, stateOf({}, { serving: [], answering: [], copies: [] }), []).worse).toHaveLength(2);
  });

  test("what the damage has destroyed is not held against the command", () => {
    const state = stateOf({ kept: ["a"] }, { missingRows: ["row"] });
    expect(verdictOf(state, state, "healthy")).toEqual(NO_COMPLAINT);
  });

  test.each<[string, Partial<NetworkState>, Partial<DatabaseState>?]>([
    ["does not translate", { isTranslating: false }],
    ["does not follow", { isFollowing: false }],
    ["is dead", { paths: pathsOf(50, 1, 50, false) }],
    ["was reset", { wasReset: true }],
    ["only [m1,m2]", {}, { serving: ["m1", "m2"] }],
    ["the configuration is", {}, { configured: ["m1", "m2", "old"] }],
  ])("is short of health: %s", (text, network, database) => {
    const state = stateOf(network, database);
    expect(verdictOf(state, state, "healthy")).toEqual({ worse: [], short: [expect.stringContaining(text)] });
    expect(verdictOf(state, state, ["nb"])).toEqual(NO_COMPLAINT);
  });
});

describe("a binding", () => {
  const bindingsOf = (uuid: string): Bindings => new Map(uuid === "" ? [] : [["Port_Binding port", uuid]]);

  test.each([
    ["is kept", "a", "a", "a", 0],
    ["is recreated", "a", "a", "b", 1],
    ["is deleted", "a", "a", "", 1],
    ["is deleted by the fault", "a", "", "b", 0],
    ["is recreated by the fault", "a", "b", "b", 0],
    ["is recreated by the fault, and again later", "a", "b", "c", 1],
    ["returns from a backup", "a", "b", "a", 0],
    ["may be newer than the backup", "", "a", "b", 0],
  ])("%s", (_title, healthy, afterFault, now, complaints) => {
    expect(erasureOf(bindingsOf(healthy), bindingsOf(now), bindingsOf(afterFault))).toHaveLength(complaints);
  });
});

describe("the packets", () => {
  test("are lost only if no answer comes, however late", () => {
    const answer = (number: number): string => `64 bytes from 192.168.1.13: icmp_seq=${number} ttl=64 time=1 ms\n`;
    const silence = (number: number): string => `no answer yet for icmp_seq=${number}\n`;
    const output = `${answer(1)}${silence(2)}${silence(3)}${answer(3)}From 192.168.1.99 icmp_seq=4 Time to live exceeded\n`;
    expect(lastSentIn(output)).toBe(4);
    expect(pathOf("a", output + answer(5), 4)).toEqual({ name: "a", isAlive: false, sent: 4, lost: [2, 4] });
    expect(pathOf("a", output + answer(6), 4).isAlive).toBe(true);
  });

  test("of the damage, and single ones, count only where a trial demands that none is lost", () => {
    for (const paths of [pathsOf(90, 31, 20), pathsOf(90, 60, 1)]) {
      expect(verdictOf(stateOf(), stateOf({ paths }), "healthy")).toEqual(NO_COMPLAINT);
      expect(packetLosses(pathsOf(30), paths)).toHaveLength(1);
    }
    expect(packetLosses(pathsOf(30), pathsOf(90, 1, 30))).toEqual([]);
  });
});

describe("the cases", () => {
  const names = namesOfRun("1");

  test("have every pair for three members, and the seed chooses the others", () => {
    expect(names.filter((name) => /^3:[^+]+\+[^+]+$/.test(name))).toHaveLength(
      (FAULT_NAMES.length * (FAULT_NAMES.length + 1)) / 2,
    );
    expect(names.map((name) => caseOf(name)?.name)).toEqual([...new Set(names)]);
    expect(namesOfRun("1")).toEqual(names);
    expect(namesOfRun("2")).not.toEqual(names);
  });

  test.each(["", "3:", "4:dead+dead", "3:dead+unheard", "3:dead+dead+dead+dead", "3:disk-fills@never"])(
    "do not include %j",
    (name) => {
      expect(caseOf(name)).toBeUndefined();
    },
  );

  test.each([
    ["3:dead+wiped", "healthy"],
    ["3:full-disk+hung", ["nb", "sb"]],
    ["3:full-disk+host-down", []],
    ["5:full-disk+host-down", ["nb", "sb"]],
    ["5:dead+foreign", []],
  ])("%s demands %j", (name, demand) => {
    expect(demandOf(caseOf(name) ?? expect.fail(name))).toEqual(demand);
  });

  test("are all on the page, with the count of those that are worse", () => {
    const results = names.map((name, index) => ({
      name,
      ms: 1_000 * index,
      worse: index === 0 ? ["lost"] : [],
      short: [],
      outcome: index === 0 ? ("WORSE" as const) : ("healthy" as const),
    }));
    const page = pageOf(results, "");
    expect(page).toContain("1 worse than doing nothing");
    expect(page).toContain(`- \`${names[0]}\`: lost`);
    for (const { outcome, ms } of results) expect(page).toContain(`| ${outcome} ${ms / 1_000} |`);
  });
});
