/** Counts the rows that are a site's data. Use this, and not `countRows`, to decide whether a database is empty or has lost rows. */
import { isKeyRow, KEY_TABLE, withoutKeyRows } from "@ovnha/client/internal/core";
import type { DbFileOrPath } from "../../file/edge/db-file.ts";
import { type CountedRows, countRows, type CountRowsOptions } from "./read-rows.ts";

const DECODER = new TextDecoder();

/** Like `countRows`, but the row with the clients' write keys is neither counted nor passed to `onRow`. */
export async function countDataRows(target: DbFileOrPath, options: CountRowsOptions = {}): Promise<CountedRows> {
  let keyRows = 0;
  const counted = await countRows(target, {
    ...options,
    onSchema(schema, json) {
      // The rows of a faulty file can start over.
      keyRows = 0;
      options.onSchema?.(schema, json);
    },
    onRow(table, uuid, row) {
      if (table === KEY_TABLE && isKeyRow(table, DECODER.decode(row))) keyRows++;
      else options.onRow?.(table, uuid, row);
    },
  });
  return { ...counted, rows: withoutKeyRows({ rows: counted.rows, keyRows }) };
}
