/** `_Server`: the database in which a server describes the databases that it serves (ovsdb-server(5)). */
import { type Json, parseSchema } from "@ovnha/client/core";
import { Database } from "../table/database.ts";
import type { Row } from "../table/row.ts";
import { Transaction } from "../transaction/transaction.ts";
import { sortedJson } from "../value/json-text.ts";
import { parseDatum } from "../value/parse.ts";
import type { DatabaseServer } from "./server.ts";
import type { Served } from "./served.ts";

const optional = (type: string): Json => ({ type: { key: { type }, min: 0, max: 1 } });

const SCHEMA: Json = {
  name: "_Server",
  version: "1.2.0",
  tables: {
    Database: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        model: { type: { key: { type: "string", enum: ["set", ["standalone", "clustered", "relay"]] } } },
        connected: { type: "boolean" },
        leader: { type: "boolean" },
        schema: optional("string"),
        cid: optional("uuid"),
        sid: optional("uuid"),
        index: optional("integer"),
      },
    },
  },
};

/** What a server says of one of its databases. */
export interface DatabaseStatus {
  readonly model: "standalone" | "clustered";
  readonly connected: boolean;
  readonly leader: boolean;
  /** Undefined until the server has joined its cluster. */
  readonly database: Database | undefined;
  readonly cid?: string | undefined;
  readonly sid?: string | undefined;
  readonly index?: number | undefined;
}

/** The row of a cluster changes with every transaction, and a schema has tens of kilobytes. */
const schemaTexts = new WeakMap<Database, string>();

function schemaText(database: Database): string {
  const text = schemaTexts.get(database) ?? sortedJson(database.schemaJson);
  schemaTexts.set(database, text);
  return text;
}

export class ServerDatabase {
  readonly #server: DatabaseServer;
  readonly #served: Served;
  readonly #newUuid: () => string;

  constructor(server: DatabaseServer, newUuid: () => string) {
    this.#server = server;
    this.#newUuid = newUuid;
    const database = new Database(parseSchema(SCHEMA));
    this.#served = server.serve(database);
    this.update("_Server", { model: "standalone", connected: true, leader: true, database }, 0);
  }

  /** Deletes the row of a database that is not served any more. */
  remove(name: string, nowMs: number): void {
    const { database } = this.#served;
    const table = database.tables.get("Database");
    if (table === undefined) return;
    const transaction = new Transaction(database, this.#newUuid);
    for (const row of [...table.rows.values()])
      if (row.fields[table.byName.get("name")?.position ?? 0]?.keys[0] === name) transaction.delete(table, row);
    this.#server.transactions.apply(this.#served, transaction, nowMs);
  }

  /** Writes the row of a database; clients that follow it learn of each change. */
  update(name: string, status: DatabaseStatus, nowMs: number): void {
    const { database } = this.#served;
    const table = database.tables.get("Database");
    if (table === undefined) return;
    const transaction = new Transaction(database, this.#newUuid);
    const isOfName = (row: Row): boolean => row.fields[table.byName.get("name")?.position ?? 0]?.keys[0] === name;
    const known = [...table.rows.values()].find(isOfName);
    const row = known === undefined ? table.newRow(this.#newUuid()) : transaction.modify(table, known);
    const uuid = (value: string | undefined): Json => (value === undefined ? ["set", []] : ["uuid", value]);
    const columns: Readonly<Record<string, Json>> = {
      name,
      model: status.model,
      connected: status.connected,
      leader: status.leader,
      schema: status.database === undefined ? ["set", []] : schemaText(status.database),
      cid: uuid(status.cid),
      sid: uuid(status.sid),
      index: status.index ?? ["set", []],
    };
    for (const [column, value] of Object.entries(columns)) {
      const { position, type } = table.byName.get(column) as NonNullable<ReturnType<typeof table.byName.get>>;
      row.fields[position] = parseDatum(value, type);
    }
    if (known === undefined) transaction.insert(table, row);
    this.#server.transactions.apply(this.#served, transaction, nowMs);
  }
}
