import { ClosedError, OvsdbError } from "../../error/index.ts";
import type { Json } from "../../wire/json.ts";
import type { RowReader } from "../../wire/message-spine.ts";
import { InconsistencyError } from "../inconsistency.ts";
import type { Replica } from "../replica.ts";
import type { SnapshotFeed } from "../row-feed.ts";
import type { TableSpec } from "../table-store.ts";

export type SnapshotArrived = {
  readonly requestId: number;
  /** The server knew the last transaction id, and sent only the changes since then. */
  readonly found: boolean;
  readonly lastId: string | undefined;
  readonly updates: Json;
  readonly version: 1 | 2 | 3;
};

/** Feeds the content and updates of one monitor into its replica. */
export class MonitorHost {
  readonly id: number;
  readonly replica: Replica;
  readonly #onInconsistent: (reason: string) => void;
  readonly #onFailure: (error: OvsdbError) => void;
  #specs: readonly TableSpec[] | undefined;
  #feed: { readonly requestId: number; readonly feed: SnapshotFeed; error: unknown } | undefined;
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
    const streamed = this.#feed;
    if (streamed.error !== undefined) return true;
    try {
      streamed.feed.add(table, uuid, rowUpdate);
    } catch (error) {
      streamed.error = error;
    }
    return true;
  }

  /** Returns a faster way for the further rows of a reply, once {@link onRow} has taken its first one. */
  rowReader(requestId: number, table: string): RowReader | undefined {
    const streamed = this.#feed;
    if (streamed?.requestId !== requestId || streamed.error !== undefined) return undefined;
    return streamed.feed.readerOf(table);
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
    this.#attempt(() => this.replica.applyUpdate(version, updates, lastIdOf(cause, lastId)));
  }

  /** The connection is lost, so a reply that was arriving stays incomplete. */
  onLost(staleSinceMs: number): void {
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

function lastIdOf<Cause extends string>(cause: Cause, lastId: string | undefined): { cause: Cause; lastId?: string } {
  return lastId === undefined ? { cause } : { cause, lastId };
}
