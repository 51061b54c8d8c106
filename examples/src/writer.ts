/** A client that adds one switch after another, and remembers which of them the cluster has acknowledged. */
import { setTimeout as pause } from "node:timers/promises";
import type { NorthboundDatabase } from "@ovnha/ovn";
import { OvsdbError } from "@ovnha/client";
import { WAIT_MS } from "./lab.ts";

const EVERY_MS = 20;

export class Writer implements AsyncDisposable {
  readonly acknowledged: string[] = [];
  readonly #stop = new AbortController();
  readonly #done: Promise<void>;
  #longestMs = 0;

  constructor(db: NorthboundDatabase) {
    this.#done = this.#run(db, this.#stop.signal);
  }

  /** Waits for some new writes. Returns the longest time without a write since the last call, in ms. */
  async goesOn(): Promise<number> {
    const [wanted, endMs] = [this.acknowledged.length + 10, performance.now() + WAIT_MS];
    while (this.acknowledged.length < wanted) {
      if (performance.now() > endMs) throw new Error(`the cluster has not accepted a write for ${WAIT_MS / 1000} s`);
      await Promise.race([pause(EVERY_MS), this.#done]);
    }
    const longestMs = this.#longestMs;
    this.#longestMs = 0;
    return longestMs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#done;
  }

  async #run(db: NorthboundDatabase, signal: AbortSignal): Promise<void> {
    for (let number = 1, lastMs = performance.now(); !signal.aborted; number++) {
      const name = `sw${number}`;
      try {
        await db.transact((tx) => void tx.insert("Logical_Switch", { name }), { signal, retryWrites: true });
        this.acknowledged.push(name);
        this.#longestMs = Math.max(this.#longestMs, performance.now() - lastMs);
        lastMs = performance.now();
      } catch (error) {
        // The outage has outlasted the write's time limit, or the cluster was rebuilt. It has promised nothing about this switch.
        if (!(error instanceof OvsdbError || signal.aborted)) throw error;
      }
      await pause(EVERY_MS);
    }
  }
}
