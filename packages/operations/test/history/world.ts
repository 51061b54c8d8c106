/** The true state of a site with three members: its files, its servers, and every write that a client has had acknowledged. */
import { parseSite } from "@ovnha/cluster/internal";
import type { IdentityRecords } from "@ovnha/cluster/core";
import { DATABASE_KEYS, type DatabaseKey, type Site } from "@ovnha/cluster/internal/core";
import type { notes } from "@ovnha/backup/test/edges";
import type { PlanRecord } from "../../src/plan/record.ts";
import type { AsideFile } from "../../src/survey/facts.ts";

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const START_MS = Date.UTC(2025, 0, 1);
export const FORMER_HOST = "old3";
export const BACKUP_DIRECTORY = "/nonexistent/backups";

export const addressOf = (name: string, key: DatabaseKey): string =>
  `tcp:${name}.invalid:${key === "nb" ? 6643 : 6644}`;

const SITE_FILE = JSON.stringify({
  profile: "debian",
  backups: BACKUP_DIRECTORY,
  keeper: { may: ["start", "remove-ids", "rejoin", "hand-over", "contain", "rebuild", "restore"] },
  members: ["m1", "m2", "m3"].map((name) => ({
    name,
    address: `${name}.invalid`,
    ssh: `${name}.invalid`,
    nb: { address: addressOf(name, "nb") },
    sb: { address: addressOf(name, "sb") },
  })),
});
export const site: Site = parseSite(SITE_FILE, "site.yaml");

/** A moment by the true clock, and by the clock of the host that has recorded it. */
export type Moment = { readonly trueMs: number; readonly recordedMs: number };

/** Rows that a client has stored. A controller that refills a database stores the same batch again. */
export type Batch = { readonly name: string; readonly rows: number };
export type Write = { readonly batch: Batch; readonly at: Moment };

/** All copies with the same global row. `isReplacement`: it began empty, on members that had other data before. */
export type Line = { readonly globalRow: string; readonly began: Moment; readonly isReplacement: boolean };

/** The content of a database. `derivedRows` are those that ovn-northd has computed. */
export type Data = {
  readonly line: Line;
  readonly writes: readonly Write[];
  readonly derivedRows: number;
  readonly isConverted?: boolean;
};

export interface ClusterFile {
  readonly clusterId: string;
  readonly serverId: string;
  /** The Raft configuration: the member of each server ID. */
  readonly servers: Readonly<Record<string, string>>;
  readonly term: number;
  readonly index: number;
  readonly data: Data;
  readonly lastWrite: Moment;
  /** The IDs of its transactions. */
  readonly transactions?: readonly string[];
  /** The log index of the last compaction, before which a server has no history. */
  readonly snapshotIndex?: number;
  /** How many of its transactions that compaction has removed. */
  readonly compacted?: number;
  /** When the term's leader was elected, by the true clock, and where its log ended then. */
  readonly election?: { readonly atMs: number; readonly index: number };
  /** When the file was last changed, by its host's clock. */
  readonly modifiedMs?: number;
  /** When the cluster was created. */
  readonly created: Moment;
  /** What the start of the log shows. A compaction removes that, and the files that ovnha creates never have it. */
  readonly firstEntry: "empty" | "with rows" | undefined;
}

export type SetAsideFile = Pick<AsideFile, "plan" | "state"> & { readonly file: ClusterFile };

/** What a member's database directory has of one database. */
export interface Stored {
  readonly file?: ClusterFile | undefined;
  /** The date of the lock file. */
  readonly firstUsedMs?: number | undefined;
  readonly aside: readonly SetAsideFile[];
  readonly identity?: IdentityRecords | undefined;
}

export type Disk = Readonly<Record<DatabaseKey, Stored>> & { readonly records: readonly PlanRecord[] };
export const EMPTY_DISK: Disk = { nb: { aside: [] }, sb: { aside: [] }, records: [] };

/** A host that `isDown` runs no server, and does not answer. */
export type Member = { readonly name: string; disk: Disk; runs: Record<DatabaseKey, boolean>; isDown: boolean };

