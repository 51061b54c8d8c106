/**
 * The continuity check: does the data in service continue the newest good backup? Diagnosis, recovery, verification and retention
 * all get their answer from here. `readContinuity` collects the evidence about a running database.
 */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { LossKind } from "../store/label.ts";
import { previousOf } from "./baseline.ts";
import { hasSameData, type Subject } from "./clusters.ts";
import { type CatalogueEntry, countedRowsOf, isContinuous, isVerified, lastTransactionOf } from "./entry.ts";
import { beginsLower } from "./order.ts";
import { type CountedRows, describeDrop, findRowLoss, hasClientRows, type RowDrop, type RowLoss } from "./row-loss.ts";

/** A running database, or a new backup of it. What is undefined is not known. `index` is the highest log index that it may have. */
export type ServedData = Subject & {
  readonly database: string;
  /** When it was read, in ms since 1970. */
  readonly atMs: number;
  readonly counted?: CountedRows | undefined;
  /** The sequence number in its global row. */
  readonly nbCfg?: number | undefined;
  /** An operator or a plan has chosen this cluster. */
  readonly isChosen?: boolean | undefined;
  /** How many of its latest transactions a server remembers, and which of the backups' last transactions are not among them. */
  readonly history?: { readonly length: number; readonly lacks: readonly string[] } | undefined;
  /** The leader's term, the index at which its log ended when it was elected, and when that was, in ms since 1970. */
  readonly election?: { readonly term: number; readonly index: number; readonly atMs?: number | undefined } | undefined;
  /** It lacks rows of the previous backup. They are compared only if `needsRowComparison` says so. */
  readonly lacksNamedRows?: boolean | undefined;
};

/** An operator's acceptance of the data in service, with what was recorded about that data. `atMs` is in ms since 1970. */
export type LossAcceptance = Pick<ServedData, "atMs" | "counted" | "index" | "nbCfg">;

export type ContinuityEvidence = {
  readonly served: ServedData;
  /** The site's backups of this database. Each continuous file must have been read before the served data was. */
  readonly backups: readonly CatalogueEntry[];
  readonly acceptance?: LossAcceptance | undefined;
};

export type Discontinuity = {
  /** `unknown`: rows are gone, but that may be intended. It only keeps a new backup from being verified. */
  readonly answer: "no" | "unknown";
  readonly kind: LossKind;
  /** The last backup that has the missing data. */
  readonly backup: CatalogueEntry;
  /** The rest of a sentence that begins with the database. */
  readonly reason: string;
  readonly drops: readonly RowDrop[];
};

export type Continuity = { readonly answer: "yes" } | Discontinuity;

/**
 * Returns whether the served data continues the backups. A loss is reported until an operator accepts it, or until a later full
 * backup is verified, which also needs the operator's consent.
 */
export function checkContinuity({ served, backups, acceptance }: ContinuityEvidence): Continuity {
  const recent = recentBackups(served, backups);
  const previous = recent.find((backup) => !isContinuous(backup) && isVerified(backup));
  const rollback = findRollback(served, recent, acceptance);
  const counted =
    previous === undefined ? findEmptiedFile(served, recent, acceptance) : compareRows(served, previous, acceptance);
  const rows = counted?.answer === "no" ? counted : (findRecordedLoss(served, recent, previous, acceptance) ?? counted);
  if (rollback === undefined) return rows ?? { answer: "yes" };
  return { ...rollback, drops: rows?.backup === rollback.backup ? rows.drops : [] };
}

/** Returns the backups that the check looks at: first the last verified full backup, and then the cluster's later ones of any kind. */
export function recentBackups(
  served: Subject & { readonly atMs: number },
  backups: readonly CatalogueEntry[],
): CatalogueEntry[] {
  const previous = previousOf(served, backups);
  const sinceMs = previous !== undefined && previous.clusterId === served.clusterId ? previous.endMs : 0;
  const later = backups
    .filter(({ clusterId, endMs, trust }) => clusterId === served.clusterId && endMs >= sinceMs && trust !== "damaged")
    .filter((backup) => isContinuous(backup) || !isVerified(backup));
  return [...(previous === undefined ? [] : [previous]), ...later];
}

/**
 * Returns whether data must continue a backup's log. A backup of a cluster that may not be the site's is still a true copy of that
 * cluster, but says nothing about data that was read before it, such as an earlier backup that is being verified.
 */
export function showsRollbacks(
  backup: CatalogueEntry,
  { clusterId, atMs }: Subject & { readonly atMs: number },
): boolean {
  const isLabelled = backup.kind === "periodic" && backup.trust === "doubtful";
  return isVerified(backup) || (isLabelled && backup.clusterId === clusterId && backup.endMs < atMs);
}

