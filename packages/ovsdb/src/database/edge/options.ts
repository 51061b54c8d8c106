import { socketDialer } from "../../connection/edge/socket.ts";
import type { AnySchema } from "../../schema/define.ts";
import { ValueError } from "../../error/index.ts";
import { type Endpoint, parseRemotes } from "../../connection/remote.ts";
import type { ColumnName, TableName, WhereOf } from "../../schema/row-types.ts";
import type { TransactOptions } from "../../transaction/edge/host.ts";
import type { NewRow, Transaction } from "../../transaction/typed.ts";
import type { WriteKeys } from "../../transaction/sequence/place.ts";
import type { OrRows } from "../../value/uuid.ts";
import type { SessionOptions } from "../../session/index.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import type { Dialer } from "../../connection/connection.ts";
import { MEMORY_MAX } from "../../connection/edge/link.ts";
import type { TlsSource } from "../../connection/edge/tls.ts";

/** Limits of time, in milliseconds, and of size. The defaults allow a database of 84 MB and more. */
export type Limits = {
  /** Time in which `openDatabase` must find a server that it can use. Default: 30,000; Infinity removes the limit. */
  readonly openMs?: number;
  /** TCP and TLS handshake of one attempt. Default 5,000. */
  readonly connectMs?: number;
  /** The first replies of one server, including the confirmation of its schema. Default 5,000. */
  readonly greetMs?: number;
  /** A monitor's first reply, counted from its last byte. Default 60,000. */
  readonly snapshotMs?: number;
  /** One transaction or call. Default 15,000. */
  readonly transactMs?: number;
  /** How long `close` waits for unfinished writes. Default 5,000. */
  readonly closeMs?: number;
  /** By how much `snapshotMs` grows each time it was too short. Default 2. */
  readonly growth?: number;
  /** How far `snapshotMs` may grow, and the default limit of `replicate` and `setConditions`. Default 600,000. */
  readonly maxMs?: number;
  /** Memory that one message may take, estimated in bytes. Default: half of the heap limit of Node.js. */
  readonly memoryMax?: number;
  /** Brackets inside brackets in one message. Default 1,000. */
  readonly depthMax?: number;
  /** Bytes that may wait to be written to one server. Default 256 MiB. */
  readonly sendQueueBytesMax?: number;
  /** Calls that may wait for a reply, and writes that may wait for earlier ones. Default 10,000. */
  readonly pendingCallsMax?: number;
  /** Events that may wait in `lifecycle()` or `statusChanges()`. Default 10,000. */
  readonly eventsMax?: number;
};

export type OpenOptions = {
  /** `tcp:10.0.0.1:6641,ssl:[::1]:6641,unix:/run/ovn/ovnnb_db.sock,cid:UUID`, or a list of such (ovsdb(7)). */
  readonly remote: string | readonly string[];
  /**
   * Which servers to use. Default: "leader", the leader of a cluster. "any" accepts each member that is joined,
   * connected and not behind. "relay-ok" accepts relays too.
   */
  readonly server?: "leader" | "any" | "relay-ok";
  /** For `ssl:` remotes; see `filesTls`. */
  readonly tls?: TlsSource | undefined;
  /** Limits of time and size. Each has a default. */
  readonly limits?: Limits;
  /**
   * Milliseconds of silence after which the client sends an `echo`. After the same time again, it leaves the server.
   * Default: 5,000; 0 switches both off. This applies to local sockets too, because a stopped server is silent there as
   * well.
   */
  readonly probeMs?: number;
  /** The pause before a server is tried again. It grows from `minMs` to `maxMs`. Default: 1,000, 8,000, and a `jitter` of 0.2. */
  readonly backoff?: { readonly minMs?: number; readonly maxMs?: number; readonly jitter?: number };
  /** Servers that are tried at the same time. Default: 3. */
  readonly parallel?: number;
  /** Milliseconds between the starts of two tries. Default 250. */
  readonly staggerMs?: number;
  /** Whether to shuffle the remotes, so that many clients spread over them. Default true. */
  readonly shuffle?: boolean;
  /**
   * Send `set_db_change_aware`. Default true; a client without it can lose its monitors without a notice
   * (ovsdb-server(7) §4.1.17).
   */
  readonly dbChangeAware?: boolean;
  /** Commits every `transact`, `edit` and `upsert` exactly once and in order; see `TransactOptions.retryWrites`. Default: false. */
  readonly retryWrites?: boolean | undefined;
  /**
   * The string map in which `retryWrites` and `once` keep this client's write key. In a table with several rows, the keys get a
   * row of their own, which the client leaves out of queries and replicas. Default: `external_ids` of `Address_Set` in
   * Northbound, of `Queue` in `Open_vSwitch`, and otherwise a string map of a root table that has at most one row.
   */
  readonly writeKeys?: WriteKeys | undefined;
  /** Text for the `comment` of each transaction, such as the program's name. */
  readonly comment?: string;
  /** The `client` field of this client's diagnostics events. Default: the name of the database. */
  readonly clientName?: string | undefined;
  /** Ends `openDatabase`, or closes the open database without waiting for unfinished writes. */
  readonly signal?: AbortSignal | undefined;
  /** Replaces sockets, for example in tests. */
  readonly transport?: Dialer;
  /** Replaces the system's clock, for example in tests. */
  readonly clock?: Clock;
};

