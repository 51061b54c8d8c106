/** Applies the catalogue's retention rules to one database's continuous backup. No other code deletes its finished files. */
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { planDeletions } from "../../catalogue/deletion.ts";
import { listStreams } from "../../catalogue/edge/streams.ts";
import type { ContinuousEntry } from "../../catalogue/entry.ts";
import type { ClusterIdentity } from "../../catalogue/identity.ts";
import { siteEntries, sitePolicy } from "../../catalogue/ownership.ts";
import { lostPeriods } from "../../catalogue/retention.ts";
import type { Bucket } from "../../offsite/bucket.ts";
import { PolicyObject } from "../../offsite/edge/stored-policy.ts";
import type { ExpiryOptions } from "../../offsite/edge/stream-expiry.ts";
import { storeText } from "../../store/edge/publish.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { removeBackup } from "../../store/edge/remove.ts";
import type { IdentityLabel } from "../../store/label.ts";
import { backupOfCompanion, isPartialName, uncompressedName } from "../../store/names.ts";
import { formatPolicy, parsePolicy, policyName, type RetentionPolicy } from "../../store/retention-policy.ts";
import type { RemovalReason } from "../events.ts";
import { chooseBucketPolicy, choosePolicy } from "../policy.ts";
import type { FollowJob } from "./job.ts";
import { freeBytesIn } from "./space.ts";

/** A temporary file that has not changed for this long was left by a killed process. */
const ABANDONED_MS = 5 * 60_000;
/** How long a shortage of disk space must last before history is deleted. */
const SHORTAGE_MS = 5 * 60_000;

type HistoryJob = Pick<FollowJob, "backups" | "directory" | "database" | "retention" | "emit">;

/** Use it only while holding the writer's lock. It deletes nothing until `identify` is called, or while there is a doubt. */
export class History {
  readonly #job: HistoryJob;
  readonly #policyPath: string;
  #rules: { readonly site: ClusterIdentity; readonly policy: RetentionPolicy } | undefined;
  #isIdentified: boolean = false;
  #shortage: { readonly sinceMs: number; waitMs: number } | undefined;

  constructor(job: HistoryJob) {
    this.#job = job;
    this.#policyPath = join(job.directory, policyName(job.database));
  }

  /** Whether the writer has found a cluster to follow. */
  get isIdentified(): boolean {
    return this.#isIdentified;
  }

  /** Lists the database's files, the most recent first. */
  async entries(): Promise<ContinuousEntry[]> {
    const { backups, database } = this.#job;
    return (await listStreams(backups)).filter((entry) => entry.database === database);
  }

