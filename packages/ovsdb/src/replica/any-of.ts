/** The condition of a replica. OVSDB combines a monitor's clauses with OR, but those of a query with AND (ovsdb-server(7) §4.1.12). */
import { warnOnce } from "../arguments/warn.ts";
import { ValueError } from "../error/index.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { OrRows } from "../value/uuid.ts";

type AnyOf<Where> = { readonly anyOf: Extract<Where, readonly unknown[]> };

/** A condition, or `{ anyOf }` with a list of its clauses. */
export type OrAnyOf<Where> = Where | AnyOf<Where>;

/** Like `OrAnyOf`, but a row may stand for its uuid. */
export type OrAnyOfWithRows<Where> = OrRows<Where> | AnyOf<OrRows<Where>>;

/** Replaces `{ anyOf }` with its list of clauses. A bare list of several clauses means the same, but may have been meant as AND. */
export function resolveAnyOf(schema: DatabaseSchema, table: string, where: unknown): unknown {
  // A clause without its enclosing list is refused later, and must not use up the warning.
  if (Array.isArray(where) && where.length > 1 && typeof where[0] !== "string")
    warnOnce(
      "OVNHA_AMBIGUOUS_CONDITION",
      `the replica of ${table} gets the rows that meet any of its clauses, unlike select; write { anyOf: [...] } to confirm this, or use db.view to require all clauses`,
    );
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
