/** Writes the rows of a database file into a backup while they are read. */
import { isUtf8 } from "node:buffer";
import { rmSync } from "node:fs";
import { isKeyRow } from "@ovnha/client/internal/core";
import { type DatabaseSchema, type Json, type JsonObject, parseJsonExact, stringifyJson } from "@ovnha/client/core";
import { globalTableOf } from "../../catalogue/identity.ts";
import { StandaloneWriter, type WriterOptions } from "./standalone-writer.ts";

export type RowCopyOptions = WriterOptions & { readonly onRows?: ((rows: number, bytes: number) => void) | undefined };

const GLOBAL_TABLES = ["NB_Global", "SB_Global"];
const REPORT_ROWS = 1_000;
const DECODER = new TextDecoder();

export class RowCopy {
  readonly schema: DatabaseSchema;
  readonly writer: StandaloneWriter;
  nbCfg: number | undefined;
  globalRow: string | undefined;
  keyRows = 0;
  /** The first row that is not valid UTF-8. The copy has U+FFFD in place of such bytes. */
  garbledRow: string | undefined;
  readonly #path: string;
  readonly #onRows: RowCopyOptions["onRows"];
  /** By table, for the tables that have any. */
  readonly #ephemeral = new Map<string, readonly string[]>();
  readonly #globalTable: string | undefined;
  #rows = 0;

  /** Creates the file. @throws BackupError `EXISTS`, `IO` */
  constructor(path: string, schema: DatabaseSchema, schemaJson: Json, options: RowCopyOptions) {
    this.schema = schema;
    this.writer = new StandaloneWriter(path, stringifyJson(schemaJson), options);
    this.#globalTable = globalTableOf(schema.tables.keys());
    this.#path = path;
    this.#onRows = options.onRows;
    for (const { name, columns } of schema.tables.values()) {
      const ephemeral = [...columns.values()].filter((column) => column.ephemeral).map((column) => column.name);
      if (ephemeral.length > 0) this.#ephemeral.set(name, ephemeral);
    }
  }

  add(table: string, uuid: string, row: Uint8Array): void {
    const text = DECODER.decode(row);
    if (text.includes("\uFFFD") && !isUtf8(row)) this.garbledRow ??= `row ${uuid} of table ${table}`;
    const ephemeral = this.#ephemeral.get(table);
    this.writer.row(table, uuid, ephemeral === undefined ? text : without(text, ephemeral));
    if (table === this.#globalTable) this.globalRow = uuid;
    if (isKeyRow(table, text)) this.keyRows++;
    if (GLOBAL_TABLES.includes(table)) this.nbCfg ??= Number((parseJsonExact(text) as JsonObject)["nb_cfg"] ?? 0);
    if (++this.#rows % REPORT_ROWS === 0) this.report();
  }

  report(): void {
    this.#onRows?.(this.#rows, this.writer.contentBytes);
  }

  /** Removes the file, so that the copy can begin again. */
  discard(): void {
    this.writer.close();
    rmSync(this.#path, { force: true });
  }
}

function without(row: string, columns: readonly string[]): string {
  const members = Object.entries(parseJsonExact(row) as JsonObject);
  return stringifyJson(Object.fromEntries(members.filter(([name]) => !columns.includes(name))));
}
