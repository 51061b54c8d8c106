/** The tables of one database, and the schema that they follow. */
import { type DatabaseSchema, formatSchema, type JsonObject } from "@ovnha/client/core";
import { partsOf, Table } from "./table.ts";

export class Database {
  readonly schema: DatabaseSchema;
  readonly schemaJson: JsonObject;
  readonly tables: ReadonlyMap<string, Table>;
  /** The size of all committed rows, see `atomsOf`. */
  atoms = 0;

  constructor(schema: DatabaseSchema) {
    this.schema = schema;
    this.schemaJson = formatSchema(schema) as JsonObject;
    this.tables = new Map([...schema.tables].map(([name, table]) => [name, new Table(table)]));
    for (const table of this.tables.values())
      for (const column of table.columns)
        for (const [part, { refTable, refType }] of partsOf(column.type)) {
          const target = refTable === undefined ? undefined : this.tables.get(refTable);
          if (target !== undefined)
            table.references[refType === "strong" ? "strong" : "weak"].push({ column, part, table: target });
        }
  }

  get name(): string {
    return this.schema.name;
  }
}
