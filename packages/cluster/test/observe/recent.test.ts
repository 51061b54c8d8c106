/** Mass deletions and changed settings in a log. bench/changes.ts counts the false findings on many more sites. */
import { ChurnSite, CONTROLLERS, deleteInMass, MASS_DELETIONS, ORDINARY_EVENTS, type Row } from "@ovnha/testkit/churn";
import { describe, expect, test } from "vitest";
import { DeletionSearch } from "../../src/observe/recent/mass-deletions.ts";
import { joinLogs, scanLine } from "../../src/observe/recent/scan.ts";
import { commentText, isByClient, programOf } from "../../src/observe/recent/transactions.ts";

const logOf = ({ lines }: ChurnSite, path?: string) => lines.flatMap((line) => scanLine(line, true, path) ?? []);
const findIn = (site: ChurnSite, log = logOf(site)) =>
  new DeletionSearch(log).find(site.sizes).map(({ deletion }) => deletion);
const groupsOf = (site: ChurnSite): Row[] => MASS_DELETIONS["port groups"]!(site.tenants).flat();

describe.each(CONTROLLERS)("with %s", (controller) => {
  const busySite = (): ChurnSite => {
    const site = new ChurnSite(controller, 20, 1);
    site.compact();
    site.churn(600_000);
    return site;
  };

  test.each(Object.entries(ORDINARY_EVENTS))("%s is no finding", (_name, event) => {
    const site = busySite();
    event(site);
    expect(findIn(site)).toEqual([]);
  });

  test.each(Object.entries(MASS_DELETIONS))("a deletion of %s is one finding, also row by row", (_name, take) => {
    for (const pauseMs of [undefined, 2_000]) {
      const site = busySite();
      const tables = new Set(deleteInMass(site, take, pauseMs).map(({ table }) => table));
      site.churn(60_000);
      const found = findIn(site).map((one) => one.tables.map(({ table }) => table));
      expect(found).toEqual([expect.arrayContaining([...tables])]);
    }
  });
});

test.each(["undeleted", "recreated", "recreated after a compaction"])("rows that were %s are no finding", (how) => {
  const site = new ChurnSite("neutron", 10, 1);
  const rows = groupsOf(site);
  if (how.endsWith("compaction")) site.compact();
  site.commit([], rows, "gc");
  site.pause(3_600_000);
  expect(findIn(site)).toHaveLength(1);
  site.commit(how === "undeleted" ? rows : rows.map((row) => ({ ...row, uuid: `new-${row.uuid}` })), [], "sync");
  expect(findIn(site)).toEqual([]);
});

test("the selection leaves out another client, and the ports that come and go", () => {
  const site = new ChurnSite("neutron", 10, 1);
  const [first, ...others] = groupsOf(site);
  site.commit([], [first!], "gc: first");
  site.commit([], site.tenants[0]!.services[0]!, "octavia");
  site.commit([], site.tenants[0]!.workloads[0]!.slice(0, 1), "gc");
  site.commit([], others, "gc: others");
  const selection = { client: "gc", tables: ["ACL", "Port_Group"] };
  expect(findIn(site)).toMatchObject([{ comment: "gc: first", transactions: 2, selection }]);
});

test("the selection of a client without comments leaves out the clients that have one", () => {
  const site = new ChurnSite("neutron", 10, 1);
  const [first, revoked, ...others] = groupsOf(site);
  site.commit([], [first!]);
  site.commit([], [revoked!], "ovn-nbctl: acl-del");
  site.commit([], others);
  expect(findIn(site)).toMatchObject([{ transactions: 2, selection: { client: "none" } }]);
});

test("a client is selected by the start of its comment", () => {
  const comments = ["gc: sweep", "gcp-agent", "ovn-nbctl: acl-del gc", "[gc]", undefined];
  const selected = (client: string) => comments.filter((comment) => isByClient(comment, client));
  expect(["gc", "[gc]", "none"].map(selected)).toEqual([["gc: sweep"], ["[gc]"], ["[gc]", undefined]]);
});

test.each([
  [4, 4, ["Port_Group"]],
  [5, 4, []],
  [2, 2, []],
])("in a table of %i rows, the deletion of %i is reported for %j", (size, deleted, tables) => {
  const site = new ChurnSite("neutron", 0, 1);
  const rows = Array.from({ length: size }, (_, at) => ({ table: "Port_Group", uuid: `${at}`, key: `g${at}` }));
  site.commit(rows, []);
  for (const row of rows.slice(0, deleted)) site.commit([], [row]);
  expect(findIn(site).flatMap((one) => one.tables.map(({ table }) => table))).toEqual(tables);
});

