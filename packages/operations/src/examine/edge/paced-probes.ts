/**
 * The test writes of the exporter. A server keeps its last 100 transactions for clients that reconnect.
 * A write in each scrape would soon make all clients of a quiet cluster load the whole database after a fail-over.
 */
import type { ProbeResult } from "../../execute/probe/edge/write.ts";
import type { Named } from "./probes.ts";

const EVERY_MS = 300_000;
const AFTER_FAILURE_MS = 20_000;

/** Writes once to these databases; undefined means all. */
type Probe = (databases: readonly string[] | undefined) => Promise<readonly Named<ProbeResult>[]>;

export class PacedProbes {
  readonly #probe: Probe;
  readonly #last = new Map<string, { readonly dueMs: number; readonly result: Named<ProbeResult> }>();

  constructor(probe: Probe) {
    this.#probe = probe;
  }

  /** Writes to the databases that are due, and returns the last result of each database. */
  async read(): Promise<Named<ProbeResult>[]> {
    const due = [...this.#last].flatMap(([database, { dueMs }]) => (dueMs <= performance.now() ? [database] : []));
    if (this.#last.size === 0 || due.length > 0)
      for (const result of await this.#probe(due.length > 0 ? due : undefined)) {
        const dueMs = performance.now() + (result.type === "failed" ? AFTER_FAILURE_MS : EVERY_MS);
        this.#last.set(result.database, { dueMs, result });
      }
    return [...this.#last.values()].map(({ result }) => result);
  }
}
