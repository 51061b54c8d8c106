/** The row of one database in a server's `_Server` database, and the rules for choosing a server (ovsdb-server(5)). */
import { type EndpointReasonKind, ProtocolError } from "../error/index.ts";
import { isJsonObject, type Json, type JsonObject } from "../wire/json.ts";
import { isUuid } from "../value/uuid.ts";

/** Which servers to use: the leader of a cluster, any member that is up to date, or relays as well. */
export type ServerChoice = "leader" | "any" | "relay-ok";

export type ServerRow = {
  readonly name: string;
  readonly model: "standalone" | "clustered" | "relay" | string;
  readonly connected: boolean;
  readonly leader: boolean;
  /** JSON text; undefined until the server has joined. */
  readonly schema: string | undefined;
  readonly cid: string | undefined;
  readonly sid: string | undefined;
  readonly index: number | undefined;
};

const isString = (value: unknown): boolean => typeof value === "string";
const isBoolean = (value: unknown): boolean => typeof value === "boolean";
const isIndex = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

type Rule = { readonly expected: string; readonly accepts: (value: unknown) => boolean; readonly optional?: true };

/** What each column holds. A row that breaks a rule never reaches the rest of the session. */
const COLUMNS: { readonly [column in keyof ServerRow]: Rule } = {
  name: { expected: "a string", accepts: isString },
  model: { expected: "a string", accepts: isString },
  connected: { expected: "a boolean", accepts: isBoolean },
  leader: { expected: "a boolean", accepts: isBoolean },
  schema: { expected: "a string", accepts: isString, optional: true },
  cid: { expected: "a UUID", accepts: isUuid, optional: true },
  sid: { expected: "a UUID", accepts: isUuid, optional: true },
  index: { expected: "an integer from 0 to 2^53-1", accepts: isIndex, optional: true },
};

export const SERVER_COLUMNS = Object.keys(COLUMNS) as readonly (keyof ServerRow)[];

/** Databases that one server may list; a real server has a handful. */
const DATABASES_MAX = 1_000;

const BLANK: ServerRow = {
  name: "",
  model: "standalone",
  connected: false,
  leader: false,
  schema: undefined,
  cid: undefined,
  sid: undefined,
  index: undefined,
};

/**
 * Applies a monitor reply or an update to the rows, which are keyed by UUID. `initial`, `insert` and `modify` all carry
 * whole new values, since no column holds more than one atom.
 *
 * @throws ProtocolError if the server sent something else than rows of `_Server`.
 */
export function applyServerUpdates(rows: Map<string, ServerRow>, updates: Json): void {
  if (!isJsonObject(updates)) throw malformed("the reply", updates, "an object of tables");
  const table = updates["Database"] ?? {};
  if (!isJsonObject(table)) throw malformed("table Database", table, "an object of rows");
  for (const uuid of Object.keys(table)) {
    const update = table[uuid] as Json;
    // `monitor_cond` writes a deletion as null or as {"delete": null}.
    if (update === null || (isJsonObject(update) && update["delete"] !== undefined)) {
      rows.delete(uuid);
      continue;
    }
    const columns = isJsonObject(update)
      ? (update["initial"] ?? update["insert"] ?? update["modify"] ?? update["new"])
      : undefined;
    if (!isJsonObject(columns)) throw malformed("a row of Database", update, "a row update");
    rows.set(uuid, merge(rows.get(uuid) ?? BLANK, columns));
    if (rows.size > DATABASES_MAX) throw new ProtocolError(`the server lists more than ${DATABASES_MAX} databases`);
  }
}

function merge(row: ServerRow, columns: JsonObject): ServerRow {
  const next: Record<string, unknown> = { ...row };
  for (const name of Object.keys(columns)) {
    if (!Object.hasOwn(COLUMNS, name)) continue;
    const json = columns[name] as Json;
    const { expected, accepts, optional } = COLUMNS[name as keyof ServerRow];
    const value = atom(json);
    if (!(value === undefined ? optional === true : accepts(value)))
      throw malformed(`column ${name} of Database`, json, expected);
    next[name] = value;
  }
  return next as ServerRow;
}

