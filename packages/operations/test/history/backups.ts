/** The backup directory, and the dumps that an operator keeps elsewhere. ovnha's catalogue decides each backup's label and mark. */
import type { CatalogueEntry, Manifest } from "@ovnha/backup";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, HERE } from "@ovnha/cluster/internal/core";
import { findLabel, findLosses } from "@ovnha/backup/test/edges";
import type { SourceFacts } from "../../src/survey/facts.ts";
import { FILE_BYTES } from "./observation.ts";
import {
  addressOf,
  BACKUP_DIRECTORY,
  type ClusterFile,
  type Data,
  FORMER_HOST,
  rowsOf,
  site,
  type World,
} from "./world.ts";

const NO_TRANSACTION = "00000000-0000-0000-0000-000000000000";
const SHA256 = "0".repeat(64);

/** A file on the operator's machine. A dump has no `entry`, so ovnha sees it only if it is the source of a restore. */
export interface SavedFile {
  readonly key: DatabaseKey;
  readonly path: string;
  readonly data: Data;
  readonly takenMs: number;
  readonly entry?: CatalogueEntry | undefined;
}

/** Returns the rows of each table. */
export function tablesOf(key: DatabaseKey, data: Data): Record<string, number> {
  return key === "nb"
    ? { NB_Global: 1, Logical_Switch: rowsOf(data) }
    : { SB_Global: 1, Chassis: rowsOf(data), Datapath_Binding: data.derivedRows };
}

export class Backups {
  readonly #world: World;
  /** By path, in the order of creation. */
  readonly #files = new Map<string, SavedFile>();
  /** The continuous file that is being written. */
  readonly #followed = new Map<DatabaseKey, string>();

  constructor(world: World) {
    this.#world = world;
  }

  all(key: DatabaseKey): SavedFile[] {
    return [...this.#files.values()].filter((file) => file.key === key);
  }

  entries(key: DatabaseKey): CatalogueEntry[] {
    return this.all(key)
      .flatMap(({ entry }) => entry ?? [])
      .reverse();
  }

  periodic(key: DatabaseKey): SavedFile[] {
    return this.all(key).filter(({ entry }) => entry?.kind === "periodic");
  }

  at(path: string): SavedFile | undefined {
    return this.#files.get(path);
  }

  /** Returns what `backup take` writes into the manifest of a running cluster. `doctor` asks the same two questions. */
  label(
    key: DatabaseKey,
    { clusterId, index, data }: ClusterFile,
  ): Promise<Pick<Manifest, "doubt" | "identity" | "loss">> {
    const isChosen = this.#world.reachable.some(
      ({ disk }) =>
        disk[key].identity?.accepted?.clusterId === clusterId ||
        disk.records.some(
          ({ stage, successions }) =>
            ["placed", "done"].includes(stage) && successions.some(({ to }) => to === clusterId),
        ),
    );
    const taken = {
      ...{ database: DATABASE_NAMES[key], globalRow: data.line.globalRow, rows: tablesOf(key, data) },
      ...{ cluster: { cid: clusterId, index }, source: { kind: "server" } },
    };
    return findLabel(taken as never, site, BACKUP_DIRECTORY, {
      site,
      isSiteCluster: async () => isChosen || undefined,
    });
  }

