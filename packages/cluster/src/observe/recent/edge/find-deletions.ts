/** Evaluates the deletions in a log against the running database. A log without a notable loss costs no request. */
import { countMatches, countRows, isSafeToCount } from "../../edge/count-rows.ts";
import { newestOf, type Reach } from "../../surroundings/edge/questions.ts";
import type { Observation } from "../../types.ts";
import { DeletionSearch, type FoundDeletion } from "../mass-deletions.ts";
import type { LoggedTransaction, MassDeletion } from "../types.ts";
import { servingMembers } from "./read-log.ts";

const DELETIONS_MAX = 10;

/** Returns the mass deletions whose rows are still missing, the most recent first. */
export async function findMassDeletions(
  reach: Reach,
  observation: Observation,
  database: string,
  log: readonly LoggedTransaction[],
): Promise<MassDeletion[]> {
  const search = new DeletionSearch(log);
  const tables = search.tablesToCount;
  if (tables.length === 0) return [];
  const target = newestOf(reach, observation, database)?.target;
  const seen = servingMembers(reach, observation, database).find(({ member }) => member === target?.member);
  const sizes = target && seen && isSafeToCount(seen) ? await countRows(target, tables, reach) : undefined;
  const isMissing = async ({ sample }: FoundDeletion): Promise<boolean> => {
    const rows = sample.map(({ table, uuid }) => ({ table, where: [["_uuid", "==", ["uuid", uuid]]] }));
    const answer = target && (await countMatches(target, rows, reach));
    const present = answer?.ok === true ? (answer.value ?? []).filter((count) => count > 0).length : 0;
    return present < sample.length;
  };
  const deletions: MassDeletion[] = [];
  for (const found of search.find((sizes?.ok === true && sizes.value) || {}).slice(0, DELETIONS_MAX))
    if (await isMissing(found)) deletions.push(found.deletion);
  return deletions;
}
