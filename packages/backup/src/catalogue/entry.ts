/** The one record that describes a backup of any kind. Every rule of the catalogue works on these records. */
import type { FoundDatabase } from "@ovnha/dbfile/internal/core";
import { type Manifest, mayBeOld, totalRows } from "../store/manifest.ts";
import type { IdentityLabel } from "../store/label.ts";
import { parseMark, type VerifiedMark } from "../store/mark.ts";
import type { StreamState } from "../store/stream-state.ts";
import { type Period, withoutPeriods } from "./periods.ts";
import { hasClientRows } from "./row-loss.ts";

/** How far a backup can be relied on. */
export type BackupTrust =
  /** It has passed verification. A continuous file counts as verified if its writer has identified the cluster. */
  | "verified"
  /** It has passed verification, but was read from a relay, a standby or a disconnected member. */
  | "stale"
  | "unverified"
  /** It may come from an empty cluster that wiped members have bootstrapped. */
  | "doubtful"
  | "damaged";

/** One backup file of one database. All times are in ms since 1970. */
export type CatalogueEntry = {
  /** An `emergency` backup was made from a member's database file. A `hand-made` one has no manifest or state file. */
  readonly kind: "periodic" | "emergency" | "continuous" | "hand-made";
  readonly path: string;
  /** The schema name, such as `OVN_Northbound`. */
  readonly database: string;
  /** Identifies the site: the UUID of the row in `NB_Global` or `SB_Global`, which survives a rebuild but not a bootstrap. */
  readonly globalRow: string | undefined;
  readonly clusterId: string | undefined;
  /** The backup has every change up to this Raft log index. */
  readonly index: number | undefined;
  /** The time of its snapshot. For a hand-made backup, the file's modification time. */
  readonly startMs: number;
  /** The time of its most recent data. */
  readonly endMs: number;
  /** The periods whose rows it can reproduce exactly, the oldest first. Only a continuous file has any. */
  readonly covered: readonly Period[];
  readonly electionTimerMs: number | undefined;
  readonly trust: BackupTrust;
  /** Why a continuous file is damaged, or ends earlier than its state file says. In the latter case, `state` is corrected. */
  readonly problem?: string | undefined;
  /** Set for a periodic or emergency backup. */
  readonly manifest?: Manifest | undefined;
  /** Set for a continuous file. */
  readonly state?: StreamState | undefined;
};

export type ManifestEntry = CatalogueEntry & { readonly manifest: Manifest };
export type ContinuousEntry = CatalogueEntry & { readonly state: StreamState };

/** A backup with its manifest, and the result of its last verification. */
export type MarkedBackup = {
  readonly path: string;
  readonly manifest: Manifest;
  readonly verified: VerifiedMark | undefined;
  readonly damagedAt?: string | undefined;
};

/** A file of the continuous backup, with its state. */
export type ListedStream = { readonly path: string; readonly state: StreamState };

/** Interprets the text of a backup's mark. It counts if it reports damage, or was made for exactly this file. */
export function markedBackup(path: string, manifest: Manifest, markText: string | undefined): Required<MarkedBackup> {
  const mark = parseMark(markText ?? "");
  if (mark?.level === "damaged") return { path, manifest, verified: undefined, damagedAt: mark.verifiedAt };
  return { path, manifest, verified: mark?.sha256 === manifest.file.sha256 ? mark : undefined, damagedAt: undefined };
}

/** Describes a periodic or emergency backup. */
export function manifestEntry(backup: MarkedBackup): ManifestEntry {
  const { path, manifest } = backup;
  const createdMs = Date.parse(manifest.createdAt);
  return {
    kind: manifest.source.kind === "file" ? "emergency" : "periodic",
    path,
    database: manifest.database,
    globalRow: manifest.globalRow,
    clusterId: manifest.cluster?.cid,
    index: manifest.cluster?.index,
    startMs: createdMs,
    endMs: createdMs,
    covered: [],
    electionTimerMs: manifest.cluster?.electionTimerMs,
    trust: trustOf(backup),
    manifest,
  };
}

function trustOf({ manifest, verified, damagedAt }: MarkedBackup): BackupTrust {
  if (damagedAt !== undefined) return "damaged";
  if (verified !== undefined) return mayBeOld(manifest.source) ? "stale" : "verified";
  return manifest.doubt === undefined ? "unverified" : "doubtful";
}

/** Describes a file of the continuous backup. */
export function continuousEntry({ path, state }: ListedStream): ContinuousEntry {
  const { database, globalRow, clusterId, index, startMs, currentMs, gaps, electionTimerMs } = state;
  return {
    kind: "continuous",
    path,
    database,
    globalRow,
    clusterId,
    index: clusterId === undefined ? undefined : index,
    startMs,
    endMs: currentMs,
    covered: withoutPeriods([{ fromMs: startMs, toMs: currentMs }], gaps),
    electionTimerMs,
    trust: state.doubt === undefined ? "verified" : "doubtful",
    state,
  };
}