  /** Does what `ovnha backup take` does. Returns the new backups. */
  async take(): Promise<SavedFile[]> {
    const createdAt = new Date(this.#world.nowMs).toISOString();
    const set = { id: this.#world.newId(), databases: Object.values(DATABASE_NAMES) };
    const taken: SavedFile[] = [];
    for (const [key, file] of this.served()) {
      const { clusterId, index, term, data, transactions } = file;
      const name = `${DATABASE_NAMES[key]}-${createdAt.replaceAll(/[-:]/g, "")}.db`;
      const manifest: Manifest = {
        ...{ format: "ovnha-backup", formatVersion: 1, createdAt, durationMs: 1, set },
        schema: { version: data.isConverted ? "7.1.0" : "7.0.0" },
        ...{ database: DATABASE_NAMES[key], rows: tablesOf(key, data), globalRow: data.line.globalRow },
        cluster: { cid: clusterId, index, indexMax: index, term, lastTransaction: transactions?.at(-1) },
        file: { name, compression: "none", bytes: FILE_BYTES, contentBytes: FILE_BYTES, sha256: SHA256 },
        source: { kind: "server", place: "leader", model: "clustered", warnings: [] },
        tool: { name: "ovnha", version: "0", engine: "native" },
        ...(await this.label(key, file)),
      };
      const path = `${BACKUP_DIRECTORY}/${name}`;
      const verified = this.periodic(key).flatMap(({ entry }) => (entry?.trust === "verified" ? entry : []));
      const isSound = findLosses(manifest, verified as never).length === 0;
      const trust = isSound ? "verified" : manifest.doubt === undefined ? "unverified" : "doubtful";
      taken.push(this.#add(key, path, data, { ...this.#entryOf(key, path, file), kind: "periodic", trust, manifest }));
    }
    return taken;
  }

  /** Brings the continuous backup up to date. It refuses a cluster that the catalogue rejects. */
  async follow(): Promise<void> {
    const { nowMs } = this.#world;
    for (const [key, file] of this.served()) {
      const { clusterId, index, data, transactions = [] } = file;
      const current = this.at(this.#followed.get(key) ?? "")?.entry?.state;
      const continues =
        current?.clusterId === clusterId && [NO_TRANSACTION, ...transactions].includes(current.lastTransaction ?? "");
      const label = continues && current.doubt === undefined ? undefined : await this.label(key, file);
      if (label?.doubt !== undefined && label.identity !== "unknown") continue;
      if (!continues) this.#followed.set(key, `${BACKUP_DIRECTORY}/continuous/${DATABASE_NAMES[key]}-${nowMs}.db`);
      const gaps = current === undefined ? [] : [{ fromMs: current.currentMs, toMs: nowMs }];
      const state = {
        ...({ format: "ovnha-stream", formatVersion: 1, startMs: nowMs, gaps } as const),
        ...{ database: DATABASE_NAMES[key], clusterId, globalRow: data.line.globalRow },
        ...{
          snapshotBytes: FILE_BYTES,
          syncedBytes: FILE_BYTES,
          snapshotIndex: index,
          snapshotRows: tablesOf(key, data),
        },
        ...(continues && current),
        ...(label && { doubt: label.doubt, identity: label.identity }),
        ...(!continues && label?.loss?.kind === "rolled-back" && { loss: label.loss }),
        ...{ index, currentMs: nowMs, lastTransaction: transactions.at(-1) ?? NO_TRANSACTION },
      };
      const path = this.#followed.get(key)!;
      const { startMs, doubt } = state;
      const trust = doubt === undefined ? "verified" : "doubtful";
      const covered = [{ fromMs: startMs, toMs: nowMs }];
      const entry = { ...this.#entryOf(key, path, file), kind: "continuous", startMs, covered, trust, state } as const;
      this.#add(key, path, data, entry);
    }
  }

  /** Stores a standalone file outside the backup directory. */
  dump(key: DatabaseKey, data: Data): SavedFile {
    return this.#add(key, `/nonexistent/dumps/${key}-${this.#files.size}.db`, data, undefined);
  }

  #entryOf(key: DatabaseKey, path: string, file: ClusterFile): Omit<CatalogueEntry, "kind" | "trust"> {
    const { clusterId, index, data } = file;
    const times = { startMs: this.#world.nowMs, endMs: this.#world.nowMs, covered: [], electionTimerMs: undefined };
    return { path, database: DATABASE_NAMES[key], globalRow: data.line.globalRow, clusterId, index, ...times };
  }

  #add(key: DatabaseKey, path: string, data: Data, entry: CatalogueEntry | undefined): SavedFile {
    const file = { key, path, data, takenMs: this.#world.nowMs, entry };
    this.#files.set(path, file);
    return file;
  }

  /** A database with several working clusters is not backed up. */
  served(): [DatabaseKey, ClusterFile][] {
    return DATABASE_KEYS.flatMap((key): [DatabaseKey, ClusterFile][] => {
      const [quorum, other] = this.#world.quorums(key);
      return quorum === undefined || other !== undefined ? [] : [[key, quorum.file]];
    });
  }
}

/** Returns what `readSource` finds in a file. */
export function sourceFactsOf({ key, path, data, takenMs, entry }: SavedFile, { nowMs, moved }: World): SourceFacts {
  const hosts = ["m1", "m2", takenMs < (moved?.atMs ?? 0) ? FORMER_HOST : "m3"];
  const isUnconfirmed = entry?.kind === "periodic" && entry.trust === "doubtful";
  return {
    ...{ database: key, databaseName: DATABASE_NAMES[key], at: HERE, path, schemaVersion: undefined },
    kind: entry?.kind === "periodic" ? "backup" : "standalone file",
    ...(entry?.kind === "continuous" && { isContinuous: true, startMs: entry.startMs }),
    ...{ sizeBytes: FILE_BYTES, contentBytes: FILE_BYTES, sha256: SHA256, takenMs, rows: tablesOf(key, data) },
    ...{ verifiedMs: isUnconfirmed ? undefined : nowMs, problems: [], setId: entry?.manifest?.set.id },
    ...{ cid: entry?.clusterId, index: entry?.index, term: undefined, uncommitted: 0, left: false },
    addresses: entry && hosts.map((name) => addressOf(name, key)),
  };
}
