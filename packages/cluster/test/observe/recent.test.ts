/** Mass deletions and changed settings in a log. bench/changes.ts counts the false findings on many more sites. */
import { ChurnSite, CONTROLLERS, deleteInMass, MASS_DELETIONS, ORDINARY_EVENTS, type Row } from "@ovnha/testkit/churn";
import { describe, expect, test } from "vitest";
import { DeletionSearch } from "../../src/observe/recent/mass-deletions.ts";
import { joinLogs, scanLine } from "../../src/observe/recent/scan.ts";
import { commentText, programOf } from "../../src/observe/recent/transactions.ts";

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

test("a deletion that is in a log and in the continuous backup counts once", () => {
  const site = new ChurnSite("neutron", 10, 1);
  site.commit([], groupsOf(site));
  expect(findIn(site, joinLogs([logOf(site), logOf(site, "file")]))).toEqual(findIn(site));
  expect(findIn(site, joinLogs([[], logOf(site, "file")]))).toMatchObject([{ selection: { from: ["file"] } }]);
});

const options = (...keys: string[]) => ({ u: { options: ["map", keys.map((key) => [key, "value"])] } });

test.each([
  [{ NB_Global: { u: { nb_cfg: 7, external_ids: ["map", [["a", "b"]]] } } }, undefined],
  [{ NB_Global: options("e2e_timestamp") }, undefined],
  [{ SB_Global: options("mac_prefix", "northd_internal_version") }, undefined],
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
