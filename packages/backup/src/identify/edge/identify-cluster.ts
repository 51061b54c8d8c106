/** Collects the evidence about a running cluster, the cheapest first, and asks the catalogue. */
import type { Site } from "@ovnha/cluster";
import { hasSameData, type Subject } from "../../catalogue/clusters.ts";
import { directoryStore, withGlobalRows } from "../../catalogue/edge/read.ts";
import { type CatalogueEntry, hasManifest } from "../../catalogue/entry.ts";
import type { Identity, SiteRecords } from "../../catalogue/identity.ts";
import { SiteCatalogue } from "../../catalogue/site-catalogue.ts";
import { listedStore, readStores, type StoreContents } from "../../catalogue/store.ts";
import type { Bucket } from "../../offsite/bucket.ts";
import { Ledger } from "../../offsite/edge/ledger.ts";
import { bucketStore } from "../../offsite/edge/list.ts";
import { openBucket } from "../../offsite/edge/s3.ts";
import { readClusterNotes } from "../../store/edge/cluster-notes.ts";

/** Returns true for the site's own cluster, false for one that has appeared in its place, and undefined if that is unknown. */
export type ClusterCheck = (database: string, clusterId: string) => Promise<boolean | undefined>;

export type RunningCluster = Subject & { readonly database: string; readonly clusterId: string };

export type IdentifyOptions = {
  readonly site: Site | undefined;
  /** The backup directories. The first has the keeper's notes. */
  readonly directories: readonly string[];
  readonly openBucket: (() => Bucket) | undefined;
  /** Reads the members' records. */
  readonly isSiteCluster?: ClusterCheck | undefined;
  /** Returns whether the running cluster has every row of a backup. It is asked only about a cluster that is in doubt. */
  readonly hasNamedRowsOf?: ((path: string) => Promise<boolean | undefined>) | undefined;
  /** Also reads the bucket if the directories confirm the cluster. Their backups may predate the `offsite` setting. */
  readonly isThorough?: boolean | undefined;
  /** Does not wait for the members' records if the cluster has the data of the last backup. */
  readonly isUrgent?: boolean | undefined;
  /** The limit for reading the bucket, in ms. */
  readonly bucketMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

const BUCKET_MS = 300_000;
const COMPARISONS_MAX = 4;
/** No further store can change an answer with this evidence. */
const FINAL: readonly Identity["evidence"][] = ["accepted", "rebuilt", "copy"];

/** Returns the function that opens a site's off-site copy, if it has one. That function throws if the keys are missing. */
export function siteBucket(
  address: string | undefined,
  env?: Readonly<Record<string, string | undefined>>,
): (() => Bucket) | undefined {
  return address === undefined ? undefined : () => openBucket(address, { env });
}

/** Returns whether this machine has the settings to open an off-site copy. It makes no request. */
export function hasBucketKeys(...settings: Parameters<typeof siteBucket>): boolean {
  try {
    return siteBucket(...settings)?.() !== undefined;
  } catch {
    return false;
  }
}

/** Returns whether a running cluster continues the site's data. What cannot be read affects the answer, and is not an error. */
export async function identifyCluster(cluster: RunningCluster, options: IdentifyOptions): Promise<Identity> {
  const { database, clusterId } = cluster;
  const { site, directories, openBucket, isSiteCluster, signal } = options;
  const directory = directoryStore(directories);
  const entries = await withGlobalRows(await directory.list(database), clusterId, signal);
  const listed = listedStore(directory, entries);
  const local = await readStores([listed], database, site);
  const contained: string[] = [];
  const judge = (contents: StoreContents, isOwn: boolean | undefined): Identity => {
    const records = { ...contents, ...recordsOf(clusterId, isOwn), contained };
    return new SiteCatalogue(contents.entries, records, Date.now()).identifyRunning(cluster);
  };

  if (site?.expected?.clusterIds?.[database] === clusterId) return judge(local, true);
  const isThorough = options.isThorough === true || (await mayPredateBucket(cluster, entries, options));
  const noted = await readNote(directories[0], clusterId);
  const quick = judge(local, noted);
  // A scheduled backup of an unchanged cluster waits for neither the members' hosts nor the bucket.
  const isUnchanged = entries.some(
    (entry) => entry.clusterId === clusterId && entry.trust === "verified" && entry.kind !== "emergency",
  );
  if (quick.answer === "yes" && isUnchanged && !isThorough) return quick;
  if (quick.evidence === "same-data" && options.isUrgent === true) return quick;

  const isOwn = (await isSiteCluster?.(database, clusterId).catch(() => undefined)) ?? noted;
  // Each comparison can bring an earlier line of data into question, if the site has begun a new one more than once.
  for (let round = 0; round < COMPARISONS_MAX && isOwn === undefined; round++) {
    const { original } = judge(local, isOwn);
    if (original?.path === undefined || (await options.hasNamedRowsOf?.(original.path)) !== true) break;
    contained.push(...entries.flatMap((entry) => (hasSameData(entry, original) && entry.clusterId) || []));
  }
  const recorded = judge(local, isOwn);
  const isConfirmed = recorded.answer === "yes" && recorded.evidence !== "first" && !isThorough;
  if (openBucket === undefined || isConfirmed || FINAL.includes(recorded.evidence)) return recorded;

  const { bucketMs = BUCKET_MS } = options;
  const deadline = AbortSignal.timeout(bucketMs);
  const bucket = bucketStore(openBucket, AbortSignal.any([deadline, ...(signal ? [signal] : [])]));
  const all = await readStores([listed, bucket], database, site);
  const unread =
    all.unread && deadline.aborted ? `the off-site copy was not read within ${bucketMs / 1_000} s` : all.unread;
  return { ...judge({ ...all, unread }, isOwn), unread };
}

/** Returns whether a cluster's backups may have been verified without the bucket, as under a mistyped prefix. */
async function mayPredateBucket(
  { database, clusterId }: RunningCluster,
  entries: readonly CatalogueEntry[],
  { openBucket, directories: [directory] }: IdentifyOptions,
): Promise<boolean> {
  if (openBucket === undefined || directory === undefined) return false;
  if (entries.find((entry) => entry.clusterId === clusterId && hasManifest(entry))?.trust === "doubtful") return true;
  try {
    const { address } = openBucket();
    const ledgers = [new Ledger(directory, address), new Ledger(directory, address, database)];
    return (await Promise.all(ledgers.map((ledger) => ledger.receipts()))).every(({ size }) => size === 0);
  } catch {
    // Without the keys or the receipts, nothing can be uploaded either.
    return false;
  }
}

/** Returns what the notes in a backup directory say about a cluster, in the form of a {@link ClusterCheck}. */
export async function readNote(directory: string | undefined, clusterId: string): Promise<boolean | undefined> {
  const note = (await readClusterNotes(directory)).find((each) => each.clusterId === clusterId);
  return note?.isUnaccepted === true ? false : note?.isAccepted;
}

function recordsOf(clusterId: string, isOwn: boolean | undefined): SiteRecords {
  if (isOwn === undefined) return {};
  return isOwn ? { accepted: [clusterId] } : { disowned: [clusterId] };
}
