/** Computes how far the off-site copy is behind, from local files alone. */
import { listStreams } from "../../catalogue/edge/streams.ts";
import { parseBucketAddress } from "../address.ts";
import { Ledger } from "./ledger.ts";
import { uploadableBackups } from "./upload.ts";

export type UploadLag = {
  readonly kind: "periodic" | "continuous";
  readonly database: string;
  /** The age of the oldest local data that the bucket lacks, or 0 if it lacks none. */
  readonly lagMs: number;
  /** Why the last upload failed. */
  readonly error?: string | undefined;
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
  const { address } = parseBucketAddress(offsite);
  return [...(await periodicLags(backups, address, nowMs)), ...(await continuousLags(backups, address, nowMs))];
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

async function periodicLags(backups: string, address: string, nowMs: number): Promise<UploadLag[]> {
  const ledger = new Ledger(backups, address);
  const manifests = (await uploadableBackups(backups)).map(({ manifest }) => manifest);
  const receipts = await ledger.receipts();
  const { error } = await ledger.readStatus();
  return [...new Set(manifests.map(({ database }) => database))].map((database) => {
    const waiting = manifests.filter((manifest) => manifest.database === database && !receipts.has(manifest.file.name));
    const lagMs = Math.max(0, ...waiting.map(({ createdAt }) => nowMs - Date.parse(createdAt)));
    return { kind: "periodic", database, lagMs, error };
  });
}

async function continuousLags(backups: string, address: string, nowMs: number): Promise<UploadLag[]> {
  const states = (await listStreams(backups)).map(({ state }) => state);
  const lags: UploadLag[] = [];
  for (const database of new Set(states.map((state) => state.database))) {
    const { uploadedMs = 0, error } = await new Ledger(backups, address, database).readStatus();
    const waiting = states.filter((state) => state.database === database && state.currentMs > uploadedMs);
    const lagMs = Math.max(0, ...waiting.map(({ startMs }) => nowMs - Math.max(startMs, uploadedMs)));
    lags.push({ kind: "continuous", database, lagMs, error });
  }
  return lags;
}
