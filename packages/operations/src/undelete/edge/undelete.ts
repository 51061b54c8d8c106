/** Finds a deleted row of Northbound in the members' logs or in the backups, and brings it back on the running cluster. */
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { checkOptions } from "../../safety.ts";
import { hasUnrequestedTag, vlanTagWarnings } from "../../survey/vlan-tags.ts";
import { BackupError } from "@ovnha/backup";
import { backupDirectoryOf, covers, readLiveRows, type StreamState } from "@ovnha/backup/internal";
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { clientRemotesOf, dialerOf, tlsOf } from "@ovnha/cluster/internal";
import { findRows, type FoundRow } from "@ovnha/dbfile";
import { type Database, openDatabase, OutcomeUnknownError, type Uuid } from "@ovnha/client";
import { type AnyRow, type DatabaseSchema, isUuid, type JsonObject, RowCodec } from "@ovnha/client/core";
import { errorTagIn, refusalIn } from "../../execute/probe/edge/write.ts";
import { PlanError } from "../../plan/error.ts";
import type { PlanFinding } from "../../plan/plan.ts";
import { neutronUndeleteWarning } from "../../planners/neutron.ts";
import { timeText } from "../../planners/recover/time-text.ts";
import { FileSearch, type OpenedFile, ownServers, stateAt } from "../../survey/edge/member-logs.ts";
import { hasNeutronKeys } from "../../survey/edge/neutron-keys.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { readSource } from "../../survey/edge/source.ts";
import { type SiteSurveyOptions, surveySite } from "../../survey/edge/survey-site.ts";
import { ForeignRows, ownershipColumns } from "../../survey/foreign-rows.ts";
import { situationsOf } from "../../survey/situation.ts";
import { checkOrigin } from "../origin.ts";
import { type LostRows, lostRows } from "../lost-rows.ts";
import {
  byUuid,
  neededColumns,
  planChanges,
  type UndeleteBlocker,
  type UndeleteChanges,
  type UndeleteRisk,
} from "../plan.ts";
import { ambiguous, notAtThatTime, notFound, refusal, stillThere, UUID_START_MIN } from "../refusals.ts";
import type { LiveRows } from "../rivals.ts";
import { type Absence, absencesOf, mayHaveBeenAbsent } from "../../survey/absences.ts";
import { siteCatalogue } from "../../survey/edge/site-backups.ts";
import { readDeletedBefore } from "./deleted-before.ts";
import { otherLosses } from "./other-losses.ts";

export type UndeleteRequest = Pick<SiteSurveyOptions, "history" | "accepted" | "records" | "signal"> & {
  readonly table: string;
  /** Its name, its uuid, or at least eight characters with which that begins. */
  readonly row: string;
  /** The files to search in place of the members' logs and the site's backups: in this order, but the site's own data first. */
  readonly from?: readonly string[] | undefined;
  /** Takes the state of this moment, in ms since 1970, if that is before the deletion. */
  readonly atMs?: number | undefined;
  readonly accept?: readonly UndeleteRisk[] | undefined;
};

export type UndeletePlan = UndeleteChanges & {
  /** The cluster that the plan is for. Undefined for a standalone server. */
  readonly clusterId: string | undefined;
  /** Where the last state of the row was found. Times count in ms from 1970. */
  readonly found?: {
    readonly place: string;
    /** Undefined if the file ends before the deletion, as a backup does. */
    readonly deleted: FoundRow["deleted"];
    /** The time of the last write before that state. */
    readonly stateMs: number | undefined;
    /** The file belongs to the continuous backup, which does not record the comments of clients. */
    readonly isContinuous?: boolean;
  };
  /** What the operator must do afterwards: on a Neutron database, the synchronization. */
  readonly next?: PlanFinding;
};

type Planned = Omit<UndeletePlan, "clusterId">;

/** The running database that the plan is for. */
type LiveDatabase = {
  readonly site: Site;
  readonly clusterId: string | undefined;
  readonly schema: DatabaseSchema;
  readonly signal: AbortSignal | undefined;
};

const DATABASE = DATABASE_NAMES.nb;
const GLOBAL = "NB_Global";
/** A switch may come back with thousands of ports. In ms. */
const TRANSACTION_MS = 120_000;

/**
 * Returns the plan that brings a row back. It changes nothing.
 *
 * @throws PlanError `ARGUMENT` for an unknown table, `NO_SOURCE` if it is open which cluster is the site's own; `OvsdbError` if
 * no server of that cluster can be used.
 */
