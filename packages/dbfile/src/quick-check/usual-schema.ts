/**
 * Limits the work for each byte of a row. Names and allowed values are tried one after the other, and each index costs time and
 * memory for each row. The schemas of OVN and Open vSwitch are well below these limits.
 */
import type { ColumnSchema, DatabaseSchema, TableSchema } from "@ovnha/client/core";

const TABLES_MAX = 256;
/** Far below the limit of the full check. */
const NAME_CHARS_MAX = 256;
const COLUMNS_MAX = 64;
const CHOICES_MAX = 64;
/** In all indexes of a table together. */
const INDEXED_MAX = 16;

/** Returns false for a schema that is left to the full check. */
export function isUsualSchema({ tables }: DatabaseSchema): boolean {
  return tables.size <= TABLES_MAX && [...tables.values()].every(isUsualTable);
}

function isUsualTable({ name, columns, indexes }: TableSchema): boolean {
  if (name.length > NAME_CHARS_MAX || columns.size > COLUMNS_MAX || indexes.flat().length > INDEXED_MAX) return false;
  return [...columns.values()].every(isUsualColumn);
}

function isUsualColumn({ type: { key, value } }: ColumnSchema): boolean {
  return (key.enum?.length ?? 0) <= CHOICES_MAX && (value?.enum?.length ?? 0) <= CHOICES_MAX;
}