/** An optional column's value: a bare atom, `["uuid", …]`, or `["set", […]]` with at most one of these. */
function atom(json: Json): Json | undefined {
  if (!Array.isArray(json) || json.length !== 2) return json;
  const [tag, content] = json as readonly Json[];
  if (tag === "uuid") return content;
  if (tag !== "set" || !Array.isArray(content) || content.length > 1) return json;
  const [element] = content as readonly Json[];
  return Array.isArray(element) && element.length === 2 && element[0] === "uuid" ? (element[1] as Json) : element;
}

function malformed(place: string, found: Json, expected: string): ProtocolError {
  return new ProtocolError(
    `the server's _Server database is malformed: ${place} is ${describe(found)}, expected ${expected}`,
  );
}

/** Short, however large the value is. */
function describe(json: Json): string {
  if (Array.isArray(json)) return `an array of ${json.length} elements`;
  if (typeof json === "object" && json !== null) return "an object";
  return typeof json === "string" ? JSON.stringify(json.slice(0, 60)) : String(json);
}

const SERVED_SHOWN_MAX = 10;
const ZERO = "00000000-0000-0000-0000-000000000000";

/** Returns the cluster id of a row; undefined if the server is not in a cluster. */
export function clusterId(row: ServerRow): string | undefined {
  return row.cid === undefined || row.cid === ZERO ? undefined : row.cid;
}

export type VerdictContext = {
  readonly server: ServerChoice;
  readonly pinnedCid: string | undefined;
  readonly cluster: { readonly cid: string; readonly minIndex: number } | undefined;
  /** Another server that can be reached still serves the cluster that was known before. */
  readonly knownClusterAlive: boolean;
  /** Names of the databases that the server lists. */
  readonly served: readonly string[];
};

export type RowVerdict =
  | { readonly fit: true; readonly newCluster: boolean }
  | { readonly fit: false; readonly reason: EndpointReasonKind; readonly detail: string };

/**
 * Decides whether a server can be used, by the rules of ovsdb(7), "Clustered Database Service Model". A server that is
 * behind the highest index seen in its cluster is refused.
 */
export function judgeServer(row: ServerRow | undefined, context: VerdictContext): RowVerdict {
  const no = (reason: EndpointReasonKind, detail: string): RowVerdict => ({ fit: false, reason, detail });
  if (row === undefined) {
    const names = context.served.filter((name) => name !== "_Server").slice(0, SERVED_SHOWN_MAX);
    const served = names.length === 0 ? "no database" : names.join(", ");
    return no("no-database", `the server does not serve this database; it serves ${served}`);
  }
  if (row.model === "relay") {
    if (context.server !== "relay-ok")
      return no("relay", 'a relay is never the leader; pass server: "relay-ok" to use it');
    if (row.schema === undefined || !row.connected)
      return no("partitioned", "the relay has no connection to its source");
    return { fit: true, newCluster: false };
  }
  if (row.schema === undefined) return no("not-joined", "the server has not joined its cluster yet");
  if (row.model !== "clustered") {
    if (context.pinnedCid !== undefined)
      return no("wrong-cluster", "the database is not clustered, but the remotes name a cluster ID");
    return { fit: true, newCluster: false };
  }
  if (!row.connected) return no("partitioned", "the server is disconnected from its cluster");
  const cid = clusterId(row);
  if (context.pinnedCid !== undefined && cid !== context.pinnedCid)
    return no("wrong-cluster", `the server's cluster ID is ${cid ?? "unknown"}, expected ${context.pinnedCid}`);
  const known = context.cluster;
  const newCluster = known !== undefined && cid !== undefined && cid !== known.cid;
  if (newCluster && context.knownClusterAlive)
    return no(
      "wrong-cluster",
      `the server belongs to cluster ${cid}, but the previously used cluster ${known.cid} may still be running on other servers`,
    );
  if (context.server === "leader" && !row.leader) return no("refused-follower", "not the leader");
  if (!newCluster && known !== undefined && (row.index ?? 0) < known.minIndex) {
    return no(
      "stale",
      `the server is at log index ${row.index ?? 0}, but this client has already seen index ${known.minIndex}`,
    );
  }
  return { fit: true, newCluster };
}
