/** Reads what the continuity check needs from a running database. It transfers no table. */
import { observe, type Site } from "@ovnha/cluster";
import { statusOf } from "@ovnha/cluster/internal/core";
import { type AcceptedData, countTransaction, parseCounts } from "@ovnha/cluster/internal";
import { type Json, parseSchema } from "@ovnha/client/core";
import { dataRowsOf } from "@ovnha/client/internal/core";
import type { ServedData } from "../../catalogue/continuity.ts";
import { globalTableOf } from "../../catalogue/identity.ts";
import { isCompared } from "../../catalogue/row-loss.ts";
import { BackupError } from "../../error.ts";
import { chooseMembers } from "../choose-member.ts";
import { isObject } from "../rows.ts";
import { type Members, membersOf, type Servers } from "./ask.ts";
import { controlSockets } from "./election-timer.ts";
import { CONNECT_MS, RowSession } from "./row-session.ts";

export type ServedRequest = {
  readonly database: string;
  readonly clusterId: string | undefined;
  /** The last transactions of the backups. */
  readonly transactions: readonly string[];
  readonly countsRows: boolean;
  /** Its control sockets tell how far a server's history reaches, and how the leader was elected. */
  readonly site: Site | undefined;
  readonly signal: AbortSignal | undefined;
};

/** A member whose control socket is slower adds no evidence. In ms. */
const CONTROL_MS = 5_000;

/** @throws BackupError `NO_SOURCE` if the cluster has no current member; `OvsdbError` */
export async function readServedData(members: Members, request: ServedRequest): Promise<ServedData> {
  const { database, clusterId, signal } = request;
  const answers = await members.ask();
  const [best] = chooseMembers(answers, { cid: clusterId }).candidates;
  if (best === undefined || best.row.cid !== clusterId)
    throw new BackupError("NO_SOURCE", `no server has the current data of ${database}`);
  await using session = new RowSession(best.member.remote, { ...members.way, signal });
  // A server answers a transaction only after it has applied its log, so the rows are read before the index.
  const content = await readContent(session, request);
  const before = await session.serverRow(database);

  // A member that is still catching up lacks transactions which its cluster has.
  const isCurrent = (before.index ?? 0) >= (best.leastIndex ?? 0);
  const lacks = isCurrent ? await unknownTransactions(session, request) : [];
  const raft = lacks.length === 0 ? {} : await readRaftState(before.sid, lacks, request);
  const after = await session.serverRow(database);
  if (after.cid !== clusterId) throw new BackupError("NO_SOURCE", `${session.remote}: ${database} was replaced`);
  const index = after.index === undefined ? undefined : Math.max(after.index, best.leastIndex ?? 0);
  return { database, clusterId, atMs: Date.now(), index, ...content, ...raft };
}

/** A read-only listener refuses to count, which leaves the counts unknown. */
async function readContent(
  { session }: RowSession,
  { database, countsRows }: ServedRequest,
): Promise<Pick<ServedData, "globalRow" | "nbCfg" | "counted">> {
  const { tables } = parseSchema(await session.call("get_schema", [database]));
  const table = globalTableOf(tables.keys());
  const columns = tables.get(table ?? "")?.columns.has("nb_cfg") ? ["_uuid", "nb_cfg"] : ["_uuid"];
  const selects: Json[] = table === undefined ? [] : [{ op: "select", table, where: [], columns }];
  const { _uuid: uuid, nb_cfg: nbCfg } = firstRow(await session.call("transact", [database, ...selects]));
  const global = {
    globalRow: Array.isArray(uuid) ? String(uuid[1]) : undefined,
    nbCfg: typeof nbCfg === "number" ? nbCfg : undefined,
  };
  if (!countsRows) return global;
  const matching = [...tables.keys()]
    .filter((name) => isCompared(database, name))
    .map((name) => ({ table: name, where: dataRowsOf(name) }));
  const counts = parseCounts(matching, await session.call("transact", countTransaction(database, matching)));
  const rows = counts && Object.fromEntries(matching.map((each, at) => [each.table, counts[at] ?? 0]));
  return { ...global, counted: rows && { rows } };
}

function firstRow(results: Json): Readonly<Record<string, Json | undefined>> {
  const [result] = Array.isArray(results) ? results : [];
  const [row] = isObject(result) && Array.isArray(result["rows"]) ? result["rows"] : [];
  return isObject(row) ? row : {};
}

/** A monitor of no table says whether the server could resume from a transaction (ovsdb-server(7), "Monitor_cond_since"). */
async function unknownTransactions(
  { session }: RowSession,
  { database, transactions }: ServedRequest,
): Promise<string[]> {
  const lacks: string[] = [];
  for (const transaction of transactions) {
    const reply = await session.call("monitor_cond_since", [database, transaction, {}, transaction]);
    await session.call("monitor_cancel", [transaction]);
    if (Array.isArray(reply) && reply[0] === false) lacks.push(transaction);
  }
  return lacks;
}

/** `serverId`: the server that lacks the transactions. */
async function readRaftState(
  serverId: string | undefined,
  lacks: readonly string[],
  { site, database, clusterId, signal }: ServedRequest,
): Promise<Pick<ServedData, "history" | "election">> {
  const members = controlSockets(site, database);
  if (members.length === 0) return {};
  const seen = await observe({ members, databases: [database], extras: ["memory"], timeoutMs: CONTROL_MS, signal });
  const own = seen.databases
    .flatMap((each) => each.members)
    .map((member) => ({ status: statusOf(member), memory: member.memory }))
    .filter(({ status }) => typeof status?.clusterId === "object" && status.clusterId.uuid === clusterId);
  const { memory } = own.find(({ status }) => status?.serverId?.uuid === serverId) ?? {};
  const length = memory?.ok === true ? memory.value["txn-history"] : undefined;
  const { term, servers, electionWon } = own.find(({ status }) => status?.role === "leader")?.status ?? {};
  // The leader's own next_index stays where its log ended at its election.
  const nextIndex = servers?.find(({ isSelf }) => isSelf)?.nextIndex;
  const atMs = electionWon && seen.startedMs - electionWon.agoMs;
  return {
    history: length === undefined ? undefined : { length, lacks },
    election: term === undefined || nextIndex === undefined ? undefined : { term, index: nextIndex - 1, atMs },
  };
}

/** Like {@link readServedData}, but returns undefined if the servers cannot be read. */
export async function readFromServers(servers: Servers, request: ServedRequest): Promise<ServedData | undefined> {
  const { database, signal } = request;
  try {
    return await readServedData(membersOf(servers, database, { connectMs: CONNECT_MS, signal }), request);
  } catch {
    signal?.throwIfAborted();
    return undefined;
  }
}

/** Returns what an acceptance records about a running database, or undefined if no current server answers. */
export async function readAcceptedData(
  site: Site,
  database: string,
  clusterId: string | undefined,
  signal: AbortSignal | undefined,
): Promise<AcceptedData | undefined> {
  const served = await readFromServers(site, { database, clusterId, transactions: [], countsRows: true, site, signal });
  return served && { rows: served.counted?.rows, index: served.index, nbCfg: served.nbCfg };
}
