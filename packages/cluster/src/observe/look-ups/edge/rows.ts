/** Looks up the rows that a transaction error names. It counts before it reads, so no reply grows with the database. */
import type { DatabaseSchema } from "@ovnha/client/core";
import { z } from "zod";
import { DATABASE_OF, type Target } from "../../../site/targets.ts";
import { countMatches, isSafeToCount } from "../../edge/count-rows.ts";
import { askSchema, newestOf, query, type Reach } from "../../surroundings/edge/questions.ts";
import type { Observation } from "../../types.ts";
import {
  columnsToRead,
  duplicateRow,
  type FoundRow,
  type FoundRows,
  type RowLookUp,
  type Search,
  searchesForReferrers,
  searchesForSettings,
  searchesForSources,
  subjectsOf,
  toFoundRow,
  withSetting,
} from "../rows.ts";

/** More rows than this that meet one condition are only counted. */
const ROWS_MAX = 20;
/** The server scans a table for each search, so the searches in one database are limited. */
const SEARCHES_MAX = 400;
/** The server does nothing else during a transaction, so one has only this many searches. */
const BATCH_MAX = 20;
/** No condition matches a map's value under any key, so up to this many rows of a table are read to find a setting. */
const SETTINGS_MAX = 2_000;

const rowsReply = z.array(z.object({ rows: z.array(z.record(z.string(), z.unknown())) }));

type Database = { readonly reach: Reach; readonly target: Target; readonly schema: DatabaseSchema };

/** Returns undefined if the error names no row, or if Southbound cannot be searched. @throws if a server does not answer */
export async function lookUpRows(
  reach: Reach,
  observation: Observation,
  error: string,
): Promise<RowLookUp | undefined> {
  const { rows, duplicate, isDeletion = false, rejected } = subjectsOf(error);
  if (rejected !== undefined) return lookUpSetting(await open(reach, observation, DATABASE_OF.nb), error, rejected);
  if (rows.length === 0 && duplicate === undefined) return undefined;
  const [north, south] = await Promise.all(
    [DATABASE_OF.nb, DATABASE_OF.sb].map((name) => open(reach, observation, name)),
  );
  if (south === undefined) return undefined;
  const byUuid = rows.flatMap(({ table: name, uuid }): Search[] => {
    const table = south.schema.tables.get(name);
    return table === undefined ? [] : [{ table, where: [["_uuid", "==", ["uuid", uuid]]] }];
  });
  const named: RowLookUp["named"][number][] = [];
  for (const row of rowsOf(await find(south, byUuid)))
    named.push({ ...row, referrers: await find(south, searchesForReferrers(south.schema, row)) });
  if (north === undefined) return { error, named, sources: [], isStillReferenced: false, isComplete: false };
  // A duplicate comes from its own values. A row that cannot be deleted is held by its referrers.
  const referrers = duplicate === undefined ? named.flatMap((row) => row.referrers) : [];
  const made = duplicate === undefined ? rowsOf(referrers) : [duplicateRow(south.schema, duplicate), ...named];
  const searches = made.flatMap((row) => searchesForSources(north.schema, row));
  const found = await find(north, searches.slice(0, SEARCHES_MAX));
  const sources = [...new Map(rowsOf(found).map((row) => [row.uuid, row])).values()];
  const isSkipped = ({ table, rows }: FoundRows): boolean => rows.length === 0 && north.schema.tables.has(table);
  const isComplete = searches.length <= SEARCHES_MAX && ![...referrers, ...found].some(isSkipped);
  // ovn-northd keeps a row whose own source exists, such as the datapath of a router that was disabled for a moment.
  const ownSources = isDeletion
    ? await find(
        north,
        named.flatMap((row) => searchesForSources(north.schema, row)),
      )
    : [];
  const isStillReferenced = isDeletion && sources.length > 0 && ownSources.length === 0;
  return { error, named, sources, isStillReferenced, isComplete };
}

/** Finds the Northbound rows that have a setting with the value which Southbound has rejected. */
async function lookUpSetting(
  north: Database | undefined,
  error: string,
  value: string,
): Promise<RowLookUp | undefined> {
  if (north === undefined) return undefined;
  const sources: FoundRow[] = [];
  const hits = await count(north, searchesForSettings(north.schema));
  for (const { table, where, column } of hits.filter((hit) => hit.count <= SETTINGS_MAX)) {
    const [rows = []] = await select(north, [{ table, where }], [column]);
    sources.push(...rows.flatMap((row) => withSetting(table.name, row, column, value) ?? []));
  }
  const isComplete = hits.every((hit) => hit.count <= SETTINGS_MAX);
  return { error, named: [], sources: sources.slice(0, ROWS_MAX), isStillReferenced: false, isComplete };
}

function rowsOf(found: readonly FoundRows[]): FoundRow[] {
  return found.flatMap(({ rows }) => rows);
}

/** Returns undefined if no server is connected, or if a scan could make it miss its election timer. */
async function open(reach: Reach, observation: Observation, database: string): Promise<Database | undefined> {
  const target = newestOf(reach, observation, database)?.target;
  const members = observation.databases.find((each) => each.database === database)?.members;
  const seen = members?.find(({ member }) => member === target?.member);
  if (target === undefined || seen === undefined || !isSafeToCount(seen)) return undefined;
  return { reach, target, schema: await askSchema(reach, target) };
}

/** Returns the result of each search that finds anything. */
async function find(database: Database, searches: readonly Search[]): Promise<FoundRows[]> {
  const found: FoundRows[] = [];
  for (let start = 0; start < searches.length; start += BATCH_MAX) {
    const hits = await count(database, searches.slice(start, start + BATCH_MAX));
    const small = hits.filter((hit) => hit.count <= ROWS_MAX);
    const replies = await select(database, small);
    for (const hit of hits) {
      const rows = (replies[small.indexOf(hit)] ?? []).map((row) => toFoundRow(hit.table.name, row));
      found.push({ table: hit.table.name, count: hit.count, rows });
    }
  }
  return found;
}

/** Returns the searches that find anything, with their number of rows. */
async function count<S extends Search>(
  { reach, target }: Database,
  searches: readonly S[],
): Promise<(S & { count: number })[]> {
  const conditions = searches.map(({ table, where }) => ({ table: table.name, where }));
  const answer = await countMatches(target, conditions, reach);
  if (!answer.ok) throw new Error(answer.error.message);
  const counts = answer.value;
  if (counts === undefined) throw new Error(`${target.member} refuses to count rows of ${target.database}`);
  return searches.map((search, index) => ({ ...search, count: counts[index] ?? 0 })).filter((hit) => hit.count > 0);
}

async function select(
  { reach, target }: Database,
  searches: readonly Search[],
  moreColumns: readonly string[] = [],
): Promise<Record<string, unknown>[][]> {
  if (searches.length === 0) return [];
  const selects = searches.map(({ table, where }) => ({
    op: "select",
    table: table.name,
    where: [...where],
    columns: [...columnsToRead(table), ...moreColumns],
  }));
  return rowsReply.parse(await query(reach, target, [target.database, ...selects])).map(({ rows }) => rows);
}
