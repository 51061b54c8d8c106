/** Computes how far the off-site copy is behind, from local files alone. */
import { entriesIn } from "../../catalogue/edge/read.ts";
import { type CatalogueEntry, hasManifest, isContinuous } from "../../catalogue/entry.ts";
import { parseBucketAddress } from "../address.ts";
import { Ledger, type ReadBack } from "./ledger.ts";
import { isUploadable } from "./upload.ts";

export type UploadLag = {
  readonly kind: "periodic" | "continuous";
  readonly database: string;
  /** The age of the oldest local data that the bucket lacks, or 0 if it lacks none. */
  readonly lagMs: number;
  /** Whether any upload has succeeded. */
  readonly hasUploaded: boolean;
  /** Why the last upload failed. */
  readonly error?: string | undefined;
  /** Undefined for a continuous backup, and if the last upload has read nothing back. */
  readonly readBack?: ReadBack | undefined;
};

type UploadSource = {
  readonly backups: string;
  readonly offsite: string;
  readonly nowMs: number;
  /** The files of the ledger, if the directory is on another host. */
  readonly records?: ReadonlyMap<string, string>;
};

/**
 * Returns the lag of each kind of backup and database in a backup directory. It also grows if no uploader is running.
 * @throws BackupError if the directory cannot be read
 */
export async function readUploadLags(
  backups: string,
  offsite: string,
  nowMs: number = Date.now(),
): Promise<UploadLag[]> {
  return uploadLagsOf(await entriesIn(backups), { backups, offsite, nowMs });
}

/** Like {@link readUploadLags}, for a catalogue that was already read. */
export async function uploadLagsOf(entries: readonly CatalogueEntry[], source: UploadSource): Promise<UploadLag[]> {
  return [...(await periodicLags(entries, source)), ...(await continuousLags(entries, source))];
}

/** Records why an upload failed, which an uploader cannot do if the bucket fails to open. `database` names a continuous backup. */
export async function recordUploadError(
  backups: string,
  offsite: string,
  error: string,
  database?: string,
): Promise<void> {
  const ledger = new Ledger(backups, parseBucketAddress(offsite).address, database);
  await ledger.writeStatus({ ...(await ledger.readStatus()), error });
}

function ledgerOf({ backups, offsite, records }: UploadSource, database?: string): Ledger {
  return new Ledger(backups, parseBucketAddress(offsite).address, database, records);
}

async function periodicLags(entries: readonly CatalogueEntry[], source: UploadSource): Promise<UploadLag[]> {
  const { nowMs } = source;
  const ledger = ledgerOf(source);
  const manifests = entries
    .filter(hasManifest)
    .filter(isUploadable)
    .map(({ manifest }) => manifest);
  const receipts = await ledger.receipts();
  const { error, readBack } = await ledger.readStatus();
  return [...new Set(manifests.map(({ database }) => database))].map((database) => {
    const all = manifests.filter((manifest) => manifest.database === database);
    const waiting = all.filter((manifest) => !receipts.has(manifest.file.name));
    const lagMs = Math.max(0, ...waiting.map(({ createdAt }) => nowMs - Date.parse(createdAt)));
    return { kind: "periodic", database, lagMs, hasUploaded: waiting.length < all.length, error, readBack };
  });
}

async function continuousLags(entries: readonly CatalogueEntry[], source: UploadSource): Promise<UploadLag[]> {
  const { nowMs } = source;
  const states = entries.filter(isContinuous).map(({ state }) => state);
  const lags: UploadLag[] = [];
  for (const database of new Set(states.map((state) => state.database))) {
    const { uploadedMs = 0, error } = await ledgerOf(source, database).readStatus();
    const waiting = states.filter((state) => state.database === database && state.currentMs > uploadedMs);
    const lagMs = Math.max(0, ...waiting.map(({ startMs }) => nowMs - Math.max(startMs, uploadedMs)));
    lags.push({ kind: "continuous", database, lagMs, hasUploaded: uploadedMs > 0, error });
  }
  return lags;
}
