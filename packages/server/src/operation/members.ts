/** The members of a JSON object, taken one after the other; what is left over is an error, as on the server. */
import { isId, type Json, type JsonObject } from "@ovnha/client/core";
import { type OperationError, syntaxError } from "../error.ts";
import { isInteger, isString } from "../value/parse.ts";

type Kinds = {
  readonly id: string;
  readonly string: string;
  /** Any string, even one that ovsdb-server cannot read. */
  readonly text: string;
  readonly array: readonly Json[];
  readonly object: JsonObject;
  readonly integer: number | bigint;
  readonly boolean: boolean;
};

const IS: { readonly [K in keyof Kinds]: (json: Json) => boolean } = {
  id: isId,
  string: isString,
  text: (json) => typeof json === "string",
  array: Array.isArray,
  object: isObject,
  integer: isInteger,
  boolean: (json) => typeof json === "boolean",
};

export function isObject(json: Json | undefined): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

/** Collects the first error instead of throwing it: an operation may fail for a reason that counts less. */
export class Members {
  readonly #json: JsonObject | undefined;
  readonly #what: string;
  readonly #names: readonly string[];
  /** Beside the names; undefined once a member is taken. */
  readonly #values: (Json | undefined)[];
  #taken = 0;
  #error: OperationError | undefined;

  /** `what` names the object in errors, such as "ovsdb operation 1 of 2". */
  constructor(json: Json, what: string) {
    this.#json = isObject(json) ? json : undefined;
    this.#what = what;
    this.#names = Object.keys(this.#json ?? {});
    this.#values = Object.values(this.#json ?? {});
    if (this.#json === undefined) this.fail("Object expected.");
  }

  fail(details: string): void {
    this.#error ??= syntaxError(this.#json, `Parsing ${this.#what} failed: ${details}`);
  }

  optional<K extends keyof Kinds>(name: string, kind: K): Kinds[K] | undefined {
    const at = this.#names.indexOf(name);
    if (at < 0) return undefined;
    const value = this.#values[at] as Json;
    if (IS[kind](value)) {
      this.#values[at] = undefined;
      this.#taken++;
      return value as Kinds[K];
    }
    this.fail(`Type mismatch for member '${name}'.`);
    return undefined;
  }

  required<K extends keyof Kinds>(name: string, kind: K): Kinds[K] | undefined {
    const value = this.optional(name, kind);
    // After a wrong type, that error stays.
    if (value === undefined) this.fail(`Required '${name}' member is missing.`);
    return value;
  }

  /** An error that quotes the whole object. */
  error(details: string, tag: string): OperationError {
    return syntaxError(this.#json, details, tag);
  }

  /** @throws OperationError the first error so far. */
  check(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  /** The first error, members that were not taken included. */
  finish(): OperationError | undefined {
    if (this.#error !== undefined || this.#taken === this.#names.length) return this.#error;
    const [name, ...more] = this.#names.filter((_, at) => this.#values[at] !== undefined);
    this.fail(
      more.length === 0
        ? `Member '${name}' is present but not allowed here.`
        : `Member '${name}' and ${more.length} other member${more.length > 1 ? "s" : ""} are present but not allowed here.`,
    );
    return this.#error;
  }
}
