/** Growth and rewrite loops are reported, and the routine work of a busy site is not. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess, type History, type NoticeFacts, track } from "../src/core.ts";
import { noticesOf } from "../src/notices/notices.ts";
import { findRewrittenRows } from "../src/observe/surroundings/rewrites.ts";

type Size = readonly [cells: number, networkRows?: number];

function isLost(sizes: readonly Size[]): boolean {
  let history: History | undefined;
  let codes: string[] = [];
  for (const [cells, count] of sizes) {
    const cluster = new SampleCluster();
    for (const member of [1, 2, 3])
      cluster.at(member).memory = { ok: true, via: "test", atMs: AT_MS, tookMs: 1, value: { cells } };
    const observation = cluster.observation();
    const databases = observation.databases.map(({ database, members }) => ({
      database,
      members: members.map((member) =>
        count === undefined ? member : { ...member, networkRows: { count, atCells: cells } },
      ),
    }));
    const tracked = track(history, { ...observation, databases });
    history = tracked.history;
    codes = tracked.verdict.databases.flatMap(({ findings }) => findings.map(({ code }) => code));
  }
  return codes.includes("content-lost");
}

const SWOLLEN: Size = [700_000, 2_000];
const NO_CACHE: Size = [20_000, 2_000];
const EMPTY: Size = [300, 0];

test.each<[string, Size[], boolean]>([
  ["the cache is emptied", [SWOLLEN, NO_CACHE], false],
  ["a count fails after the cache was emptied", [SWOLLEN, NO_CACHE, [20_000]], false],
  ["saved state without a count gets one before the cache is emptied", [[700_000], SWOLLEN, NO_CACHE], false],
  ["everything is deleted", [SWOLLEN, EMPTY, EMPTY], true],
  ["the network is deleted after the cache", [SWOLLEN, NO_CACHE, EMPTY], true],
  ["the network is deleted and the cache stays", [SWOLLEN, [680_000, 3]], true],
  ["the network is deleted in steps while the cache grows", [SWOLLEN, [800_000, 600], [900_000, 150]], true],
  ["the saved state has no count", [[700_000], EMPTY], true],
  ["the rows cannot be counted", [SWOLLEN, [300]], true],
])("content-lost when %s", (_name, sizes, expected) => {
  expect(isLost(sizes)).toBe(expected);
});

function noticeCodes(facts: Partial<NoticeFacts>): string[] {
  const observation = new SampleCluster().observation();
  return noticesOf({ observation, verdict: assess(observation), duration: String, ...facts }).map(({ code }) => code);
}

test.each<Record<string, number>>([
  { Logical_Flow: 2_000_000, MAC_Binding: 60_000, Port_Binding: 30_000 },
  { Logical_Switch_Port: 30_000, Logical_Switch: 10 },
  { MAC_Binding: 900, Logical_Flow: 50 },
])("no table dominates in %o", (counts) => {
  expect(noticeCodes({ tableSizes: { database: counts } })).toEqual([]);
});

test("two caches that dominate together are reported", () => {
  const counts = { MAC_Binding: 40_000, FDB: 40_000, Logical_Flow: 30_000 };
  expect(noticeCodes({ tableSizes: { database: counts } })).toEqual(["table-dominates"]);
});

function fileTail(table: string, row: (index: number) => object, isClustered = true): string {
  const records = Array.from({ length: 200 }, (_none, index) => {
    const _date = AT_MS - (200 - index) * 100;
    const transaction = { [table]: { abc: row(index) }, _date, _comment: "agent: password=1", _is_diff: true };
    return JSON.stringify(isClustered ? { term: 1, index, data: [null, transaction] } : transaction);
  });
  return [...records, '{"term":1,"da'].join("\nOVSDB CLUSTER 1 0\n");
}

const externalIds = (value: number): object => ({ external_ids: ["map", [["key", String(value)]]] });

test.each<[string, string, (index: number) => object, boolean[]]>([
  ["two values", "Port_Binding", (index) => ({ up: index % 2 === 0, ...externalIds(index) }), [true]],
  ["two values", "SB_Global", (index) => externalIds(index % 2), [true]],
  ["new values", "Logical_Router", externalIds, [false]],
  ["a reused address", "Address_Set", () => ({ addresses: "10.0.0.1" }), [false]],
  ["write keys", "Address_Set", (index) => ({ external_ids: ["map", [["ovnha:writer:a", `${index}`]]] }), []],
  ["nb_cfg", "NB_Global", (index) => ({ nb_cfg: index }), []],
  ["heartbeats", "Chassis_Private", externalIds, []],
  ["refreshes", "MAC_Binding", (index) => ({ timestamp: index }), []],
  ["new ports", "Logical_Switch", (index) => ({ ports: ["uuid", String(index)] }), []],
  ["new addresses", "Address_Set", (index) => ({ addresses: `10.0.0.${index}` }), []],
])("rewritten rows for %s in %s", (_name, table, row, loops) => {
  for (const isClustered of [true, false]) {
    const found = findRewrittenRows("database", fileTail(table, row, isClustered), AT_MS);
    expect(found).toMatchObject(loops.map((isLoop) => ({ table, uuid: "abc", isLoop, writers: ["agent"] })));
  }
});

test("two hosts with one system-id are named", () => {
  const tail = fileTail("Chassis", (index) => ({ hostname: `worker${index % 2}` }));
  const rewritten = findRewrittenRows("database", tail, AT_MS).map((row) => ({ ...row, name: "image-7" }));
  const observation = new SampleCluster(3).observation();
  const [notice] = noticesOf({ observation, verdict: assess(observation), duration: String, rewritten });
  expect(notice?.text).toMatch(/"image-7".*"worker0" and "worker1"/);
  expect(notice?.remedy).toContain("system-id");
});

test("a rewritten secret is not quoted", () => {
  const tail = fileTail("NB_Global", (index) => ({ options: ["map", [["psk", `word${index % 2}`]]] }));
  expect(findRewrittenRows("database", tail, AT_MS)[0]?.values).toEqual(["{psk=(hidden)}"]);
});

test("a loop that has ended is not reported", () => {
  const tail = fileTail("Logical_Router", (index) => externalIds(index % 2));
  expect(findRewrittenRows("database", tail, AT_MS + 15_000)).toEqual([]);
});

test("a cluster that has outgrown expected.members names that setting", () => {
  const [verdict] = assess(new SampleCluster(5).observation(), { expected: { members: 3 } }).databases;
  const finding = verdict?.findings.find(({ code }) => code === "unexpected-members");
  expect(finding?.remedy.text).toMatch(/expected\.members.* 5/);
});
