/** Where a member keeps its file: in memory, or at a path. */
import type { DiskImage, LogRecord } from "@ovnha/raft";

/** The file of a member that runs. */
export interface OpenFile extends Disposable {
  /** The content when it was opened. */
  readonly image: DiskImage;
  /** If this or `replace` throws, the content is as before, or the file takes no more records. */
  write(record: LogRecord): void;
  /** Calls back once everything written so far is on the disk. */
  sync(done: (error?: Error) => void): void;
  /** Replaces the content, durably. */
  replace(image: DiskImage): void;
}

export interface Disk {
  /** Locks and reads the file. @throws Error if it is locked, missing or damaged. */
  open(): Promise<OpenFile>;
  /** Returns the content, also while the member runs. */
  read(): DiskImage;
  /** Creates or replaces the file of a member that is stopped. */
  store(image: DiskImage): Promise<void>;
}

/** A file that lasts as long as this process. */
export function memoryDisk(first: DiskImage): Disk {
  let [header, records] = [first.header, [...first.records]];
  const read = (): DiskImage => ({ header, records: [...records] });
  const replace = (image: DiskImage): void => {
    [header, records] = [image.header, [...image.records]];
  };
  return {
    read,
    store: async (image) => replace(image),
    open: async () => ({
      image: read(),
      write: (record) => void records.push(record),
      sync: (done) => void setImmediate(done),
      replace,
      [Symbol.dispose]: () => {},
    }),
  };
}
