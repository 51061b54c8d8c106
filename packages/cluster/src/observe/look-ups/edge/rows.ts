/** Looks up the rows that a transaction error names. It counts before it reads, so no reply grows with the database. */
import type { DatabaseSchema } from "@ovnha/ovsdb/core";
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
  searchesForSources,
  subjectsOf,
  toFoundRow,
} from "../rows.ts";

/** More rows than this that meet one condition are only counted. */
const ROWS_MAX = 20;
/** The server scans a table for each search, so the searches in one database are limited. */
const SEARCHES_MAX = 400;

const rowsReply = z.array(z.object({ rows: z.array(z.record(z.string(), z.unknown())) }));

type Database = { readonly reach: Reach; readonly target: Target; readonly schema: DatabaseSchema };

/** Returns undefined if the error names no row, or if Southbound cannot be searched. @throws if a server does not answer */
export async function lookUpRows(
  reach: Reach,
  observation: Observation,
  error: string,
): Promise<RowLookUp | undefined> {
  const { rows, duplicate, isDeletion = false } = subjectsOf(error);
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
  return { error, named, sources, isStillReferenced: isDeletion && sources.length > 0, isComplete };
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
async function find({ reach, target }: Database, searches: readonly Search[]): Promise<FoundRows[]> {
  if (searches.length === 0) return [];
  const conditions = searches.map(({ table, where }) => ({ table: table.name, where }));
  const counts = await countMatches(target, conditions, reach);
  if (!counts.ok) throw new Error(counts.error.message);
  if (counts.value === undefined) throw new Error(`${target.member} refuses to count rows of ${target.database}`);
  const hits = searches.flatMap((search, index) => {
    const count = counts.value?.[index] ?? 0;
    return count === 0 ? [] : [{ ...search, count }];
  });
  const small = hits.filter(({ count }) => count <= ROWS_MAX);
  const selects = small.map(({ table, where }) => ({
    op: "select",
    table: table.name,
    where: [...where],
    columns: columnsToRead(table),
  }));
  const replies = small.length === 0 ? [] : rowsReply.parse(await query(reach, target, [target.database, ...selects]));
  return hits.map((hit) => {
    const table = hit.table.name;
    const rows = (replies[small.indexOf(hit)]?.rows ?? []).map((row) => toFoundRow(table, row));
    return { table, count: hit.count, rows };
  });
}
