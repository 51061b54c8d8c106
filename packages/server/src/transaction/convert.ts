/** The content of a database under another schema (`convert`, ovsdb-server(7)). */
import { type ColumnType, type DatabaseSchema, type Datum, encodeAtom } from "@ovnha/client/core";
import { OperationError, syntaxError } from "../error.ts";
import { Database } from "../table/database.ts";
import { UUID, VERSION } from "../table/row.ts";
import { datumToJson } from "../value/datum.ts";
import { parseDatum } from "../value/parse.ts";
import { checkTransaction } from "./check.ts";
import { Transaction } from "./transaction.ts";

/**
 * Copies all rows into a database with the new schema. Tables and columns that it lacks are left out.
 * @throws OperationError if the content does not fit; the old database is as before.
 */
export function convert(database: Database, schema: DatabaseSchema, newUuid: () => string): Database {
  if (schema.name !== database.name)
    throw new OperationError(
      "invalid parameters",
      `new schema name (${schema.name}) does not match database name (${database.name})`,
    );
  const converted = new Database(schema);
  const transaction = new Transaction(converted, newUuid);
  for (const [name, table] of database.tables) {
    const target = converted.tables.get(name);
    if (target === undefined) continue;
    for (const row of table.rows.values()) {
      const copy = target.newRow(row.uuid);
      for (const { name: column, position, type } of table.columns) {
        const to = target.byName.get(column);
        if (to === undefined || position === UUID || position === VERSION) continue;
        copy.fields[to.position] = convertDatum(row.fields[position] as Datum, type, to.type);
      }
      transaction.insert(target, copy);
    }
  }
  checkTransaction(transaction);
  transaction.complete();
  return converted;
}

/** Reals keep all their digits. An integer may become a real, but not even a whole real an integer. */
function convertDatum(datum: Datum, from: ColumnType, to: ColumnType): Datum {
  const converted = parseDatum(datumToJson(datum, from, encodeAtom), to);
  if (datum.keys.length === 0) return converted;
  if (from.key.type === "real" && to.key.type === "integer") throw syntaxError(datum.keys[0], "expected integer");
  if (from.value?.type === "real" && to.value?.type === "integer")
    throw syntaxError(datum.values?.[0], "expected integer");
  return converted;
}
