/** Whether a source has far fewer rows than what it would replace. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import { withoutLearnedTables } from "../../survey/client-rows.ts";
import type { RestoreFacts, RowReference, SourceFacts } from "../../survey/facts.ts";
import type { Findings } from "../findings.ts";
import { ovnha } from "@ovnha/cluster/internal";

type Rows = Readonly<Record<string, number>>;

/** A source with a smaller part of the known rows is refused. */
const SHARE_MIN = 0.5;
/** A table that has lost all of so many rows is suspicious, however large the others are. */
const TABLE_ROWS_MIN = 10;

const total = (rows: Rows): number => Object.values(rows).reduce((sum, count) => sum + count, 0);

export function judgeRows({ sources, references = [] }: RestoreFacts, findings: Findings): void {
  for (const source of sources) {
    const { rows } = source;
    if (rows === undefined) continue;
    const [worst = total(rows) === 0 ? { text: "has no rows" } : undefined] = references
      .filter(({ database }) => database === source.database)
      .flatMap((reference) => compare(rows, reference))
      .sort((a, b) => b.lost - a.lost);
    if (worst === undefined) continue;
    findings.refuse("SOURCE_SMALLER", `${source.path} ${worst.text}`, [
      { text: "look for a backup ({command})", command: ovnha("backup list") },
      { text: "or member database file ({command})", command: ovnha("file rank") },
      `with the complete ${DATABASE_NAMES[source.database]} data`,
    ]);
  }
}

function compare(rows: NonNullable<SourceFacts["rows"]>, { what, rows: reference }: RowReference) {
  const known = withoutLearnedTables(reference);
  const [now, then] = [total(withoutLearnedTables(rows)), total(known)];
  const lost = then - now;
  if (now < then * SHARE_MIN) return [{ lost, text: `has only ${plural(now, "row")}, but ${what} has ${then}` }];
  const emptied = Object.entries(known).filter(([table, count]) => count >= TABLE_ROWS_MIN && (rows[table] ?? 0) === 0);
  if (emptied.length === 0) return [];
  const list = emptied.map(([table, count]) => `${count} ${table} rows`);
  return [{ lost, text: `has none of the ${list.join(" and ")} that ${what} has` }];
}
