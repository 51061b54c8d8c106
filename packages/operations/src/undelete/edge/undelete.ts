/** Finds deleted rows of Northbound in the members' logs or in the backups, and brings them back on the running cluster. */
import { backupDirectoryOf } from "@ovnha/backup/internal";
import { type DatabaseSchema, isUuid } from "@ovnha/client/core";
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { DATABASE_NAMES, databasesOf, type Site } from "@ovnha/cluster/internal/core";
import { stateFolder } from "../../memory/edge/state-files.ts";
import { PlanError } from "../../plan/error.ts";
import { checkOptions } from "../../safety.ts";
import { logPlace, ownServers } from "../../survey/edge/member-logs.ts";
import { siteCatalogue } from "../../survey/edge/site-backups.ts";
import { readSource } from "../../survey/edge/source.ts";
import { surveySite } from "../../survey/edge/survey-site.ts";
import { type Situation, situationsOf } from "../../survey/situation.ts";
import { checkOrigin } from "../origin.ts";
import { commitPlan, type UndeleteOptions } from "./commit.ts";
import { connect, DATABASE, type LiveDatabase, readLive } from "./live.ts";
import { copyLogs, offerLogCopies } from "./log-copies.ts";
import { NorthdPace, UNMARK } from "./northd-pace.ts";
import { planDeletions } from "./plan-deletions.ts";
import { planRow } from "./plan-row.ts";
import { checkRequest, isForRow, type Planned, type UndeletePlan, type UndeleteRequest } from "./request.ts";

const GLOBAL = "NB_Global";
const CLEANUP_MS = 5_000;

/**
 * Returns the plan that brings back one row, or all rows that a transaction or a period has deleted. It changes nothing.
 *
 * @throws PlanError `ARGUMENT` for an unknown table or an unclear selection, `NO_SOURCE` if it is open which cluster is the site's own; `OvsdbError` if
 * no server of that cluster can be used.
 */
export async function planUndelete(site: Site, request: UndeleteRequest): Promise<UndeletePlan> {
  checkOptions("planUndelete", request);
  checkRequest(request);
  const { from, signal, history, accepted, records } = request;
  const survey = await surveySite(site, { databases: ["nb"], history, accepted, records, signal });
  const situation = situationsOf(site, survey.observation, survey).find(({ key }) => key === "nb");
  if (situation === undefined || ownServers(situation).length === 0)
    throw new PlanError("NO_SOURCE", `cannot find a server that belongs to the original ${DATABASE} cluster`, {
      remedy: "run `ovnha doctor`",
    });
  const clusterId = isUuid(situation.clusterId) ? situation.clusterId : undefined;
  await using db = await connect(site, clusterId, signal);
  const database: LiveDatabase = { site, clusterId, schema: db.server.schema, signal };
  for (const table of isForRow(request) ? [request.table] : (request.tables ?? []))
    requireTable(database.schema, table);
  const globals = await readLive(database, new Map(database.schema.tables.has(GLOBAL) ? [[GLOBAL, []]] : []));
  const [globalRow] = globals.tables.get(GLOBAL)?.keys() ?? [];
  const catalogue = await siteCatalogue(site, situation, from?.map(backupDirectoryOf));
  const context = { database, situation, catalogue, hosts: survey.hosts };
  const { plan, unread, paths, isBeyondLogs } = await (isForRow(request)
    ? planRow(context, request)
    : planDeletions(context, request));
  const sources = await Promise.all(paths.map((path) => readSource(path, { verify: false, signal })));
  const running = catalogue.identifyRunning({ clusterId, globalRow, index: situation.leader?.log.index });
  const origins = [...new Set(sources.map(({ cid }) => cid))].map((id) =>
    checkOrigin(catalogue, running, id, request.accept),
  );
  const folder = request.stateFolder ?? stateFolder(site);
  const members = membersToCopy(plan, situation);
  const sinceMs = isForRow(request) ? undefined : request.sinceMs;
  const offers = isBeyondLogs && from === undefined ? await offerLogCopies(folder, clusterId, sinceMs) : [];
  return {
    ...plan,
    ...(members.length > 0 && { logCopies: { folder, members } }),
    clusterId,
    blockers: [...origins.flatMap(({ blockers }) => blockers), ...plan.blockers],
    warnings: [...unread, ...offers, ...origins.flatMap(({ warnings }) => warnings), ...plan.warnings],
  };
}

/** Returns all members if a large restore comes from their logs, first those whose logs were used. */
function membersToCopy({ deletions, transactions }: Planned, situation: Situation): string[] {
  const names = ownServers(situation).map(({ name }) => name);
  const used = names.filter((name) => deletions?.places.includes(logPlace(name)));
  return transactions.length > 1 && used.length > 0 ? [...new Set([...used, ...names])] : [];
}

function requireTable({ tables }: DatabaseSchema, table: string): void {
  if (tables.has(table)) return;
  const meant = nearestWord(table, [...tables.keys()]);
  const remedy =
    meant === undefined ? `use one of these tables: ${[...tables.keys()].join(", ")}` : `did you mean ${meant}?`;
  throw new PlanError("ARGUMENT", `${DATABASE} has no table ${JSON.stringify(table)}`, { remedy });
}

/**
 * Commits the transactions of a plan, and reads the rows back. It is safe to plan and call again after any error.
 *
 * @throws PlanError `REFUSED` for a plan with blockers, if the database has changed under it, or if its `logCopies` cannot be made;
 * nothing is written then. `INCONSISTENT` if only some rows are back.
 */
export async function undelete(site: Site, plan: UndeletePlan, options: UndeleteOptions = {}): Promise<void> {
  checkOptions("undelete", options);
  const { signal } = options;
  const [blocker] = plan.blockers;
  if (blocker !== undefined) throw new PlanError("REFUSED", blocker.text, { remedy: blocker.remedy });
  await copyLogs(site, plan, signal);
  await using db = await connect(site, plan.clusterId, signal);
  const isPaced = plan.transactions.length > 1 && databasesOf(site).includes("sb");
  // An ovn-northd without Southbound has no pace to follow.
  await using south = isPaced
    ? await connect(site, undefined, signal, DATABASE_NAMES.sb).catch(() => undefined)
    : undefined;
  try {
    await commitPlan(db, plan, south && new NorthdPace(db, south), options);
  } catch (error) {
    const isUnwritten = error instanceof PlanError && error.code === "REFUSED";
    // If the cleanup fails too, the next restore removes the marker.
    if (south !== undefined && !isUnwritten) await removeMarker(site, plan).catch(() => undefined);
    throw error;
  }
}

/** Opens a new connection, because the caller's signal may have closed that of the restore. */
async function removeMarker(site: Site, { clusterId }: UndeletePlan): Promise<void> {
  await using db = await connect(site, clusterId, AbortSignal.timeout(CLEANUP_MS));
  await db.transactRaw([UNMARK, { op: "comment", comment: "ovnha undelete cleanup" }]);
}
