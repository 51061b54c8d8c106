/** Turns the look-up of a failed transaction's rows into the text and advice of a notice. */
import type { FoundRow, RowLookUp } from "../observe/look-ups/rows.ts";
import type { Occurrence } from "./types.ts";

const LISTED_MAX = 3;
const NAME_CHARACTERS_MAX = 80;

const listOf = (parts: readonly string[]): string => new Intl.ListFormat("en").format(parts);

/** Returns a text such as `Address_Set 3f2a91c0 (name="web")`. Anyone who can write a row chooses its names, so they are quoted. */
export function describeRow({ table, uuid, names }: FoundRow): string {
  const values = Object.entries(names).map(
    ([column, value]) => `${column}=${JSON.stringify(value.slice(0, NAME_CHARACTERS_MAX))}`,
  );
  return `${table} ${uuid.slice(0, 8)}${values.length === 0 ? "" : ` (${values.join(", ")})`}`;
}

function describeRows(rows: readonly FoundRow[]): string {
  const more = rows.length > LISTED_MAX ? [`${rows.length - LISTED_MAX} more`] : [];
  return listOf([...rows.slice(0, LISTED_MAX).map(describeRow), ...more]);
}

function describeNamed({ referrers, ...row }: RowLookUp["named"][number]): string {
  const counts = referrers.map(({ table, count }) => `${count} ${table} ${count === 1 ? "row" : "rows"}`);
  return `Southbound has ${describeRow(row)}${counts.length === 0 ? "" : `, which is referenced by ${listOf(counts)}`}.`;
}

/**
 * Adds what the look-up has found to a notice about ovn-northd's commits. The command only shows a row, because a matching
 * value does not prove that the row is unwanted.
 */
export function withBlockingRows(notice: Occurrence, { named, sources, isComplete }: RowLookUp): Occurrence {
  const text = [notice.text, ...named.map(describeNamed)].join(" ");
  // A row of a table that both databases have matches in every name, so it is the stronger suspect.
  const tables = new Set(named.flatMap((row) => [row, ...row.referrers]).map(({ table }) => table));
  const twins = sources.filter(({ table }) => tables.has(table));
  const suspects = twins.length > 0 ? twins : sources;
  const [first] = suspects;
  if (first !== undefined)
    return {
      text,
      remedy: `The likely cause is in Northbound: ${describeRows(suspects)}. If such a row is left over or has a wrong value, delete or correct it. ovn-northd then continues automatically. It logs the reason at most once a minute, so after a change, wait that long before you check again.`,
      command: ["ovn-nbctl", "list", first.table, first.uuid],
    };
  const [row] = named;
  if (!isComplete || row === undefined) return { ...notice, text };
  return {
    text,
    remedy:
      "No Northbound row has the names of these rows. The cause may be a Southbound row that ovn-northd does not clean up, or one that another client wrote. Check the rows listed above.",
    command: ["ovn-sbctl", "list", row.table, row.uuid],
  };
}
