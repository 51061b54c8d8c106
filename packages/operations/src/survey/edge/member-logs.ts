/** Searches the members' files for a state of the past. Each member compacts its log at its own time, so any may reach back furthest. */
import { type DbFile, DbFileError, inspect, openDbFile } from "@ovnha/dbfile";
import { BackupError } from "@ovnha/backup/core";
import { newestFirst, type Server, STANDALONE } from "../server.ts";
import type { Situation } from "../situation.ts";
import { withMemberFile } from "./member-file.ts";
import type { Places } from "./places.ts";

/** Returns undefined if the file does not have what is wanted. `place` is for people. */
export type Look<T> = (file: DbFile, place: string, server?: Server) => Promise<T | undefined>;

/** Returns the servers with the site's own rows. There are none while it is open which cluster is the real one. */
export function ownServers({ servers, clusterId }: Situation): Server[] {
  const filled = servers.filter((server) => server.clusterId !== undefined && !server.isJoining);
  if (clusterId !== undefined) return filled.filter((server) => server.clusterId === clusterId);
  return filled.every((server) => server.clusterId?.startsWith(STANDALONE)) ? filled : [];
}

/** One search over several files. It remembers why each had no answer. */
export class FileSearch<T> {
  /** The files that could not be read, each with the reason. */
  readonly unread: string[] = [];
  /** The files that were read in vain, and the time of the first state in each. */
  readonly searched: { readonly place: string; readonly beginsMs: number | undefined }[] = [];
  readonly #look: Look<T>;
  readonly #signal: AbortSignal | undefined;

  constructor(look: Look<T>, signal: AbortSignal | undefined) {
    this.#look = look;
    this.#signal = signal;
  }

  /** Tries the files of the site's own cluster, the longest log first. */
  async inLogs(places: Places, situation: Situation): Promise<T | undefined> {
    for (const server of ownServers(situation).toSorted(newestFirst)) {
      const place = `the log of ${server.name}`;
      const found = await this.#noting(place, async () => {
        const [host, path] = [places.host(server.name), server.member.databases[situation.key].file];
        const file = await host.find(path);
        if (file === undefined) throw new BackupError("NOT_FOUND", `${path} does not exist`);
        const read = await withMemberFile(host, path, file.sizeBytes, async (copy) => ({
          found: await this.#read(copy, place, server),
        }));
        if (read === undefined) throw new BackupError("IO", "there is no room for a copy in $TMPDIR");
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

  async #read(path: string, place: string, server?: Server): Promise<T | undefined> {
    const signal = this.#signal;
    using file = await openDbFile(path, { signal });
    await file.survey({ signal });
    const about = await inspect(file, { signal });
    // The copy of a running server's file can end within a record.
    if (about.damage !== undefined && !(about.damage.isTorn && server !== undefined))
      throw new BackupError("DAMAGED", `it is damaged at offset ${about.damage.offset}`);
    const found = await this.#look(file, place, server);
    const beginsMs =
      about.format === "clustered"
        ? about.snapshot.dateMs
        : about.format === "standalone"
          ? about.firstDateMs
          : undefined;
    if (found === undefined) this.searched.push({ place, beginsMs });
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
