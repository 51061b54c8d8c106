/** The content with which a database starts: a schema with rows, a backup, or a database file. */
import { randomUUID } from "node:crypto";
import { type DbFile, DbFileError, openDbFile, replay } from "@ovnha/dbfile";
import { refuseLostSnapshot } from "@ovnha/dbfile/internal";
import {
  type AnySchema,
  type DatabaseSchema,
  type Json,
  type JsonObject,
  OperationEncoder,
  parseSchema,
  type SchemaLiteral,
} from "@ovnha/client/core";
import { OperationError, ArgumentError } from "../../error.ts";
import { execute } from "../../operation/execute.ts";
import { readInto } from "../../operation/row.ts";
import { Database } from "../../table/database.ts";
import { checkTransaction } from "../../transaction/check.ts";
import { convert } from "../../transaction/convert.ts";
import { Transaction } from "../../transaction/transaction.ts";
import { warnTorn } from "./record.ts";

/** Give `schema`, `from`, or both. */
export interface InitialContent {
  /** The schema as JSON, such as the content of an `.ovsschema` file, or what `defineSchema` returns. */
  readonly schema?: SchemaLiteral | AnySchema | JsonObject | undefined;
  /**
   * The path of a backup, or of a standalone or clustered database file, also a packed one. Its rows are copied, and the file is not
   * changed. With a `schema`, the rows are converted to that schema.
   */
  readonly from?: string | undefined;
  /** Rows to add, by table, with plain JavaScript values as in `tx.insert`. */
  readonly rows?: Readonly<Record<string, readonly object[]>> | undefined;
}

/** @throws SchemaError */
export function readSchema(schema: NonNullable<InitialContent["schema"]>): DatabaseSchema {
  if (typeof schema === "string")
    throw new ArgumentError(
      "`schema` is a string; give the schema itself, such as JSON.parse(readFileSync(path, 'utf8'))",
    );
  return "parsed" in schema ? (schema as AnySchema).parsed : parseSchema(schema as unknown as Json);
}

/**
 * Makes the database that the options describe. `adapt` changes its schema first.
 *
 * @throws SchemaError, DbFileError, OperationError if the rows do not fit the schema.
 */
export async function loadDatabase(
  { schema, from, rows }: InitialContent,
  adapt: (schema: DatabaseSchema) => DatabaseSchema = (same) => same,
): Promise<Database> {
  const wanted = schema === undefined ? undefined : adapt(readSchema(schema));
  let database: Database;
  if (from !== undefined) {
    using file = await openDbFile(from);
    database = await readCopy(file, from, adapt);
    if (wanted !== undefined) database = convert(database, wanted, randomUUID);
  } else if (wanted !== undefined) database = new Database(wanted);
  else
    throw new ArgumentError(
      "a database has no schema; give `schema`, or the path of a backup or database file as `from`",
    );
  if (rows !== undefined) insertRows(database, rows);
  return database;
}

/** A backup has all its rows in the record behind the schema. `path` is the name that the user gave. */
async function readCopy(
  file: DbFile,
  path: string,
  adapt: (schema: DatabaseSchema) => DatabaseSchema,
): Promise<Database> {
  const survey = await file.survey();
  if (survey.damage?.isTorn === true) {
    refuseLostSnapshot(path, survey);
    warnTorn(path, survey.damage.lostBytes);
  }
  return readDatabase(file, adapt);
}

/** Reads the committed rows of a file. @throws DbFileError, also if complete records are lost. */
export async function readDatabase(
  file: DbFile,
  adapt = (same: DatabaseSchema): DatabaseSchema => same,
): Promise<Database> {
  const { path } = file;
  const { damage } = await file.survey();
  if (damage?.isTorn === false)
    throw new DbFileError(
      "DAMAGED",
      `${path} is corrupt: ${damage.message}; use a backup or another member's database file`,
      {
        path,
        offset: damage.offset,
      },
    );
  const { content } = await replay(file);
  const database = new Database(adapt(content.schema));
  const transaction = new Transaction(database, randomUUID);
  try {
    for (const [name, table] of database.tables) {
      const stored = content.tables.get(name);
      for (const uuid of stored?.uuids() ?? []) {
        const row = table.newRow(uuid);
        readInto(row, stored?.json(uuid) ?? {}, table);
        transaction.insert(table, row);
      }
    }
    checkTransaction(transaction);
  } catch (cause) {
    if (!(cause instanceof OperationError)) throw cause;
    throw new DbFileError("BAD_TRANSACTION", `the rows of ${path} do not match its schema: ${cause.message}`, {
      path,
      cause,
    });
  }
  transaction.complete();
  return database;
}

/** Inserts rows in one transaction, so that they can refer to each other. @throws OperationError */
function insertRows(database: Database, rows: NonNullable<InitialContent["rows"]>): void {
  const encoder = new OperationEncoder(database.schema);
  const operations = Object.entries(rows).flatMap(([table, all]) => all.map((row): Json => encoder.insert(table, row)));
  const outcome = execute(database, operations, {
    isReadOnly: false,
    hasLock: () => false,
    elapsedMs: 0,
    newUuid: randomUUID,
  });
  if (outcome.type !== "ready") {
    const failed =
      outcome.type === "failed" ? outcome.results.find((result) => (result as JsonObject)["error"]) : undefined;
    const { error = "failed", details = "" } = (failed ?? {}) as { readonly error?: string; readonly details?: string };
    throw new OperationError(error, `cannot insert the initial rows: ${details}`);
  }
  checkTransaction(outcome.transaction);
  outcome.transaction.complete();
}
