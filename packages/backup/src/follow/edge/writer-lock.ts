/**
 * The lock that gives a directory one continuous writer for each database.
 *
 * It is a flock(2) lock on an empty file, so the kernel ends it with its process, and containers that share the volume see it.
 * Node.js has no such call. But the lock belongs to the open file, so the `flock` tool takes it on our descriptor and exits.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants, type FileHandle, open, stat } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { BackupError } from "../../error.ts";

const FLOCK_MS = 30_000;

export class WriterLock implements AsyncDisposable {
  readonly path: string;
  #held: FileHandle | undefined;

  constructor(directory: string, database: string) {
    this.path = join(directory, `.${database}.lock`);
  }

  /**
   * Takes or keeps the lock. Returns false if another process has it. Call it regularly, because somebody may delete the file.
   * @throws BackupError `NO_TOOL` or `TOOL_FAILED` if this system cannot lock the file; or the system's error if it cannot open it
   */
  async hold(): Promise<boolean> {
    const named = await stat(this.path).catch(() => undefined);
    if (named !== undefined && named.ino === (await this.#held?.stat().catch(() => undefined))?.ino) return true;
    await this[Symbol.asyncDispose]();
    const { O_CREAT, O_NOFOLLOW, O_RDONLY, O_RDWR } = constants;
    const openFor = (access: number): Promise<FileHandle> => open(this.path, access | O_CREAT | O_NOFOLLOW, 0o644);
    // Only NFS needs write access. Elsewhere, a service can also lock a file that root has created.
    const file = await openFor(O_RDWR).catch(() => openFor(O_RDONLY));
    try {
      if (await this.#flock(file)) this.#held = file;
    } finally {
      if (this.#held === undefined) await file.close();
    }
    return this.#held !== undefined;
  }

  async #flock(file: FileHandle): Promise<boolean> {
    const signal = AbortSignal.timeout(FLOCK_MS);
    const child = spawn("flock", ["-n", "3"], { stdio: ["ignore", "ignore", "pipe", file.fd], signal });
    const [[exitCode], message] = await Promise.all([once(child, "exit"), child.stderr && text(child.stderr)]).catch(
      (error: Error) => {
        throw this.#error("NO_TOOL", error.message, "install the flock tool, which is part of util-linux");
      },
    );
    if (exitCode === 0) return true;
    // BusyBox also exits with 1 after an error, but then it prints a message.
    if (exitCode === 1 && !message) return false;
    throw this.#error("TOOL_FAILED", message?.trim() || "flock has failed", "use a file system that supports locks");
  }

  #error(code: "NO_TOOL" | "TOOL_FAILED", reason: string, remedy: string): BackupError {
    const message = `cannot lock ${this.path} (${reason}), so nothing keeps a second continuous backup out of this directory`;
    return new BackupError(code, message, { path: this.path, remedy });
  }

  /** Releases the lock. The file stays, because another process may have opened it. */
  async [Symbol.asyncDispose](): Promise<void> {
    const file = this.#held;
    this.#held = undefined;
    await file?.close();
  }
}
