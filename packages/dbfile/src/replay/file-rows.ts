/** The rows of a database, of which most stay in the snapshot of their file. */
import type { DatabaseSchema, Json } from "@ovnha/client/core";
import { DbFileError } from "../error.ts";
import type { DatabaseContent } from "../rows/database-content.ts";
import type { RowMap } from "../rows/row-map.ts";
import { findRows, type RowPlaces, readRows } from "../rows/row-scanner.ts";
import { readUuidText } from "../rows/uuid-bytes.ts";
import { SLICE_BYTES } from "../scan/slices.ts";
import type { Span, Window } from "../scan/window.ts";

/** `uuid` and `row` are valid until the call returns, or until the work ends that it returns. */
export type RowVisitor = (uuid: Uint32Array, row: Uint8Array) => Generator<undefined, void> | undefined;

/** The transaction that a file begins with. */
export type Snapshot = {
  readonly window: Window;
  readonly tables: ReadonlyMap<string, Span>;
  /** The places of the rows in the tables that were scanned. A replay reads a changed table up to three times. */
  readonly places: Map<string, readonly RowPlaces[]>;
};

const OPEN_BRACE = 0x7b;
/** What a row costs besides its bytes. */
const ROW_COST = 64;
/** The places of a row take 32 bytes, so they are kept only for this many rows of a snapshot. */
const PLACED_ROWS_MAX = 500_000;

/** Visits the rows of one table in a snapshot. @throws DbFileError `BAD_TRANSACTION` */
export function* eachInSnapshot(snapshot: Snapshot, table: string, visit: RowVisitor): Generator<undefined, void> {
  const span = snapshot.tables.get(table);
  if (span === undefined) return;
  const places = snapshot.places.get(table) ?? findAndKeep(snapshot, table, span);
  yield* readRows(snapshot.window, table, span, places, {
    take: (uuid, row) => {
      if (row[0] !== OPEN_BRACE) throw new DbFileError("BAD_TRANSACTION", `a row of table ${table} is not an object`);
      return visit(uuid, row) ?? row.length;
    },
  });
}

function* findAndKeep({ window, places }: Snapshot, table: string, span: Span): Generator<RowPlaces, void> {
  let rows = [...places.values()].flat().reduce((sum, piece) => sum + piece.length / 4, 0);
  const pieces: RowPlaces[] = [];
  for (const piece of findRows(window, table, span)) {
    rows += piece.length / 4;
    if (rows <= PLACED_ROWS_MAX) pieces.push(piece);
    yield piece;
  }
  if (rows <= PLACED_ROWS_MAX) places.set(table, pieces);
}

export class FileRows {
  readonly schema: DatabaseSchema;
  readonly schemaJson: Json;
  readonly #held: DatabaseContent;
  readonly #snapshot: Snapshot | undefined;
  readonly #replaced: ReadonlyMap<string, RowMap> | undefined;

  /** `held`: the rows in memory. `replaced`: by table, the rows of the snapshot that count only as `held` has them. */
  constructor(held: DatabaseContent, snapshot?: Snapshot, replaced?: ReadonlyMap<string, RowMap>) {
    this.schema = held.schema;
    this.schemaJson = held.schemaJson;
    this.#held = held;
    this.#snapshot = snapshot;
    this.#replaced = replaced;
  }

  /** Visits every row of a table once. Yields now and then. */
  *each(table: string, visit: RowVisitor): Generator<undefined, void> {
    const replaced = this.#replaced?.get(table);
    if (this.#snapshot !== undefined)
      yield* eachInSnapshot(this.#snapshot, table, (uuid, row) =>
        replaced?.get(uuid) === undefined ? visit(uuid, row) : undefined,
      );
    const uuid = new Uint32Array(4);
    let cost = 0;
    for (const [text, row] of this.#held.tables.get(table)?.entries() ?? []) {
      readUuidText(text, uuid);
      const work = visit(uuid, row);
      if (work !== undefined) yield* work;
      cost += row.length + ROW_COST;
      if (cost < SLICE_BYTES) continue;
      cost = 0;
      yield undefined;
    }
  }
}
