/** Asks a server in raw JSON-RPC, without the client under test. */
import { connect, type Socket } from "node:net";

export type RawJson = null | boolean | number | string | readonly RawJson[] | { readonly [member: string]: RawJson };

/** Over TCP, a server sends this request after 5 s of silence, also while it works on a reply. */
const INACTIVITY_PROBE = /^\{[^{}]*"method":"echo"[^{}]*\}|\{[^{}]*"method":"echo"[^{}]*\}$/g;

/** Connects to `tcp:HOST:PORT` or `unix:PATH`, or to the TCP port of `ssl:HOST:PORT`. */
export function dialRemote(remote: string): Socket {
  if (remote.startsWith("unix:")) return connect(remote.slice(5));
  const [, host = "127.0.0.1", port = "6640"] = /^(?:tcp|ssl):\[?([^\]]*?)\]?:(\d+)$/.exec(remote) ?? [];
  return connect(Number(port), host);
}

/**
 * Sends one request as JSON text on a connection of its own, and returns the text of the reply. Rejects if the connection is
 * lost, or after `timeoutMs`.
 */
export function rawRequest(remote: string, request: string, timeoutMs = 10_000): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = dialRemote(remote);
    let chunks: Buffer[] = [];
    const end = (error: Error | undefined, reply = ""): void => {
      clearTimeout(timer);
      socket.destroy();
      if (error === undefined) resolve(reply);
      else reject(error);
    };
    const about = `${remote} ${request.slice(0, 200)}`;
    const timer = setTimeout(() => end(new Error(`${about}: no reply within ${timeoutMs} ms`)), timeoutMs);
    socket.on("error", (error) => end(error));
    socket.on("close", () => end(new Error(`${about}: the connection was closed`)));
    socket.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      // A complete reply ends with a brace, and so do many incomplete ones.
      if (chunk[chunk.length - 1] !== 0x7d) return;
      const received = Buffer.concat(chunks).toString();
      const reply = received.replace(INACTIVITY_PROBE, "");
      if (reply !== received) {
        socket.write(JSON.stringify({ id: "echo", result: [], error: null }));
        chunks = [Buffer.from(reply)];
      }
      try {
        JSON.parse(reply);
      } catch {
        return;
      }
      end(undefined, reply);
    });
    socket.write(request);
  });
}

/** Makes one call on a connection of its own. Rejects if the server replies with an error. */
export async function rawCall(
  remote: string,
  method: string,
  params: readonly RawJson[],
  timeoutMs = 10_000,
): Promise<RawJson> {
  const reply = await rawRequest(remote, JSON.stringify({ id: 1, method, params }), timeoutMs);
  const { error, result } = JSON.parse(reply) as { error?: RawJson; result?: RawJson };
  if (error !== null && error !== undefined) throw new Error(`${remote} ${method}: ${JSON.stringify(error)}`);
  return result ?? null;
}

export type ServerDatabaseRow = {
  readonly name: string;
  readonly model: string;
  readonly connected: boolean;
  readonly leader: boolean;
  readonly cid: string | undefined;
  readonly sid: string | undefined;
  readonly index: number | undefined;
};

/** Returns the server's own row of a database (ovsdb-server(5), `_Server`). Undefined: it does not serve the database. */
export async function serverRow(remote: string, database: string): Promise<ServerDatabaseRow | undefined> {
  const columns = ["name", "model", "connected", "leader", "cid", "sid", "index"];
  const [result] = (await rawCall(
    remote,
    "transact",
    ["_Server", { op: "select", table: "Database", where: [["name", "==", database]], columns }],
    3_000,
  )) as { rows?: Record<string, RawJson>[] }[];
  const row = result?.rows?.[0];
  if (row === undefined) return undefined;
  const cellOf = (value: RawJson | undefined): RawJson | undefined =>
    Array.isArray(value) ? (value[0] === "uuid" ? value[1] : undefined) : value;
  return Object.fromEntries(columns.map((column) => [column, cellOf(row[column])])) as unknown as ServerDatabaseRow;
}

/** Returns every row of every table as the server sends it: table → uuid → row. Tests compare replicas with it. */
export async function dumpRows(
  remote: string,
  database: string,
): Promise<Map<string, Map<string, Record<string, RawJson>>>> {
  const schema = (await rawCall(remote, "get_schema", [database])) as { tables: Record<string, RawJson> };
  const tables = Object.keys(schema.tables);
  const results = (await rawCall(
    remote,
    "transact",
    [database, ...tables.map((table) => ({ op: "select", table, where: [] }))],
    60_000,
  )) as { rows: Record<string, RawJson>[] }[];
  return new Map(
    tables.map((table, index) => [
      table,
      new Map((results[index]?.rows ?? []).map((row) => [String((row["_uuid"] as RawJson[])[1]), withoutProbe(row)])),
    ]),
  );
}

/** Every proof and drill gives the key `ovnha-probe` a new value, which is no difference of the content. */
function withoutProbe(row: Record<string, RawJson>): Record<string, RawJson> {
  const [tag, pairs] = Array.isArray(row["external_ids"]) ? row["external_ids"] : [];
  if (tag !== "map") return row;
  return { ...row, external_ids: [tag, (pairs as RawJson[][]).filter(([key]) => key !== "ovnha-probe")] };
}