/** A cluster with a quorum. All its running members have the log of `file`, and the first one leads. */
export type Quorum = { readonly file: ClusterFile; readonly members: readonly Member[] };

export const rowsOf = ({ writes }: Data): number => writes.reduce((sum, { batch }) => sum + batch.rows, 0);
export const newestLogFirst = (a: ClusterFile, b: ClusterFile): number => b.term - a.term || b.index - a.index;

export class World {
  nowMs: number = START_MS;
  /** By how much the members' clocks are ahead. The operator's clock is right. */
  clockOffsetMs = 0;
  readonly members: readonly Member[] = site.members.map(({ name }) => ({
    name,
    disk: EMPTY_DISK,
    runs: { nb: false, sb: false },
    isDown: false,
  }));
  /** The batches that nobody has decided to do without. */
  wanted: Record<DatabaseKey, Set<Batch>> = { nb: new Set(), sb: new Set() };
  /** The line of every cluster that has existed. */
  lines = new Map<string, Line>();
  /** The last acceptance that is noted in the backup directory. */
  acceptances: Partial<Record<DatabaseKey, Awaited<ReturnType<typeof notes.readAcceptance>>>> = {};
  /** When m3 last moved to a new address, and the first ID that was created afterwards. */
  moved: { readonly atMs: number; readonly firstId: string } | undefined;
  /** For each batch that an operator has given up and then wanted again: the time of that change of mind. */
  #regretted: Record<DatabaseKey, Map<Batch, number>> = { nb: new Map(), sb: new Map() };
  #served = new Set<Batch>();
  #leaders = new Set<string>();
  #ids = 0;

  get now(): Moment {
    return { trueMs: this.nowMs, recordedMs: this.nowMs + this.clockOffsetMs };
  }

  /** Returns a new UUID. Its first four digits are unique too, because `cluster/status` prints no more. */
  newId(): string {
    return `${(0x1000 + this.#ids++).toString(16)}0000-0000-4000-8000-000000000000`;
  }

  get reachable(): Member[] {
    return this.members.filter(({ isDown }) => !isDown);
  }

  member(name: string): Member {
    return this.members.find((member) => member.name === name)!;
  }

  files(key: DatabaseKey): ClusterFile[] {
    return this.members.flatMap(({ disk }) => disk[key].file ?? []);
  }

  store(member: Member, key: DatabaseKey, change: Partial<Stored>): void {
    member.disk = { ...member.disk, [key]: { ...member.disk[key], ...change } };
  }

  /** Starts a server if it has a file. */
  start(member: Member, key: DatabaseKey): void {
    const { file, firstUsedMs = this.now.recordedMs } = member.disk[key];
    member.runs[key] = file !== undefined && !member.isDown;
    if (member.runs[key]) this.store(member, key, { firstUsedMs });
  }

  /** Returns the address under which a Raft configuration lists a server. */
  listedAddress(serverId: string, name: string, key: DatabaseKey): string {
    return addressOf(name === "m3" && serverId < (this.moved?.firstId ?? "") ? FORMER_HOST : name, key);
  }

  /** Returns the content of a database that has just been initialized. */
  emptyData(): Data {
    const line = { globalRow: this.newId(), began: this.now, isReplacement: this.lines.size >= DATABASE_KEYS.length };
    return { line, writes: [], derivedRows: 0 };
  }

  /** Creates and starts a cluster as `ovsdb-tool create-cluster` and `join-cluster` do. Without data, it begins empty. */
  createCluster(members: readonly Member[], key: DatabaseKey, restored?: Data): void {
    const [clusterId, data] = [this.newId(), restored ?? this.emptyData()];
    const servers = Object.fromEntries(members.map(({ name }) => [this.newId(), name]));
    const log = {
      clusterId,
      servers,
      term: 1,
      index: 2 + members.length,
      data,
      lastWrite: this.now,
      created: this.now,
    };
    this.lines.set(clusterId, data.line);
    for (const [serverId, name] of Object.entries(servers)) {
      this.store(this.member(name), key, { file: { ...log, serverId, firstEntry: restored ? "with rows" : "empty" } });
      this.start(this.member(name), key);
    }
  }

