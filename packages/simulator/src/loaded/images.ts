/** Small database files that compare with each other as the real ones do. One entry stands for a whole range of indexes. */
import type { FileFacts } from "@ovnha/cluster/core";
import { type DiskImage, joinClusterImage, type LogEntry, type LogRecord } from "@ovnha/raft";
import { ELECTION_TIMER_DEFAULT_MS, entryRecord, majority } from "@ovnha/raft/internal";
import { eidOf } from "../world/ids.ts";
import type { LoadedFile, LoadedLog, LoadedMember } from "./state.ts";

/** The index of the first entry: the snapshot before it is empty. */
const FIRST = 2;

/** The logs of all files of one cluster. The data of each entry is a number that identifies it. */
export class ClusterLogs {
  readonly #files: readonly LoadedFile[];
  /** The newest first. */
  readonly #logs: readonly LoadedLog[];
  /** The real index of each entry. */
  readonly #marks: readonly number[];
  readonly #entries = new Map<string, LogEntry>();
  readonly #newNumber: () => number;

  constructor(files: readonly LoadedFile[], newNumber: () => number) {
    this.#files = files;
    this.#logs = files
      .flatMap(({ log }) => log ?? [])
      .sort((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex);
    this.#marks = [...new Set(this.#logs.flatMap((log) => [log.lastIndex, log.commitIndex]))].sort((a, b) => a - b);
    this.#newNumber = newNumber;
  }

  /** The entries of a log up to a real index. An older log is its beginning, as far as terms and indexes allow that. */
  entriesOf(log: LoadedLog, upTo: number = log.lastIndex): LogEntry[] {
    const logs = this.#logs;
    const isShared = (older: LoadedLog, index: number): boolean =>
      older.lastIndex >= index && logs.every((newer) => newer.lastTerm <= older.lastTerm || newer.lastIndex > index);
    return this.#marks
      .filter((index) => index <= Math.min(upTo, log.lastIndex))
      .map((index) => {
        const term = Math.min(log.lastTerm, logs.findLast((older) => isShared(older, index))?.lastTerm ?? log.lastTerm);
        const servers = logs.find(({ lastTerm, lastIndex }) => lastTerm === term && lastIndex === index)?.servers;
        const key = `${index} ${term}`;
        const entry = this.#entries.get(key) ?? { ...dataEntry(this.#newNumber(), term), servers };
        this.#entries.set(key, entry);
        return entry;
      });
  }

  /** The entries that a client may have seen committed: a file marks them, or a majority has or may have had them. */
  acknowledged(): number[] {
    const usable = this.#files.filter(({ isRefused }) => isRefused !== true);
    const entries = usable.flatMap(({ log }) => (log === undefined ? [] : this.entriesOf(log, log.commitIndex)));
    const best = this.#logs.find((log) => usable.some((file) => file.log === log));
    if (best !== undefined) {
      const ends = Object.keys(best.servers).map((id) => {
        const log = usable.find(({ serverId }) => serverId === id)?.log ?? best;
        return log.lastTerm === best.lastTerm ? log.lastIndex : -1;
      });
      entries.push(...this.entriesOf(best, ends.sort((a, b) => b - a)[majority(ends.length) - 1]));
    }
    return [...new Set(entries.map(({ data }) => Number(data)))];
  }

  imageOf(file: LoadedFile, name: string, address: string, members: readonly LoadedMember[]): DiskImage {
    const { serverId: sid, clusterId: cid, log, remotes = members.map((member) => member.address) } = file;
    if (log === undefined || cid === undefined) return joinClusterImage({ sid, cid, name, address, remotes });
    const { servers } = this.#logs.at(-1) ?? log;
    const { electionTimerMs } = this.#logs[0] ?? log;
    const { header, records } = memberImage({ sid, cid, name, address, servers, electionTimerMs }, this.entriesOf(log));
    const committed = FIRST - 1 + this.entriesOf(log, log.commitIndex).length;
    const state: LogRecord[] = [
      { type: "term", term: Math.max(log.term, log.lastTerm), comment: undefined },
      { type: "commit_index", commit_index: committed, comment: undefined },
    ];
    return { header, records: [...records, ...state] };
  }
}

export function dataEntry(data: number, term: number): LogEntry {
  return { term, data, eid: eidOf(data), servers: undefined, election_timer: 0 };
}

type Identity = Readonly<Record<"sid" | "cid" | "name" | "address", string>> &
  Pick<LoadedLog, "servers" | "electionTimerMs">;

export function memberImage(identity: Identity, entries: readonly LogEntry[]): DiskImage {
  return {
    header: {
      server_id: identity.sid,
      cluster_id: identity.cid,
      local_address: identity.address,
      name: identity.name,
      remote_addresses: undefined,
      prev_servers: identity.servers,
      prev_index: FIRST - 1,
      prev_term: 1,
      prev_data: [0, 0],
      prev_eid: eidOf(0),
      prev_election_timer: identity.electionTimerMs,
    },
    records: entries.map((entry, at) => entryRecord(FIRST + at, entry)),
  };
}

/** What a simulated file holds. `entries` are the numbers of its entries with data. */
export type FileContent = FileFacts & { readonly entries: readonly number[] };

export function contentOf({ header, records }: DiskImage): FileContent {
  const { name: database, server_id: serverId, cluster_id: clusterId, local_address: address } = header;
  const path = `${database}.db`;
  if (header.remote_addresses !== undefined)
    return {
      path,
      database,
      serverId,
      address,
      format: "joining",
      hasJoined: false,
      entries: [],
      ...(clusterId && { clusterId }),
    };
  const log: LogEntry[] = [];
  let [term, commitIndex, hasLeft] = [header.prev_term, header.prev_index, false];
  for (const record of records) {
    if (record.type === "commit_index") commitIndex = record.commit_index;
    else if (record.type === "note") hasLeft ||= record.note === "left";
    else term = Math.max(term, record.term);
    if (record.type === "entry") log.splice(record.index - header.prev_index - 1, log.length, record);
  }
  const timerMs = log.findLast((entry) => entry.election_timer !== 0)?.election_timer ?? header.prev_election_timer;
  return {
    path,
    database,
    serverId,
    address,
    term,
    commitIndex,
    hasLeft,
    format: "clustered",
    hasJoined: true,
    clusterId: header.cluster_id,
    lastTerm: log.at(-1)?.term ?? header.prev_term,
    lastIndex: header.prev_index + log.length,
    servers: log.findLast(({ servers }) => servers !== undefined)?.servers ?? header.prev_servers,
    electionTimerMs: timerMs || ELECTION_TIMER_DEFAULT_MS,
    entries: log.map(({ data }) => data).filter((data) => typeof data === "number"),
  };
}
