/** Keeps asking every member for its cluster, role and log index, each over one lasting connection. */
import { OutcomeUnknownError } from "@ovnha/client";
import type { Members } from "../../take/edge/ask.ts";
import { RowSession } from "../../take/edge/row-session.ts";
import { isRelay } from "../../take/voters.ts";
import type { MemberReport } from "../progress.ts";
import { pause } from "./problems.ts";

const NO_ANSWER = "the server is not responding";
const POLL_MS = 250;
/** An older answer no longer counts. */
const FRESH_MS = 3_000;
/** An attempt to connect can start ssh or kubectl, so the pause is a multiple of the time that the attempt took. */
const RECONNECT = { factor: 5, minMs: 250, maxMs: 3_000 };

export class MemberWatch {
  readonly #members: () => Members;
  readonly #database: string;
  readonly #latest: Map<string, MemberReport> = new Map();

  constructor(members: () => Members, database: string) {
    this.#members = members;
    this.#database = database;
  }

  /** Whether every member has answered or failed at least once. */
  get hasAskedAll(): boolean {
    return this.#members().remotes.every((remote) => this.#latest.has(remote));
  }

  /** One report for each member. */
  get reports(): MemberReport[] {
    const nowMs = Date.now();
    return this.#members().remotes.map((remote) => {
      const report = this.#latest.get(remote);
      const isValid =
        report !== undefined && (report.row === undefined || Math.abs(nowMs - report.askedMs) <= FRESH_MS);
      return isValid ? report : this.#failure(remote, nowMs, NO_ANSWER);
    });
  }

  /** Runs until the signal is aborted. Members can be added and removed meanwhile. */
  async run(signal: AbortSignal): Promise<void> {
    const watches = new Map<string, Promise<unknown>>();
    while (!signal.aborted) {
      for (const remote of this.#members().remotes) {
        if (watches.has(remote)) continue;
        const watch = this.#watch(remote, signal).then(() => watches.delete(remote));
        watches.set(remote, watch);
      }
      await pause(POLL_MS, signal);
    }
    await Promise.all(watches.values());
  }

  /** Returns the report of a server that does not answer. One that last answered as a relay must not become a voter by stopping. */
  #failure(remote: string, askedMs: number, problem: string): MemberReport {
    const last = this.#latest.get(remote);
    return { remote, askedMs, problem, role: last !== undefined && isRelay(last) ? "relay" : undefined };
  }

  async #watch(remote: string, signal: AbortSignal): Promise<void> {
    const isWanted = (): boolean => !signal.aborted && this.#members().remotes.includes(remote);
    while (isWanted()) {
      let askedMs = Date.now();
      try {
        await using session = new RowSession(remote, { ...this.#members().way, signal });
        while (isWanted()) {
          this.#latest.set(remote, { remote, askedMs, row: await session.serverRow(this.#database) });
          await pause(POLL_MS, signal);
          askedMs = Date.now();
        }
      } catch (error) {
        // The question only reads, so the warning that it may have been committed does not apply.
        const problem = error instanceof OutcomeUnknownError ? NO_ANSWER : (error as Error).message;
        this.#latest.set(remote, this.#failure(remote, askedMs, problem));
      }
      const pauseMs = Math.min(RECONNECT.maxMs, Math.max(RECONNECT.minMs, RECONNECT.factor * (Date.now() - askedMs)));
      await pause(pauseMs, signal);
    }
    this.#latest.delete(remote);
  }
}