/** Of several backups with lost writes, the one with the highest log index has the most. */
function findRollback(
  served: ServedData,
  recent: readonly CatalogueEntry[],
  acceptance: LossAcceptance | undefined,
): Discontinuity | undefined {
  const own = recent.filter(({ clusterId }) => clusterId === served.clusterId);
  const current = own.filter(({ kind, trust }) => kind !== "emergency" && trust !== "stale");
  const trusted = own.filter((backup) => showsRollbacks(backup, served));
  for (const backup of trusted.toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0))) {
    const isRecorded = recordedLosses(current, backup, acceptance).includes("rolled-back");
    const shown =
      acceptance !== undefined && acceptance.atMs >= backup.endMs
        ? proofSinceAcceptance(served, current, backup, acceptance)
        : (proofInServer(served, backup) ?? proofInBackups(current, backup));
    const proof = shown ?? (isRecorded ? "a later backup has recorded the rollback" : undefined);
    if (proof === undefined) continue;
    const reason = `has older data than the backup ${backup.path}: ${proof}`;
    return { answer: "no", kind: "rolled-back", backup, reason, drops: [] };
  }
  return undefined;
}

/**
 * Raft never loses a committed entry, so each of these facts shows that the members have returned to older files, as from disk
 * snapshots. For example, a backup ends at log index 90, and the members come back at 60. The index shows that until clients have
 * written 30 more entries. After that, the server's history and the leader's election still do.
 */
function proofInServer(served: ServedData, backup: CatalogueEntry): string | undefined {
  const { index, history, election } = served;
  if (backup.clusterId === undefined) return proofInCounter(served, backup, backup.manifest?.nbCfg);
  if (index === undefined || backup.index === undefined) return undefined;
  if (index < backup.index) return `the log index went back from ${backup.index} to ${index}`;

  // Each transaction takes a log entry, so a history that is longer than the log since the backup reaches back to it.
  const isInReach = history !== undefined && history.length > index - backup.index;
  if (isInReach && history.lacks.includes(lastTransactionOf(backup) ?? ""))
    return "the backup's last transaction is not in the cluster's history";

  // A backup reads its term before its rows, so an election between the two must not count.
  const { term } = backup.manifest?.cluster ?? {};
  if (election === undefined || term === undefined) return undefined;
  const isElectedLater = (election.atMs ?? Number.POSITIVE_INFINITY) > backup.endMs;
  // Older files use the same term numbers again. But the election's time is wrong after a clock has jumped, so rows must be missing too.
  if (term === election.term && served.lacksNamedRows !== true) return undefined;
  if (!isElectedLater || election.index >= backup.index) return undefined;
  return `the log index went back from ${backup.index} to ${election.index}`;
}

/** A standalone database has no log index, but clients only ever increment Northbound's `nb_cfg`. */
function proofInCounter(served: ServedData, backup: CatalogueEntry, before = 0): string | undefined {
  const { nbCfg: now = before } = served;
  const hasGoneBack = served.database === DATABASE_NAMES.nb && hasSameData(served, backup) && now < before;
  return hasGoneBack ? `nb_cfg went back from ${before} to ${now}` : undefined;
}

/** The server's evidence fades with further writes and elections, but a later backup keeps it. */
function proofInBackups(current: readonly CatalogueEntry[], backup: CatalogueEntry): string | undefined {
  return current.some((later) => beginsLower(later, backup)) ? "a later backup began at a lower log index" : undefined;
}

/**
 * An acceptance covers only what was missing then. For example, a backup ends at log index 90, and an operator accepts the cluster
 * at 65. If the log returns to 60 afterwards, five more of the backup's entries are lost.
 */
function proofSinceAcceptance(
  served: ServedData,
  current: readonly CatalogueEntry[],
  backup: CatalogueEntry,
  { atMs, index = 0, nbCfg = 0 }: LossAcceptance,
): string | undefined {
  if (backup.clusterId === undefined)
    return proofInCounter(served, backup, Math.min(nbCfg, backup.manifest?.nbCfg ?? 0));
  const { election } = served;
  const indexesSince = [
    served.index,
    (election?.atMs ?? 0) > atMs ? election?.index : undefined,
    ...current.filter(({ startMs }) => startMs > atMs).map(({ state }) => state?.snapshotIndex),
  ];
  const lowest = Math.min(...indexesSince.filter((each) => each !== undefined));
  const hasLostMore = lowest < Math.min(index, backup.index ?? 0);
  return hasLostMore ? `the log index went back from ${index} to ${lowest} after the last acceptance` : undefined;
}

/**
 * Returns the losses since `backup` that later backups have recorded. After an acceptance, only those count that were found in
 * spite of it, because it can take a while to reach the machine that takes the backups.
 */
function recordedLosses(
  later: readonly CatalogueEntry[],
  backup: CatalogueEntry,
  acceptance: LossAcceptance | undefined,
): LossKind[] {
  const acceptedMs = acceptance !== undefined && acceptance.atMs >= backup.endMs ? acceptance.atMs : 0;
  return later.flatMap(({ manifest, state }) => {
    const { loss } = manifest ?? state ?? {};
    return loss?.sinceMs === backup.endMs && (manifest?.acceptedMs ?? 0) >= acceptedMs ? [loss.kind] : [];
  });
}

