/**
 * The test write: one key of ours gets a new value. It must really change a row. ovsdb-server parks each transaction that
 * arrives while a log entry is not applied yet, and runs the parked ones only after an entry that has changed a row
 * (`ovsdb_txn_complete` in its transaction.c). Behind any other entry, they wait until the next write of another client.
 */

/** It has no colon, because the reconciler reads each key that begins with `ovnha:` as one of its marks. */
const KEY = "ovnha-probe";
/** By convention, programs ignore the keys in these maps that they do not know. */
const COLUMNS: readonly string[] = ["external_ids", "other_config"];

type Json = unknown;

/** The row that takes the test write. */
export type ProbeTarget = {
  readonly table: string;
  readonly column: string;
  readonly row: string;
};

function member(json: Json, name: string): Json {
  return typeof json === "object" && json !== null && !Array.isArray(json)
    ? (json as Record<string, Json>)[name]
    : undefined;
}

/**
 * Returns the columns of a schema that can take the write, the cheapest first. No client of OVN acts on `Connection`, whereas
 * each agent of Neutron answers a change of `SB_Global`. Tables of clients are used only if the database has no global row.
 */
export function probeColumns(schema: Json): Pick<ProbeTarget, "table" | "column">[] {
  const found = Object.entries(member(schema, "tables") ?? {}).flatMap(([table, tableSchema]) => {
    const column = COLUMNS.find((name) => takesAnyKey(member(member(tableSchema, "columns"), name)));
    const isGlobal = member(tableSchema, "maxRows") === 1 && member(tableSchema, "isRoot") === true;
    return column === undefined ? [] : [{ table, column, rank: table === "Connection" ? 0 : isGlobal ? 1 : 2 }];
  });
  return found.sort((one, other) => one.rank - other.rank).map(({ table, column }) => ({ table, column }));
}

function takesAnyKey(column: Json): boolean {
  const type = member(column, "type");
  const isMap = member(type, "key") === "string" && member(type, "value") === "string";
  const isStored = member(column, "mutable") !== false && member(column, "ephemeral") !== true;
  return isMap && isStored && member(type, "min") === 0 && member(type, "max") === "unlimited";
}

/** The operations of the write. If they are sent twice, the second run has no effect, and the server does not log it. */
export function probeOperations({ table, column, row }: ProbeTarget, unique: string): readonly Record<string, Json>[] {
  const mutations = [
    [column, "delete", ["set", [KEY]]],
    [column, "insert", ["map", [[KEY, unique]]]],
  ];
  return [
    { op: "mutate", table, where: [["_uuid", "==", ["uuid", row]]], mutations },
    { op: "comment", comment: "ovnha: test write" },
  ];
}
