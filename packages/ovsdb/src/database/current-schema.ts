/** What a client derives from the present schema of its server. A conversion replaces the whole object. */
import { OperationEncoder } from "../operation/encoder.ts";
import type { AnySchema } from "../schema/define.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import { findPlace, type KeyPlace, type WriteKeys } from "../transaction/sequence/place.ts";
import { parsedIfValid, schemaDifference, ServerSchema } from "./server-schema.ts";

export class CurrentSchema {
  readonly encoder: OperationEncoder;
  readonly keyPlace: KeyPlace | undefined;
  readonly #typed: AnySchema | undefined;
  #compared: ServerSchema | undefined;

  /** `typed` is the program's schema, if it has one. */
  constructor(served: DatabaseSchema, typed: AnySchema | undefined, writeKeys: WriteKeys | undefined) {
    const policy = (table: string, column: string) => typed?.policy(table, column) ?? "auto";
    this.encoder = new OperationEncoder(served, policy, () => parsedIfValid(typed));
    this.keyPlace = findPlace(served, writeKeys);
    this.#typed = typed;
  }

  /** The server's schema with its differences from the program's. They are found on first use. */
  get compared(): ServerSchema {
    const { schema } = this.encoder;
    this.#compared ??= new ServerSchema(schema, this.#typed ? schemaDifference(this.#typed.parsed, schema) : []);
    return this.#compared;
  }
}
