/** Why no row was chosen to be brought back, or only an older state of it. */
import type { StreamState } from "@ovnha/backup/internal";
import { selectsUnknown, UNKNOWN_CLIENT } from "@ovnha/cluster/internal/core";
import type { FoundRow } from "@ovnha/dbfile";
import type { AnyRow } from "@ovnha/client/core";
import { timeText } from "../planners/recover/time-text.ts";
import type { UndeleteBlocker } from "./draft.ts";
import type { UndeleteChanges } from "./plan.ts";

const LISTED_MAX = 10;

/** A shorter word may be a name that only looks like the beginning of a uuid. */
export const UUID_START_MIN = 8;

export function refusal(blocker: UndeleteBlocker): UndeleteChanges {
  return { rows: [], references: [], blockers: [blocker], warnings: [], operations: [], transactions: [] };
}

export function stillThere(table: string, wanted: string, present: readonly AnyRow[]): UndeleteBlocker | undefined {
  const start = wanted.length < UUID_START_MIN ? undefined : wanted.toLowerCase();
  const row = present.find(({ _uuid, name }) => name === wanted || (start !== undefined && _uuid.startsWith(start)));
  if (row === undefined) return undefined;
  const remedy = "there is nothing to undelete. To see what has changed, run `ovnha file diff BACKUP live`";
  return { code: "EXISTS", text: `${table} ${wanted} already exists`, remedy };
}

export function ambiguous(table: string, wanted: string, rows: readonly FoundRow[]): UndeleteBlocker {
  const lines = rows
    .toSorted((a, b) => (b.deleted?.index ?? 0) - (a.deleted?.index ?? 0))
    .slice(0, LISTED_MAX)
    .map(({ uuid, deleted }) => uuid.slice(0, 8) + (deleted?.dateMs ? ` (deleted ${timeText(deleted.dateMs)})` : ""));
  const text = `${rows.length} deleted ${table} rows match ${wanted}: ${lines.join(", ")}`;
  return { code: "AMBIGUOUS", text, remedy: "use one of these UUIDs instead of the name" };
}

/** The row was deleted, but no file has it at the moment that was asked for. */
export function notAtThatTime(table: string, wanted: string, atMs: number): UndeleteBlocker {
  const text = `${table} ${wanted} was found, but no file has its state at ${timeText(atMs)}`;
  const remedy = "omit --at to restore the row's last state, or specify a later time";
  return { code: "NOT_FOUND", text, remedy };
}

/** Routes, ACLs and NAT rules have no name, or rarely one, and operators try their prefix or match instead. */
export function notFound(
  table: string,
  wanted: string,
  searched: readonly { readonly place: string; readonly beginsMs: number | undefined }[],
): UndeleteBlocker {
  const places = searched.map(({ place, beginsMs }) => place + (beginsMs ? ` (from ${timeText(beginsMs)})` : ""));
  const shown =
    places.length > LISTED_MAX ? [...places.slice(0, 5), `${places.length - 6} more`, places.at(-1)] : places;
  const other = "specify another backup or a member's database file with --from";
  if (shown.length === 0)
    return {
      code: "NOT_FOUND",
      text: `there is no readable backup or database file to search for ${table} ${wanted}`,
      remedy: other,
    };
  const text = `no deleted ${table} ${wanted} was found in ${shown.join(", ")}`;
  const lookUp = `\`ovnha file diff BACKUP live\` or \`ovnha file show FILE ${table} --at TIME\``;
  return {
    code: "NOT_FOUND",
    text,
    remedy: `look up the row's name or UUID with ${lookUp}, or ${other}`,
  };
}

/** Warns if the wanted state falls into a gap. The continuous backup records all changes of a gap as one transaction. */
export function gapWarnings(
  { gaps }: StreamState,
  deletedMs: number = Number.POSITIVE_INFINITY,
  atMs: number = deletedMs,
): string[] {
  const wantedMs = Math.min(deletedMs, atMs);
  const gap = gaps.find(({ fromMs, toMs }) => fromMs < wantedMs && wantedMs <= toMs);
  if (gap === undefined) return [];
  const period = `from ${timeText(gap.fromMs)} to ${timeText(gap.toMs)}`;
  return [`the continuous backup has a gap ${period}, so the rows will be restored as they were before the gap`];
}

/** No transaction of a selection has deleted a row. */
export function noDeletions(selection: {
  readonly transaction?: number | undefined;
  readonly tables?: readonly string[] | undefined;
  readonly client?: string | undefined;
}): UndeleteBlocker {
  const { transaction, tables, client } = selection;
  const where = transaction === undefined ? "that period" : `transaction ${transaction}`;
  const by = client === undefined ? "" : ` by the client ${JSON.stringify(client)}`;
  const text = `no deletion of ${tables?.join(" or ") ?? "any"} rows${by} was found in ${where}`;
  const unrecorded = selectsUnknown(client)
    ? ""
    : `. The continuous backup records no clients. To include all its deletions, use --client ${UNKNOWN_CLIENT}`;
  const remedy = `run \`ovnha doctor\`, which lists recent mass deletions, or pass a copy of a member's database file to --from${unrecorded}`;
  return { code: "NOT_FOUND", text, remedy };
}
