/** Finds a deleted row of Northbound in the members' logs or in the backups, and brings it back on the running cluster. */
import { DATABASE_NAMES, nearestWord, type Site } from "@ovnha/cluster/core";
import { clientRemotesOf } from "@ovnha/cluster/internal";
import { dialerOf } from "@ovnha/cluster/kubernetes";
import { tlsOf } from "@ovnha/cluster";
import { type DbFile, replay } from "@ovnha/dbfile";
import { findRows, type FoundRow } from "@ovnha/dbfile/stream";
import { type Database, openDatabase, OutcomeUnknownError } from "@ovnha/ovsdb";
import { type AnyRow, isUuid, type JsonObject } from "@ovnha/ovsdb/core";
import { refusalIn } from "../../execute/probe/edge/write.ts";
import { PlanError } from "../../plan/error.ts";
import { FileSearch, ownServers } from "../../survey/edge/member-logs.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { backupsOf } from "../../survey/edge/spares.ts";
import { type SiteSurveyOptions, surveySite } from "../../survey/edge/survey-site.ts";
import { situationsOf } from "../../survey/situation.ts";
import { lostRows } from "../lost-rows.ts";
import { byUuid, neededColumns, planChanges, type UndeleteChanges, type UndeleteRisk } from "../plan.ts";
import { ambiguous, notFound, refusal, stillThere } from "../refusals.ts";
import type { LiveRows } from "../rivals.ts";

export type UndeleteRequest = Pick<SiteSurveyOptions, "history" | "accepted" | "records" | "signal"> & {
  readonly table: string;
  /** Its name, its uuid, or at least four characters with which that begins. */
  readonly row: string;
  /** The files to search, in this order, in place of the members' logs and the site's backups. */
  readonly from?: readonly string[] | undefined;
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
  };
};

const DATABASE = DATABASE_NAMES.nb;
/** Whole tables are read, and a switch may come back with thousands of ports. In ms. */
const TRANSACTION_MS = 120_000;

/**
 * Returns the plan that brings a row back. It changes nothing.
 *
 * @throws PlanError `ARGUMENT` for an unknown table, `NO_SOURCE` if it is open which cluster is the site's own; `OvsdbError` if
 * no server of that cluster can be used.
 */
export async function planUndelete(site: Site, request: UndeleteRequest): Promise<UndeletePlan> {
  const { table, row, from, signal, history, accepted, records } = request;
  const survey = await surveySite(site, { databases: ["nb"], history, accepted, records, signal });
  const situation = situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
  if (situation === undefined || ownServers(situation).length === 0)
    throw new PlanError("NO_SOURCE", `no server is known to have the site's own ${DATABASE}`, {
      remedy: "run ovnha doctor",
    });
  const clusterId = isUuid(situation.clusterId) ? situation.clusterId : undefined;
  await using db = await connect(site, clusterId, signal);
  const { tables } = db.server.schema;
  if (!tables.has(table)) {
    const meant = nearestWord(table, [...tables.keys()]);
    const remedy = meant === undefined ? `it has ${[...tables.keys()].join(", ")}` : `did you mean ${meant}?`;
    throw new PlanError("ARGUMENT", `${DATABASE} has no table ${JSON.stringify(table)}`, { remedy });
  }
  const columns = tables.get(table)?.columns.has("name") === true ? ["name"] : [];
  const present = (await readLive(db, new Map([[table, columns]]))).tables.get(table) ?? new Map<string, AnyRow>();
  const exists = stillThere(table, row, [...present.values()]);
  const search = new FileSearch((file, place) => planFrom(file, place, db, present, request), signal);
  const backups = async (): Promise<string[]> => (await backupsOf(site, situation)).map(({ path }) => path);
  const planned =
    from !== undefined
      ? await search.inFiles(from)
      : ((await search.inLogs(placesOf(site, undefined, signal), situation)) ??
        (exists === undefined ? await search.inFiles(await backups()) : undefined));
  const plan = planned ?? refusal(exists ?? notFound(table, row, search.searched));
  return { ...plan, clusterId, warnings: [...search.unread, ...plan.warnings] };
}

