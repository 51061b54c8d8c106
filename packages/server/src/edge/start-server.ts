/** A standalone database server in this process. */
import { randomUUID } from "node:crypto";
import type { Dialer, TlsSource } from "@ovnha/client/transport";
import { type InitialContent, loadDatabase, readSchema } from "../file/edge/load.ts";
import { openStandalone } from "../file/edge/standalone-file.ts";
import { checkNames } from "../options.ts";
import { Clients, type Fault } from "../session/edge/clients.ts";
import { dialFor } from "../session/edge/dialer.ts";
import { type ClientListener, listenFor } from "../session/edge/listener.ts";
import { memoryTransport } from "../session/edge/memory.ts";
import { DatabaseServer } from "../session/server.ts";
import type { Served } from "../session/served.ts";
import { ServerDatabase } from "../session/server-database.ts";
import { convert } from "../transaction/convert.ts";
import { ArgumentError } from "../error.ts";

/** One database of a standalone server. */
export interface ServedDatabase extends InitialContent {
  /**
   * The path of a standalone file that gets every transaction, and that `ovsdb-server` can open afterwards. If it exists, the
   * database starts with its content, and `schema`, `from` and `rows` are not used. Default: the rows are in memory only.
   */
  readonly file?: string | undefined;
  /** Refuses every write of a client to this database. Default: false. */
  readonly isReadOnly?: boolean | undefined;
}

const DATABASE_OPTIONS = ["schema", "from", "rows", "file", "isReadOnly"];

/** An address such as `ptcp:6641:0.0.0.0` or `punix:/run/nb.sock`. Clients of a read-only one can neither write nor lock. */
export type ListenAddress = string | { readonly address: string; readonly isReadOnly: boolean };

export interface StartServerOptions extends ServedDatabase {
  /** More databases in the same server. */
  readonly databases?: readonly ServedDatabase[] | undefined;
  /** Where clients connect. With `[]`, they need `transport`. Default: a free port of 127.0.0.1. */
  readonly listen?: ListenAddress | readonly ListenAddress[] | undefined;
  /** Clients that listen, such as `tcp:127.0.0.1:6640`. The server connects to each, and again a second after a failure. Default: none. */
  readonly dial?: readonly string[] | undefined;
  /** Certificate, key and authority for `pssl:` and `ssl:`. */
  readonly tls?: TlsSource | undefined;
  /**
   * A client that is silent for so many ms gets an `echo`, and is dropped after the same time again. 0: never. Default: 5,000,
   * and never on Unix sockets.
   */
  readonly probeMs?: number | undefined;
}

/** A database server in this process. Close or dispose it to stop it. */
export interface RunningServer extends AsyncDisposable {
  /** For `openDatabase`, `ovsdb-client` and all others, such as `tcp:127.0.0.1:40123`. */
  readonly remote: string;
  /** The remote of each address in `listen`. */
  readonly remotes: readonly string[];
  /** For `openDatabase`: reaches the server without a socket. */
  readonly transport: Dialer;
  /** Connected clients. */
  readonly clients: number;
  /** Answers nothing until {@link resume}; connections stay open. */
  pause(): void;
  resume(): void;
  /** Closes all connections of clients. They can connect again. */
  disconnect(): void;
  /** Loses the next transaction, or the reply to it, with the connection that it came on. */
  breakNext(fault: Fault): void;
  /** Sends everything in chunks of so many bytes, one in each turn of the event loop. Undefined ends that. */
  sendInChunks(bytes: number | undefined): void;
  /**
   * Gives the database of this name another schema, such as an older one, as `ovsdb-client convert` does. Tables and columns
   * that the schema lacks are lost.
   *
   * @throws SchemaError, OperationError if the rows do not fit.
   */
  convert(schema: NonNullable<InitialContent["schema"]>): void;
  /** Stops the server, as `await using` does. Further calls do nothing. */
  close(): Promise<void>;
}

/**
 * Starts a standalone server with its databases, and `_Server` beside them.
 *
 * @throws SchemaError, OperationError if the rows do not fit the schema, DbFileError if a file cannot be used, TransportError
 * if an address is taken.
 */
