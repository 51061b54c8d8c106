/** A large row that differences keep changing. Its sets and maps stay parsed, so that each change costs only its own size. */
import { type ColumnCodec, type Json, type JsonObject, stringifyJson, type TableSchema } from "@ovnha/client/core";
import { diffInSlices, type ElementChanges, Elements } from "./elements.ts";
import { elementsOf } from "./long-values.ts";

/**
 * One change of an open row, as the row before and after it. Of the columns in `partial`, these have only the elements that went
 * and those that came. The other open columns are in neither.
 */
export type RowPatch = {
  readonly before: JsonObject;
  readonly after: JsonObject;
  readonly partial: ReadonlyMap<string, "set" | "map">;
};

/** Returns the codec of a column, and gives the work on it the column's name in an error. */
export type InColumn = <Result>(
  name: string,
  work: (codec: ColumnCodec) => Generator<undefined, Result>,
) => Generator<undefined, Result>;

export class OpenRow {
  /** It has changed since its table has stored its bytes. */
  isAhead = false;
  readonly #schema: TableSchema;
  /** The columns that are not open. It is replaced, and never changed, because patches refer to it. */
  #columns: JsonObject;
  readonly #open = new Map<string, Elements>();

  constructor(schema: TableSchema, columns: JsonObject) {
    this.#schema = schema;
    this.#columns = columns;
  }

  /** Applies a difference. After an error, the row is unchanged. */
  *change(diff: JsonObject, inColumn: InColumn): Generator<undefined, RowPatch> {
    const values: Record<string, Json> = {};
    const changes: [string, Elements, ElementChanges][] = [];
    for (const [name, json] of Object.entries(diff))
      yield* inColumn(name, (codec) => this.#prepare(codec, json, values, changes));

    const earlier = this.#columns;
    this.#columns = { ...earlier, ...values };
    this.isAhead = true;
    const [before, after]: [Record<string, Json>, Record<string, Json>] = [{ ...earlier }, { ...this.#columns }];
    for (const [name, elements, change] of changes) {
      elements.apply(change);
      before[name] = [elements.kind, change.removed.map(([, element]) => element)];
      after[name] = [elements.kind, change.added.map(([, element]) => element)];
    }
    return { before, after, partial: new Map(changes.map(([name, { kind }]) => [name, kind])) };
  }

  json(): JsonObject {
    const open = [...this.#open].map(([name, elements]) => [name, elements.json()]);
    return { ...this.#columns, ...Object.fromEntries(open) };
  }

  *#prepare(
    codec: ColumnCodec,
    diff: Json,
    values: Record<string, Json>,
    changes: [string, Elements, ElementChanges][],
  ): Generator<undefined, void> {
    const { name, type } = codec.column;
    // The key of an index is made from whole values.
    if (type.max !== Number.POSITIVE_INFINITY || this.#schema.indexes.some((index) => index.includes(name))) {
      values[name] = yield* diffInSlices(codec, this.#columns[name], diff);
      return;
    }
    let elements = this.#open.get(name);
    if (elements === undefined) {
      const { [name]: value, ...others } = this.#columns;
      elements = yield* Elements.of(codec, value);
      this.#open.set(name, elements);
      this.#columns = others;
    }
    changes.push([name, elements, yield* elements.changesOf(diff)]);
  }
}

/** Returns a whole row as it was before a patch, from the row after it. */
export function rowBefore(row: JsonObject, { before, after, partial }: RowPatch): JsonObject {
  const earlier = { ...Object.fromEntries(Object.entries(row).filter(([name]) => !(name in after))), ...before };
  for (const [name, kind] of partial) {
    const listOf = (side: JsonObject): readonly Json[] => elementsOf(kind, side[name] ?? [kind, []])[1];
    const added = new Set(listOf(after).map((element) => stringifyJson(element)));
    earlier[name] = [kind, [...listOf(row).filter((element) => !added.has(stringifyJson(element))), ...listOf(before)]];
  }
  return earlier;
}
