/** Counts rows on one server. */
import { DATABASE_OF, type Target } from "../../site/targets.ts";
import { countTransaction, NETWORK_TABLES, parseCounts, type RowCounts, sumRows } from "../tables.ts";
import type { Answer, MemberObservation } from "../types.ts";
import { type AskOptions, askTransaction } from "./ask.ts";

/** A count is reused until the database size has changed by this fraction. */
const RECOUNT_CHANGE = 0.01;
/** Each row has `_uuid`, `_version` and at least one more column. */
const ROW_CELLS_MIN = 3;

/** Counts the rows of these tables. If a read-only or RBAC listener refuses that, it uses the server's Unix socket. */
export async function countRows(
  target: Target,
  tables: readonly string[],
  options: AskOptions,
): Promise<Answer<RowCounts | undefined>> {
  const ask = (server: Target): Promise<Answer<RowCounts | undefined>> =>
    askTransaction(server, countTransaction(target.database, tables), (json) => parseCounts(tables, json), options);
  const answer = await ask(target);
  const { socket, control } = target;
  // Without a control socket, a socket at this path may belong to another member.
  if (!answer.ok || answer.value !== undefined || socket === undefined || control === undefined) return answer;
  const local = await ask({ ...target, remotes: [socket], inside: undefined });
  return local.ok ? local : answer;
}

/**
 * Counts the network rows of a Southbound server. The first count runs at the same time as the `memory` request, to share its
 * round trip. Later observations reuse the `previous` count while the size is steady, so an idle site costs no request.
 */
export async function countNetworkRows(
  target: Target,
  memory: Promise<MemberObservation["memory"]>,
  previous: MemberObservation["networkRows"],
  options: AskOptions,
): Promise<MemberObservation["networkRows"]> {
  if (target.database !== DATABASE_OF.sb || target.remotes.length === 0 || target.isRelay === true) return undefined;
  const count = (): Promise<Answer<RowCounts | undefined>> => countRows(target, NETWORK_TABLES, options);
  const [usage, first] = await Promise.all([memory, previous === undefined ? count() : undefined]);
  const cells = usage?.ok === true ? usage.value["cells"] : undefined;
  if (cells === undefined) return undefined;
  if (previous !== undefined && Math.abs(cells - previous.atCells) <= cells * RECOUNT_CHANGE) return previous;
  const answer = first ?? (await count());
  // A server that is overloaded or has no leader would make every observation wait, so a timeout counts like a refusal.
  if (!answer.ok) return answer.error.code === "TIMEOUT" ? { atCells: cells } : undefined;
  if (answer.value === undefined) return { atCells: cells };
  const rows = sumRows(answer.value);
  // A count from just before a mass deletion does not fit the size, and would hide the loss.
  return rows * ROW_CELLS_MIN > cells ? undefined : { count: rows, atCells: cells };
}
