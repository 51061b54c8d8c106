import { ClosedError, OvsdbError } from "../../error/index.ts";
import type { Json } from "../../wire/json.ts";
import type { RowReader } from "../../wire/message-spine.ts";
import { InconsistencyError } from "../inconsistency.ts";
import type { Replica } from "../replica.ts";
import type { RowFeed, SnapshotFeed, UpdateFeed } from "../row-feed.ts";
import type { TableSpec } from "../table-store.ts";

export type SnapshotArrived = {
  readonly requestId: number;
  /** The server knew the last transaction id, and sent only the changes since then. */
  readonly found: boolean;
  readonly lastId: string | undefined;
  readonly updates: Json;
  readonly version: 1 | 2 | 3;
};

/** The rows that were taken from a message while it arrived. An error waits until the message is complete. */
type Streamed<Feed extends RowFeed> = { readonly feed: Feed; error: unknown };

/** Feeds the content and updates of one monitor into its replica. */
export class MonitorHost {
  readonly id: number;
  readonly replica: Replica;
  readonly #onInconsistent: (reason: string) => void;
  readonly #onFailure: (error: OvsdbError) => void;
  #specs: readonly TableSpec[] | undefined;
  #feed: (Streamed<SnapshotFeed> & { readonly requestId: number }) | undefined;
  #update: (Streamed<UpdateFeed> & { readonly params: readonly Json[] }) | undefined;
  #waiters: { readonly resolve: () => void; readonly reject: (error: unknown) => void }[] = [];
  #isEnded = false;

  /** `onFailure` is called for content that cannot be read. It must call {@link end}. */
  constructor(
    id: number,
    replica: Replica,
    onInconsistent: (reason: string) => void,
    onFailure: (error: OvsdbError) => void,
  ) {
    this.id = id;
    this.replica = replica;
    this.#onInconsistent = onInconsistent;
    this.#onFailure = onFailure;
  }

  /** Resolves when the replica follows the server; rejects if it ends before. */
  live(): Promise<void> {
    const { freshness } = this.replica;
    if (freshness === "live") return Promise.resolve();
    if (freshness.ended !== undefined) return Promise.reject(freshness.ended);
    return new Promise((resolve, reject) => this.#waiters.push({ resolve, reject }));
  }

  /** After a schema conversion: how rows are to be read from the next snapshot on. */
  useSpecs(specs: readonly TableSpec[]): void {
    this.#specs = specs;
  }

  /** One row of a reply that is still arriving; false leaves it to {@link onSnapshot}. */
  onRow(requestId: number, head: readonly Json[], table: string, uuid: string, rowUpdate: Json): boolean {
    if (head[0] === true || this.#isEnded) return false;
    if (this.#feed?.requestId !== requestId) {
      this.#feed?.feed.discard();
      const isPlain = typeof rowUpdate === "object" && rowUpdate !== null && "new" in rowUpdate;
      this.#feed = { requestId, feed: this.#begin(isPlain ? 1 : 2), error: undefined };
    }
    addRow(this.#feed, table, uuid, rowUpdate);
    return true;
  }

  /** One row of an update that is still arriving; false leaves it to {@link onUpdate}. */
  onUpdateRow(version: 1 | 2 | 3, params: readonly Json[], table: string, uuid: string, rowUpdate: Json): boolean {
    if (this.#isEnded) return false;
    if (this.#update?.params !== params)
      this.#update = { params, feed: this.replica.beginUpdate(version), error: undefined };
    addRow(this.#update, table, uuid, rowUpdate);
    return true;
  }

  /** Returns a faster way for the further rows of a reply, once {@link onRow} has taken its first one. */
  rowReader(requestId: number, table: string): RowReader | undefined {
    const streamed = this.#feed;
    if (streamed?.requestId !== requestId || streamed.error !== undefined) return undefined;
    return streamed.feed.readerOf(table);
  }

  /** The same for an update, once {@link onUpdateRow} has taken its first row. */
  updateReader(params: readonly Json[], table: string): RowReader | undefined {
    return this.#update?.params === params ? this.#update.feed.readerOf(table) : undefined;
  }

  onSnapshot(arrived: SnapshotArrived): void {
    const streamed = this.#feed?.requestId === arrived.requestId ? this.#feed : undefined;
    this.#feed = undefined;
    this.#attempt(() => {
      if (streamed?.error !== undefined) throw streamed.error;
      if (arrived.found) {
        this.replica.applyUpdate(arrived.version, arrived.updates, lastIdOf("resync", arrived.lastId));
      } else {
        const feed = streamed?.feed ?? this.#begin(arrived.version);
        feed.addAll(arrived.updates);
        feed.commit(arrived.lastId);
      }
      this.replica.freshness = "live";
      for (const { resolve } of this.#waiters.splice(0)) resolve();
    });
  }

  onUpdate(version: 1 | 2 | 3, updates: Json, lastId: string | undefined, cause: "update" | "condition"): void {
    const streamed = this.#update?.params.includes(updates) ? this.#update : undefined;
    this.#update = undefined;
    this.#attempt(() => {
      if (streamed?.error !== undefined) throw streamed.error;
      if (streamed?.feed.isOpen === false) return this.#onInconsistent("the first rows of an update were discarded");
      const feed = streamed?.feed ?? this.replica.beginUpdate(version);
      feed.addAll(updates);
      feed.commit(lastId, cause);
    });
  }

  /** The connection is lost, so a message that was arriving stays incomplete. */
  onLost(staleSinceMs: number): void {
    this.#update?.feed.discard();
    this.#feed?.feed.discard();
    this.#feed = undefined;
    if (this.replica.freshness === "live") this.replica.freshness = { staleSinceMs };
  }

  /** Ends the replica. Its rows stay readable, and its other methods report the reason. */
  end(reason: OvsdbError, wallMs: number): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.onLost(wallMs);
    const { freshness } = this.replica;
    this.replica.freshness = { staleSinceMs: freshness === "live" ? wallMs : freshness.staleSinceMs, ended: reason };
    for (const { reject } of this.#waiters.splice(0)) reject(reason);
    this.replica.close(reason instanceof ClosedError ? undefined : reason);
  }

  #begin(version: 1 | 2 | 3): SnapshotFeed {
    const specs = this.#specs;
    this.#specs = undefined;
    return this.replica.beginSnapshot(version, specs);
  }

  #attempt(run: () => void): void {
    if (this.#isEnded) return;
    try {
      run();
    } catch (error) {
      if (error instanceof InconsistencyError) return this.#onInconsistent(error.message);
      this.#onFailure(
        error instanceof OvsdbError
          ? error
          : new OvsdbError("PROTOCOL", `the content of a replica could not be read: ${String(error)}`, {
              cause: error,
            }),
      );
    }
  }
}

function addRow(streamed: Streamed<RowFeed>, table: string, uuid: string, rowUpdate: Json): void {
  if (streamed.error !== undefined) return;
  try {
    streamed.feed.add(table, uuid, rowUpdate);
  } catch (error) {
    streamed.error = error;
  }
}

function lastIdOf<Cause extends string>(cause: Cause, lastId: string | undefined): { cause: Cause; lastId?: string } {
  return lastId === undefined ? { cause } : { cause, lastId };
}
