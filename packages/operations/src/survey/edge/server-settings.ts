/** Compares the listeners and key files that the running servers read from their database with those in a backup. */
import type { Host } from "@ovnha/backup/internal";
import { dialerOf, mayAccept, networkEndpoint } from "@ovnha/cluster/internal";
import {
  clientRemote,
  DATABASE_NAMES,
  type DatabaseKey,
  HERE,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import { type DbFile, type ListedRow, listRows, openDbFile } from "@ovnha/dbfile";
import { openSession } from "@ovnha/client";
import type { JsonObject } from "@ovnha/client/core";
import { z } from "zod";
import { serverRef } from "../../plan/server.ts";
import {
  type ListenerSetting,
  parseListener,
  type ServerSettings,
  settingsToKeep,
  SSL_FILE_COLUMNS,
} from "../../plan/server-settings.ts";
import type { ServerRef } from "../../plan/step.ts";
import type { SourceFacts } from "../facts.ts";
import { readCertificates } from "./certificates.ts";
import type { Places } from "./places.ts";
import { callServer } from "./servers.ts";

const ROWS_MAX = 1_000;
const MONITOR_MS = 5_000;
const TABLES = ["Connection", "SSL"];
const wireRow = z.record(z.string(), z.json());
const selectReply = z.array(z.object({ rows: z.array(wireRow).max(ROWS_MAX) }));
const monitorReply = z.record(z.string(), z.record(z.string(), z.object({ new: wireRow })));

/** `connected` says whether the member's server has a leader, and is undefined if it does not answer. */
type Candidate = { readonly member: SiteMember; readonly connected: boolean | undefined };

/**
 * Adds `keptSettings` to a source. Servers with a leader are asked first, because the others may have outdated rows.
 * Settings that cannot be read must not block a repair, and `execute` still reports a client address that closes.
 */
export async function withKeptSettings(
  places: Places,
  source: SourceFacts,
  servers: readonly Candidate[],
  signal: AbortSignal | undefined,
): Promise<SourceFacts> {
  const askAny = (connected: boolean): Promise<ServerSettings> =>
    Promise.any(
      servers.filter((one) => one.connected === connected).map((one) => askSettings(places, one, source.database)),
    );
  try {
    const current = await askAny(true).catch(() => askAny(false));
    // A file on another host is compared once the plan has fetched it.
    if (source.at !== HERE) return { ...source, keptSettings: current };
    using file = await openDbFile(source.path, { signal });
    const keptSettings = settingsToKeep(current, {
      connections: current.listeners.length === 0 ? [] : await readSettingsTable(file, "Connection", signal),
      ssl: current.ssl === undefined ? [] : await readSettingsTable(file, "SSL", signal),
    });
    return keptSettings === undefined ? source : { ...source, keptSettings };
  } catch {
    return source;
  }
}

/** Returns the rows of a small table in a database file. */
export async function readSettingsTable(
  file: DbFile,
  table: string,
  signal: AbortSignal | undefined,
): Promise<ListedRow[]> {
  const rows: ListedRow[] = [];
  for await (const row of listRows(file, { table }, { includeUncommitted: true, untilBad: true, signal })) {
    if (rows.length === ROWS_MAX) throw new Error(`${file.path} has more than ${ROWS_MAX} rows in ${table}`);
    rows.push(row);
  }
  return rows;
}

/** Rejects if the server uses no settings from its database, so that the answer of another member counts. */
async function askSettings(
  places: Places,
  { member, connected }: Candidate,
  key: DatabaseKey,
): Promise<ServerSettings> {
  const server = serverRef(member, key);
  const tools = places.tools(member.name);
  const [connections = [], sslRows = []] = await (connected ? selectTables : monitorTables)(places, member, key);
  const found = connections.flatMap((row) => listenerSetting(places.site, key, writableColumns(row)) ?? []);
  const listeners = found.length > 0 && (await usesConnectionTable(tools, server)) ? found : [];
  const [ssl] = sslRows.map(writableColumns);
  if (ssl !== undefined && (await usesSslRow(tools, member, key, ssl))) return { listeners, ssl };
  if (listeners.length === 0) throw new Error(`${member.name} uses no settings from ${server.databaseName}`);
  return { listeners };
}

async function selectTables({ tools, tls }: Places, member: SiteMember, key: DatabaseKey): Promise<JsonObject[][]> {
  const query = [DATABASE_NAMES[key], ...TABLES.map((table) => ({ op: "select", table, where: [] }))];
  const reply = await callServer(tools(member.name), serverRef(member, key), ["query", query], tls);
  return selectReply.parse(reply).map(({ rows }) => rows);
}

/** A server without a leader holds every query back while it has uncommitted log entries, but it still answers a monitor. */
async function monitorTables(
  { site, tools, tls }: Places,
  member: SiteMember,
  key: DatabaseKey,
): Promise<JsonObject[][]> {
  const { signal } = tools(member.name);
  await using session = openSession(clientRemote(member, key), {
    transport: dialerOf(site),
    tls,
    signal,
    timeoutMs: MONITOR_MS,
    connectMs: MONITOR_MS,
  });
  const requests = Object.fromEntries(TABLES.map((table) => [table, {}]));
  const reply = monitorReply.parse(await session.call("monitor", [DATABASE_NAMES[key], null, requests], { signal }));
  return TABLES.map((table) =>
    Object.values(reply[table] ?? {})
      .slice(0, ROWS_MAX)
      .map((update) => update.new),
  );
}

function writableColumns(row: JsonObject): JsonObject {
  const ofServer = ["_uuid", "_version", "status", "is_connected"];
  return Object.fromEntries(Object.entries(row).filter(([column]) => !ofServer.includes(column)));
}

/** Skips a row on the site's client port that serves none of its addresses: it may be the mistake that the restore is to undo. */
function listenerSetting(
  site: Site,
  key: DatabaseKey,
  { target, ...columns }: JsonObject,
): ListenerSetting | undefined {
  const listener = parseListener(target);
  if (listener === undefined) return undefined;
  const clients = site.members
    .flatMap(({ remotes }) => networkEndpoint(remotes[key] ?? "") ?? [])
    .filter(({ port }) => port === listener.port);
  const servesSite = clients.some(({ kind, host }) => listener.kind === `p${kind}` && mayAccept(listener.host, host));
  return servesSite || clients.length === 0 ? { target: String(target), columns, servesSite } : undefined;
}

/** Assumes that a server uses the table unless its remotes show otherwise, because ovn-ctl configures that by default. */
async function usesConnectionTable(tools: Host, { toolPrefix, control, databaseName }: ServerRef): Promise<boolean> {
  const command = [...toolPrefix, "ovs-appctl", "--timeout=10", "-t", control, "ovsdb-server/list-remotes"];
  const { exitCode, stdout } = await tools.run(command);
  return exitCode !== 0 || stdout.includes(`db:${databaseName},`);
}

/** A server keeps its old keys if the row names missing files, but it could not use TLS after a restart. */
async function usesSslRow(tools: Host, member: SiteMember, key: DatabaseKey, row: JsonObject): Promise<boolean> {
  const layout = member.databases[key];
  if (((await readCertificates(tools, layout)) ?? "database") !== "database") return false;
  const paths = SSL_FILE_COLUMNS.map((column) => String(row[column]));
  return (await tools.run([...layout.toolPrefix, "ls", "-dL", "--", ...paths])).exitCode === 0;
}
