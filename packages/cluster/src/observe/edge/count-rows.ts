/** Counts rows on one server. */
import { dataRowsOf } from "@ovnha/client/internal/core";
import { DATABASE_OF, type Target } from "../../site/targets.ts";
import { countTransaction, type Matching, NETWORK_TABLES, parseCounts, type RowCounts, sumRows } from "../tables.ts";
import { type Answer, type MemberObservation, statusOf } from "../types.ts";
import { type AskOptions, askTransaction } from "./ask.ts";

/** A count is reused until the database size has changed by this fraction. */
const RECOUNT_CHANGE = 0.01;
/** A server counts 3,000 rows of about ten cells in a millisecond, so this limit takes a tenth of the election timer. */
const CELLS_PER_TIMER_MS = 3_000;
const DEFAULT_TIMER_MS = 1_000;

/** Counts the rows of these tables, except the one with the clients' write keys. */
export async function countRows(
  target: Target,
  tables: readonly string[],
  options: AskOptions,
): Promise<Answer<RowCounts | undefined>> {
  const answer = await countMatches(
    target,
    tables.map((table) => ({ table, where: dataRowsOf(table) })),
    options,
  );
  if (!answer.ok) return answer;
  const counts = answer.value;
  return { ...answer, value: counts && Object.fromEntries(tables.map((table, index) => [table, counts[index] ?? 0])) };
}

/** Counts the matching rows. If a read-only or RBAC listener refuses that, it uses the server's Unix socket. */
export async function countMatches(
  target: Target,
  counted: readonly Matching[],
  options: AskOptions,
): Promise<Answer<number[] | undefined>> {
  const ask = (server: Target): Promise<Answer<number[] | undefined>> =>
    askTransaction(server, countTransaction(target.database, counted), (json) => parseCounts(counted, json), options);
  const answer = await ask(target);
  const { socket, control } = target;
  // Without a control socket, a socket at this path may belong to another member.
  if (!answer.ok || answer.value !== undefined || socket === undefined || control === undefined) return answer;
  const local = await ask({ ...target, remotes: [socket], inside: undefined });
  return local.ok ? local : answer;
}

/** Returns whether a server can count its rows well within its election timer. */
export function isSafeToCount(seen: MemberObservation): boolean {
  const { memory } = seen;
  const timerMs = statusOf(seen)?.electionTimer?.ms ?? DEFAULT_TIMER_MS;
  return memory?.ok !== true || (memory.value["cells"] ?? 0) <= timerMs * CELLS_PER_TIMER_MS;
}

/**
 * Counts the network rows on the Southbound leader. Without a leader, a server can hold back every transaction, which would delay
 * the observation of an outage. The `previous` count is reused while the size is steady, so an idle site costs no request.
 */
export async function countNetworkRows(
  target: Target,
  seen: MemberObservation,
  previous: MemberObservation["networkRows"],
  options: AskOptions,
): Promise<MemberObservation["networkRows"]> {
  if (target.database !== DATABASE_OF.sb || target.remotes.length === 0) return undefined;
  const { memory } = seen;
  const cells = memory?.ok === true ? memory.value["cells"] : undefined;
  if (cells === undefined || statusOf(seen)?.role !== "leader" || !isSafeToCount(seen)) return undefined;
  if (previous !== undefined && Math.abs(cells - previous.atCells) <= cells * RECOUNT_CHANGE) return previous;
  const answer = await countRows(target, NETWORK_TABLES, options);
  // An overloaded server would make every observation wait, so a timeout counts like a refusal.
  if (!answer.ok) return answer.error.code === "TIMEOUT" ? { atCells: cells } : undefined;
  if (answer.value === undefined) return { atCells: cells };
  return { count: sumRows(answer.value), atCells: cells };
}
