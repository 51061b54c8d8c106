/** Searches the members' files for a state of the past. Each member compacts its log at its own time, so any may reach back furthest. */
import {
  type DbFile,
  DbFileError,
  type FileRecord,
  inspect,
  type Inspection,
  openDbFile,
  readRecords,
  replay,
  type Replayed,
} from "@ovnha/dbfile";
import { BackupError } from "@ovnha/backup";
import {
  type ContinuousEntry,
  readContinuousEntry,
  readLogStart,
  syncedDamage,
  unknownCoverage,
} from "@ovnha/backup/internal";
import { refuseLostSnapshot } from "@ovnha/dbfile/internal";
import { newestFirst, type Server, STANDALONE } from "../server.ts";
import type { Situation } from "../situation.ts";
import { withMemberFile } from "./member-file.ts";
import type { Places } from "./places.ts";

export type OpenedFile = {
  readonly file: DbFile;
  readonly about: Inspection;
  /** For people, such as `the log of m1`. */
  readonly place: string;
  /** It is a member's log that lacks entries which its cluster has committed. */
  readonly isBehind: boolean;
  /** The earliest moment that it covers, in ms since 1970. */
  readonly beginsMs: number | undefined;
  /** Set for a file of the continuous backup. */
  readonly stream: ContinuousEntry | undefined;
  readonly clusterId: string | undefined;
  /** Why the file may have gaps that are not known. */
  readonly warnings: readonly string[];
};

/** Returns undefined if the file does not have what is wanted. */
export type Look<T> = (opened: OpenedFile) => Promise<T | undefined>;

type Transaction = Extract<FileRecord, { readonly type: "transaction" }>["transaction"];

/** Yields the transactions behind the snapshot of a file with their indexes, also those that a later leader has overwritten. */
export async function* transactionsOf(
  file: DbFile,
  signal: AbortSignal | undefined,
): AsyncGenerator<Transaction & { readonly index: number }> {
  for await (const read of readRecords(file, { signal })) {
    if (read.type === "transaction") yield { ...read.transaction, index: read.place.ordinal };
    if (read.type === "log" && read.record.type === "entry" && read.data?.transaction !== undefined)
      yield { ...read.data.transaction, index: read.record.index };
  }
}

/** Returns the rows at an entry or a moment, whichever is earlier. Undefined if the file begins later. */
export function stateAt(
  file: DbFile,
  options: {
    readonly index?: number | undefined;
    readonly dateMs: number | undefined;
    /** Default: true, so the file must stay open. */
    readonly rowsInFile?: boolean;
    readonly signal: AbortSignal | undefined;
  },
): Promise<Replayed | undefined> {
  // A file marks an entry as committed only some time after its client was told so.
  return replay(file, { rowsInFile: true, ...options, includeUncommitted: true }).catch((error: unknown) => {
    if (error instanceof DbFileError && error.code === "NOT_FOUND") return undefined;
    throw error;
  });
}

/** Returns the servers with the site's own rows. There are none while it is open which cluster is the real one. */
export function ownServers({ servers, clusterId }: Situation): Server[] {
  const filled = servers.filter((server) => server.clusterId !== undefined && !server.isJoining);
  if (clusterId !== undefined) return filled.filter((server) => server.clusterId === clusterId);
  return filled.length === 1 && filled[0]?.clusterId?.startsWith(STANDALONE) === true ? filled : [];
}

export const logPlace = (member: string): string => `the Raft log on ${member}`;

/** The time of the first state in a file, and of the last one if the file is behind its cluster. */
export type Searched = {
  readonly place: string;
  readonly beginsMs: number | undefined;
  readonly endsMs: number | undefined;
};

/** One search over several files. It remembers why each had no answer. */
export class FileSearch<T> {
  /** The files that could not be read, each with the reason. */
  readonly unread: string[] = [];
  /** The files that were read in vain. */
  readonly searched: Searched[] = [];
  readonly #look: Look<T>;
  readonly #signal: AbortSignal | undefined;

  constructor(look: Look<T>, signal: AbortSignal | undefined) {
    this.#look = look;
    this.#signal = signal;
  }

  /** Tries the files of the site's own cluster, the longest log first. */
  async inLogs(places: Places, situation: Situation): Promise<T | undefined> {
    const own = ownServers(situation).toSorted(newestFirst);
    const committed = Math.max(...own.map((server) => server.committed));
    for (const server of own) {
      const place = logPlace(server.name);
      const found = await this.#noting(place, async () => {
        const [host, path] = [places.host(server.name), server.member.databases[situation.key].file];
        const file = await host.find(path);
        if (file === undefined) throw new BackupError("NOT_FOUND", `${path} does not exist`);
        const read = await withMemberFile(host, path, file.sizeBytes, async (copy) => ({
          found: await this.#read(copy, place, committed),
        }));
        if (read === undefined) throw new BackupError("IO", "not enough space in $TMPDIR to copy the database file");
        return read.found;
      });
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Tries files of this machine, in their order. */
  async inFiles(paths: readonly string[]): Promise<T | undefined> {
    for (const path of paths) {
      const found = await this.#noting(path, () => this.#read(path, path));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  async #read(path: string, place: string, committed = 0): Promise<T | undefined> {
    const signal = this.#signal;
    const stream = await readContinuousEntry(path);
    using file = await openDbFile(path, { signal });
    const { beginsMs } = await readLogStart(file, signal);
    const about = await inspect(file, { signal });
    if (about.format === "joining")
      throw new BackupError("NO_SOURCE", "the file has no data, because its server has not joined a cluster");
    const isCluster = about.format === "clustered";
    const damage = stream && syncedDamage(about, stream.state);
    if (damage !== undefined) throw new BackupError("DAMAGED", damage);
    // The copy of a running server's file can end within a record.
    if (stream === undefined && about.damage?.isTorn === false)
      throw new BackupError("DAMAGED", `the file is corrupt at offset ${about.damage.offset}`);
    refuseLostSnapshot(path, about);
    const isBehind = isCluster && about.logEnd <= committed;
    const clusterId = isCluster ? about.clusterId : stream?.clusterId;
    const doubt = stream === undefined ? await unknownCoverage(path) : undefined;
    const warnings = doubt === undefined ? [] : [doubt];
    const found = await this.#look({ file, about, place, isBehind, beginsMs, stream, clusterId, warnings });
    if (found === undefined) this.searched.push({ place, beginsMs, endsMs: isBehind ? about.lastDateMs : undefined });
    return found;
  }

  async #noting(place: string, read: () => Promise<T | undefined>): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      this.#signal?.throwIfAborted();
      if (!(error instanceof DbFileError || error instanceof BackupError)) throw error;
      this.unread.push(`${place} was not searched: ${error.message}`);
      return undefined;
    }
  }
}
