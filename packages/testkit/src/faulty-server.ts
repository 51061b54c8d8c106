/**
 * A fake ovsdb-server that answers the whole protocol for one small database, with the faults that a test asks for.
 * It works on any duplex stream: a socket, or one half of a pair in memory.
 */
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { RawJson } from "./raw-client.ts";

/** What a fault does to a message of the server. */
export type FaultEffect =
  /** Replaces one value in the message, or removes it if there is no `value`. `path` chooses a child at each level. */
  | { readonly kind: "value"; readonly path: readonly number[]; readonly value?: RawJson | undefined }
  /** Sends this text before the message, or instead of it. */
  | { readonly kind: "before" | "instead"; readonly text: string; readonly times?: number }
  /** Sends the first half of the message, and then nothing more on this connection. */
  | { readonly kind: "half" }
  | { readonly kind: "mute" }
  /** Closes the connection after the message. */
  | { readonly kind: "close" };

/** `about` is the method that the message answers, or its own method if it is a notification. */
export type Fault = { readonly about: string; readonly effect: FaultEffect };

export const FAULTY_DATABASE = "Lab";
export const FAULTY_METHODS = [
  "echo",
  "get_schema",
  "list_dbs",
  "lock",
  "monitor_cancel",
  "monitor_cond",
  "monitor_cond_change",
  "monitor_cond_since",
  "set_db_change_aware",
  "transact",
  "unlock",
  "update3",
  "_Server",
] as const;

const SCHEMA = {
  name: FAULTY_DATABASE,
  version: "1.0.0",
  tables: {
    T: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        n: { type: "integer" },
        tags: { type: { key: "string", min: 0, max: "unlimited" } },
        ids: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
        friend: { type: { key: { type: "uuid", refTable: "T", refType: "weak" }, min: 0, max: 1 } },
      },
    },
  },
};
const uuid = (index: number): string => `00000000-0000-4000-8000-${String(index).padStart(12, "0")}`;
const ROW = {
  name: "a",
  n: 7,
  tags: ["set", ["x", "y"]],
  ids: ["map", [["k", "v"]]],
  friend: ["uuid", uuid(1)],
};
const SERVER_ROW = {
  name: FAULTY_DATABASE,
  model: "clustered",
  connected: true,
  leader: true,
  schema: JSON.stringify(SCHEMA),
  cid: ["uuid", uuid(100)],
  sid: ["uuid", uuid(101)],
  index: 10,
};

type Request = { readonly id: RawJson; readonly method: string; readonly params: readonly RawJson[] };

/** Returns the correct message, as it is sent on a connection. */
export function correctMessage(about: string): { readonly [member: string]: RawJson } {
  if (about === "update3") return updateMessage(["ovnha", 1, 1], 2);
  const params = about === "transact" ? [FAULTY_DATABASE, { op: "select" }, { op: "insert" }, { op: "update" }] : [];
  const result = about === "_Server" ? resultOf("monitor_cond", ["_Server"]) : resultOf(about, params);
  return { id: 1, result, error: null };
}

function updateMessage(monitor: RawJson, row: number): { readonly [member: string]: RawJson } {
  return {
    id: null,
    method: "update3",
    params: [monitor, uuid(200 + row), { T: { [uuid(row)]: { insert: ROW }, [uuid(1)]: { modify: { n: row } } } }],
  };
}

/** Returns a function that sends messages with these faults, as a server or as a client. */
export function faultySender(stream: Duplex, faults: readonly Fault[]): (about: string, message: RawJson) => void {
  let isMute = false;
  return (about, message) => {
    if (isMute || stream.destroyed) return;
    let altered: RawJson = message;
    let isClosing = false;
    for (const { about: method, effect } of faults) {
      if (method !== about) continue;
      if (effect.kind === "value") altered = alter(altered, effect.path, effect.value);
      else if (effect.kind === "before" || effect.kind === "instead") {
        for (let count = 0; count < (effect.times ?? 1); count++) stream.write(effect.text);
        if (effect.kind === "instead") return;
      } else if (effect.kind === "close") isClosing = true;
      else {
        isMute = true;
        const whole = JSON.stringify(altered);
        if (effect.kind === "half") stream.write(whole.slice(0, whole.length / 2));
        return;
      }
    }
    stream.write(JSON.stringify(altered));
    if (isClosing) stream.end();
  };
}

