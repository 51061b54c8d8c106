/** The condition of a replica. OVSDB combines a monitor's clauses with OR, but those of a query with AND (ovsdb-server(7) §4.1.12). */
import { ValueError } from "../error/index.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { OrRows } from "../value/uuid.ts";

type AnyOf<Where> = { readonly anyOf: Extract<Where, readonly unknown[]> };

/** A condition, or `{ anyOf }` with a list of its clauses. */
export type OrAnyOf<Where> = Where | AnyOf<Where>;

/** Like `OrAnyOf`, but a row may stand for its uuid. */
export type OrAnyOfWithRows<Where> = OrRows<Where> | AnyOf<OrRows<Where>>;

/** Replaces `{ anyOf }` with its list of clauses. A bare list of several clauses is refused, because it looks like AND. */
export function resolveAnyOf(schema: DatabaseSchema, table: string, where: unknown): unknown {
  if (Array.isArray(where) && where.length > 1 && typeof where[0] !== "string") {
    const remedy = "write { anyOf: clauses } if you mean that, or use db.view to require all of them";
    throw new ValueError(table, undefined, `a replica would get the rows that meet any of these clauses; ${remedy}`);
  }
  const isAnyOf = typeof where === "object" && where !== null && "anyOf" in where;
  if (!isAnyOf || schema.tables.get(table)?.columns.has("anyOf") === true) return where;
  const { anyOf, ...others } = where;
  if (!Array.isArray(anyOf) || Object.keys(others).length > 0)
    throw new ValueError(
      table,
      undefined,
      "has an invalid condition; anyOf needs a list of clauses, and no other key beside it",
    );
  // OVSDB takes an empty list to mean all rows.
  return anyOf.length === 0 ? false : anyOf;
}
