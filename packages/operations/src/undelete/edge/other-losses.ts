/** Clients often delete an object in several steps. This finds what the steps around the deletion of a row have taken. */
import type { DbFile, FoundRow, Replayed } from "@ovnha/dbfile";
import { type JsonObject, stringifyJson } from "@ovnha/client/core";
import { transactionsOf } from "../../survey/edge/member-logs.ts";
import { labelOf, type LostRows, referencesOf, type TableRow, undeleteCommand, withoutChildren } from "../lost-rows.ts";
import type { LiveRows } from "../key-conflicts.ts";
import { BYTES_MAX, STEPS_MS } from "./deleted-before.ts";

const NAMED_MAX = 5;
const REFERENCE = /\["uuid","([0-9a-f-]{36})"\]/g;

/** Returns warnings about the other rows that the same transaction has deleted, and about references that went shortly before. */
export async function otherLosses(
  file: DbFile,
  first: TableRow,
  { content, rows, incoming }: LostRows,
  state: Pick<Replayed, "index" | "dateMs">,
  deleted: NonNullable<FoundRow["deleted"]>,
  readUuids: (tables: readonly string[]) => Promise<LiveRows>,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const own: string = first.row._uuid;
  const linked = new Set([
    ...referencesOf(content, first).map(({ uuid }) => uuid),
    ...incoming.flatMap(({ from, uuid }) => (uuid === own ? from.row._uuid : [])),
  ]);
  // An operator who has chosen an earlier state knows of the steps.
  const sinceMs = deleted.index === state.index + 1 ? (deleted.dateMs ?? 0) - STEPS_MS : Number.POSITIVE_INFINITY;
  const together: TableRow[] = [];
  const removedMs = new Map<string, number>();
  const deletedFrom = new Map<string, string>();
  for await (const { index, dateMs = 0, isDiff, tables } of transactionsOf(file, signal)) {
    const isStep = index < deleted.index && isDiff && dateMs >= sinceMs;
    if (!isStep && index !== deleted.index) continue;
    for (const { name: table, span } of tables.filter(({ span }) => span.end - span.start <= BYTES_MAX))
      for (const [uuid, change] of Object.entries(file.json(span) as JsonObject)) {
        if (change === null) deletedFrom.set(uuid, table);
        const row = change === null && !isStep && !rows.has(uuid) ? content.tables.get(table)?.get(uuid) : undefined;
        if (row !== undefined) together.push({ table, row });
        // A record has the differences of sets. So the last one that names a reference which is gone has removed it.
        const targets = isStep ? [...stringifyJson(change).matchAll(REFERENCE)].map(([, target = ""]) => target) : [];
        for (const other of uuid === own ? targets : targets.includes(own) ? [uuid] : [])
          if (!linked.has(other)) removedMs.set(other, dateMs);
      }
  }
  const listed = (uuids: readonly string[]): string => {
    const labels = uuids.slice(0, NAMED_MAX).map((uuid) => {
      const table = [...content.tables.values()].find((one) => one.has(uuid));
      const row = table?.get(uuid);
      return table && row
        ? labelOf({ table: table.name, row })
        : `${deletedFrom.get(uuid) ?? "row"} ${uuid.slice(0, 8)}`;
    });
    return labels.join(", ") + (uuids.length > NAMED_MAX ? `, and ${uuids.length - NAMED_MAX} more` : "");
  };
  const warnings: string[] = [];
  const live = together.length > 0 ? await readUuids(together.map(({ table }) => table)) : undefined;
  const missing = withoutChildren(
    content,
    together.filter(({ table, row }) => !live?.tables.get(table)?.has(row._uuid)),
  );
  if (missing.length > 0) {
    const time = new Date(deleted.dateMs ?? 0).toISOString();
    const commands =
      missing.length > NAMED_MAX && deleted.dateMs !== undefined
        ? `\`ovnha undelete --since ${time} --until ${time}\``
        : missing.slice(0, NAMED_MAX).map(undeleteCommand).join(" and ");
    warnings.push(
      `the transaction that deleted this row also deleted ${listed(missing.map(({ row }) => row._uuid))}. To restore ${missing.length === 1 ? "that row" : "those rows"}, run ${commands}`,
    );
  }
  if (removedMs.size === 0) return warnings;
  const before = new Date([...removedMs.values()].reduce((a, b) => Math.min(a, b)) - 1).toISOString();
  const lost = `in the minute before it was deleted, the row lost its link to ${listed([...removedMs.keys()])}`;
  return [...warnings, `${lost}. To restore the state before that change, add --at ${before}`];
}
