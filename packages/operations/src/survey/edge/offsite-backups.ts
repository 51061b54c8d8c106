/** Adds the site's bucket to the backups of a survey. It downloads only what the members and the local backups lack. */
import { type Bucket, type CatalogueEntry, downloadBucket, openBucket } from "@ovnha/backup";
import {
  copyPathOf,
  entriesIn,
  isContinuous,
  problemsHidingData,
  removeBackup,
  type SiteCatalogue,
} from "@ovnha/backup/internal";
import { type DatabaseKey, HERE } from "@ovnha/cluster/internal/core";
import { YOUNG_MS } from "@ovnha/cluster/internal";
import { clustersOf } from "../clusters.ts";
import type { OffsiteNeed } from "../offsite-need.ts";
import type { Situation } from "../situation.ts";
import type { UnreadFile } from "../survey.ts";
import { isAheadOfMembers } from "./spares.ts";

export type OffsiteOptions = {
  /** The downloads go into a subdirectory of this directory. */
  readonly stateFolder: string;
  /** The `AWS_*` variables for the off-site copy. Default: `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with the result of a search, and with the reason if the bucket or one of its backups cannot be read. */
  readonly onNote?: ((text: string) => void) | undefined;
};

type MissedData = Pick<UnreadFile, "path" | "summary" | "reason" | "isDispensable">;

export type OffsiteRequest = {
  readonly situation: Situation;
  readonly need: OffsiteNeed;
  /** The site's verified local backups of this database. */
  readonly local: readonly CatalogueEntry[];
  /** Returns the site's catalogue, including a directory of downloads. */
  readonly catalogueWith: (directory: string) => Promise<SiteCatalogue>;
};

/** During an outage, a bucket that takes longer to answer its first request is skipped, unless an operator's recovery depends on it. */
const PROBE_MS = 4_000;
/** A keeper tries an unreadable bucket again after this time. */
const RETRY_MS = 30_000;

/** The bucket of one survey. A keeper contacts it only when no member has the data. */
export class OffsiteBackups {
  readonly #address: string;
  readonly #options: OffsiteOptions;
  /** Undefined for a keeper. An operator's probe runs while the members are sampled, so a dead bucket adds little time. */
  readonly #earlyProbe: Promise<void> | undefined;
  readonly #handled = new Map<DatabaseKey, OffsiteNeed>();
  readonly #unread = new Map<DatabaseKey, UnreadFile[]>();
  readonly #downloaded: CatalogueEntry[] = [];
  #listed: CatalogueEntry[] = [];
  #retryAtMs = 0;

  constructor(address: string, user: "operator" | "keeper", options: OffsiteOptions) {
    this.#address = address;
    this.#options = options;
    this.#earlyProbe = user === "operator" ? this.#probe("list") : undefined;
    this.#earlyProbe?.catch(() => {});
  }

  /** The backup directory with the downloads, once there are any. */
  get directory(): string | undefined {
    return this.#downloaded.length === 0 ? undefined : copyPathOf(this.#address, this.#options.stateFolder);
  }