/** The row counts stop showing a loss when clients add other rows, or when the log has grown enough for ordinary deletions. */
function findRecordedLoss(
  served: ServedData,
  recent: readonly CatalogueEntry[],
  backup: CatalogueEntry | undefined,
  acceptance: LossAcceptance | undefined,
): Discontinuity | undefined {
  if (backup === undefined || isChosenSince(served, backup)) return undefined;
  const kind = recordedLosses(recent, backup, acceptance).find((each) => each === "emptied" || each === "replaced");
  if (kind === undefined) return undefined;
  const reason = `has lost rows of the backup ${backup.path}: a later backup has recorded that it was ${kind}`;
  return { answer: "no", kind, backup, reason, drops: [] };
}

function compareRows(
  served: ServedData,
  backup: CatalogueEntry,
  acceptance: LossAcceptance | undefined,
): Discontinuity | undefined {
  if (hasOtherGlobalRow(served, backup)) {
    // Whoever has chosen a cluster with other data has also accepted that it lacks the earlier rows.
    const hasData = served.counted === undefined || hasClientRows(served.database, served.counted);
    if (hasData && isChosenSince(served, backup)) return undefined;
    if (served.lacksNamedRows === true && (acceptance?.atMs ?? 0) < backup.endMs) {
      const reason = `was replaced, and lacks rows of the backup ${backup.path}`;
      return { answer: "no", kind: "replaced", backup, reason, drops: [] };
    }
  }

  return unacceptedRowLoss(served, backup, acceptance);
}

/** An acceptance covers what was missing at that time. If it has no row counts, a later loss cannot be told from that one. */
function unacceptedRowLoss(
  served: ServedData,
  backup: CatalogueEntry,
  acceptance: LossAcceptance | undefined,
): Discontinuity | undefined {
  const loss = rowLossSince(backup, served);
  if (loss === undefined || served.counted === undefined) return undefined;
  // A restore of an older backup is an acceptance without row counts.
  const isRestored = isChosenSince(served, backup);
  if (acceptance === undefined || acceptance.atMs < backup.startMs)
    return discontinuityOf(isRestored ? { ...loss, kind: "shrunk" } : loss, backup);
  if (acceptance.counted === undefined) return discontinuityOf({ ...loss, kind: "shrunk" }, backup);
  const later = findRowLoss(served.database, acceptance.counted, served.counted, undefined);
  return later && discontinuityOf({ ...loss, kind: later.kind }, backup);
}

function isChosenSince(served: ServedData, backup: CatalogueEntry): boolean {
  return backup.clusterId !== served.clusterId && served.isChosen === true;
}

/** Returns whether only the rows can show if the served data continues a backup. */
export function needsRowComparison(served: ServedData, backup: CatalogueEntry): boolean {
  if (hasOtherGlobalRow(served, backup)) return served.isChosen !== true || backup.clusterId === served.clusterId;
  const { term, atMs = Number.NaN } = served.election ?? {};
  return backup.clusterId === served.clusterId && term === backup.manifest?.cluster?.term && atMs > backup.endMs;
}

/** Returns whether the served data was not made from the backup's, as after a wipe or `ovsdb-client restore`. */
function hasOtherGlobalRow(served: Subject, backup: Subject): boolean {
  return backup.globalRow !== undefined && backup.globalRow !== served.globalRow;
}

/**
 * Without a full backup, the snapshots of the continuous files count. They follow every deletion, so the loss lies between one
 * snapshot and the next. A database that has shrunk slowly has no such pair.
 */
function findEmptiedFile(
  served: ServedData,
  recent: readonly CatalogueEntry[],
  acceptance: LossAcceptance | undefined,
): Discontinuity | undefined {
  let next = served;
  for (const file of recent.filter(isVerified).toSorted((a, b) => b.startMs - a.startMs)) {
    const loss = unacceptedRowLoss(served, file, acceptance);
    if (loss?.kind === "emptied" && rowLossSince(file, next)?.kind === "emptied") return loss;
    next = { ...served, counted: countedRowsOf(file), index: file.state?.snapshotIndex };
  }
  return undefined;
}

function rowLossSince(backup: CatalogueEntry, served: ServedData): RowLoss | undefined {
  const { database, clusterId, index, counted } = served;
  const earlier = countedRowsOf(backup);
  if (earlier === undefined || counted === undefined) return undefined;
  const countedAt = backup.state?.snapshotIndex ?? backup.index;
  const isSameLog = backup.clusterId === clusterId && index !== undefined && countedAt !== undefined;
  return findRowLoss(database, earlier, counted, isSameLog ? index - countedAt : undefined);
}

function discontinuityOf({ kind, drops }: RowLoss, backup: CatalogueEntry): Discontinuity {
  const [first = { before: 0, now: 0 }] = drops;
  const drop = describeDrop(first, `the backup ${backup.path}`);
  const reason = first.table === undefined ? drop : `has lost rows: ${first.table} ${drop}`;
  return { answer: kind === "emptied" ? "no" : "unknown", kind, backup, reason, drops };
}
