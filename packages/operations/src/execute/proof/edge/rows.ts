/** Proofs that the servers of a new cluster have the rows of their source. */
import { setTimeout as pause } from "node:timers/promises";
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { z } from "zod";
import { plural } from "@ovnha/client/util/plural";
import { hasQuorum } from "../../../plan/server.ts";
import { memberOf } from "../../../plan/site.ts";
import type { FactRef, ServerRef } from "../../../plan/step.ts";
import { serverText } from "../../../plan/text.ts";
import type { Target } from "../../../steps/context.ts";
import { askServer, callServer, hasInconsistentData } from "../../../survey/edge/servers.ts";
import type { Context } from "../../edge/context.ts";
import { hasFailedAtStart, loadErrorIn, quoteError, readServerLog } from "../../edge/server-log.ts";
import { MissingRowsError } from "../../step-errors.ts";
import {
  countIn,
  findRowLoss,
  networkNoun,
  networkTablesOf,
  type RowCounts,
  type RowLoss,
  usedTablesOf,
} from "../restored-rows.ts";

/** How long the other servers may take once a majority has answered, in ms. The last steps of the plan ask them again. */
const STRAGGLER_MS = 2_000;

type Reading = { readonly server: ServerRef; readonly rows: RowCounts; readonly loss: RowLoss | undefined };

/** Returns the rows that the step `convert` has counted in the source. */
export function sourceRows(counted: FactRef, context: Context): RowCounts {
  return JSON.parse(context.fact(counted)) as RowCounts;
}

/**
 * Shows that every server that answers has loaded its new file. A server does so before it accepts connections, so waiting cannot
 * cure a loss. Southbound only fails here if it is empty, because ovn-northd may already have adapted it to Northbound.
 *
 * All servers get the same data. So if a majority has answered, and each answer is empty, those that are still starting count as
 * empty too. `running` are the servers that are worth asking.
 *
 * @throws MissingRowsError, or the error of a server if none answers
 */
export async function proveLoaded(
  servers: readonly ServerRef[],
  source: RowCounts,
  context: Context,
  running: readonly ServerRef[] = servers,
): Promise<void> {
  const readings = await readMost(running, source, context);
  const areAllEmpty = hasQuorum(readings, servers.length) && readings.every(({ loss }) => loss?.extent === "all");
  const isFinal = ({ server, loss }: Reading): boolean =>
    server.databaseName === DATABASE_NAMES.nb || loss?.extent === "all";
  await refuseLosses(readings.filter(isFinal), context, areAllEmpty ? servers : undefined);
}

/**
 * Shows that all these servers have the network of their source, and returns the note.
 *
 * @throws MissingRowsError for an empty server, or else the reason why the proof does not hold yet
 */
export async function proveRows(
  servers: readonly [ServerRef, ...ServerRef[]],
  source: RowCounts,
  context: Context,
): Promise<string> {
  const readings = await Promise.all(servers.map((server) => readRows(server, source, context)));
  await refuseLosses(
    readings.filter(({ loss }) => loss?.extent === "all"),
    context,
  );
  for (const { server, loss } of readings)
    if (loss !== undefined) throw new Error(`${serverText(server)} ${loss.text}`);

  const [{ databaseName }] = servers;
  const note = `${databaseName}: created from the complete source file (${plural(countIn(source), "row")})`;
  const tables = networkTablesOf(source);
  if (tables.length === 0) return note;
  const [had, has] = [countIn(source, tables), countIn(readings[0]?.rows ?? {}, tables)];
  return `${note}; ${networkNoun(databaseName)}: ${has}${has === had ? "" : ` (previously ${had})`}`;
}

