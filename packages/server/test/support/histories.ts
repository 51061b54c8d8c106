/** Random transactions for any schema, and a schema with every kind of column, reference and index. */
import * as fc from "fast-check";
import {
  type BaseType,
  type ColumnType,
  type Json,
  type JsonObject,
  parseSchema,
  type TableSchema,
} from "@ovnha/client/core";

export const SCHEMA = {
  name: "Lab",
  version: "1.0.0",
  tables: {
    Root: {
      isRoot: true,
      maxRows: 6,
      indexes: [["name"], ["a", "b"]],
      columns: {
        name: { type: "string" },
        a: { type: { key: { type: "integer", minInteger: -5, maxInteger: 5 } } },
        b: { type: { key: "integer", min: 0, max: 1 } },
        numbers: { type: { key: "integer", min: 0, max: 3 } },
        real: { type: { key: { type: "real", maxReal: 100 } } },
        flag: { type: "boolean", ephemeral: true },
        mode: { type: { key: { type: "string", enum: ["set", ["x", "y", "long word"]] }, min: 0, max: 1 } },
        short: { type: { key: { type: "string", minLength: 0, maxLength: 3 }, min: 0, max: "unlimited" } },
        map: { type: { key: "string", value: "integer", min: 0, max: "unlimited" } },
        fixed: { type: "string", mutable: false },
        leaves: { type: { key: { type: "uuid", refTable: "Leaf" }, min: 0, max: "unlimited" } },
        named: { type: { key: "string", value: { type: "uuid", refTable: "Leaf" }, min: 0, max: "unlimited" } },
        friends: { type: { key: { type: "uuid", refTable: "Root", refType: "weak" }, min: 0, max: "unlimited" } },
        any: { type: { key: "uuid", min: 0, max: 2 } },
      },
    },
    Leaf: {
      columns: {
        n: { type: "integer" },
        next: { type: { key: { type: "uuid", refTable: "Leaf" }, min: 0, max: 1 } },
        up: { type: { key: { type: "uuid", refTable: "Root", refType: "weak" }, min: 0, max: 1 } },
      },
    },
    Needy: {
      isRoot: true,
      columns: { of: { type: { key: { type: "uuid", refTable: "Root", refType: "weak" }, min: 1, max: 2 } } },
    },
  },
} as const satisfies Json;

const UUIDS = Array.from({ length: 9 }, (_, at) => `${at}0000000-0000-4000-8000-00000000000${at}`);
const NAMES = ["p", "q", "r"];

/** Mostly what the server accepts, and now and then what it must refuse. */
const rarely = (usual: fc.Arbitrary<Json>, ...odd: readonly Json[]): fc.Arbitrary<Json> =>
  fc.oneof({ weight: 60, arbitrary: usual }, { weight: 1, arbitrary: fc.constantFrom(...odd) });

const small = fc.integer({ min: -5, max: 5 });
const integer = rarely(small, 7, 2n ** 53n, -(2n ** 60n), 9223372036854775807n, 1.5, "x");
const word = rarely(fc.constantFrom("", "a", "b", "é☂", 'q"\\'), "four", "long word", 5);
const mode = rarely(fc.constantFrom("x", "y", "long word"), "z");
const real = rarely(fc.oneof(fc.integer({ min: -3, max: 100 }), fc.constantFrom(0.1, 1 / 3, 99.999, 1e-7)), 100.5, "r");
const uuid: fc.Arbitrary<Json> = rarely(
  fc.oneof(
    fc.constantFrom(...UUIDS).map((each): Json => ["uuid", each]),
    fc.constantFrom(...NAMES).map((each): Json => ["named-uuid", each]),
  ),
  ["uuid", "nonsense"],
  "u",
  ["named-uuid", "-"],
);

type Of = {
  readonly atom: fc.Arbitrary<Json>;
  readonly value?: fc.Arbitrary<Json>;
  readonly min: number;
  readonly max: number;
};

function valueFor({ atom, value, min, max }: Of): fc.Arbitrary<Json> {
  if (value !== undefined) return fc.array(fc.tuple(atom, value), { maxLength: 3 }).map((all): Json => ["map", all]);
  if (min === 1 && max === 1) return atom;
  const sizes = { minLength: min, maxLength: max };
  return fc.oneof(
    { weight: 40, arbitrary: atom },
    {
      weight: 100,
      arbitrary: fc.uniqueArray(atom, { ...sizes, selector: (each) => String(each) }).map((all): Json => ["set", all]),
    },
    { weight: 1, arbitrary: fc.array(atom, { maxLength: 4 }).map((all): Json => ["set", all]) },
  );
}

const flag = rarely(fc.boolean(), 1);

function atomOf({ type, enum: allowed }: BaseType): fc.Arbitrary<Json> {
  return { integer, real, boolean: flag, string: allowed === undefined ? word : mode, uuid }[type];
}

function shapeOf({ key, value, min, max }: ColumnType): Of {
  return { atom: atomOf(key), ...(value === undefined ? {} : { value: atomOf(value) }), min, max: Math.min(max, 4) };
}

const one = (atom: fc.Arbitrary<Json>): Of => ({ atom, min: 1, max: 1 });
const many = (atom: fc.Arbitrary<Json>): Of => ({ atom, min: 0, max: 4 });
const isNumber = ({ key, value }: ColumnType): boolean =>
  value === undefined && (key.type === "integer" || key.type === "real");

function row(table: TableSchema, most: number): fc.Arbitrary<JsonObject> {
  const columns = [...table.columns.values()];
  return fc
    .subarray(columns, { maxLength: Math.min(most, columns.length) })
    .chain((some) =>
      fc.tuple(...some.map(({ name, type }) => valueFor(shapeOf(type)).map((value): [string, Json] => [name, value]))),
    )
    .map((entries) => Object.fromEntries(entries));
}

