/** Effects of a Raft node that write its file at once, because the node must know whether the disk has taken a record. */
import { type CrashPoint, type DiskImage, EffectList, type LogRecord } from "@ovnha/raft";
import type { OpenFile } from "./disk.ts";

/** All other effects are collected in the list. */
export class WritingEffects extends EffectList {
  readonly #file: OpenFile;
  readonly #refused: (error: Error) => void;
  /** After the end of the member, the file is closed. After a crash, nothing more may reach it. */
  readonly #isOver: () => boolean;
  #hasCrashed = false;

  constructor(file: OpenFile, isOver: () => boolean, refused: (error: Error) => void) {
    super();
    this.#file = file;
    this.#isOver = isOver;
    this.#refused = refused;
  }

  override write(record: LogRecord): boolean {
    return this.#store(() => this.#file.write(record));
  }

  override replace(header: DiskImage["header"], records: readonly LogRecord[]): boolean {
    return this.#store(() => this.#file.replace({ header, records }));
  }

  override crash(point: CrashPoint): void {
    this.#hasCrashed = true;
    super.crash(point);
  }

  #store(write: () => void): boolean {
    if (this.#hasCrashed || this.#isOver()) return true;
    try {
      write();
      return true;
    } catch (error) {
      this.#refused(error as Error);
      return false;
    }
  }
}