export async function planUndelete(site: Site, request: UndeleteRequest): Promise<UndeletePlan> {
  checkOptions("planUndelete", request);
  const { table, row, from, atMs, signal, history, accepted, records } = request;
  const survey = await surveySite(site, { databases: ["nb"], history, accepted, records, signal });
  const situation = situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
  if (situation === undefined || ownServers(situation).length === 0)
    throw new PlanError("NO_SOURCE", `cannot find a server that belongs to the original ${DATABASE} cluster`, {
      remedy: "run `ovnha doctor`",
    });
  const clusterId = isUuid(situation.clusterId) ? situation.clusterId : undefined;
  await using db = await connect(site, clusterId, signal);
  const database: LiveDatabase = { site, clusterId, schema: db.server.schema, signal };
  const { tables } = database.schema;
  if (!tables.has(table)) {
    const meant = nearestWord(table, [...tables.keys()]);
    const remedy =
      meant === undefined ? `use one of these tables: ${[...tables.keys()].join(", ")}` : `did you mean ${meant}?`;
    throw new PlanError("ARGUMENT", `${DATABASE} has no table ${JSON.stringify(table)}`, { remedy });
  }
  const columns = tables.get(table)?.columns.has("name") === true ? ["name"] : [];
  const wanted = new Map<string, string[]>(tables.has(GLOBAL) ? [[GLOBAL, []]] : []).set(table, columns);
  const live = await readLive(database, wanted);
  const present = live.tables.get(table) ?? new Map<string, AnyRow>();
  const [globalRow] = live.tables.get(GLOBAL)?.keys() ?? [];
  const exists = stillThere(table, row, [...present.values()]);
  const partial: Planned[] = [];
  let untimely: UndeleteBlocker | undefined;
  const catalogue = await siteCatalogue(site, situation, from?.map(backupDirectoryOf));
  const backups = catalogue.history(atMs);
  const absences = absencesOf(situation, survey.hosts, backups);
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
      : ((await search.inLogs(placesOf(site, undefined, signal), situation)) ??
        (exists === undefined ? await search.inFiles(backups.map(({ path }) => path)) : undefined));
  const stateMs = ({ found }: Planned): number => (found === undefined ? Number.MAX_VALUE : (found.stateMs ?? 0));
  const [planned] = [...(whole === undefined ? [] : [whole]), ...partial].sort((a, b) => stateMs(b) - stateMs(a));
  const plan: Planned = planned ?? refusal(exists ?? untimely ?? notFound(table, row, search.searched));
  const place = plan.found?.place;
  const isFile = place !== undefined && (from !== undefined || backups.some(({ path }) => path === place));
  const originId = isFile ? (await readSource(place, { verify: false, signal })).cid : undefined;
  const running = catalogue.identifyRunning({ clusterId, globalRow, index: situation.leader?.log.index });
  const { blockers, warnings } = checkOrigin(catalogue, running, originId, request.accept);
  return {
    ...plan,
    clusterId,
    blockers: [...blockers, ...plan.blockers],
    warnings: [...search.unread, ...warnings, ...plan.warnings],
  };
}

