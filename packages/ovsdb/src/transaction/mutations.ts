import { ValueError } from "../error/index.ts";
import { synchronous } from "../safety.ts";
import type { Json } from "../wire/json.ts";
import type { OperationEncoder as Encoder } from "../operation/encoder.ts";
import type { Mutator } from "../schema/row-types.ts";

/**
 * The changes of one column that do not need its present value (RFC 7047 §5.1, `<mutation>`). Each returns the recorder of
 * the row, so that calls can be chained.
 */
export interface ColumnRecorder {
  add(value: number | bigint): RowRecorder;
  subtract(value: number | bigint): RowRecorder;
  multiply(value: number | bigint): RowRecorder;
  /** Integers are divided towards zero. */
  divide(value: number | bigint): RowRecorder;
  modulo(value: number | bigint): RowRecorder;
  /** A set's members, or a map (entries whose key is there stay as they are). */
  insert(...values: unknown[]): RowRecorder;
  /** A set's members; a map's keys. */
  delete(...values: unknown[]): RowRecorder;
  /** A map's entry, whether the key is there or not. */
  set(key: unknown, value: unknown): RowRecorder;
  /** A map's entry, only if the key is not there. */
  setIfAbsent(key: unknown, value: unknown): RowRecorder;
}

/** One {@link ColumnRecorder} per column of the table. */
export type RowRecorder = { readonly [column: string]: ColumnRecorder };

/** Records the chain of calls of a builder function as the `mutations` of one `mutate`, in their order. */
export function recordMutations(table: string, encoder: Encoder, write: (row: RowRecorder) => unknown): Json[] {
  const mutations: Json[] = [];
  const recorders = new Map<string, ColumnRecorder>();
  const row: RowRecorder = new Proxy({} as Record<string, ColumnRecorder>, {
    get(_target, column) {
      // A builder function that is `async` by mistake, or returns the recorder, has `then` looked up on it.
      if (typeof column !== "string" || column === "then") return undefined;
      let recorder = recorders.get(column);
      if (recorder === undefined) {
        recorder = columnRecorder(table, column, encoder, mutations, () => row);
        recorders.set(column, recorder);
      }
      return recorder;
    },
    set: (_target, column) => refuseAssignment(table, column),
    deleteProperty: (_target, column) => refuseAssignment(table, column),
  });
  synchronous(write(row), "mutate");
  const changed = new Set(mutations.map((mutation) => (mutation as readonly Json[])[0]));
  // A set or map is truthy in a real row too, and its recorder refuses other tests. It may be destructured and left alone.
  const isCollection = (column: string): boolean => ["set", "map"].includes(encoder.columnKind(table, column));
  for (const column of recorders.keys()) if (!changed.has(column) && !isCollection(column)) refuseRead(table, column);
  return mutations;
}

/** The function runs once, in the client, so a test such as `if (row.enabled)` would hold for every row. */
function refuseRead(table: string, column: string): never {
  const remedy = "put the test into the condition of tx.where, or read the rows with db.edit";
  throw new ValueError(
    table,
    column,
    `mutate cannot read a column, and changes it only with methods such as insert, delete and set; ${remedy}`,
  );
}

function refuseAssignment(table: string, column: string | symbol): never {
  const remedy = "call one of the column's methods, such as insert or set, or use update";
  throw new ValueError(table, String(column), `an assignment in mutate changes nothing; ${remedy}`);
}

function columnRecorder(
  table: string,
  column: string,
  encoder: Encoder,
  mutations: Json[],
  row: () => RowRecorder,
): ColumnRecorder {
  const kind = encoder.columnKind(table, column);
  const isMap = kind === "map";
  const push = (mutator: Mutator, value: unknown): RowRecorder => {
    mutations.push(encoder.mutation(table, column, mutator, value));
    return row();
  };
  const members = (values: unknown[]): unknown => {
    const [only] = values;
    const isCollection = values.length === 1 && typeof only === "object" && only !== null && !("namedUuid" in only);
    return isCollection ? only : values;
  };
  const entry = (key: unknown, value: unknown): Map<unknown, unknown> => new Map([[key, value]]);
  const refuse = (reason: string): never => {
    throw new ValueError(table, column, reason);
  };
  const recorder: ColumnRecorder = {
    // OVSDB would add the number to every element, unlike `Set.prototype.add`.
    add: (value) => (kind === "set" ? refuse("a set has no add; write insert(element)") : push("+=", value)),
    subtract: (value) => push("-=", value),
    multiply: (value) => push("*=", value),
    divide: (value) => push("/=", value),
    modulo: (value) => push("%=", value),
    insert(...values) {
      if (isMap && values.length > 1) refuse("insert takes one map; write set(key, value) for each entry");
      return push("insert", isMap ? values[0] : members(values));
    },
    delete: (...values) => push("delete", members(values)),
    set(key, value) {
      push("delete", isMap ? [key] : key);
      return push("insert", entry(key, value));
    },
    setIfAbsent: (key, value) => push("insert", entry(key, value)),
  };
  const assignment = (): never => refuseAssignment(table, column);
  const get = (target: ColumnRecorder, name: string | symbol): unknown =>
    name in target || typeof name === "symbol" ? Reflect.get(target, name) : refuseRead(table, column);
  return new Proxy(recorder, { get, set: assignment, deleteProperty: assignment });
}
