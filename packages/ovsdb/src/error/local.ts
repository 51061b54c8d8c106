/** Errors that the client itself raises. */
import { OvsdbError, type OvsdbErrorFields } from "./base.ts";

/**
 * A value, condition, mutation or operation that the schema does not allow. `reason` says what is wrong and what to do.
 */
export class ValueError extends OvsdbError {
  override readonly name: string = "ValueError";
  readonly reason: string;
  constructor(table: string | undefined, column: string | undefined, reason: string, fields: OvsdbErrorFields = {}) {
    const place = [table, column].filter((part) => part !== undefined).join(".");
    super("VALUE", place === "" ? reason : `${place}: ${reason}`, { ...fields, table, column });
    this.reason = reason;
  }
}

/** A value has the right type, but is outside the limits that this schema gives its column. */
export class OutOfLimitsError extends ValueError {}

/** An integer beyond ±(2^53-1) came in a column whose policy is "checked". Declare the column "bigint" or "auto". */
export class IntegerRangeError extends OvsdbError {
  override readonly name: string = "IntegerRangeError";
  readonly value: bigint | number;
  constructor(table: string | undefined, column: string | undefined, value: bigint | number) {
    const place = [table, column].filter((part) => part !== undefined).join(".");
    const remedy = 'give the column the integer policy "bigint" or "auto"';
    super("INTEGER_RANGE", `${place}: ${value} cannot be represented exactly as a JavaScript number; ${remedy}`, {
      table,
      column,
    });
    this.value = value;
  }
}

/** A schema that ovsdb-server would refuse. `path` leads to the place, as in `tables.Port.columns.name.type`. */
export class SchemaError extends OvsdbError {
  override readonly name: string = "SchemaError";
  readonly path: string;
  constructor(path: string, reason: string, fields: OvsdbErrorFields = {}) {
    super("SCHEMA", path === "" ? `schema: ${reason}` : `schema, ${path}: ${reason}`, fields);
    this.path = path;
  }
}

/** An operation has matched an unexpected number of rows, or an inserted row would not exist. */
export class ExpectationError extends OvsdbError {
  override readonly name: string = "ExpectationError";
  readonly expected: number;
  readonly actual: number;
  /** `mismatch` replaces the first part of the message, for a caller that knows more than the two numbers. */
  constructor(expected: number, actual: number, fields: OvsdbErrorFields = {}, mismatch?: string) {
    const what = fields.operation?.table === undefined ? "" : ` in ${fields.operation.table}`;
    const outcome = fields.details === undefined ? "" : `; ${fields.details}`;
    const numbers = `expected ${expected} ${expected === 1 ? "row" : "rows"}${what}, but ${actual} matched`;
    super("EXPECTATION", (mismatch ?? numbers) + outcome, fields);
    this.expected = expected;
    this.actual = actual;
  }
}

/** A limit of this client was reached. `limit` names the option to change. */
export class LimitError extends OvsdbError {
  override readonly name: string = "LimitError";
  readonly limit: string;
  constructor(limit: string, message: string, fields: OvsdbErrorFields = {}) {
    super("LIMIT", message, fields);
    this.limit = limit;
  }
}

/** A call that changes no data took too long. For other calls, see {@link OutcomeUnknownError}. */
export class TimeoutError extends OvsdbError {
  override readonly name: string = "TimeoutError";
  constructor(message: string, fields: OvsdbErrorFields = {}) {
    super("TIMEOUT", message, fields);
  }
}

/** The program has closed the database, session or stream. */
export class ClosedError extends OvsdbError {
  override readonly name: string = "ClosedError";
  constructor(message: string, fields: OvsdbErrorFields = {}) {
    super("CLOSED", message, fields);
  }
}

/** Another writer changed the same rows first, in every attempt. Nothing was committed. */
export class ConflictError extends OvsdbError {
  override readonly name: string = "ConflictError";
  readonly attempts: number;
  constructor(attempts: number, message: string, fields: OvsdbErrorFields = {}) {
    super("CONFLICT", message, fields);
    this.attempts = attempts;
  }
}