/** Describes a database file that has neither a manifest nor a state file. */
export function handMadeEntry({ path, modifiedMs, isDamaged }: FoundDatabase, database: string): CatalogueEntry {
  return {
    kind: "hand-made",
    path,
    database,
    globalRow: undefined,
    clusterId: undefined,
    index: undefined,
    startMs: modifiedMs,
    endMs: modifiedMs,
    covered: [],
    electionTimerMs: undefined,
    trust: isDamaged ? "damaged" : "unverified",
  };
}

/** Returns whether an entry is a periodic or emergency backup. */
export function hasManifest(entry: CatalogueEntry): entry is ManifestEntry {
  return entry.manifest !== undefined;
}

/** Returns whether an entry is a file of the continuous backup. */
export function isContinuous(entry: CatalogueEntry): entry is ContinuousEntry {
  return entry.state !== undefined;
}

/** Returns whether a backup has passed verification, whether or not its source was up to date. */
export function isVerified({ trust }: CatalogueEntry): boolean {
  return trust === "verified" || trust === "stale";
}

/** Returns what a backup says about the identity of its cluster. */
export function labelOf({ manifest, state }: CatalogueEntry): IdentityLabel {
  return manifest ?? state ?? {};
}

/** Returns a backup's row counts. Those of a continuous file are its snapshot's. */
export function countedRowsOf({ manifest, state }: CatalogueEntry): Pick<Manifest, "rows" | "keyRows"> | undefined {
  return manifest ?? (state?.snapshotRows && { rows: state.snapshotRows });
}

/** Returns the ID of the last transaction in a backup. */
export function lastTransactionOf({ manifest, state }: CatalogueEntry): string | undefined {
  return manifest?.cluster?.lastTransaction ?? state?.lastTransaction;
}

/** Returns whether a full backup lacks even the global row. A server that cannot load its file offers such a database. */
export function hasNoRows({ manifest }: Pick<CatalogueEntry, "manifest">): boolean {
  return manifest !== undefined && totalRows(manifest) === 0;
}

/** Returns when an operator accepted that a backup has no rows from clients. A recorded loss is verified only with consent. */
export function acceptedEmptyMs(entry: CatalogueEntry): number | undefined {
  const { database, manifest, endMs } = entry;
  if (manifest === undefined || hasClientRows(database, manifest) || !isVerified(entry)) return undefined;
  return manifest.loss === undefined ? manifest.acceptedMs : endMs;
}

/** Returns whether a verified backup has no rows from clients, and no operator has accepted that. */
function lacksClientRows(entry: CatalogueEntry): boolean {
  const { database, manifest } = entry;
  if (manifest === undefined || hasClientRows(database, manifest) || !isVerified(entry)) return false;
  return acceptedEmptyMs(entry) === undefined;
}

/** Returns the backups that lack the clients' rows although an earlier verified one has some. */
function emptiedAmong(entries: readonly CatalogueEntry[]): Set<CatalogueEntry> {
  const lacking = entries.filter(lacksClientRows);
  if (lacking.length === 0) return new Set();
  const firstFilledMs = new Map<string, number>();
  for (const entry of entries.filter(isVerified)) {
    const { database, startMs } = entry;
    const rows = countedRowsOf(entry);
    if (rows !== undefined && hasClientRows(database, rows))
      firstFilledMs.set(database, Math.min(startMs, firstFilledMs.get(database) ?? startMs));
  }
  return new Set(lacking.filter(({ database, startMs }) => startMs > (firstFilledMs.get(database) ?? startMs)));
}

/**
 * Leaves out the emptied backups, and those without rows, unless their database has no other. Such a backup never outranks one
 * with rows, whatever its mark says, because restoring it would turn an outage into a working empty cluster.
 */
export function withoutEmpty<Entry extends CatalogueEntry>(entries: readonly Entry[]): Entry[] {
  const sound = entries.filter((entry) => entry.trust !== "damaged" && !hasNoRows(entry));
  const filled = new Set(sound.map(({ database }) => database));
  const emptied = emptiedAmong(entries);
  return entries.filter((entry) => !(hasNoRows(entry) && filled.has(entry.database)) && !emptied.has(entry));
}

/** Returns a test for the entries that {@link withoutEmpty} leaves out. It looks at the others only if an entry lacks rows. */
export function emptyAmong(entries: readonly CatalogueEntry[]): (entry: CatalogueEntry) => boolean {
  let kept: ReadonlySet<CatalogueEntry> | undefined;
  return (entry) => {
    if (!hasNoRows(entry) && !lacksClientRows(entry)) return false;
    kept ??= new Set(withoutEmpty(entries));
    return !kept.has(entry);
  };
}