test.each([
  ["gc", undefined, 1],
  [undefined, undefined, 1],
  ["ovn-controller: unregistering chassis", undefined, 0],
  [undefined, "continuous.db", 0],
])("chassis that were deleted with the comment %j in the backup %j make %i findings", (comment, path, findings) => {
  const site = new ChurnSite("neutron", 0, 1);
  const rowsOf = (table: string) => [..."abcd"].map((key) => ({ table, uuid: `${table} ${key}`, key }));
  const rows = [...rowsOf("Chassis"), ...rowsOf("Port_Group")];
  site.commit(rows, []);
  site.commit([], rows, comment);
  const southbound = site.lines.flatMap((line) => scanLine(line, false, path) ?? []);
  expect(findIn(site, southbound)).toMatchObject(Array(findings).fill({ tables: [{ table: "Chassis", deleted: 4 }] }));
});

test("a deletion that is in a log and in the continuous backup counts once", () => {
  const site = new ChurnSite("neutron", 10, 1);
  site.commit([], groupsOf(site));
  expect(findIn(site, joinLogs([logOf(site), logOf(site, "file")]))).toEqual(findIn(site));
  expect(findIn(site, joinLogs([[], logOf(site, "file")]))).toMatchObject([{ selection: { from: ["file"] } }]);
});

/** Returns the log of a site whose lines before `boundary` are only in the continuous backup, which has no comments. */
function compactedLog(site: ChurnSite, boundary: number) {
  const backup = logOf(site, "file").map((one) => ({ ...one, comment: undefined }));
  return joinLogs([site.lines.slice(boundary).flatMap((line) => scanLine(line, true, undefined) ?? []), backup]);
}

test.each([2, 8, 14])("a deletion of 16 rows is one finding if a compaction follows row %i", (first) => {
  const site = new ChurnSite("neutron", 0, 1);
  const rows = Array.from({ length: 16 }, (_, at) => ({ table: "Port_Group", uuid: `${at}`, key: `g${at}` }));
  site.commit(rows, []);
  const boundary = site.lines.length + first;
  for (const row of rows) site.commit([], [row], "gc: sweep");
  expect(findIn(site, compactedLog(site, boundary))).toMatchObject([
    { tables: [{ deleted: 16 }], comment: "gc: sweep", selection: { client: "gc,unknown", from: undefined } },
  ]);
});

test("a single revocation just after a compaction is no part of an earlier deletion", () => {
  const site = new ChurnSite("neutron", 10, 1);
  const [revoked, ...others] = groupsOf(site);
  site.commit([], others, "gc");
  site.commit([], [revoked!], "ovn-nbctl: acl-del");
  const found = findIn(site, compactedLog(site, site.lines.length - 1));
  expect(found).toMatchObject([{ transactions: 1, selection: { client: undefined, from: ["file"] } }]);
});

test("a new leader whose clock is an hour behind does not widen the period", () => {
  const site = new ChurnSite("neutron", 20, 1);
  site.compact();
  for (const row of groupsOf(site)) site.commit([], [row], "gc");
  const log = logOf(site).map((one, at, all) => (at < all.length / 2 ? one : { ...one, atMs: one.atMs - 3_600_000 }));
  const periods = findIn(site, log).map(({ selection }) => selection.untilMs - selection.sinceMs);
  expect(periods.map((ms) => ms < 60_000)).toEqual([true, true]);
});

const options = (...keys: string[]) => ({ u: { options: ["map", keys.map((key) => [key, "value"])] } });

test.each([
  [{ NB_Global: { u: { nb_cfg: 7, external_ids: ["map", [["a", "b"]]] } } }, undefined],
  [{ NB_Global: options("e2e_timestamp") }, undefined],
  [{ SB_Global: options("mac_prefix", "northd_internal_version") }, undefined],
  [{ SB_Global: options("mac_prefix", "svc_monitor_mac") }, undefined],
  [{ SB_Global: options("lb_hairpin_use_ct_mark"), _comment: "ovn-northd" }, undefined],
  [{ NB_Global: options("max_tunid"), _comment: "ovn-northd" }, undefined],
  [{ SB_Global: options("bfd-mult"), _comment: "ovn-sbctl: set" }, ["SB_Global options:bfd-mult"]],
  [{ SB_Global: options("northd_internal_version") }, ["SB_Global options:northd_internal_version"]],
  [{ Connection: { u: { is_connected: true } } }, undefined],
  [
    { Connection: { a: null, b: { role: "r", target: "pssl:1" } } },
    ["Connection deleted", "Connection target=pssl:1 role=r"],
  ],
  [{ SSL: { u: { ca_cert: "/ca.pem" } } }, ["SSL ca_cert=/ca.pem"]],
])("the settings in %j", (tables, expected) => {
  expect(scanLine(JSON.stringify({ ...tables, _date: 1 }), false, undefined)?.settings).toEqual(expected);
});

test("a comment is shortened, and its program is safe as an argument", () => {
  expect(commentText("ovn-nbctl: ovn-nbctl --db=tcp:a:1 pg-del\ng")).toBe("ovn-nbctl: ovn-nbctl pg-del g");
  expect(commentText("set port p options:psk=a b")).toBe("set port p options:psk=…");
  expect(commentText("x".repeat(10_000))).toHaveLength(101);
  expect(["--yes", "gc;rm", "$(id)"].map(programOf)).toEqual([undefined, "gc", undefined]);
});