export async function startServer(options: StartServerOptions): Promise<RunningServer> {
  checkNames(options, [...DATABASE_OPTIONS, "databases", "listen", "dial", "tls", "probeMs"]);
  for (const each of options.databases ?? []) checkNames(each, DATABASE_OPTIONS);
  const { databases = [], listen = "ptcp:0:127.0.0.1", dial = [], tls, probeMs } = options;
  if (probeMs !== undefined && !(probeMs >= 0)) throw new RangeError(`probeMs must be 0 or more, not ${probeMs}`);
  const publish = ({ database }: Served, nowMs: number): void =>
    status.update(database.name, { model: "standalone", connected: true, leader: true, database }, nowMs);
  const server = new DatabaseServer({ newUuid: randomUUID, epochMs: performance.timeOrigin, onConverted: publish });
  const status = new ServerDatabase(server, randomUUID);
  const clients = new Clients(server, { probeMs });
  const files: Disposable[] = [];
  const listeners: ClientListener[] = [];
  const dialers: Disposable[] = [];
  let isStopped = false;
  const stop = async (): Promise<void> => {
    isStopped = true;
    for (const dialer of dialers) dialer[Symbol.dispose]();
    await Promise.all(listeners.map((listener) => listener[Symbol.asyncDispose]()));
    clients[Symbol.dispose]();
    for (const file of files) file[Symbol.dispose]();
  };
  try {
    const hasOwn = databases.length === 0 || (options.schema ?? options.from ?? options.file) !== undefined;
    for (const each of hasOwn ? [options, ...databases] : databases)
      publish(await serve(server, each, files), performance.now());
    for (const each of [listen].flat()) {
      const { address, isReadOnly } = typeof each === "string" ? { address: each, isReadOnly: false } : each;
      listeners.push(await listenFor(clients, address, { tls, isReadOnly }));
    }
    for (const address of dial) dialers.push(dialFor(clients, address, tls));
  } catch (error) {
    await stop();
    throw error;
  }
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= stop());
  return {
    remote: listeners[0]?.remote ?? "unix:memory",
    remotes: listeners.map(({ remote }) => remote),
    transport: memoryTransport(() => (isStopped ? undefined : clients)),
    get clients() {
      return clients.count;
    },
    pause: () => clients.pause(),
    resume: () => clients.resume(),
    disconnect: () => clients.drop(),
    breakNext(fault) {
      if (fault !== "lose request" && fault !== "lose reply")
        throw new ArgumentError(`there is no fault "${fault}"; use "lose request" or "lose reply"`);
      clients.fault = fault;
    },
    sendInChunks(bytes) {
      if (bytes !== undefined && !(bytes >= 1)) throw new RangeError(`a chunk must have 1 byte or more, not ${bytes}`);
      clients.chunkBytes = bytes;
    },
    convert(schema) {
      if (isStopped) throw new Error("cannot convert the database while the server is stopped; start the server first");
      convertServed(server, schema);
      clients.pump();
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Adds the file of the database to `files`. */
async function serve(server: DatabaseServer, options: ServedDatabase, files: Disposable[]): Promise<Served> {
  const { database, file } =
    options.file === undefined
      ? { database: await loadDatabase(options), file: undefined }
      : await openStandalone(options.file, options);
  if (file !== undefined) files.push(file);
  if (server.databases.has(database.name))
    throw new ArgumentError(`two databases have the name ${database.name}; start another server for one of them`);
  return Object.assign(server.serve(database), { store: file, isReadOnly: options.isReadOnly });
}

function convertServed(server: DatabaseServer, json: NonNullable<InitialContent["schema"]>): void {
  const schema = readSchema(json);
  const served = server.databases.get(schema.name);
  if (served === undefined) {
    const names = [...server.databases.keys()].join(", ");
    throw new ArgumentError(`the server has no database ${schema.name}; give a schema for one of ${names}`);
  }
  const converted = convert(served.database, schema, randomUUID);
  served.store?.replace(converted, Date.now());
  server.transactions.replace(served, converted, performance.now());
}
