/** Collects the evidence for the continuity check of a running database, the cheapest first. */
import { observe, type Site } from "@ovnha/cluster";
import { DATABASE_NAMES, diskOf } from "@ovnha/cluster/internal/core";
import { previousOf } from "../../catalogue/baseline.ts";
import {
  type Continuity,
  checkContinuity,
  type LossAcceptance,
  needsRowComparison,
  recentBackups,
  showsRollbacks,
  type ServedData,
} from "../../catalogue/continuity.ts";
import { directoryStore } from "../../catalogue/edge/read.ts";
import {
  acceptedEmptyMs,
  type CatalogueEntry,
  isContinuous,
  isVerified,
  lastTransactionOf,
} from "../../catalogue/entry.ts";
import { REBUILT_INDEX_MIN } from "../../catalogue/evidence.ts";
import { type BackupStore, readStores } from "../../catalogue/store.ts";
import type { Bucket } from "../../offsite/bucket.ts";
import { bucketStore } from "../../offsite/edge/list.ts";
import { readAcceptance, readClusterNotes } from "../../store/edge/cluster-notes.ts";
import type { Servers } from "./ask.ts";
import { hasNamedRowsOf } from "./live-names.ts";
import { readFromServers } from "./served-data.ts";

/** `counted` has the rows of a backup that was just taken. Without it, the server counts its rows. */
export type RunningDatabase = Pick<ServedData, "database" | "clusterId" | "isChosen" | "counted">;

export type ContinuityOptions = {
  readonly servers: Servers;
  readonly site: Site | undefined;
  /** The backup directories. The first has the notes of acceptances. */
  readonly directories: readonly string[];
  /** The bucket is read only if the directories have no good backup. */
  readonly openBucket?: (() => Bucket) | undefined;
  /** When an operator last accepted the cluster, according to this machine's saved state, in ms since 1970. */
  readonly acceptedMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** `acceptedMs`: the time of the acceptance that the answer takes into account, in ms since 1970. */
export type ReadContinuity = Continuity & { readonly acceptedMs?: number | undefined };

const BUCKET_MS = 20_000;

/**
 * Returns whether a running database continues the site's backups. On a healthy site, it reads only manifests and asks one server.
 * What cannot be read adds no evidence, and is not an error.
 */
export async function readContinuity(running: RunningDatabase, options: ContinuityOptions): Promise<ReadContinuity> {
  // The backups are listed first, so a server that continues them is at least as far, whatever the clocks show.
  const backups = await readSiteBackups(running.database, options);
  if (!backups.some((backup) => showsRollbacks(backup, { ...running, atMs: Date.now() }))) return { answer: "yes" };
  const served = await readServed(running, backups, options);
  const unaccepted = checkContinuity({ served, backups });
  if (unaccepted.answer === "yes") {
    // A database that was emptied on purpose passes that acceptance on from one backup to the next.
    const previous = previousOf(served, backups);
    return { ...unaccepted, acceptedMs: previous && acceptedEmptyMs(previous) };
  }
  const acceptance = await findAcceptance(running, options);
  return { ...checkContinuity({ served, backups, acceptance }), acceptedMs: acceptance?.atMs };
}

/** Leaves out other sites' backups, and copies of a member's file, which can have entries that were never committed. */
async function readSiteBackups(
  database: string,
  { site, directories, openBucket, signal }: ContinuityOptions,
): Promise<CatalogueEntry[]> {
  const read = async (store: BackupStore): Promise<CatalogueEntry[]> => {
    const { entries, elsewhere } = await readStores([store], database, site);
    return entries.filter(({ kind, clusterId }) => kind !== "emergency" && !elsewhere.includes(clusterId));
  };
  const local = await read(directoryStore(directories));
  if (openBucket === undefined || local.some(isVerified)) return local;
  const limit = AbortSignal.any([AbortSignal.timeout(BUCKET_MS), ...(signal ? [signal] : [])]);
  return [...local, ...(await read(bucketStore(openBucket, limit)))];
}

async function readServed(
  running: RunningDatabase,
  backups: readonly CatalogueEntry[],
  { servers, site, signal }: ContinuityOptions,
): Promise<ServedData> {
  const { database, clusterId } = running;
  const unread = { ...running, atMs: Date.now() };
  const good = recentBackups(unread, backups).filter(
    (one) => one.clusterId === clusterId && showsRollbacks(one, unread),
  );
  const latest = [good.find((one) => !isContinuous(one)), good.find(isContinuous)];
  const transactions = [...new Set(latest.flatMap((backup) => (backup && lastTransactionOf(backup)) ?? []))];
  // Southbound is large, and its row counts only matter for the verification of a backup.
  const countsRows = running.counted === undefined && database !== DATABASE_NAMES.sb;
  const request = { database, clusterId, transactions, countsRows, site, signal };
  const read = await readFromServers(servers, request);
  if (read === undefined) return unread;

  // Only a plan or the runbook creates a cluster with such an index.
  const isChosen = running.isChosen === true || (read.index ?? 0) >= REBUILT_INDEX_MIN;
  const served = { ...read, isChosen, counted: running.counted ?? read.counted };
  const previous = previousOf(served, backups);
  if (previous === undefined || !needsRowComparison(served, previous)) return served;
  return { ...served, lacksNamedRows: (await hasNamedRowsOf(previous.path, servers, running, signal)) === false };
}

/** Returns the latest acceptance in the backup directory, on the members or in the saved state. */
export async function findAcceptance(
  { database, clusterId, isChosen }: RunningDatabase,
  { site, directories: [directory], acceptedMs, signal }: ContinuityOptions,
): Promise<LossAcceptance | undefined> {
  const noted = directory === undefined ? undefined : await readAcceptance(directory, database);
  const mayAskMembers = site !== undefined && process.env["OVNHA_NO_TUNNEL"] !== "1";
  const seen = mayAskMembers
    ? await observe(site, { databases: [database], extras: ["disk"], fileBytesMax: 0, signal }).catch(() => undefined)
    : undefined;
  const members = seen?.databases[0]?.members ?? [];
  const onMembers = members.map((member) => {
    const { accepted, acceptedStandalone } = diskOf(member)?.identity ?? {};
    if (clusterId === undefined) return acceptedStandalone && { ...acceptedStandalone, clusterId };
    return accepted && { ...accepted, index: accepted.index ?? accepted.committed?.index };
  });
  const records = [noted, ...onMembers, ...(await readClusterNotes(directory))]
    .filter((record) => record !== undefined)
    .filter((record) => record.clusterId === clusterId);
  // Until a keeper has stored it, the acceptance of an admitted bootstrap consists of the guards' receipts. It accepts an empty database.
  const receipts = members
    .flatMap((member) => diskOf(member)?.admittedStart ?? [])
    .filter(({ atMs, replaces }) =>
      // Without a cluster ID, only its time shows that a record is about an earlier database.
      clusterId === undefined
        ? members.length === 1 && records.every((record) => (record.acceptedMs ?? 0) < atMs)
        : isChosen === true && records.length === 0 && !replaces.includes(clusterId),
    );
  if (receipts.length > 0) return { atMs: Math.min(...receipts.map((receipt) => receipt.atMs)), counted: { rows: {} } };
  const atMs = Math.max(acceptedMs ?? 0, ...records.map((record) => record.acceptedMs ?? 0));
  if (atMs === 0) return undefined;
  const { rows, index, nbCfg } = records.find((record) => record.acceptedMs === atMs) ?? {};
  return { atMs, counted: rows && { rows }, index, nbCfg };
}