/** One clause of a condition. */
export function clause(table: TableSchema): fc.Arbitrary<Json> {
  const usual = fc.constantFrom(...table.columns.values()).chain(({ name, type }) => {
    const of = shapeOf(type);
    const isOrdered = type.max === 1 && isNumber(type);
    const operator = fc.constantFrom("==", "!=", "includes", "excludes", ...(isOrdered ? ["<", "<=", ">", ">="] : []));
    return operator.chain((each) => valueFor(isOrdered ? one(of.atom) : of).map((value): Json => [name, each, value]));
  });
  return fc.oneof(
    { weight: 30, arbitrary: usual },
    { weight: 40, arbitrary: fc.constantFrom(...UUIDS).map((each): Json => ["_uuid", "==", ["uuid", each]]) },
    {
      weight: 1,
      arbitrary: fc.constantFrom<Json>(true, false, ["none", "==", 1], 5, ["name", "<", "a"], ["name", "~", "a"]),
    },
  );
}
const where = (table: TableSchema): fc.Arbitrary<Json> => fc.array(clause(table), { maxLength: 1 });

/** Only what the encoder of the client accepts. */
const operand = fc.constantFrom<Json>(-5, -2, 1, 2, 3, 7);

function mutation(table: TableSchema): fc.Arbitrary<Json> {
  return fc.constantFrom(...table.columns.values()).chain(({ name, type }) => {
    const of = shapeOf(type);
    const isSet = of.max > 1 || of.min === 0;
    const arithmetic = ["+=", "-=", "*=", "/=", ...(type.key.type === "real" ? [] : ["%="])];
    const mutators = [
      ...(isNumber(type) ? arithmetic : []),
      ...(isSet ? ["insert", "delete", "insert", "delete"] : []),
    ];
    if (mutators.length === 0) mutators.push("insert");
    return fc.constantFrom(...mutators).chain((each) => {
      const value = each.endsWith("=")
        ? operand
        : each === "delete" && of.value !== undefined
          ? valueFor(many(of.atom))
          : valueFor(of);
      return value.map((argument): Json => [name, each, argument]);
    });
  });
}

const insert = (table: TableSchema, most: number): fc.Arbitrary<JsonObject> =>
  fc
    .record({
      uuid: fc.constantFrom(...UUIDS),
      name: fc.constantFrom(undefined, undefined, undefined, ...NAMES),
      row: row(table, most),
    })
    .map(({ uuid: own, name, row: of }) => ({
      op: "insert",
      table: table.name,
      uuid: own,
      row: of,
      ...(name === undefined ? {} : { "uuid-name": name }),
    }));

function operation(schema: TableSchema): fc.Arbitrary<JsonObject> {
  const [table, names] = [schema.name, [...schema.columns.keys()]];
  return fc.oneof(
    { weight: 60, arbitrary: insert(schema, 4) },
    {
      weight: 50,
      arbitrary: fc
        .tuple(where(schema), row(schema, 2))
        .map(([of, changes]): JsonObject => ({ op: "update", table, where: of, row: changes })),
    },
    {
      weight: 60,
      arbitrary: fc
        .tuple(where(schema), fc.array(mutation(schema), { maxLength: 2 }))
        .map(([of, mutations]): JsonObject => ({ op: "mutate", table, where: of, mutations })),
    },
    { weight: 20, arbitrary: where(schema).map((of): JsonObject => ({ op: "delete", table, where: of })) },
    {
      weight: 20,
      arbitrary: where(schema).map(
        (of): JsonObject => ({ op: "select", table, where: of, columns: ["_uuid", ...names] }),
      ),
    },
    {
      weight: 4,
      arbitrary: fc.tuple(where(schema), row(schema, 2), fc.constantFrom("==", "!=")).map(
        ([of, expected, until]): JsonObject => ({
          op: "wait",
          timeout: 0,
          table,
          where: of,
          columns: Object.keys(expected),
          until,
          rows: [expected],
        }),
      ),
    },
    {
      weight: 1,
      arbitrary: fc.constantFrom<JsonObject>(
        { op: "abort" },
        { op: "comment", comment: "c" },
        { op: "assert", lock: "l" },
        { op: "commit", durable: false },
        { op: "nothing" },
        { op: "select", table: "None", where: [] },
        { op: "delete", table: "Root", where: [], more: 1 },
      ),
    },
  );
}

/** A root with leaves of its own: without it, most leaves would be collected at once. */
const family = (leaf: TableSchema, top: TableSchema): fc.Arbitrary<readonly JsonObject[]> =>
  fc.tuple(insert(leaf, 1), insert(leaf, 1), insert(top, 2), word).map(([first, second, root, key]) => [
    { ...first, "uuid-name": "p" },
    { ...second, "uuid-name": "q", row: { ...(second["row"] as JsonObject), next: ["named-uuid", "p"] } },
    {
      ...root,
      "uuid-name": "r",
      row: {
        ...(root["row"] as JsonObject),
        leaves: ["named-uuid", "q"],
        named: ["map", [[key, ["named-uuid", "p"]]]],
      },
    },
  ]);

export function historiesOf(schema: Json): fc.Arbitrary<readonly (readonly JsonObject[])[]> {
  const { tables } = parseSchema(schema);
  const [leaf, root] = [tables.get("Leaf"), tables.get("Root")];
  const any = fc.array(fc.oneof(...[...tables.values()].map(operation)), { minLength: 1, maxLength: 3 });
  const transaction = leaf === undefined || root === undefined ? any : fc.oneof(any, any, any, family(leaf, root));
  return fc.array(transaction, { minLength: 10, maxLength: 40, size: "max" });
}