/** Returns the readings of the servers that answer. One that hangs must not keep the controllers and ovn-northd waiting. */
async function readMost(servers: readonly ServerRef[], source: RowCounts, context: Context): Promise<Reading[]> {
  const readings: Reading[] = [];
  const errors: unknown[] = [];
  const ended = new AbortController();
  await new Promise<unknown>((resolve) => {
    const read = async (server: ServerRef): Promise<void> => {
      readings.push(await readRows(server, source, context));
      if (hasQuorum(readings, servers.length)) pause(STRAGGLER_MS, 0, { signal: ended.signal }).then(resolve, () => {});
    };
    Promise.all(servers.map((server) => read(server).catch((error: unknown) => errors.push(error)))).then(resolve);
  });
  ended.abort();
  if (readings.length === 0) throw errors[0];
  return servers.flatMap((server) => readings.filter((reading) => reading.server === server));
}

/** `empty` defaults to the servers whose readings have no rows. */
async function refuseLosses(
  readings: readonly Reading[],
  context: Context,
  empty?: readonly ServerRef[],
): Promise<void> {
  const failed = readings.filter(({ loss }) => loss !== undefined);
  const [first] = failed;
  if (first?.loss === undefined) return;
  const { server, loss } = first;
  const alike = failed.filter((one) => one.loss?.extent === loss.extent).map((one) => one.server.member);
  const quotes = await quoteLoadError(server, context);
  throw new MissingRowsError(
    [`${server.databaseName} on ${alike.join(", ")} ${loss.text}`, ...quotes].join("; "),
    empty ?? failed.filter((one) => one.loss?.extent === "all").map((one) => one.server),
  );
}

function targetOf({ member: name, databaseName }: ServerRef, { site }: Context): Target | undefined {
  const member = memberOf(site, name);
  const key = member?.serves.find((served) => DATABASE_NAMES[served] === databaseName);
  return member === undefined || key === undefined ? undefined : { member, key };
}

async function quoteLoadError(server: ServerRef, context: Context): Promise<string[]> {
  const target = targetOf(server, context);
  const text = target && loadErrorIn(await readServerLog(target, context));
  return target === undefined || text === undefined ? [] : [quoteError(target, { text })];
}

/**
 * A server that has rejected its file never answers a query, because it waits until it has applied its log. Its storage status
 * shows at once if it could not parse the rows. If they break a constraint instead, only its log shows that, and
 * some versions then serve an empty database.
 */
async function readRows(server: ServerRef, source: RowCounts, context: Context): Promise<Reading> {
  const tools = context.tools(server.member);
  const rejected: Reading = { server, rows: {}, loss: { extent: "all", text: "cannot load the new database file" } };
  const counting = countRows(server, source, context).catch((error: Error) => error);
  if (await hasInconsistentData(tools, server).catch(() => false)) return rejected;
  const rows = await counting;
  if (!(rows instanceof Error)) return { server, rows, loss: findRowLoss(server.databaseName, source, rows) };
  const { sid } = (await askServer(tools, server, context.tls)) ?? {};
  const target = targetOf(server, context);
  if (sid !== undefined && target !== undefined && hasFailedAtStart(await readServerLog(target, context), sid))
    return rejected;
  throw rows;
}

/** The other tables can be large, so they are read only if the network is missing, and only to see whether they have a row. */
async function countRows(server: ServerRef, source: RowCounts, context: Context): Promise<RowCounts> {
  const network = await select(server, networkTablesOf(source), ["_uuid"], context);
  return countIn(network) > 0 ? network : await select(server, usedTablesOf(server.databaseName, source), [], context);
}

const selected = z.array(z.object({ rows: z.array(z.unknown()) }));

/** Counts the distinct values of these columns in each table. Without columns, all rows of a table count as one. */
async function select(
  server: ServerRef,
  tables: readonly string[],
  columns: readonly string[],
  context: Context,
): Promise<RowCounts> {
  if (tables.length === 0) return {};
  const selects = tables.map((table) => ({ op: "select", table, where: [], columns: [...columns] }));
  const tools = context.tools(server.member);
  const reply = await callServer(tools, server, ["query", [server.databaseName, ...selects]], context.tls);
  const results = selected.safeParse(reply).data;
  if (results === undefined)
    throw new Error(`${serverText(server)} rejected the query: ${JSON.stringify(reply).slice(0, 200)}`);
  return Object.fromEntries(tables.map((table, at) => [table, results[at]?.rows.length ?? 0]));
}
