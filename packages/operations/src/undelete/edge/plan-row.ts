/** Searches the members' logs and the backups for one deleted row, and plans its return. */
import { covers } from "@ovnha/backup/internal";
import type { AnyRow } from "@ovnha/client/core";
import { findRows } from "@ovnha/dbfile";
import { neutronUndeleteWarning } from "../../planners/neutron.ts";
import { type Absence, absencesOf, mayHaveBeenAbsent } from "../../survey/absences.ts";
import { FileSearch, type OpenedFile, stateAt } from "../../survey/edge/member-logs.ts";
import { hasNeutronKeys } from "../../survey/edge/neutron-keys.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { UndeleteBlocker } from "../draft.ts";
import { lostRows } from "../lost-rows.ts";
import { neededColumns, planChanges, tagWarnings } from "../plan.ts";
import { ambiguous, gapWarnings, notAtThatTime, notFound, refusal, stillThere, UUID_START_MIN } from "../refusals.ts";
import type { LiveRows } from "../key-conflicts.ts";
import { readDeletedBefore } from "./deleted-before.ts";
import { countForeignRows, DATABASE, type LiveDatabase, readLive } from "./live.ts";
import { otherLosses } from "./other-losses.ts";
import type { Planned, RowRequest, SearchContext, SearchResult } from "./request.ts";

export async function planRow(
  { database, situation, catalogue, hosts }: SearchContext,
  request: RowRequest,
): Promise<SearchResult> {
  const { table, row, from, atMs, signal } = request;
  const columns = database.schema.tables.get(table)?.columns.has("name") === true ? ["name"] : [];
  const live = await readLive(database, new Map([[table, columns]]));
  const present = live.tables.get(table) ?? new Map<string, AnyRow>();
  const exists = stillThere(table, row, [...present.values()]);
  const partial: Planned[] = [];
  let untimely: UndeleteBlocker | undefined;
  const backups = catalogue.history(atMs);
  const absences = absencesOf(situation, hosts, backups);
  const search = new FileSearch(async (opened) => {
    const planned = await planFrom(opened, database, present, request, absences);
    if (planned === "not then") {
      // An older file may still have that moment.
      if (atMs !== undefined) untimely = notAtThatTime(table, row, atMs);
      return undefined;
    }
    if (!opened.isBehind || planned?.found === undefined || planned.found.deleted !== undefined) return planned;
    // A backup may be newer than the log of a member that is down.
    partial.push(planned);
    return undefined;
  }, signal);
  const whole =
    from !== undefined
      ? await search.inFiles(catalogue.ownFirst(from))
      : ((await search.inLogs(placesOf(database.site, undefined, signal), situation)) ??
        (exists === undefined ? await search.inFiles(backups.map(({ path }) => path)) : undefined));
  const stateMs = ({ found }: Planned): number => (found === undefined ? Number.MAX_VALUE : (found.stateMs ?? 0));
  const [planned] = [...(whole === undefined ? [] : [whole]), ...partial].sort((a, b) => stateMs(b) - stateMs(a));
  const plan: Planned = planned ?? refusal(exists ?? untimely ?? notFound(table, row, search.searched));
  const place = plan.found?.place;
  const isFile = place !== undefined && (from !== undefined || backups.some(({ path }) => path === place));
  return {
    plan,
    unread: search.unread,
    paths: isFile ? [place] : [],
    isBeyondLogs: isFile || (place === undefined && exists === undefined),
  };
}

async function planFrom(
  { file, about, place, isBehind, beginsMs = 0, stream, clusterId, warnings: doubts }: OpenedFile,
  database: LiveDatabase,
  present: ReadonlyMap<string, AnyRow>,
  { table, row: wanted, atMs, accept = [], signal }: RowRequest,
  absences: readonly Absence[],
): Promise<Planned | "not then" | undefined> {
  if (about.name !== DATABASE) return undefined;
  // That the row is gone from the cluster shows that its deletion was committed.
  const gone = (await findRows(file, { table, row: wanted }, { includeUncommitted: true, signal })).filter(
    ({ uuid, name }) => !present.has(uuid) && (name === wanted || wanted.length >= UUID_START_MIN),
  );
  if (gone.length > 1) return refusal(ambiguous(table, wanted, gone));
  if (gone[0] === undefined) return undefined;
  const { uuid, name, deleted } = gone[0];
  if (atMs !== undefined && atMs < beginsMs) return "not then";
  const state = await stateAt(file, { index: deleted && deleted.index - 1, dateMs: atMs, signal });
  const row = state?.content.tables.get(table)?.get(uuid);
  if (state === undefined || row === undefined) return "not then";
  const isAtMoment = atMs !== undefined && atMs < (deleted?.dateMs ?? Number.POSITIVE_INFINITY);
  if (isAtMoment && mayHaveBeenAbsent(absences, clusterId, state.dateMs ?? 0, atMs)) return "not then";
  // A gap ends the search, because an older backup is even further from that moment.
  if (isAtMoment && stream !== undefined && atMs <= stream.endMs && !covers(stream, atMs))
    return refusal(notAtThatTime(table, wanted, atMs));
  const deletedBefore = deleted === undefined ? [] : await readDeletedBefore(file, state.content, deleted, signal);
  const lost = lostRows(state.content, { table, row }, deletedBefore);
  const live = await readLive(database, neededColumns(lost, database.schema));
  const changes = planChanges(lost, live, accept, name !== wanted);
  const readUuids = (tables: readonly string[]): Promise<LiveRows> =>
    readLive(database, new Map(tables.filter((one) => database.schema.tables.has(one)).map((one) => [one, []])));
  const warnings = [
    ...(stream === undefined ? doubts : gapWarnings(stream.state, deleted?.dateMs, atMs)),
    ...(isBehind ? [`${place} lacks the newest writes, so the restored row may be out of date`] : []),
    ...(deleted === undefined
      ? ["the rows will be restored as they are in this backup or file, without any later changes"]
      : await otherLosses(file, { table, row }, lost, state, deleted, readUuids, signal)),
    ...changes.warnings,
    ...tagWarnings(lost),
  ];
  return {
    ...changes,
    warnings,
    found: { place, deleted, stateMs: state.dateMs, ...(stream !== undefined && { isContinuous: true }) },
    ...((await hasNeutronKeys(file, signal)) && {
      next: neutronUndeleteWarning(await countForeignRows(database, lost)),
    }),
  };
}
