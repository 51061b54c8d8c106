/** The answers about one database's backups. Callers get them from here, and do not sort or filter backups themselves. */
import { withoutKeyRows } from "@ovnha/client/internal/core";
import type { ClusterEvidence } from "@ovnha/cluster/internal";
import type { Manifest } from "../store/manifest.ts";
import { findLosses } from "./backup-losses.ts";
import { type BackedUpCluster, clustersIn, hasSameData, type Subject, summarize } from "./clusters.ts";
import { recentBackups } from "./continuity.ts";
import { entriesCovering, searchOrder } from "./coverage.ts";
import {
  type CatalogueEntry,
  type ContinuousEntry,
  hasManifest,
  isContinuous,
  isVerified,
  type ManifestEntry,
  withoutEmpty,
} from "./entry.ts";
import { backupEvidence } from "./evidence.ts";
import {
  type BackupChoice,
  chooseAmong,
  describeDoubt,
  type Identity,
  identifyBackup,
  identifyRunning,
  type SiteRecords,
} from "./identity.ts";
import {
  CLOCK_SLACK_MS,
  continuousFiles,
  isFromFuture,
  mostRecentFirst,
  periodicBackups,
  WRITERS_SLACK_MS,
  withoutRolledBack,
} from "./order.ts";

/** Backups by kind, the most recent data first. */
export type Sources = { readonly continuous: readonly ContinuousEntry[]; readonly full: readonly ManifestEntry[] };

export type ClusterInBackups = BackedUpCluster & {
  readonly evidence: ClusterEvidence;
  readonly rows: Manifest["rows"] | undefined;
};

export type LastData = {
  readonly clusterId: string | undefined;
  /** All clusters that have had this data. */
  readonly generations: readonly string[];
  readonly continuous: readonly ContinuousEntry[];
  readonly full: ManifestEntry | undefined;
};

/** The backups of one database in any number of stores. Every list that it returns has the most recent data first. */
export class SiteCatalogue {
  readonly #entries: readonly CatalogueEntry[];
  readonly #empty: readonly CatalogueEntry[];
  readonly #clusters: readonly BackedUpCluster[];
  readonly #records: SiteRecords;
  readonly #nowMs: number;
  readonly #choice: BackupChoice;