async function planFrom(
  file: DbFile,
  place: string,
  db: Database,
  present: ReadonlyMap<string, AnyRow>,
  { table, row: wanted, accept = [], signal }: UndeleteRequest,
): Promise<Omit<UndeletePlan, "clusterId"> | undefined> {
  // A file marks an entry as committed only later. That the row is gone from the cluster shows that its deletion counts.
  const options = { includeUncommitted: true, signal };
  const gone = (await findRows(file, { table, row: wanted }, options)).filter(({ uuid }) => !present.has(uuid));
  if (gone.length > 1) return refusal(ambiguous(table, wanted, gone));
  if (gone[0] === undefined) return undefined;
  const { uuid, name, deleted } = gone[0];
  const { content, dateMs } = await replay(file, { ...options, index: deleted && deleted.index - 1, rowsInFile: true });
  const row = content.tables.get(table)?.get(uuid);
  if (row === undefined) return undefined;
  const lost = lostRows(content, { table, row });
  const live = await readLive(db, neededColumns(lost, db.server.schema));
  const changes = planChanges(lost, live, accept, name !== wanted);
  const since = deleted === undefined ? ["what was changed in these rows after this copy does not come back"] : [];
  return { ...changes, warnings: [...since, ...changes.warnings], found: { place, deleted, stateMs: dateMs } };
}

/**
 * Commits the transaction of a plan, and reads the rows back. It is safe to plan and call again after any error.
 *
 * @throws PlanError `REFUSED` for a plan with blockers, or if the database has changed under it; nothing is written then.
 */
export async function undelete(
  site: Site,
  plan: UndeletePlan,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<void> {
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
  const remedy = "run the command again, which makes a new plan";
  const reason = reply === undefined ? undefined : refusalIn(reply);
  if (reason !== undefined) {
    const cause = reason.startsWith("timed out") ? "a row has changed since the plan was made" : reason;
    throw new PlanError("REFUSED", `nothing was written: ${cause}`, { remedy });
  }
  const read = await send(
    plan.rows.map(({ table, uuid }) => ({ op: "select", table, where: byUuid(uuid), columns: ["_uuid"] })),
  );
  if (plan.rows.every((_row, index) => (read[index] as { rows?: readonly unknown[] } | null)?.rows?.length === 1))
    return;
  const text =
    reply === undefined ? "the reply was lost, and the rows are not back so far" : "a client has deleted rows again";
  throw new PlanError("INCONSISTENT", text, { remedy });
}

/** With the id of the cluster, no server of an accidental one is used. */
function connect(site: Site, clusterId: string | undefined, signal: AbortSignal | undefined): Promise<Database> {
  const remotes = clientRemotesOf(site, [DATABASE]).get(DATABASE) ?? [];
  const remote = [...remotes, ...(clusterId === undefined ? [] : [`cid:${clusterId}`])];
  const transport = dialerOf(site);
  return openDatabase(DATABASE, { remote, server: "any", tls: tlsOf(site), signal, ...(transport && { transport }) });
}

/** The server would scan a table once for each name that it is asked for, so each table is read once, with few columns. */
async function readLive(db: Database, needed: ReadonlyMap<string, readonly string[]>): Promise<LiveRows> {
  const lists = await db.transact(
    (tx) => [...needed].map(([table, columns]) => tx.select(table, { columns: ["_uuid", ...columns] })),
    { timeoutMs: TRANSACTION_MS },
  );
  const rowsOf = (index: number): Map<string, AnyRow> => new Map(lists[index]?.map((row) => [row._uuid, row]));
  return {
    schema: db.server.schema,
    tables: new Map([...needed.keys()].map((table, index) => [table, rowsOf(index)])),
  };
}
