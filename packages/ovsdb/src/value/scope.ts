/**
 * Ties a placeholder to its transaction. Every transaction numbers its operations from 0, so in another transaction a
 * placeholder would stand for another row.
 */
import { ValueError } from "../error/index.ts";

let nextId = 0;
/** The transaction whose arguments are being encoded. Encoders are shared by all transactions, and never wait. */
let encoding: TransactionScope | undefined;

/** The identity of one transaction, or of one attempt of an edit. */
export class TransactionScope {
  /** A number, so that a copy of a placeholder is still recognized. */
  readonly id: number = nextId++;
  /** False once the function that builds the transaction has returned. */
  isOpen = true;

  /** Calls `encode`, during which only the placeholders of this transaction are accepted. */
  run<T>(encode: () => T): T {
    const outer = encoding;
    encoding = this;
    try {
      return encode();
    } finally {
      encoding = outer;
    }
  }
}

/** @throws ValueError if the value is a placeholder of another transaction, or of one that has ended. */
export function checkScope(value: unknown, table?: string, column?: string): void {
  if (typeof value !== "object" || value === null) return;
  const { scope, table: inserted } = value as { readonly scope?: TransactionScope; readonly table?: string };
  if (typeof scope?.id !== "number" || (encoding === undefined ? scope.isOpen : scope.id === encoding.id)) return;
  const what = inserted === undefined ? "the result of an operation" : `the result of tx.insert("${inserted}", …)`;
  throw new ValueError(
    table,
    column,
    `${what} belongs to another transaction, or to an earlier attempt of this edit; return it from that transaction's function and use the resolved value, as in const uuid = await db.transact((tx) => tx.insert(table, row))`,
  );
}
