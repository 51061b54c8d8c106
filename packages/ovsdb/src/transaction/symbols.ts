import { ValueError } from "../error/index.ts";
import type { TransactionScope } from "../value/scope.ts";
import type { Uuid } from "../value/uuid.ts";

/**
 * Stands for the result of an operation until the transaction is committed. `transact` replaces it in the return value
 * of the builder function.
 */
export abstract class Pending<Answer> {
  /** @internal Type only: what this becomes. */
  declare readonly answer: Answer;
  /** Position of the operation among those that are sent; set when the operations are laid out. */
  readonly operation: { readonly id: number };
  /** @internal The only transaction in which this is valid. */
  readonly scope?: TransactionScope | undefined;
  constructor(operation: { readonly id: number }, scope?: TransactionScope) {
    this.operation = operation;
    this.scope = scope;
  }

  /** @internal A placeholder must not become text or a number, as in a template string or a comparison. */
  [Symbol.toPrimitive](): never {
    throw notKnownYet();
  }
}

function notKnownYet(): ValueError {
  const remedy = "return it from the function and use the resolved value, or read rows with db.edit";
  return new ValueError(
    undefined,
    undefined,
    `the result of an operation is not known inside its transaction; ${remedy}`,
  );
}

/** Rows that a `select` inside the transaction will return. */
export class PendingRows<Row> extends Pending<readonly Row[]> {
  /** @internal `if (!rows.length)` would always hold. */
  get length(): never {
    throw notKnownYet();
  }

  /** @internal */
  get 0(): never {
    throw notKnownYet();
  }
}

/** How many rows an `update`, `mutate` or `delete` will have touched. */
export class PendingCount extends Pending<number> {}

/**
 * A row that this transaction inserts. In the same transaction, it can be used instead of a uuid (RFC 7047 §5.1,
 * `<named-uuid>`). `transact` replaces it with the uuid of the row.
 */
export class InsertedRow<Table extends string = string> extends Pending<Uuid<Table>> {
  readonly table: Table;
  /** The `uuid-name` on the wire, an `<id>` of RFC 7047 §3.1. */
  readonly namedUuid: string;
  constructor(operation: { readonly id: number }, table: Table, namedUuid: string, scope?: TransactionScope) {
    super(operation, scope);
    this.table = table;
    this.namedUuid = namedUuid;
    // An assignment to a column would write nothing.
    Object.freeze(this);
  }

  /** @internal Without it, `row._uuid` would be `undefined`, which clears an optional reference. */
  get _uuid(): this {
    return this;
  }
}

/** The builder function's return value with every {@link Pending} replaced by its answer. */
export type Answered<T> =
  T extends Pending<infer Answer>
    ? Answer
    : T extends readonly (infer Element)[]
      ? readonly Answered<Element>[]
      : T extends Readonly<Record<string, unknown>>
        ? { readonly [Member in keyof T]: Answered<T[Member]> }
        : T;

/** Down to this depth, arrays and plain objects are copied. Deeper ones are kept unless they hold a {@link Pending}. */
const COPIED_DEPTH = 4;
const DEPTH_MAX = 100;

/** Replaces every {@link Pending} in a value by its result. */
export function answered<T>(value: T, answerOf: (pending: Pending<unknown>) => unknown): Answered<T> {
  return replace(value, answerOf, 0, undefined) as Answered<T>;
}

/** `deep` has the results for the deeper objects that were met, so that cycles end. */
function replace(
  value: unknown,
  answerOf: (pending: Pending<unknown>) => unknown,
  depth: number,
  deep: Map<object, unknown> | undefined,
): unknown {
  if (value instanceof Pending) return answerOf(value);
  if (depth >= DEPTH_MAX || typeof value !== "object" || value === null) return value;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (!Array.isArray(value) && prototype !== Object.prototype && prototype !== null) return value;
  const met = depth < COPIED_DEPTH ? undefined : (deep ?? new Map<object, unknown>());
  if (met?.has(value)) return met.get(value);
  met?.set(value, value);
  let isChanged = met === undefined;
  const inner = (member: unknown): unknown => {
    const replaced = replace(member, answerOf, depth + 1, met);
    isChanged ||= !Object.is(replaced, member);
    return replaced;
  };
  const copy = Array.isArray(value)
    ? value.map(inner)
    : Object.fromEntries(Object.entries(value).map(([name, member]) => [name, inner(member)]));
  if (!isChanged) return value;
  met?.set(value, copy);
  return copy;
}