async function planFrom(
  { file, about, place, isBehind, beginsMs = 0, stream, clusterId, warnings: doubts }: OpenedFile,
  database: LiveDatabase,
  present: ReadonlyMap<string, AnyRow>,
  { table, row: wanted, atMs, accept = [], signal }: UndeleteRequest,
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
  const tagged = [...lost.rows.values()].filter((one) => hasUnrequestedTag(one.table, one.row));
  const warnings = [
    ...(stream === undefined ? doubts : gapWarnings(stream.state, deleted?.dateMs, atMs)),
    ...(isBehind ? [`${place} lacks the newest writes, so the restored row may be out of date`] : []),
    ...(deleted === undefined
      ? ["the rows will be restored as they are in this backup or file, without any later changes"]
      : await otherLosses(file, lost, state, deleted, readUuids, signal)),
    ...changes.warnings,
    ...vlanTagWarnings(tagged.length).map(({ text, remedy }) => `${text}; ${remedy}`),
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

/** Counts the rows of other clients that Neutron's repair would delete once the lost rows are back. */
async function countForeignRows(database: LiveDatabase, lost: LostRows): Promise<Record<string, number>> {
  const foreign = new ForeignRows();
  const live = await readLive(database, ownershipColumns(database.schema));
  for (const [table, rows] of live.tables) for (const row of rows.values()) foreign.add(table, row);
  for (const { table, row } of lost.rows.values()) foreign.add(table, row);
  // Only a router's earlier state refers to its lost ports and routes.
  for (const { from } of lost.incoming) if (from.table === "Logical_Router") foreign.add(from.table, from.row);
  return foreign.counts();
}

/** Warns if the wanted state falls into a gap. The continuous backup records all changes of a gap as one transaction. */
function gapWarnings({ gaps }: StreamState, deletedMs = Number.POSITIVE_INFINITY, atMs = deletedMs): string[] {
  const wantedMs = Math.min(deletedMs, atMs);
  const gap = gaps.find(({ fromMs, toMs }) => fromMs < wantedMs && wantedMs <= toMs);
  if (gap === undefined) return [];
  const period = `from ${timeText(gap.fromMs)} to ${timeText(gap.toMs)}`;
  return [`the continuous backup has a gap ${period}, so the rows will be restored as they were before the gap`];
}

/**
 * Commits the transaction of a plan, and reads the rows back. It is safe to plan and call again after any error.
 *
 * @throws PlanError `REFUSED` for a plan with blockers, or if the database has changed under it; nothing is written then.
 */
export async function undelete(
  site: Site,
  plan: UndeletePlan,
  options: { readonly signal?: AbortSignal | undefined } = {},
): Promise<void> {
  checkOptions("undelete", options);
  const { signal } = options;
  const [blocker] = plan.blockers;
  if (blocker !== undefined) throw new PlanError("REFUSED", blocker.text, { remedy: blocker.remedy });
  await using db = await connect(site, plan.clusterId, signal);
  const [first] = plan.rows;
  const comment = { op: "comment", comment: `ovnha undelete ${first?.table} ${first?.name ?? first?.uuid}` };
  const send = (operations: JsonObject[]) => db.transactRaw(operations, { timeoutMs: TRANSACTION_MS });
  // After a lost reply, the rows themselves show the outcome.
  const reply = await send([...plan.operations, comment]).catch((error: unknown) => {
    if (!(error instanceof OutcomeUnknownError)) throw error;
  });
  const remedy = "run the command again";
  const reason = reply === undefined ? undefined : refusalIn(reply);
  if (reason !== undefined) {
    const cause =
      errorTagIn(reply ?? []) === "timed out" ? "another client changed an affected row in the meantime" : reason;
    throw new PlanError("REFUSED", `nothing was written: ${cause}`, { remedy });
  }
  const read = await send(
    plan.rows.map(({ table, uuid }) => ({ op: "select", table, where: byUuid(uuid), columns: ["_uuid"] })),
  );
  if (plan.rows.every((_row, index) => (read[index] as { rows?: readonly unknown[] } | null)?.rows?.length === 1))
    return;
  const text =
    reply === undefined
      ? "the server's reply was lost, and the rows have not reappeared yet"
      : "the rows were restored, but another client has deleted some of them again";
  throw new PlanError("INCONSISTENT", text, { remedy });
}

/** With the id of the cluster, no server of an accidental one is used. */
function remotesOf(site: Site, clusterId: string | undefined): string[] {
  const remotes = clientRemotesOf(site, [DATABASE]).get(DATABASE) ?? [];
  return [...remotes, ...(clusterId === undefined ? [] : [`cid:${clusterId}`])];
}

function connect(site: Site, clusterId: string | undefined, signal: AbortSignal | undefined): Promise<Database> {
  const remote = remotesOf(site, clusterId);
  const transport = dialerOf(site);
  return openDatabase(DATABASE, { remote, server: "any", tls: tlsOf(site), signal, ...(transport && { transport }) });
}

/** The server would scan a table once for each name that it is asked for, so each table is read once, with few columns. */
async function readLive(
  { site, clusterId, schema, signal }: LiveDatabase,
  needed: ReadonlyMap<string, readonly string[]>,
): Promise<LiveRows> {
  const tables = new Map([...needed.keys()].map((table) => [table, new Map<string, AnyRow>()]));
  const codecs = new Map(
    [...schema.tables].map(([name, table]) => [name, new RowCodec(table, needed.get(name) ?? [], () => "auto")]),
  );
  const onRow = (table: string, uuid: string, json: JsonObject): void => {
    const row = codecs.get(table)?.decodeFull(uuid as Uuid, json);
    if (row !== undefined) tables.get(table)?.set(uuid, row);
  };
  const servers = { remote: remotesOf(site, clusterId).join(","), site, tls: tlsOf(site), transport: dialerOf(site) };
  await readLiveRows(servers, DATABASE, { columns: () => needed, onRow, signal }).catch((cause: unknown) => {
    if (!(cause instanceof BackupError)) throw cause;
    throw new PlanError(signal?.aborted ? "ABORTED" : "NO_SOURCE", cause.message, { cause });
  });
  return { schema, tables };
}
