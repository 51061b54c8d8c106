/** Checks the shape of a view against the schemas, and works out what must be replicated for it. */
import { matcherOf } from "../datum/local.ts";
import { ValueError } from "../error/index.ts";
import { columnOf, encodeCondition } from "../operation/condition.ts";
import type { TableWish } from "../replica/selection.ts";
import { describeColumnType } from "../schema/column-type.ts";
import { type ColumnType, columnKind, type DatabaseSchema, type TableSchema } from "../schema/schema.ts";
import { show } from "../value/atom-encoder.ts";
import type { Row } from "../value/row-codec.ts";

/** One level of a shape. A table can be at several places, each with its own columns. */
export type Place = {
  readonly table: string;
  /** Without `_uuid`. */
  readonly columns: readonly string[];
  readonly links: readonly Link[];
};

/** A column whose references are followed. `key` is also for the elements of a set, and for a single reference. */
export type Link = {
  readonly column: string;
  /** The column has exactly one reference, so its type promises a row. */
  readonly isRequired: boolean;
  readonly key: Place | undefined;
  readonly value: Place | undefined;
};

export type ViewPlan = {
  readonly front: Place;
  /** Whether a row of the front table belongs to the view. */
  readonly admits: (row: Row) => boolean;
  readonly wishes: ReadonlyMap<string, TableWish>;
};

/** `program` has no tables if the database was opened by its name. */
export type Schemas = { readonly server: DatabaseSchema; readonly program: DatabaseSchema };

/** The limit also ends the walk through a shape that contains itself. */
const PLACES_MAX = 256;

/** @throws ValueError with the place in the shape, if the shape or the condition does not fit the schemas. */
export function planView(schemas: Schemas, table: string, shape: unknown, where: unknown): ViewPlan {
  const reader = new ShapeReader(schemas);
  const front = reader.place(table, shape, table);
  const schema = reader.table(table);
  const clauses = encodeCondition(schema, where);
  const tested = clauses.flatMap((clause) => (Array.isArray(clause) ? [clause[0] as string] : []));
  const wishes = new Map<string, TableWish>();
  for (const place of reader.places) {
    const columns = new Set([...(wishes.get(place.table)?.columns ?? []), ...place.columns]);
    if (place === front) for (const column of tested) columns.add(column);
    // A reference can lead to any row of its table, so the server may leave out rows only if none leads there.
    const isFrontOnly = reader.places.every((other) => other.table !== place.table || other === front);
    wishes.set(place.table, { columns: [...columns], where: isFrontOnly ? forServer(where) : undefined, indexes: [] });
  }
  return { front, admits: matcherOf(schema, clauses), wishes };
}

/**
 * A monitor sends the rows that meet any of its clauses, and a view has those that meet all. So each choice of clauses is
 * correct, and one equality usually brings the fewest rows.
 */
function forServer(where: unknown): unknown {
  if (typeof where === "boolean") return where ? undefined : false;
  const clauses: readonly unknown[] = Array.isArray(where)
    ? where
    : Object.entries(where as object).map(([column, value]) => [column, "==", value]);
  const equality = clauses.find((clause) => Array.isArray(clause) && clause[1] === "==");
  return equality === undefined ? clauses : [equality];
}

class ShapeReader {
  readonly places: Place[] = [];
  readonly #schemas: Schemas;

  constructor(schemas: Schemas) {
    this.#schemas = schemas;
  }

  /** Returns the table of the server, with the columns that only the program knows. These have their default values. */
  table(name: string): TableSchema {
    const { server, program } = this.#schemas;
    const [theirs, ours] = [server.tables.get(name), program.tables.get(name)];
    const table = theirs ?? ours;
    if (table !== undefined) return { ...table, columns: new Map([...(ours?.columns ?? []), ...table.columns]) };
    const names = [...server.tables.keys()].join(", ");
    throw new ValueError(String(name), undefined, `is not a table of ${server.name}; it has ${names}`);
  }

  place(name: string, shape: unknown, path: string): Place {
    const table = this.table(name);
    if (!isShape(shape))
      throw new ValueError(name, undefined, `${path} needs a shape such as { column: true }, not ${show(shape)}`);
    const place = { table: name, columns: [] as string[], links: [] as Link[] };
    if (this.places.push(place) > PLACES_MAX) {
      const reason = `a shape can follow at most ${PLACES_MAX - 1} references; check whether it contains itself`;
      throw new ValueError(name, undefined, reason);
    }
    for (const [column, inner] of Object.entries(shape)) {
      if (inner === undefined || (column === "_uuid" && inner === true)) continue;
      if (!table.columns.has(column) && column !== "_version" && column !== "_uuid") {
        const names = [...table.columns.keys()].join(", ");
        throw new ValueError(name, column, `is not a column of this table (at ${path}.${column}); it has ${names}`);
      }
      place.columns.push(column);
      if (inner !== true) place.links.push(this.#link(table, column, inner, `${path}.${column}`));
    }
    return place;
  }

  #link(table: TableSchema, column: string, shape: unknown, path: string): Link {
    const refuse = (reason: string, remedy: string): never => {
      throw new ValueError(table.name, column, `${reason} (at ${path}); ${remedy}`);
    };
    if (!isShape(shape))
      return refuse(`${show(shape)} is not a shape`, "write true or { column: true }, or leave it out");
    const { type } = columnOf(table, column);
    const [keys, values] = [type.key.refTable, type.value?.refTable];
    if (keys === undefined && values === undefined)
      refuse(`is not a reference but has the type ${describeColumnType(type)}`, "write true instead of a shape");
    const ours = this.#schemas.program.tables.get(table.name)?.columns.get(column)?.type;
    if (ours !== undefined && !refersAlike(ours, type))
      refuse("has a different type on the server than in the program's schema", "generate the types from the server");
    const isRequired = columnKind(type) === "scalar";
    if (isRequired && this.#schemas.server.tables.get(table.name)?.columns.has(column) === false)
      refuse("must refer to a row, but the server does not have the column", "leave it out, or upgrade the server");
    const follow = (target: string | undefined, inner: unknown, at: string): Place | undefined =>
      target === undefined || inner === undefined ? undefined : this.place(target, inner, at);
    if (keys === undefined || values === undefined)
      return { column, isRequired, key: follow(keys, shape, path), value: follow(values, shape, path) };
    const { $key, $value, ...others } = shape;
    if (Object.keys(others).length > 0)
      refuse("has references as keys and as values", "write { $key: shape }, { $value: shape } or both");
    return {
      column,
      isRequired,
      key: follow(keys, $key, `${path}.$key`),
      value: follow(values, $value, `${path}.$value`),
    };
  }
}

function isShape(shape: unknown): shape is Readonly<Record<string, unknown>> {
  return typeof shape === "object" && shape !== null && !(Symbol.iterator in shape);
}

function refersAlike(one: ColumnType, other: ColumnType): boolean {
  return (
    columnKind(one) === columnKind(other) &&
    one.key.refTable === other.key.refTable &&
    one.value?.refTable === other.value?.refTable
  );
}
