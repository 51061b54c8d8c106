/** The journal of an execution: a file that one process alone writes, or, without a work folder, memory. */
import { type FileHandle, open, unlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Site } from "@ovnha/cluster/internal/core";
import { BackupError } from "@ovnha/backup";
import { PlanError } from "../../plan/error.ts";
import { syncDirectory } from "@ovnha/client/util/edge/files";
import { ioError } from "@ovnha/backup/internal";
import type { Plan } from "../../plan/plan.ts";
import { formatLine, type JournalEvent, type JournalLine, parseJournal } from "../../plan/journal.ts";
import { makeOwnFolder, readOwn } from "../../plan/edge/own-files.ts";
import { takeLock } from "./process-lock.ts";
import { journalPath, keepPlan, LOCK_FILE, WORK_BYTES_MAX } from "../../plan/edge/work-folder.ts";
import { JournalWriteError } from "../step-errors.ts";

export interface Journal extends AsyncDisposable {
  /** The events when it was opened. */
  readonly events: readonly JournalLine[];
  /** Returns when the event is stored. */
  append(event: JournalEvent, atMs: number): Promise<void>;
}

/** Without a work folder, the events are kept by the caller alone, and the plan cannot be resumed by another process. */
const IN_MEMORY: Journal = {
  events: [],
  append: () => Promise.resolve(),
  [Symbol.asyncDispose]: () => Promise.resolve(),
};

/**
 * Makes the work folder if there is none, and writes the plan into it, or checks that it has the same one.
 * @throws PlanError `BUSY` if another process works in it, `JOURNAL` if it belongs to another plan, `IO`.
 */
export async function openJournal(plan: Plan, site: Site, workFolder: string | undefined): Promise<Journal> {
  if (workFolder === undefined) return IN_MEMORY;
  const path = journalPath(workFolder);
  await makeOwnFolder(workFolder);
  await syncDirectory(dirname(workFolder));
  const lockPath = join(workFolder, LOCK_FILE);
  await takeLock(lockPath).catch((error: unknown) => {
    throw ioError(error, lockPath);
  });
  try {
    await keepPlan(plan, site, workFolder);
    const text = (await readOwn(path, WORK_BYTES_MAX)) ?? "";
    const { events, torn } = parseJournal(text, path);
    const file = await open(path, "a", 0o600);
    const journal = new JournalFile(events, file, path, lockPath, Buffer.byteLength(text));
    if (torn) await journal.write("\n");
    await syncDirectory(workFolder);
    return journal;
  } catch (error) {
    await unlink(lockPath);
    throw error instanceof BackupError ? error : ioError(error, path);
  }
}

class JournalFile implements Journal {
  readonly events: readonly JournalLine[];
  readonly #file: FileHandle;
  readonly #lockPath: string;
  readonly #path: string;
  #bytes: number;

  constructor(events: readonly JournalLine[], file: FileHandle, path: string, lockPath: string, bytes: number) {
    this.events = events;
    this.#file = file;
    this.#path = path;
    this.#lockPath = lockPath;
    this.#bytes = bytes;
  }

  async append(event: JournalEvent, atMs: number): Promise<void> {
    await this.write(formatLine({ ...event, atMs }));
  }

  async write(text: string): Promise<void> {
    this.#bytes += Buffer.byteLength(text);
    if (this.#bytes > WORK_BYTES_MAX)
      throw new PlanError(
        "LIMIT",
        `the journal ${this.#path} would exceed its limit of ${WORK_BYTES_MAX / 2 ** 20} MiB`,
        {
          path: this.#path,
          remedy: "find out why this operation keeps being restarted",
        },
      );
    try {
      await this.#file.writeFile(text);
      await this.#file.datasync();
    } catch (cause) {
      throw new JournalWriteError(this.#path, cause as Error);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
    await unlink(this.#lockPath).catch(() => {});
  }
}