/** Serves one connection with these faults. */
export function serveFaults(stream: Duplex, faults: readonly Fault[]): void {
  let text = "";
  let monitor: RawJson;
  let rows = 1;
  const send = faultySender(stream, faults);
  const answer = ({ id, method, params }: Request): void => {
    const isAboutServer = params[0] === "_Server";
    if (method === "monitor_cond_since") monitor = params[1] ?? null;
    if (method === "transact" && !isAboutServer && monitor !== undefined)
      send("update3", updateMessage(monitor, ++rows));
    send(isAboutServer ? "_Server" : method, { id, result: resultOf(method, params), error: null });
  };
  stream.on("error", () => {});
  stream.on("data", (chunk: Buffer) => {
    text += chunk.toString();
    // Like ovsdb-server, it hangs up on another protocol, such as a TLS handshake.
    if (/^\s*[^\s{]/.test(text)) return void stream.destroy();
    for (let end = messageEnd(text); end > 0; end = messageEnd(text)) {
      const request = JSON.parse(text.slice(0, end)) as Request;
      text = text.slice(end);
      if (request.id !== null && typeof request.method === "string") answer(request);
    }
  });
}

function resultOf(method: string, params: readonly RawJson[]): RawJson {
  switch (method) {
    case "echo":
      return params;
    case "list_dbs":
      return [FAULTY_DATABASE, "_Server"];
    case "get_schema":
      return SCHEMA;
    case "get_server_id":
      return uuid(101);
    case "monitor_cond":
    case "monitor":
      return params[0] === "_Server"
        ? { Database: { [uuid(102)]: { initial: SERVER_ROW } } }
        : { T: { [uuid(1)]: { initial: ROW } } };
    case "monitor_cond_since":
      return [false, uuid(200), { T: { [uuid(1)]: { initial: ROW } } }];
    case "lock":
    case "steal":
      return { locked: true };
    case "transact":
      if (params[0] === "_Server") return [{ rows: [SERVER_ROW] }, { rows: [] }];
      return params.slice(1).map((operation) => operationResult(operation as { readonly op?: RawJson }));
    default:
      return {};
  }
}

function operationResult({ op }: { readonly op?: RawJson }): RawJson {
  if (op === "insert") return { uuid: ["uuid", uuid(2)] };
  if (op === "select") return { rows: [{ _uuid: ["uuid", uuid(1)], _version: ["uuid", uuid(3)], ...ROW }] };
  return op === "update" || op === "mutate" || op === "delete" ? { count: 1 } : {};
}

/** Returns a copy with another value at `path`, or without it. A path that is too long ends at the last container. */
function alter(json: RawJson, path: readonly number[], value: RawJson | undefined): RawJson {
  const [step, ...rest] = path;
  if (step === undefined || typeof json !== "object" || json === null) return value ?? null;
  const entries: (readonly [string, RawJson])[] = Object.entries(json);
  if (entries.length === 0) return value ?? null;
  const chosen = step % entries.length;
  const changed = entries.flatMap(([name, child], index) => {
    if (index !== chosen) return [[name, child] as const];
    return rest.length === 0 && value === undefined ? [] : [[name, alter(child, rest, value)] as const];
  });
  return Array.isArray(json) ? changed.map(([, child]) => child) : Object.fromEntries(changed);
}

/** Returns the length of the first complete message in a text, or 0. */
function messageEnd(text: string): number {
  let depth = 0;
  let isString = false;
  for (let index = 0; index < text.length; index++) {
    const char = text[index];
    if (isString) {
      if (char === "\\") index++;
      else if (char === '"') isString = false;
    } else if (char === '"') isString = true;
    else if (char === "{" || char === "[") depth++;
    else if ((char === "}" || char === "]") && --depth === 0) return index + 1;
  }
  return 0;
}

export type FaultyServer = AsyncDisposable & { readonly remote: string };

/** Serves all connections to a TCP port of this machine with these faults. */
export async function startFaultyServer(faults: readonly Fault[]): Promise<FaultyServer> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
    serveFaults(socket, faults);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    remote: `tcp:127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
