/**
 * Holds a large restore to the pace of ovn-northd. It writes all that has changed since its last run in one Southbound transaction,
 * and repeats that after each election. A few thousand ports at once can therefore keep Southbound without a leader for good.
 */
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { type Database, OvsdbError } from "@ovnha/client";
import type { JsonObject } from "@ovnha/client/core";
import { OWN_ADDRESS_SETS } from "../../plan/own-rows.ts";

/** ovn-northd copies this address set to Southbound. Raising `nb_cfg` instead would make every chassis write. */
const MARKER = { table: "Address_Set", name: OWN_ADDRESS_SETS.undelete };
const BY_NAME = { table: MARKER.table, where: [["name", "==", MARKER.name]] };

const POLL_MS = 200;
const READ_MS = 5_000;
/** How long ovn-northd may take for the first transaction before it counts as stopped, and for a later one. In ms. */
const PATIENCE_MS = { first: 30_000, later: 180_000 };

/** The operation that removes the marker. */
export const UNMARK: JsonObject = { op: "delete", ...BY_NAME };

export class NorthdPace {
  readonly #north: Database;
  readonly #south: Database;
  /** The values that this restore has given the marker. */
  readonly #addresses: string[] = [];
  #state: "first" | "working" | "stopped" = "first";

  constructor(north: Database, south: Database) {
    this.#north = north;
    this.#south = south;
  }

  /** Returns the operations that give the marker a new value. */
  mark(): JsonObject[] {
    const address = `0.${randomBytes(3).join(".")}`;
    this.#addresses.push(address);
    return [UNMARK, { op: "insert", table: MARKER.table, row: { name: MARKER.name, addresses: address } }];
  }

  /** Waits until Southbound has the last marked transaction, unless ovn-northd is not running. @throws if it has stopped working */
  async catchUp(signal: AbortSignal | undefined): Promise<void> {
    if (this.#state === "stopped" && !(await this.#hasResumed())) return;
    const isFirst = this.#state === "first";
    const hasArrived = await this.#arrivesWithin(isFirst ? PATIENCE_MS.first : PATIENCE_MS.later, signal);
    if (!hasArrived && !isFirst)
      throw new Error("the restored rows no longer reach Southbound, so first run `ovnha doctor`");
    this.#state = hasArrived ? "working" : "stopped";
  }

  /** A marker that an earlier restore has left in Southbound is no sign that ovn-northd is running. */
  async #hasResumed(): Promise<boolean> {
    const arrived = await markerIn(this.#south);
    return this.#addresses.some((address) => arrived?.includes(JSON.stringify(address)));
  }

  async #arrivesWithin(limitMs: number, signal: AbortSignal | undefined): Promise<boolean> {
    const endMs = performance.now() + limitMs;
    while (performance.now() < endMs) {
      // Another client can change or delete the marker.
      const [wanted, arrived] = await Promise.all([markerIn(this.#north), markerIn(this.#south)]);
      if (wanted !== undefined && wanted === arrived) return true;
      await pause(POLL_MS, undefined, { signal });
    }
    return false;
  }
}

/** Returns the marker's rows as text, or undefined if no server answers. */
async function markerIn(db: Database): Promise<string | undefined> {
  try {
    const [result] = await db.transactRaw([{ op: "select", ...BY_NAME, columns: ["addresses"] }], {
      timeoutMs: READ_MS,
    });
    return JSON.stringify((result as { rows?: unknown } | null)?.rows);
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    return undefined;
  }
}
