/** Warns about a replica's condition that may have been meant as AND. */

/** Table names can come from a program's data, so there may be any number of them. */
const WARNINGS_MAX = 1_000;
const reported = new Set<string>();

/** Emits one process warning for each table whose condition is a bare list of several clauses. */
export function warnIfAmbiguous(table: string, where: unknown): void {
  // A clause without its enclosing list is refused later, and must not use up the warning.
  if (!Array.isArray(where) || where.length < 2 || typeof where[0] === "string") return;
  if (reported.has(table) || reported.size >= WARNINGS_MAX) return;
  reported.add(table);
  process.emitWarning(
    `the replica of ${table} gets the rows that meet any of its clauses, unlike select; write { anyOf: [...] } to confirm this, or use db.view to require all clauses`,
    { code: "OVNHA_AMBIGUOUS_CONDITION" },
  );
}