  /** `unavailable` backups, such as those that were not downloaded, are evidence about their clusters, but are never returned. */
  constructor(
    entries: readonly CatalogueEntry[],
    records: SiteRecords,
    nowMs: number,
    unavailable: readonly CatalogueEntry[] = [],
  ) {
    const filled = new Set(withoutEmpty([...entries, ...unavailable]));
    this.#entries = mostRecentFirst(
      entries.filter((entry) => filled.has(entry)),
      nowMs,
    );
    this.#empty = entries.filter((entry) => !filled.has(entry));
    this.#clusters = clustersIn([...filled], nowMs);
    this.#records = records;
    this.#nowMs = nowMs;
    this.#choice = chooseAmong(this.#clusters, records, nowMs);
  }

  /** Returns whether a cluster on the members continues the site's data. */
  identifyRunning(subject: Subject): Identity {
    const stored = this.#summaryOf(subject);
    const cluster = {
      ...stored,
      globalRow: subject.globalRow ?? stored.globalRow,
      index: subject.index ?? stored.index,
    };
    return identifyRunning(cluster, this.#clusters, this.#records, this.#nowMs);
  }

  /**
   * Returns the evidence that a backed-up cluster was bootstrapped in place of the site's own, or predates a reinstallation.
   * `isRecorded`: the saved state has the cluster, which rules out only the latter.
   */
  rejectionOf(subject: Subject, isRecorded: boolean): Identity | undefined {
    if (this.#summaryOf(subject).path === undefined || this.#records.elsewhere?.includes(subject.clusterId))
      return undefined;
    const identity = this.identifyRunning(subject);
    if (identity.answer === "no" || identity.evidence === "unconfirmed") return identity;
    if (isRecorded || this.#last?.label !== "accepted") return undefined;
    const sinceAcceptance = identifyBackup(this.#summaryOf(subject), this.#clusters, { own: [this.#last.clusterId] });
    return sinceAcceptance.answer === "no" ? sinceAcceptance : undefined;
  }

  /** Returns the catalogue of a site on which these clusters run, if its backups confirm one of them. */
  seenFrom(running: readonly string[]): SiteCatalogue {
    const own = running.filter(
      (clusterId) => this.#summaryOf({ clusterId }).hasVerified && this.identifyRunning({ clusterId }).answer === "yes",
    );
    return own.length === 0 ? this : new SiteCatalogue(this.#entries, { ...this.#records, own }, this.#nowMs);
  }

  /** Returns whether the backups of a cluster have the site's data. */
  identifyBackup(subject: Subject): Identity {
    // The acceptance of an earlier installation does not make its backups those of the present one.
    return identifyBackup(this.#summaryOf(subject), this.#clusters, {
      own: this.#ownIds,
      elsewhere: this.#records.elsewhere,
    });
  }

  /**
   * Returns the verified backups of the site's data whose dates are those of their rows. That excludes a date in the future, a
   * stale server, and a member's file.
   */
  good(): CatalogueEntry[] {
    return withoutRolledBack(this.#entries)
      .filter((entry) => this.#isOwn(entry) && entry.endMs <= this.#nowMs + WRITERS_SLACK_MS)
      .filter(({ kind, trust }) => trust === "verified" && kind !== "emergency");
  }

  /** Returns the site's last full backup that has passed verification, or that nothing in the catalogue would keep from passing. */
  lastSound(): ManifestEntry | undefined {
    const all = this.intact();
    const verified = all.filter(isVerified);
    return all.find((entry) => this.#isOwn(entry) && findLosses(entry.manifest, verified).length === 0);
  }

  /** Returns the last periodic backup of the running clusters if it has failed verification. `losses` is empty for a damaged one. */
  lastFailed(
    running: readonly (string | undefined)[],
  ): { readonly entry: ManifestEntry; readonly losses: readonly string[] } | undefined {
    const [entry] = [...this.#entries, ...this.#empty]
      .filter(hasManifest)
      .filter(({ kind, clusterId }) => kind === "periodic" && running.includes(clusterId))
      .filter(({ endMs }) => !isFromFuture({ createdMs: endMs }, this.#nowMs))
      .sort((a, b) => b.endMs - a.endMs);
    if (entry?.trust === "damaged") return { entry, losses: [] };
    if (entry?.trust !== "unverified") return undefined;
    const losses = findLosses(entry.manifest, this.intact().filter(isVerified)).map(({ message }) => message);
    return losses.length === 0 ? undefined : { entry, losses };
  }

  /** Returns the full backup that was taken last, of any cluster, and the site's earlier ones. None is damaged or dated wrongly. */
  intact(): ManifestEntry[] {
    return this.#entries
      .filter(hasManifest)
      .filter(({ trust, endMs }) => trust !== "damaged" && !isFromFuture({ createdMs: endMs }, this.#nowMs))
      .sort((a, b) => b.endMs - a.endMs)
      .filter((entry, rank) => rank === 0 || this.identifyBackup(entry).answer !== "no");
  }

  /** Returns the site's verified backups of every kind. */
  verified(): CatalogueEntry[] {
    return this.#entries.filter((entry) => isVerified(entry) && this.#isOwn(entry));
  }

  /** Returns the verified full backup whose row counts a source should resemble: the last other one, preferably of its cluster. */
  baselineFor({ path, clusterId }: Pick<CatalogueEntry, "path" | "clusterId">): ManifestEntry | undefined {
    const source = this.#summaryOf({ clusterId });
    // After an accepted reinstallation, the size of the earlier installation says nothing.
    const isComparable = (entry: CatalogueEntry): boolean => source.label !== "accepted" || hasSameData(entry, source);
    const others = this.sources().full.filter(
      (entry) => entry.path !== path && isVerified(entry) && isComparable(entry),
    );
    return others.find((entry) => entry.clusterId === clusterId) ?? others[0];
  }

  /** Returns the site's most recent backup of the other kind than a source, continuous or full. */
  alternativeTo(source: Subject & { readonly isContinuous: boolean }): CatalogueEntry | undefined {
    const own = this.#entries.filter((entry) => this.identifyBackup(entry).answer !== "no");
    if (!source.isContinuous) return continuousFiles(own, this.#nowMs)[0];
    // The copy of a lagging member is dated when it was made, so its later time does not mean later changes.
    const isLagging = ({ kind, trust, clusterId, index = 0 }: CatalogueEntry): boolean =>
      (kind === "emergency" || trust === "stale") && clusterId === source.clusterId && index < (source.index ?? 0);
    return periodicBackups(own, this.#nowMs).find((entry) => isVerified(entry) && !isLagging(entry));
  }

  /** Returns the full backups that were taken until a moment, including those of a history that was rolled back. */
  fullBefore(atMs: number): ManifestEntry[] {
    return periodicBackups(this.history(), this.#nowMs).filter(({ endMs }) => endMs <= atMs);
  }

  /** Returns the backups that a recovery may choose from. Between full backups, the records count before the clocks. */
  sources(): Sources {
    const { own = [] } = this.#records;
    const { continuous, full } = this.#sourcesAmong(
      this.#entries.filter((entry) => this.#exclusion(entry) === undefined),
    );
    return { continuous, full: full.toSorted((a, b) => own.indexOf(b.clusterId) - own.indexOf(a.clusterId)) };
  }

  /**
   * Returns the cluster that the site had last, with its continuous files and the last full backup of its data. An unconfirmed
   * later cluster counts as that one, unless it is among the `present` ones; see {@link SiteCatalogue.displaced}.
   */
  lastData(present: readonly string[]): LastData | undefined {
    const last = this.#unconfirmed(present) ?? this.#last;
    if (last === undefined) return undefined;
    const { clusterId } = last;
    const fromLast = new SiteCatalogue(this.#entries, { ...this.#records, own: [clusterId] }, this.#nowMs);
    const { continuous, full } = this.#sourcesAmong(this.#entries.filter((entry) => fromLast.#isOwn(entry)));
    return {
      clusterId,
      generations: fromLast.#clusters.flatMap((cluster) => (fromLast.#isOwn(cluster) && cluster.clusterId) || []),
      continuous: continuous.filter((file) => file.clusterId === clusterId),
      full: full.find(isVerified) ?? full[0],
    };
  }

  /** Returns every cluster with backups, trusted or not, unless it is another site's. `rows` are those of its last full backup. */
  clustersHere(): ClusterInBackups[] {
    const here = this.#clusters.filter(({ clusterId }) => !this.#records.elsewhere?.includes(clusterId));
    return here.map((cluster) => {
      const full = this.#entries.find(({ clusterId, manifest }) => clusterId === cluster.clusterId && manifest);
      const rows = full?.manifest && withoutKeyRows(full.manifest);
      return { ...cluster, evidence: backupEvidence(cluster, here), rows };
    });
  }

  /**
   * Returns the backups of a cluster for the continuity check of data that was observed at a moment. A backup has no log index here if
   * it may have been written later. That holds for the current continuous file until it has stopped growing.
   */
  recent(clusterId: string | undefined, beforeMs: number): CatalogueEntry[] {
    const own = this.#entries.filter((entry) => entry.clusterId === clusterId && entry.kind !== "emergency");
    const lastStartMs = Math.max(...own.filter(isContinuous).map(({ startMs }) => startMs));
    const isComplete = ({ kind, startMs, endMs }: CatalogueEntry): boolean =>
      endMs < beforeMs - (kind === "continuous" && startMs === lastStartMs ? CLOCK_SLACK_MS : WRITERS_SLACK_MS);
    const settled = own.map((entry) => (isComplete(entry) ? entry : { ...entry, index: undefined }));
    return recentBackups({ clusterId, atMs: this.#nowMs }, settled);
  }

  /** Returns the last backup of the site's data, if a lost cluster that nobody has confirmed has more recent verified backups. */
  displaced(present: readonly string[]): CatalogueEntry | undefined {
    return this.#unconfirmed(present) && this.#entries.find(({ path }) => path === this.#last?.path);
  }

  /** Returns the reason for each backup that must not be chosen by default, by path. It is empty if no other backup exists. */
  excluded(atMs: number | undefined): Map<string, string> {
    const reasons = this.#entries.flatMap((entry): [string, string][] => {
      if (atMs === undefined && this.#wasUndone(entry))
        return [[entry.path, "the site went back to an earlier cluster afterwards"]];
      const identity = this.#exclusion(entry);
      return identity === undefined ? [] : [[entry.path, `its cluster ${describeDoubt(identity)}`]];
    });
    const empty = this.#empty.map(({ path }): [string, string] => [path, "it has no rows"]);
    return new Map([...empty, ...(reasons.length < this.#entries.length ? reasons : [])]);
  }

  /** Returns the last backup without a doubt that has other data than the chosen one. */
  unrelatedTo(chosenPaths: readonly string[]): CatalogueEntry | undefined {
    const comparable = this.#entries.filter(({ globalRow }) => globalRow !== undefined);
    const chosen = comparable.find(({ path }) => chosenPaths.includes(path));
    return chosen && comparable.find((entry) => entry.trust !== "doubtful" && !hasSameData(entry, chosen));
  }

  /** Returns the backups in which to look for an earlier state: the site's own first, and of those the ones that cover the moment. */
  history(atMs?: number): CatalogueEntry[] {
    const all = searchOrder(this.#entries, atMs).filter((entry) => this.#exclusion(entry) === undefined);
    return [...new Set([...all.filter((entry) => this.identifyBackup(entry).answer !== "no"), ...all])];
  }

  /** Moves the files that do not have the site's data to the end of a list of paths. */
  ownFirst(paths: readonly string[]): string[] {
    const foreign = this.#entries.filter((entry) => this.identifyBackup(entry).answer === "no").map(({ path }) => path);
    return [...new Set([...paths.filter((path) => !foreign.includes(path)), ...paths])];
  }

  /** Returns the files that cover a moment: those of {@link SiteCatalogue.history}, and the others. */
  covering(atMs: number): { readonly own: CatalogueEntry[]; readonly foreign: CatalogueEntry[] } {
    const own = entriesCovering(this.history(), atMs);
    return { own, foreign: entriesCovering(this.#entries, atMs).filter((entry) => !own.includes(entry)) };
  }

  /**
   * Returns the backups that the site may take over and expire. A predecessor at other addresses is not among them, because it
   * can be a production site from whose backup this one was cloned.
   */
  adoptable(): CatalogueEntry[] {
    const { own = [], elsewhere = [] } = this.#records;
    return this.#entries.filter(
      (entry) => own.includes(entry.clusterId) || (this.#isOwn(entry) && !elsewhere.includes(entry.clusterId)),
    );
  }

  /** The last cluster that had the site's data, judging by the backups. Until a question is answered, a confirmed one counts. */
  get #last(): BackedUpCluster | undefined {
    const { chosen, alternatives } = this.#choice;
    const trusted = [...alternatives, ...(chosen ? [chosen] : [])].filter(({ label }) => label !== "rejected");
    return trusted.findLast(({ hasVerified }) => hasVerified) ?? trusted.at(-1);
  }

  /** No cluster has the empty ID, so it stands for a site that has no backups. */
  get #ownIds(): readonly (string | undefined)[] {
    return this.#records.own ?? [this.#last === undefined ? "" : this.#last.clusterId];
  }

  #isOwn(subject: Subject): boolean {
    return this.identifyBackup(subject).answer === "yes";
  }

  /** Returns why a backup is never chosen by default: it is another site's, or has other data that was never trusted. */
  #exclusion(entry: CatalogueEntry): Identity | undefined {
    const identity = this.identifyBackup(entry);
    if (identity.answer !== "no") return undefined;
    if (identity.evidence === "other-site") return identity;
    const { label, hasDoubt, hasVerified } = this.#summaryOf(entry);
    return label === "rejected" || (hasDoubt && !hasVerified) ? identity : undefined;
  }

  /** Returns whether the site's last cluster was backed up both before and after this one, as around an undone restore. */
  #wasUndone(entry: CatalogueEntry): boolean {
    const { firstMs, lastMs } = this.#summaryOf(entry);
    const last = this.#last;
    return last !== undefined && last.firstMs < firstMs && lastMs < last.lastSnapshotMs && hasSameData(entry, last);
  }

  /** Returns a lost cluster whose backups were verified without a comparison with the site's earlier data. */
  #unconfirmed(present: readonly string[]): BackedUpCluster | undefined {
    const later = this.#last === undefined ? [] : this.#clusters.slice(this.#clusters.indexOf(this.#last) + 1);
    return later
      .filter((cluster) => this.#choice.bootstraps.includes(cluster))
      .findLast(
        ({ clusterId = "", hasVerified, label }) => hasVerified && label !== "rejected" && !present.includes(clusterId),
      );
  }

  #sourcesAmong(entries: readonly CatalogueEntry[]): Sources {
    const usable = withoutRolledBack(entries);
    return { continuous: continuousFiles(usable, this.#nowMs), full: periodicBackups(usable, this.#nowMs) };
  }

  #summaryOf({ clusterId }: Subject): BackedUpCluster {
    return this.#clusters.find((cluster) => cluster.clusterId === clusterId) ?? summarize(clusterId, [], this.#nowMs);
  }
}
