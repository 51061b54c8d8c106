/** Notices about what makes a database or its log grow. */
import { isLearnedTable, type RowCounts, sumRows } from "../observe/tables.ts";
import type { NoticeDefinition } from "./types.ts";
import { formatValue, REPORTED_ROWS_MAX } from "../observe/surroundings/rewrites.ts";

/** A smaller table is never reported. */
const ROWS_MIN = 10_000;
/** From this size on, a dominant learned table is a warning. */
const LEARNED_WARNING_ROWS = 50_000;
/** The share of all rows that makes the learned tables together, or one other table, dominant. */
const DOMINANT_SHARE = { learned: 0.5, other: 0.9 };
/** These tables have most of the rows on a healthy site. */
const NORMALLY_LARGE: readonly string[] = ["Logical_Flow", "Logical_Switch_Port"];

const AGEING_REMEDIES: ReadonlyMap<string, string> = new Map([
  [
    "MAC_Binding",
    "Enable MAC binding ageing on each router, or lower its threshold: `ovn-nbctl set Logical_Router ROUTER options:mac_binding_age_threshold=300`.",
  ],
  [
    "FDB",
    "Enable FDB ageing on each switch, or lower its threshold: `ovn-nbctl set Logical_Switch SWITCH other_config:fdb_age_threshold=300`. Older OVN versions, such as 23.03, ignore this option.",
  ],
]);
const FIND_WRITER =
  "If you do not expect that many rows, find the client that creates them and check that it also deletes them.";

/** The notices do not suggest `ovn-sbctl list`, because it downloads the whole table, which can cause an election. */
const CHECK_AGAIN = "Check again in a few minutes to see whether the problem persists.";

const formatCount = (count: number): string => count.toLocaleString("en");

type DominantTable = { readonly table: string; readonly rows: number; readonly text: string };

function dominantTables(database: string, counts: RowCounts): DominantTable[] {
  const tables = Object.entries(counts);
  const total = sumRows(counts);
  const learned = sumRows(Object.fromEntries(tables.filter(([table]) => isLearnedTable(table))));
  return tables.flatMap(([table, rows]) => {
    const isDominant = isLearnedTable(table)
      ? learned >= total * DOMINANT_SHARE.learned
      : rows >= total * DOMINANT_SHARE.other;
    if (!isDominant || rows < ROWS_MIN || NORMALLY_LARGE.includes(table)) return [];
    return [
      { table, rows, text: `${table} has ${formatCount(rows)} of the ${formatCount(total)} rows in ${database}.` },
    ];
  });
}

const tableDominates: NoticeDefinition = {
  code: "table-dominates",
  severity: "warning",
  title: "one table has most of the rows in a database",
  explanation:
    "A growing table slows down compactions, joins and client reconnections. MAC_Binding and FDB cache addresses learned from traffic, and keep them forever unless ageing is enabled. The severity drops to info for a cache with fewer than 50,000 rows, and for any other table.",
  remedy:
    "For MAC_Binding or FDB, enable ageing (mac_binding_age_threshold on routers, fdb_age_threshold on switches). For any other table, find the client that creates the rows.",
  command: ["ovnha", "doctor"],
  check({ tableSizes = {} }) {
    const found = Object.entries(tableSizes).flatMap(([database, counts]) => dominantTables(database, counts));
    if (found.length === 0) return undefined;
    const isWarning = found.some(({ table, rows }) => isLearnedTable(table) && rows >= LEARNED_WARNING_ROWS);
    return {
      severity: isWarning ? "warning" : "info",
      text: found.map(({ text }) => text).join(" "),
      remedy: [...new Set(found.map(({ table }) => AGEING_REMEDIES.get(table) ?? FIND_WRITER)), CHECK_AGAIN].join(" "),
    };
  },
};

/** Each ovn-controller writes the identity of its own host into these columns. */
const HOST_COLUMNS: readonly string[] = ["Chassis.hostname", "Encap.ip"];
const SHARED_SYSTEM_ID =
  "Several hosts use this chassis name as their system-id, usually because they were cloned from one image. Give each host its own ID in /etc/openvswitch/system-id.conf and with `ovs-vsctl set Open_vSwitch . external_ids:system-id=NAME`.";

const rowRewritten: NoticeDefinition = {
  code: "row-rewritten",
  severity: "warning",
  title: "a row is rewritten continuously",
  explanation:
    "Every change grows the Raft log and wakes the clients that monitor the row. If the same values recur, two clients usually disagree about the row. A row that keeps getting new values is reported as info.",
  remedy: `Find the clients that write this column, and check them for conflicting settings or a retry loop. ${CHECK_AGAIN}`,
  command: ["ovnha", "doctor"],
  check({ rewritten = [], contested = [], duration }) {
    // `port-contested` already explains a port's binding and its state.
    const rows = rewritten
      .filter(({ table }) => contested.length === 0 || (table !== "Port_Binding" && table !== "Logical_Switch_Port"))
      .sort((a, b) => Number(b.isLoop) - Number(a.isLoop))
      .slice(0, REPORTED_ROWS_MAX);
    const [first] = rows;
    if (first === undefined) return undefined;
    const sentences = rows.map(({ database, table, uuid, name, column, values, changes, spanMs, writers }) => {
      const row = name === undefined ? `row ${uuid}` : `${formatValue("name", name)} (${uuid})`;
      const how = values.length === 1 ? "toggling" : "alternating between";
      const loop = values.length === 0 ? "" : `, ${how} ${values.join(" and ")}`;
      const by = writers.length === 0 ? "" : ` Written by ${writers.join(", ")}.`;
      return `In ${database}, column ${column} of ${table} ${row} changed ${changes} times in ${duration(spanMs)}${loop}.${by}`;
    });
    const isSharedId = rows.some(({ table, column, isLoop }) => isLoop && HOST_COLUMNS.includes(`${table}.${column}`));
    return {
      severity: first.isLoop ? "warning" : "info",
      text: sentences.join(" "),
      ...(isSharedId && { remedy: SHARED_SYSTEM_ID }),
    };
  },
};

export const GROWTH_NOTICES: readonly NoticeDefinition[] = [tableDominates, rowRewritten];
