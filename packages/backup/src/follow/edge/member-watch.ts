/** Keeps asking every member for its cluster, role and log index, each over one lasting connection. */
import { setTimeout as delay } from "node:timers/promises";
import { OutcomeUnknownError } from "@ovnha/ovsdb";
import type { Members } from "../../take/edge/ask.ts";
import { RowSession } from "../../take/edge/row-session.ts";
import type { MemberReport } from "../progress.ts";

const NO_ANSWER = "the server is not responding";
const POLL_MS = 250;
/** An older answer no longer counts. */
const FRESH_MS = 3_000;
/** An attempt to connect can start ssh or kubectl, so the pause is a multiple of the time that the attempt took. */
const RECONNECT = { factor: 5, minMs: 250, maxMs: 3_000 };

export class MemberWatch {
  readonly #members: Members;
  readonly #database: string;
  readonly #latest: Map<string, MemberReport> = new Map();

  constructor(members: Members, database: string) {
    this.#members = members;
    this.#database = database;
  }

  /** Whether every member has answered or failed at least once. */
  get hasAskedAll(): boolean {
    return this.#latest.size === this.#members.remotes.length;
  }

  /** One report for each member. */
  get reports(): MemberReport[] {
    const nowMs = Date.now();
    return this.#members.remotes.map((remote) => {
      const report = this.#latest.get(remote);
      const isValid =
        report !== undefined && (report.row === undefined || Math.abs(nowMs - report.askedMs) <= FRESH_MS);
      return isValid ? report : { remote, askedMs: nowMs, problem: NO_ANSWER };
    });
  }

  /** Runs until the signal is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#members.remotes.map((remote) => this.#watch(remote, signal)));
  }

  async #watch(remote: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let askedMs = Date.now();
      try {
        await using session = new RowSession(remote, { ...this.#members.way, signal });
        for (;;) {
          this.#latest.set(remote, { remote, askedMs, row: await session.serverRow(this.#database) });
          await delay(POLL_MS, undefined, { signal });
          askedMs = Date.now();
        }
      } catch (error) {
        // The question only reads, so the warning that it may have been committed does not apply.
        const problem = error instanceof OutcomeUnknownError ? NO_ANSWER : (error as Error).message;
        this.#latest.set(remote, { remote, askedMs, problem });
      }
      const pauseMs = Math.min(RECONNECT.maxMs, Math.max(RECONNECT.minMs, RECONNECT.factor * (Date.now() - askedMs)));
      await delay(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  }
}
