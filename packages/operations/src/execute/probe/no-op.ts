/**
 * A write that goes through Raft and changes nothing. The server does not log a transaction without an effect, nor one with
 * only a comment. But it removes a weak reference to a row that does not exist during the commit (RFC 7047 §3.2, "refType").
 * By then the entry exists: it is replicated and committed, and changes nothing. Clients get no notification.
 *
 * The write needs an existing row. These need none, but never reach the log (tested with 3.1.0): a row that is inserted and
 * deleted in one transaction, an unreferenced row in a table that is not a root, a change that is reverted, and a durable
 * commit without operations.
 */

export type NoOpColumn = {
  readonly table: string;
  readonly column: string;
  /** The column holds at most one reference, so the row must have none. */
  readonly isOptional: boolean;
  /** A condition that few rows meet. */
  readonly few?: Condition;
};

type Json = unknown;
type Condition = readonly [column: string, operator: "==", value: Json];

function member(json: Json, name: string): Json {
  return typeof json === "object" && json !== null && !Array.isArray(json)
    ? (json as Record<string, Json>)[name]
    : undefined;
}

function membersOf(json: Json, name: string): [string, Json][] {
  return Object.entries((member(json, name) ?? {}) as Record<string, Json>);
}

/** Tables that have few rows where OVN has them, the smallest first. */
const SMALL_FIRST: readonly string[] = [
  "HA_Chassis_Group",
  "Load_Balancer_Group",
  "Chassis_Private",
  "Logical_Router",
  "Logical_Switch",
  "Port_Group",
];

/**
 * Returns the columns of a schema that can take the write: unlimited sets of weak references, and optional weak references.
 * `select` cannot stop after one row. Columns whose rows are cheap to find therefore come first: those of small tables, then
 * those with a condition for few rows, then the others.
 */
export function noOpColumns(schema: Json): NoOpColumn[] {
  const found: NoOpColumn[] = [];
  for (const [table, tableSchema] of membersOf(schema, "tables")) {
    const few = conditionForFew(tableSchema);
    for (const [column, columnSchema] of membersOf(tableSchema, "columns")) {
      const type = member(columnSchema, "type");
      const key = member(type, "key");
      const isWeak =
        member(key, "type") === "uuid" && member(key, "refType") === "weak" && member(key, "refTable") !== undefined;
      const isSet = member(type, "value") === undefined && member(type, "max") === "unlimited";
      const isOptional = member(type, "value") === undefined && member(type, "min") === 0 && !isSet;
      const isMutable = member(columnSchema, "mutable") !== false && member(columnSchema, "ephemeral") !== true;
      if (isWeak && (isSet || isOptional) && isMutable)
        found.push({ table, column, isOptional, ...(few === undefined ? {} : { few }) });
    }
  }
  return found.sort((one, other) => rank(one) - rank(other) || Number(one.isOptional) - Number(other.isOptional));
}

function rank({ table, few }: NoOpColumn): number {
  const place = SMALL_FIRST.indexOf(table);
  if (place >= 0) return place;
  return few === undefined ? SMALL_FIRST.length + 1 : SMALL_FIRST.length;
}

/**
 * Returns a condition on the lowest value of an integer in a unique index. In OVN these integers are tunnel keys, assigned from
 * the lowest value within each datapath. The condition thus finds at most one row for each datapath.
 */
function conditionForFew(tableSchema: Json): Condition | undefined {
  const indexes = member(tableSchema, "indexes");
  if (!Array.isArray(indexes)) return undefined;
  const columns = member(tableSchema, "columns");
  for (const column of indexes.flat()) {
    const key = member(member(member(columns, column), "type"), "key");
    const least = member(key, "minInteger");
    if (member(key, "type") === "integer" && typeof least === "number") return [column, "==", least];
  }
  return undefined;
}

/** The row that takes the write. */
export type NoOpTarget = {
  readonly table: string;
  readonly column: string;
  readonly isOptional: boolean;
  readonly row: string;
};

/** The condition for rows that can take the write. */
export function noOpRows({ column, isOptional }: Omit<NoOpColumn, "table">): readonly Json[] {
  return isOptional ? [[column, "==", ["set", []]]] : [];
}

/** The operations of the write; `nowhere` is the id of a row that does not exist. */
export function noOpOperations({ row, ...target }: NoOpTarget, nowhere: string): readonly Record<string, Json>[] {
  const { table, column } = target;
  return [
    {
      op: "mutate",
      table,
      where: [["_uuid", "==", ["uuid", row]], ...noOpRows(target)],
      mutations: [[column, "insert", ["uuid", nowhere]]],
    },
    { op: "comment", comment: "ovnha probe: changes nothing" },
  ];
}