  /** Accepts a cluster as the site's, and chooses the policy. It writes nothing, so it also works on a full disk. */
  async identify({ clusterId, globalRow, doubt }: ClusterIdentity & IdentityLabel): Promise<void> {
    const site = { clusterId, globalRow };
    const files = siteEntries(await this.entries(), { site });
    const stored = sitePolicy(parsePolicy(await this.#storedText()), site, files);
    const freeBytes = await freeBytesIn(this.#job.directory);
    const policy = choosePolicy(this.#job.retention, { stored, files, freeBytes });
    this.#rules = doubt === undefined ? { site, policy } : undefined;
    this.#isIdentified = true;
  }

  /** Stores the policy, and deletes the files that it does not keep. */
  async prune(currentPath: string): Promise<void> {
    if (this.#rules === undefined) return;
    const { site, policy } = this.#rules;
    const entries = await this.entries();
    const text = formatPolicy({ ...policy, ...site });
    if (mayStorePolicy(entries, site) && text !== (await this.#storedText())) await storeText(this.#policyPath, text);
    await this.#removeAbandoned();
    const { deleted } = planDeletions(entries, { cause: "expired", site, currentPath, policy, nowMs: Date.now() });
    await this.#remove(deleted, entries, "expired");
  }

  /** Returns the uploader's callback, which stores the bucket's own policy and returns the files that it does not keep. */
  expiryIn(bucket: Bucket): ExpiryOptions["expired"] {
    const { database, retention } = this.#job;
    const policyObject = new PolicyObject(bucket, database);
    return async (entries, { fileSizes, signal }) => {
      if (this.#rules === undefined) return [];
      const { site, policy: local } = this.#rules;
      const stored = sitePolicy(await policyObject.read(signal), site, entries);
      const policy = chooseBucketPolicy(retention, { stored, local, fileSizes });
      if (mayStorePolicy(entries, site)) await policyObject.write({ ...policy, ...site }, signal);
      return planDeletions(entries, { cause: "expired", site, policy, nowMs: Date.now() }).deleted;
    };
  }

  /** Takes note of how much disk space is missing. Deletes history if the shortage has lasted, and deleting ends it. */
  async relieveShortage(missingBytes: number, currentPath: string | undefined): Promise<void> {
    if (missingBytes <= 0 || this.#rules === undefined) {
      this.#shortage = undefined;
      return;
    }
    this.#shortage ??= { sinceMs: performance.now(), waitMs: SHORTAGE_MS };
    const shortage = this.#shortage;
    const lastedMs = performance.now() - shortage.sinceMs;
    // Without the abandoned files, the next measurement may show enough space.
    if (lastedMs < shortage.waitMs || (await this.#removeAbandoned())) return;
    const entries = await this.entries();
    const { site } = this.#rules;
    const { deleted: chosen } = planDeletions(entries, { cause: "disk-full", site, currentPath, missingBytes });
    // If the shortage outlasts a deletion, another process takes the freed space, or a file system snapshot holds it.
    shortage.waitMs = chosen.length > 0 ? 4 * lastedMs : lastedMs + SHORTAGE_MS;
    await this.#remove(chosen, entries, "disk-full");
  }

  /** Reports a deleted file, with the periods that none of the remaining files in its store covers. */
  reportRemoval(entry: ContinuousEntry, remaining: readonly ContinuousEntry[], reason: RemovalReason): void {
    const { database, path } = entry;
    this.#job.emit({ type: "removed", database, path, reason, lost: lostPeriods(entry, remaining) });
  }

  async #remove(
    chosen: readonly ContinuousEntry[],
    all: readonly ContinuousEntry[],
    reason: RemovalReason,
  ): Promise<void> {
    let remaining = all;
    for (const entry of chosen) {
      await removeBackup(entry.path);
      remaining = remaining.filter((other) => other !== entry);
      this.reportRemoval(entry, remaining, reason);
    }
  }

  #storedText(): Promise<string> {
    return readSmallFile(this.#policyPath).catch(() => "");
  }

  /** Deletes what a killed writer of this database has left. Returns whether there was anything. */
  async #removeAbandoned(): Promise<boolean> {
    const { directory, database } = this.#job;
    const names = (await readdir(directory)).filter((name) => name.match(/\w+/)?.[0] === database);
    const originals = new Set(names.map(uncompressedName));
    let hasRemoved = false;
    for (const name of names) {
      const isOrphan = !originals.has(uncompressedName(backupOfCompanion(name) ?? name));
      if (!isOrphan && !isPartialName(name)) continue;
      const path = join(directory, name);
      const found = await stat(path).catch(() => undefined);
      if (found === undefined || Date.now() - found.mtimeMs < ABANDONED_MS) continue;
      await rm(path, { force: true });
      hasRemoved = true;
    }
    return hasRemoved;
  }
}

/** Returns whether a cluster may replace a store's policy. While the cluster is in doubt, the policy of the earlier files must survive. */
function mayStorePolicy(entries: readonly ContinuousEntry[], site: ClusterIdentity): boolean {
  const [newest] = siteEntries(entries, { site });
  return newest === undefined ? entries.length === 0 : newest.trust !== "doubtful";
}