  /** Returns the clusters of a database that accept writes, the oldest first. */
  quorums(key: DatabaseKey): Quorum[] {
    const running = this.members.filter(({ runs }) => runs[key]);
    const files = running.flatMap(({ disk }) => disk[key].file ?? []).sort(newestLogFirst);
    return files
      .filter((file) => file === files.find(({ clusterId }) => clusterId === file.clusterId))
      .map((file) => ({
        file,
        members: running.filter(({ disk }) => (disk[key].file?.serverId ?? "") in file.servers),
      }))
      .filter(({ file, members }) => members.length * 2 > Object.keys(file.servers).length)
      .sort((a, b) => a.file.created.trueMs - b.file.created.trueMs);
  }

  /** Replicates a change of the log to all members of a quorum. */
  commit(key: DatabaseKey, { file, members }: Quorum, change: Partial<ClusterFile>): void {
    const { transactions: earlier = [] } = file;
    const transactions = change.data === undefined ? earlier : [...earlier, this.newId()];
    const snapshotIndex = "firstEntry" in change ? file.index : (file.snapshotIndex ?? 0);
    const compacted = "firstEntry" in change ? earlier.length : (file.compacted ?? 0);
    for (const member of members)
      this.store(member, key, {
        file: {
          ...file,
          ...change,
          transactions,
          snapshotIndex,
          compacted,
          modifiedMs: this.now.recordedMs,
          serverId: member.disk[key].file!.serverId,
        },
      });
  }

  /** Lets the servers elect leaders and catch up. */
  settle(): void {
    const leaders = new Set<string>();
    for (const key of DATABASE_KEYS) {
      for (const quorum of this.quorums(key)) {
        const { term, index } = quorum.file;
        const { serverId } = quorum.members[0]!.disk[key].file!;
        const isElected = !this.#leaders.has(`${serverId} ${term}`);
        this.commit(
          key,
          quorum,
          isElected ? { term: term + 1, index: index + 1, election: { atMs: this.nowMs, index } } : {},
        );
        for (const { batch } of quorum.file.data.writes) this.#served.add(batch);
        leaders.add(`${serverId} ${term + Number(isElected)}`);
      }
    }
    this.#leaders = leaders;
  }

  /** Records that an operator wants to continue with this data, and can do without all other writes. */
  prefer(key: DatabaseKey, ...all: readonly (Data | undefined)[]): void {
    const batches = new Set(all.flatMap((data) => data?.writes ?? []).map(({ batch }) => batch));
    for (const batch of batches.difference(this.wanted[key])) this.#regretted[key].set(batch, this.nowMs);
    this.wanted[key] = batches;
  }

  /**
   * A file from before an operator gave a write up cannot show that the operator has changed their mind since. The rows of a dump are
   * no acknowledged writes of this site until it has served them.
   */
  isWanted(key: DatabaseKey, batch: Batch, servedMs: number): boolean {
    if (!this.#served.has(batch)) return false;
    return this.wanted[key].has(batch) && servedMs >= this.wantedAgainMs(key, batch);
  }

  /** Returns 0 for a batch that was never given up. */
  wantedAgainMs(key: DatabaseKey, batch: Batch): number {
    return this.#regretted[key].get(batch) ?? 0;
  }

  /** Returns the site to its present state when the result is disposed of. */
  fork(): Disposable {
    const { nowMs, wanted, lines, acceptances } = this;
    const [leaders, regretted, served] = [this.#leaders, this.#regretted, this.#served];
    this.#served = new Set(served);
    const members = this.members.map(({ disk, runs }) => ({ disk, runs: { ...runs } }));
    this.wanted = { ...wanted };
    this.lines = new Map(lines);
    this.#regretted = { nb: new Map(regretted.nb), sb: new Map(regretted.sb) };
    return {
      [Symbol.dispose]: () => {
        Object.assign(this, { nowMs, wanted, lines, acceptances });
        [this.#leaders, this.#regretted, this.#served] = [leaders, regretted, served];
        for (const [at, member] of this.members.entries()) Object.assign(member, members[at]);
      },
    };
  }
}
