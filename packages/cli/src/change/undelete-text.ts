/** The plan of `ovnha undelete`, for people. */
import type { UndeletePlan } from "@ovnha/operations";
import { dateText } from "../file/text.ts";
import { completeCommands } from "../report/advice.ts";
import type { SiteFlags } from "../site/options.ts";
import { REFUSED_HEADLINE } from "../terminal/confirm.ts";
import { visibleLine } from "../terminal/output.ts";
import { count } from "../terminal/text.ts";

type Row = UndeletePlan["rows"][number];

const NAMES_MAX = 8;
/** The plan of a mass deletion has a count and this many examples for each table. */
const EXAMPLES_MAX = 3;

export function planText(plan: UndeletePlan, flags: SiteFlags): string {
  const { blockers, warnings, next } = plan;
  // The error of an unreadable file can have indented lines, such as the command that unpacks it.
  const advice = warnings.flatMap((text) => `warning: ${text}`.split(/\n(?= {2})/));
  if (next !== undefined) advice.push(`warning: ${next.text}`);
  for (const { code, text, remedy } of blockers) advice.push(`REFUSED ${code}: ${text}`, `  remedy: ${remedy}`);
  // A command in a client's comment is no advice, so it stays as it is.
  const lines = [...rowLines(plan), ...deletionLines(plan), ...advice.map((line) => completeCommands(line, flags))];
  if (blockers.length > 0) lines.unshift(REFUSED_HEADLINE);
  return lines.map((line) => `${visibleLine(line)}\n`).join("");
}

function rowLines(plan: UndeletePlan): string[] {
  const [first] = plan.rows;
  if (plan.found === undefined || first === undefined) return [];
  const { place, deleted, stateMs, isContinuous } = plan.found;
  const unknownClient = isContinuous
    ? "an unknown client (the continuous backup does not record clients)"
    : "an unknown client (the transaction has no comment)";
  return [
    `${first.table} ${first.name ?? first.description ?? ""} (${first.uuid})`.replace("  ", " "),
    ...(deleted === undefined
      ? [`  was deleted after ${dateText(stateMs)} (exact time and client unknown)`]
      : [`  was deleted at ${dateText(deleted.dateMs)}`, `  by ${deleted.comment ?? unknownClient}`]),
    `  Found a copy from ${dateText(stateMs)} in ${place}.`,
    ...changeLines(plan, namesText),
  ];
}

function deletionLines(plan: UndeletePlan): string[] {
  if (plan.deletions === undefined) return [];
  const { places, transactions, firstMs, lastMs, comments, skipped } = plan.deletions;
  const time = firstMs === lastMs ? `at ${dateText(firstMs)}` : `from ${dateText(firstMs)} to ${dateText(lastMs)}`;
  return [
    `Found ${count(transactions, "deleting transaction")} in ${places.join(" and ")},`,
    `  ${time}`,
    ...comments.map((comment) => `  by ${comment}`),
    ...changeLines(plan, examplesText),
    ...section("Rows that stay deleted, because of later changes:", skipped, tableOf, examplesText),
    ...(plan.transactions.length > 1
      ? [`The rows will return in ${plan.transactions.length} transactions, the rules before the ports.`]
      : []),
    ...(plan.logCopies === undefined
      ? []
      : [`That can trigger a compaction, so the log will first be copied to ${plan.logCopies.folder}.`]),
  ];
}

const tableOf = ({ table }: Row): string => table;

function changeLines({ rows, references }: UndeletePlan, listText: (rows: readonly Row[]) => string): string[] {
  const columnOf = ({ table, column }: UndeletePlan["references"][number]): string => `${table} (${column})`;
  // A row that returns can also get references back, if they were removed before its deletion.
  const returning = new Set(rows.map(({ uuid }) => uuid));
  const existing = references.filter(({ uuid }) => !returning.has(uuid));
  return [
    ...section("Rows to restore:", rows, tableOf, listText),
    ...section("Existing rows whose references will be restored:", existing, columnOf, listText),
  ];
}

/** Returns a heading and a line for each kind of rows, or nothing if there are none. */
function section<Item extends Row>(
  heading: string,
  rows: readonly Item[],
  kindOf: (row: Item) => string,
  listText: (rows: readonly Row[]) => string,
): string[] {
  const lines = [...Map.groupBy(rows, kindOf)].map(([kind, own]) => {
    const distinct = new Map(own.map((row) => [row.uuid, row]));
    return `  ${kind}: ${listText([...distinct.values()])}`;
  });
  return lines.length === 0 ? [] : [heading, ...lines];
}

function namesText(rows: readonly Row[]): string {
  const rowText = ({ uuid, name, description }: Row): string =>
    name ?? uuid.slice(0, 8) + (description === undefined ? "" : ` (${description})`);
  const more = rows.length > NAMES_MAX ? `, and ${rows.length - NAMES_MAX} more` : "";
  return rows.slice(0, NAMES_MAX).map(rowText).join(", ") + more;
}

function examplesText(rows: readonly Row[]): string {
  const names = rows.flatMap(({ name }) => name ?? []).slice(0, EXAMPLES_MAX);
  const more = rows.length > names.length ? ", …" : "";
  return count(rows.length, "row") + (names.length === 0 ? "" : ` (${names.join(", ")}${more})`);
}
