/**
 * What a backup directory remembers of its uploads, in the subdirectory `.offsite`: a status file for each uploader, and an
 * empty receipt for each backup. Only a backup with a receipt is ever deleted from the bucket.
 *
 * A failure to write is ignored. The upload matters most when the disk is full, and a missing record only raises the lag.
 */
import { createHash } from "node:crypto";
import { mkdir, readdir, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { z } from "zod";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { replaceText } from "../../store/edge/replacement.ts";

/** The result of downloading an uploaded backup with the same keys. */
export type ReadBack = { readonly ok: boolean; readonly error?: string | undefined };

export type UploadStatus = {
  /** For a continuous backup, the time up to which the bucket has all local data, in ms since 1970. */
  readonly uploadedMs?: number | undefined;
  /** Why the last attempt failed. */
  readonly error?: string | undefined;
  /** For the periodic backups, since version 0.5.0. */
  readonly readBack?: ReadBack | undefined;
};

const statusSchema: z.ZodType<UploadStatus> = z.object({
  uploadedMs: z.number().optional(),
  error: z.string().optional(),
  readBack: z.object({ ok: z.boolean(), error: z.string().optional() }).optional(),
});
export const LEDGER_DIRECTORY = ".offsite";
const RECEIPT_SUFFIX = ".uploaded";

export class Ledger {
  readonly #directory: string;
  /** Starts every file name, and differs for each bucket and uploader. */
  readonly #prefix: string;
  readonly #records: ReadonlyMap<string, string> | undefined;

  /**
   * `database` names a continuous backup. Without it, the ledger is that of the periodic backups.
   * `records` has the texts of another host's files by name, which are then read instead of the local ones.
   */
  constructor(backups: string, address: string, database?: string, records?: ReadonlyMap<string, string>) {
    this.#records = records;
    const bucketId = createHash("sha256").update(address).digest("hex").slice(0, 8);
    this.#directory = join(backups, LEDGER_DIRECTORY);
    this.#prefix = `${bucketId}.${database === undefined ? "periodic" : `continuous-${database}`}.`;
  }

  /** `protect` looks for the key "error" in this file after its first backup. */
  get statusFile(): string {
    return this.#pathOf("json");
  }

  async readStatus(): Promise<UploadStatus> {
    try {
      const text = this.#records ? this.#records.get(basename(this.statusFile)) : await readSmallFile(this.statusFile);
      return statusSchema.parse(JSON.parse(text ?? ""));
    } catch {
      return {};
    }
  }

  writeStatus(status: UploadStatus): Promise<void> {
    return this.#write("json", `${JSON.stringify(status)}\n`);
  }

  /** Returns the names of the backups that have a receipt. */
  async receipts(): Promise<Set<string>> {
    const names = this.#records ? [...this.#records.keys()] : await readdir(this.#directory).catch(() => []);
    const own = names.filter((name) => name.startsWith(this.#prefix) && name.endsWith(RECEIPT_SUFFIX));
    return new Set(own.map((name) => name.slice(this.#prefix.length, -RECEIPT_SUFFIX.length)));
  }

  addReceipt(name: string): Promise<void> {
    return this.#write(name + RECEIPT_SUFFIX, "");
  }

  /** Removes the receipts of the backups that no longer exist. */
  async pruneReceipts(exists: (name: string) => boolean): Promise<void> {
    for (const name of await this.receipts())
      if (!exists(name)) await rm(this.#pathOf(name + RECEIPT_SUFFIX)).catch(() => undefined);
  }

  #pathOf(name: string): string {
    return join(this.#directory, this.#prefix + name);
  }

  async #write(name: string, text: string): Promise<void> {
    // Not recursive: if the backup directory is missing, its disk may not be mounted.
    await mkdir(this.#directory).catch(() => undefined);
    try {
      replaceText(this.#pathOf(name), text, 0o644);
    } catch {
      // See the top of the file.
    }
  }
}
