/** A row in memory. Committed rows never change: a transaction replaces them. */
import type { Datum } from "@ovnha/client/core";

/** Positions of the columns that every table has. */
export const UUID = 0;
export const VERSION = 1;

export class Row {
  readonly uuid: string;
  /** By the position of the column; `_uuid` and `_version` are the first two. */
  readonly fields: Datum[];
  /** Strong references from other rows. */
  references: number;

  constructor(uuid: string, fields: Datum[], references: number) {
    this.uuid = uuid;
    this.fields = fields;
    this.references = references;
  }
}

/** The size of a row as ovsdb-server counts it: keys and values of all columns. 0 without a row. */
export function atomsOf(row: Row | undefined): number {
  if (row === undefined) return 0;
  let atoms = 0;
  for (let at = 0; at < row.fields.length; at++) {
    const { keys, values } = row.fields[at] as Datum;
    atoms += values === undefined ? keys.length : 2 * keys.length;
  }
  return atoms;
}
