/** Keeps the scratch server from taking the memory that other processes need, such as a production server on the same host. */
import { readFileSync } from "node:fs";
import { BackupError } from "../../error.ts";
import { type FreeMemory, freeMemory, type ReadText } from "../free-memory.ts";

/** A server takes less than 100 MB in this time. */
const WATCH_MS = 50;
const ELSEWHERE = "run the restore test on a machine with more memory, or only verify the backup";

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6).toLocaleString("en")} MB`;

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}

export class MemoryGuard {
  readonly #read: ReadText;
  readonly #atStart: readonly FreeMemory[];

  constructor(read: ReadText = readText) {
    this.#read = read;
    this.#atStart = freeMemory(read);
  }

  /** @throws BackupError `REFUSED` if this many bytes would not leave the reserve */
  check(neededBytes: number, path: string): void {
    const short = this.#atStart.find(({ freeBytes, reserveBytes }) => neededBytes > freeBytes - reserveBytes);
    if (short === undefined) return;
    const free = `${megabytes(short.freeBytes)} available, of which ${megabytes(short.reserveBytes)} are reserved for other processes`;
    throw new BackupError(
      "REFUSED",
      `the restore test of ${path} needs about ${megabytes(neededBytes)} of memory, but ${short.place} has ${free}`,
      {
        path,
        remedy: `${ELSEWHERE}. To try anyway, set OVNHA_ACCEPT_LOW_MEMORY=1 (library option: acceptLowMemory)`,
      },
    );
  }

  /** Calls `onShortage` once if half of the reserve is used, until the result is disposed. */
  watch(onShortage: (error: BackupError) => void): Disposable {
    const timer = setInterval(() => {
      const short = freeMemory(this.#read).find(({ place, freeBytes }) =>
        this.#atStart.some((start) => start.place === place && freeBytes < start.reserveBytes / 2),
      );
      if (short === undefined) return;
      clearInterval(timer);
      const what = `the restore test was stopped, because ${short.place} had only ${megabytes(short.freeBytes)} of memory left`;
      onShortage(new BackupError("REFUSED", what, { remedy: ELSEWHERE }));
    }, WATCH_MS);
    return { [Symbol.dispose]: () => clearInterval(timer) };
  }
}