export type SelectOptions<S extends AnySchema, T extends TableName<S>, C extends ColumnName<S, T> | "_uuid"> = {
  /** Default: every row. */
  readonly where?: WhereOf<S, T>;
  /** Default: all. Every row has `_uuid`, whether it is named or not. */
  readonly columns?: readonly C[];
  readonly signal?: AbortSignal;
  readonly timeoutMs?: number;
};

/** The options of a `select` whose condition has rows in place of uuids. */
export type SelectByRows<S extends AnySchema, T extends TableName<S>, C extends ColumnName<S, T> | "_uuid"> = Omit<
  SelectOptions<S, T, C>,
  "where"
> & { readonly where: OrRows<WhereOf<S, T>> };

export type UpsertOptions<S extends AnySchema, T extends TableName<S>> = TransactOptions & {
  /**
   * The columns that identify the row. A map matches the rows that have its entries. Default: the first unique index for which
   * the row has all columns.
   */
  readonly key?: readonly ColumnName<S, T>[] | undefined;
  /** Adds operations to the transaction that inserts the row, such as the one that gives it a parent. It can run several times. */
  readonly onInsert?: ((tx: Transaction<S>, row: NewRow<T>) => unknown) | undefined;
};

export const DEFAULT_LIMITS: Required<Limits> = {
  openMs: 30_000,
  connectMs: 5_000,
  greetMs: 5_000,
  snapshotMs: 60_000,
  transactMs: 15_000,
  closeMs: 5_000,
  growth: 2,
  maxMs: 600_000,
  memoryMax: MEMORY_MAX,
  depthMax: 1_000,
  sendQueueBytesMax: 2 ** 28,
  pendingCallsMax: 10_000,
  eventsMax: 10_000,
};

/**
 * Returns the limits with all defaults. @throws ValueError for an unknown limit or one that is not a positive number.
 */
export function limitsOf(given: Limits = {}): Required<Limits> {
  for (const [name, value] of Object.entries(given)) {
    if (!(name in DEFAULT_LIMITS))
      throw new ValueError(
        undefined,
        undefined,
        `limits.${name} is not a known limit; use one of ${Object.keys(DEFAULT_LIMITS).join(", ")}`,
      );
    if (typeof value !== "number" || !(value > 0))
      throw new ValueError(undefined, undefined, `limits.${name} must be a positive number, not ${String(value)}`);
  }
  return { ...DEFAULT_LIMITS, ...given };
}

/** Parses the remotes of a database. */
export function endpointsOf(remote: string | readonly string[]): { endpoints: Endpoint[]; cid: string | undefined } {
  const { endpoints, cid } = parseRemotes(remote);
  return { endpoints: [...endpoints], cid };
}

/** Returns the options of the session machine. */
export function sessionOptions(
  database: string,
  options: OpenOptions,
  limits: Required<Limits>,
  clock: Clock,
): SessionOptions {
  const { endpoints, cid } = endpointsOf(options.remote);
  return {
    database,
    endpoints,
    ...(cid === undefined ? {} : { cid }),
    server: options.server ?? "leader",
    parallel: options.parallel ?? 3,
    staggerMs: options.staggerMs ?? 250,
    probeMs: options.probeMs ?? 5_000,
    backoff: {
      minMs: options.backoff?.minMs ?? 1_000,
      maxMs: options.backoff?.maxMs ?? 8_000,
      jitter: options.backoff?.jitter ?? 0.2,
    },
    limits: {
      connectMs: limits.connectMs,
      greetMs: limits.greetMs,
      snapshotMs: limits.snapshotMs,
      growth: limits.growth,
      maxMs: limits.maxMs,
    },
    dbChangeAware: options.dbChangeAware ?? true,
    shuffle: options.shuffle ?? true,
    resolvesNames: options.transport === undefined,
    seed: clock.seed(),
  };
}

/** Returns the caller's transport, or else one that uses sockets. */
export function dialerOf(options: OpenOptions, { memoryMax, depthMax, sendQueueBytesMax }: Required<Limits>): Dialer {
  return options.transport ?? socketDialer({ tls: options.tls, limits: { memoryMax, depthMax, sendQueueBytesMax } });
}
