/** Finds the time of a log's last write. A transaction that changes only the clients' write keys is not a write. */
import { changesOnlyKeys } from "@ovnha/client/internal/core";
import type { TransactionPlace } from "../record/file-record.ts";
import type { Readable } from "../scan/window.ts";

/** Transactions are collected up to this number, and then read from the newest one back. Usually that one is a write. */
const PENDING_MAX = 1_024;
/** One transaction removes at most a thousand keys, so a larger one has other changes too. */
const KEYS_BYTES_MAX = 1 << 17;
const DECODER = new TextDecoder();

export class LastWrite {
  readonly #source: Readable;
  #dateMs: number | undefined;
  #pending: TransactionPlace[] = [];

  /** `dateMs` is the time of the last write before the transactions that will be added. */
  constructor(source: Readable, dateMs: number | undefined) {
    this.#source = source;
    this.#dateMs = dateMs;
  }

  add(transaction: TransactionPlace | undefined): void {
    if (transaction?.dateMs !== undefined && this.#pending.push(transaction) >= PENDING_MAX) this.find();
  }

  find(): number | undefined {
    this.#dateMs = this.#pending.findLast((transaction) => this.#isWrite(transaction))?.dateMs ?? this.#dateMs;
    this.#pending = [];
    return this.#dateMs;
  }

  #isWrite({ span: { start, end } }: TransactionPlace): boolean {
    if (end - start > KEYS_BYTES_MAX) return true;
    const bytes = new Uint8Array(end - start);
    this.#source.readAt(start, bytes);
    try {
      return !changesOnlyKeys(JSON.parse(DECODER.decode(bytes)));
    } catch {
      // The file has changed since the record was checked. What cannot be read must count as a write.
      return true;
    }
  }
}