  /** The bucket, or those of its backups, that could not be read and may have more recent data. */
  get unread(): UnreadFile[] {
    return [...this.#unread.values()].flat();
  }

  /** The full backups in the last listing, downloaded or not. */
  get listed(): readonly CatalogueEntry[] {
    return this.#listed;
  }

  /** Opens the bucket for a comparison with a working database. A keeper does not wait for that. */
  get openForComparison(): (() => Bucket) | undefined {
    return this.#earlyProbe === undefined ? undefined : () => this.#open();
  }

  hasDownloaded(database: string): boolean {
    return this.#downloaded.some((entry) => entry.database === database);
  }

  /** Downloads what has not been asked for before, and returns whether there are new files. Failures go to `unread`. */
  async fetch(requests: readonly OffsiteRequest[]): Promise<boolean> {
    for (const request of requests) this.#forgetOutdatedFailure(request);
    const open = requests.filter((request) => this.#isOpen(request));
    if (open.length === 0) return false;
    for (const { situation, need } of open) this.#handled.set(situation.key, need);
    const isVital = this.#earlyProbe !== undefined && open.some(({ need }) => need === "source");
    // No outage is prolonged while there are leaders, and skipping a slow bucket would pass an empty cluster as healthy.
    const canWait = requests.every(({ situation }) => situation.leader !== undefined);
    try {
      if (!isVital && !canWait) await (this.#earlyProbe ?? this.#probe("read"));
      return await this.#download(open);
    } catch (error) {
      if (this.#options.signal?.aborted === true) throw error;
      const { message } = error as Error;
      for (const request of open) this.#setUnread(request, [{ path: this.#address, reason: message }]);
      if (!isVital) this.#options.onNote?.(`warning: the off-site copy was not checked for lost data: ${message}`);
      return false;
    } finally {
      this.#retryAtMs = performance.now() + RETRY_MS;
    }
  }

  /** A local source can appear after the bucket has failed, as when the continuous backup's last sync follows the outage. */
  #forgetOutdatedFailure({ situation: { key, database }, need }: OffsiteRequest): void {
    if (this.#handled.get(key) === need || this.hasDownloaded(database)) return;
    this.#handled.delete(key);
    this.#unread.delete(key);
  }

  #isOpen({ situation: { key, database, servers, clusterId = "" }, need }: OffsiteRequest): boolean {
    const isNew = this.#handled.get(key) !== need && !this.hasDownloaded(database);
    if (this.#earlyProbe !== undefined) return isNew;
    // A keeper restores nothing while a member's disk is unknown.
    if (need === "identity" || servers.some(({ disk }) => disk === undefined)) return false;
    // A recent local backup is not enough, because a pod can return to a node that it has used before.
    if (need === "newer data" && clustersOf(servers).has(clusterId)) return false;
    return isNew || (!this.hasDownloaded(database) && performance.now() >= this.#retryAtMs);
  }

  #open(): Bucket {
    return openBucket(this.#address, { env: this.#options.env });
  }

  /** A keeper has no other source, so it must wait for a slow listing. It only checks that a read gets any answer. */
  async #probe(request: "list" | "read"): Promise<void> {
    const { signal } = this.#options;
    const deadline = AbortSignal.timeout(PROBE_MS);
    try {
      const limited = signal === undefined ? deadline : AbortSignal.any([signal, deadline]);
      if (request === "read")
        await this.#open()
          .get("probe", limited)
          .catch(() => limited.throwIfAborted());
      else for await (const _object of this.#open().list("", limited)) break;
    } catch (cause) {
      if (!deadline.aborted) throw cause;
      const message = `${this.#address} did not answer within ${PROBE_MS / 1_000} s. Check the endpoint and the network`;
      throw new Error(message, { cause });
    }
  }

  async #download(requests: readonly OffsiteRequest[]): Promise<boolean> {
    const { stateFolder, signal, onNote } = this.#options;
    const into = copyPathOf(this.#address, stateFolder);
    let hasBackups = false;
    this.#listed = [];
    const filter = (entry: CatalogueEntry): boolean => {
      hasBackups = true;
      if (!isContinuous(entry)) this.#listed.push(entry);
      return requests.some((request) => isUseful(entry, request));
    };
    const { entries, problems } = await downloadBucket(this.#open(), { into, filter, siteCopies: true, signal });
    const current = [...this.#downloaded, ...entries].map(({ path }) => path);
    // An earlier download may be the last intact copy of what the bucket has lost.
    if (entries.length > 0 && problems.length === 0)
      for (const { path } of await entriesIn(into)) if (!current.includes(path)) await removeBackup(path);
    for (const request of requests) {
      const intact = [...entries, ...verifiedLocally(request)];
      const own = problemsHidingData(problems, intact).filter((one) => one.database === request.situation.database);
      const catalogue = await request.catalogueWith(into);
      const hidden = dataBeforeBootstrap(this.#address, request.situation, catalogue);
      this.#setUnread(request, [
        ...own.map(({ path, message }) => ({ path, reason: message })),
        ...(hasBackups || problems.length > 0 ? [] : [emptyPrefix(this.#address)]),
        ...hidden,
      ]);
      if (request.need === "source") continue;
      for (const { message } of own) onNote?.(`warning: ${message}`);
      for (const { summary, reason } of hidden) onNote?.(`warning: ${summary}; ${reason}`);
    }
    if (entries.length === 0) {
      if (problems.length === 0 && this.#downloaded.length === 0) onNote?.(noDownloadNote(this.#address, hasBackups));
      return false;
    }
    this.#downloaded.push(...entries);
    onNote?.(`note: downloaded the most recent backups from ${this.#address}`);
    return true;
  }

  #setUnread({ situation, need }: OffsiteRequest, missed: readonly MissedData[]): void {
    const common = { database: situation.key, at: HERE, plan: "", isDispensable: need === "newer data" };
    const files = missed.map((data) => ({ ...common, ...data }));
    this.#unread.set(situation.key, files);
  }
}

/** Returns the local backups that make older damage in the bucket irrelevant. An emergency backup can be older than its date. */
function verifiedLocally({ situation: { clusterId, options }, need, local }: OffsiteRequest): CatalogueEntry[] {
  if (need === "identity") return [];
  const read = (options.backups ?? []).filter(
    ({ cid, problems }) => cid === (clusterId ?? cid) && problems.length === 0,
  );
  return local.filter(
    ({ path, kind, trust }) => trust === "verified" && kind !== "emergency" && read.some((file) => file.path === path),
  );
}

/** Stops a recovery that would restore a newly bootstrapped cluster, which was backed up and then wiped too. */
function dataBeforeBootstrap(address: string, situation: Situation, catalogue: SiteCatalogue): MissedData[] {
  const earlier = situation.key === "nb" ? catalogue.displaced([...clustersOf(situation.servers).keys()]) : undefined;
  if (earlier === undefined) return [];
  // The recovery chooses the earlier data by itself if it knows that cluster.
  if (situation.lineage.generations(situation.clusterId ?? "").includes(earlier.clusterId ?? "")) return [];
  const time = new Date(earlier.endMs).toISOString();
  const remedy = isContinuous(earlier)
    ? `run \`ovnha restore ${address} --at ${time}\``
    : `restore the backup of ${time} (\`ovnha backup list ${address}\`)`;
  const summary = "the latest backups are of a newly bootstrapped cluster, and may be empty";
  return [{ path: address, summary, reason: `for the earlier data, ${remedy}`, isDispensable: false }];
}

/** S3 lists a mistyped prefix without an error, so an empty one does not prove that there is no newer data. */
function emptyPrefix(address: string): MissedData {
  return {
    path: address,
    summary: `${address} has no backups`,
    reason: 'check the prefix in "offsite", and the endpoint',
  };
}

function noDownloadNote(address: string, hasBackups: boolean): string {
  const { summary, reason } = emptyPrefix(address);
  return hasBackups
    ? `note: found no additional data in ${address}`
    : `warning: ${summary}. If it should have some, ${reason}`;
}

/** Returns whether a backup in the bucket could change the recovery of a database. */
function isUseful(entry: CatalogueEntry, { situation, need }: OffsiteRequest): boolean {
  const { database, clusterId = "", index = 0, endMs } = entry;
  if (database !== situation.database) return false;
  const local = (situation.options.backups ?? []).filter((file) => file.cid === clusterId && !file.problems.length);
  if (local.some((file) => (file.index ?? 0) >= index && (file.isContinuous || !isContinuous(entry)))) return false;
  const family = situation.lineage.generations(situation.clusterId ?? "");
  if (family.includes(clusterId)) return need !== "identity" && isAheadOfMembers(situation, family, clusterId, index);
  if (situation.servers.some((server) => server.clusterId === clusterId)) return false;
  // A cluster counts as replaced only if its successor is young, and was bootstrapped soon after the last backup.
  return need === "source" || endMs > Date.now() - 2 * YOUNG_MS;
}
