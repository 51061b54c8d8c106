/** The databases of a server, and what it needs from outside. */
import type { Json } from "@ovnha/client/core";
import type { Backlogs } from "../monitor/backlog.ts";
import type { Database } from "../table/database.ts";
import type { Transaction } from "../transaction/transaction.ts";
import type { History } from "./history.ts";

/** The log of a cluster, through which all its members get the same transactions in the same order. */
export interface ClusterLog {
  /** Whether a transaction that is made now could be committed; if not, requests wait. */
  mayPropose(): boolean;
  /** `schema` comes with a conversion. `done` is called once the members have it, or if it has to be made again. */
  propose(schema: Json, record: Json, done: (isCommitted: boolean) => void): void;
}

/** The file of a standalone database. Each method throws an OperationError if it cannot write; the file is then as before. */
export interface Store {
  /** Writes a checked transaction before it is acknowledged. */
  append(transaction: Transaction, dateMs: number): void;
  /** Writes a database with another schema. */
  replace(database: Database, dateMs: number): void;
}

export interface Served {
  database: Database;
  /** What its monitors have not sent yet. */
  readonly backlogs: Backlogs;
  readonly log?: ClusterLog | undefined;
  store?: Store | undefined;
  /** Clients cannot write it. */
  isReadOnly?: boolean | undefined;
  /** Kept for databases with transaction ids: those of clusters. */
  readonly history: History | undefined;
}

export interface ServerOptions {
  readonly newUuid: () => string;
  /** What the clock of the wall shows at time 0, in ms since 1970. */
  readonly epochMs?: number | undefined;
  /** Called after the schema of a database has changed. */
  readonly onConverted?: ((served: Served, nowMs: number) => void) | undefined;
}
