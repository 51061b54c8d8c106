/** The store that holds an off-site copy. It moves bytes, and knows no rules. */
import { BackupError } from "../error.ts";

/** The content of an object, which can be read more than once. A piece is valid until the next is requested. */
export type ObjectBody = () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export type ListedObject = { readonly key: string; readonly bytes: number };

/** A prefix in an object store. All keys are relative to `address`. */
export type Bucket = {
  /** `s3://BUCKET/PREFIX`, without a trailing slash. */
  readonly address: string;
  /** Lists the objects whose keys start with `prefix`. The empty prefix lists only the keys without a slash. */
  list(prefix: string, signal?: AbortSignal): AsyncIterable<ListedObject>;
  /** Reads an object, or returns undefined if it does not exist. The caller may stop reading early. */
  get(key: string, signal?: AbortSignal): Promise<AsyncIterable<Uint8Array> | undefined>;
  /** Stores an object completely, or not at all. */
  put(key: string, body: ObjectBody, signal?: AbortSignal): Promise<void>;
  /** Deletes objects. A missing object is not an error. */
  delete(keys: readonly string[], signal?: AbortSignal): Promise<void>;
};

/** A backup of which an object is missing or damaged. Times are in ms since 1970. */
export type BucketProblem = {
  readonly kind: "missing" | "damaged";
  /** The `s3://` path of the backup. */
  readonly path: string;
  readonly database: string;
  /** Undefined for a standalone database, or if the manifest cannot be read. */
  readonly clusterId?: string | undefined;
  /** Names the object, and says what is still usable. */
  readonly message: string;
  /** The time of the most recent data that the backup should have. */
  readonly claimedMs: number;
  /** The time up to which a continuous file is still usable. Undefined if no part of the backup is. */
  readonly intactMs?: number | undefined;
};

/** What is wrong with one object. */
export type Fault = Pick<BucketProblem, "kind" | "message">;

/** Returns the `s3://` path of a key. */
export function pathIn({ address }: Bucket, key: string): string {
  return `${address}/${key}`;
}

/** Describes an object that should exist, but does not. */
export function missingObject(bucket: Bucket, key: string): Fault {
  return { kind: "missing", message: `${pathIn(bucket, key)} is missing` };
}

/** Describes an object with the wrong content. */
export function damagedObject(bucket: Bucket, key: string, reason: string): Fault {
  return { kind: "damaged", message: `${pathIn(bucket, key)} is damaged (${reason})` };
}

/** Describes what a fault means for its backup, and the remedy. */
export function problemOf(fault: Fault, backup: Omit<BucketProblem, keyof Fault>): BucketProblem {
  const { intactMs } = backup;
  const effect = intactMs === undefined ? "cannot be used" : `reaches only to ${new Date(intactMs).toISOString()}`;
  const remedy = "If the bucket keeps versions, restore the object; otherwise use another backup";
  return { ...backup, kind: fault.kind, message: `${fault.message}, so this backup ${effect}. ${remedy}` };
}

/** Returns the error for a listing that has reached its limit. */
export function tooManyObjects(address: string): BackupError {
  return new BackupError("LIMIT", `${address} has too many objects to list`, {
    path: address,
    remedy: "delete old backups there, or move them to another prefix",
  });
}

/** Deletes objects. If the keys may not delete, which is a valid way to protect backups, it returns a warning instead. */
export async function deleteIfAllowed(
  bucket: Bucket,
  keys: readonly string[],
  signal: AbortSignal | undefined,
): Promise<BackupError | undefined> {
  try {
    await bucket.delete(keys, signal);
    return undefined;
  } catch (cause) {
    if (!(cause instanceof BackupError) || cause.code !== "REFUSED") throw cause;
    return new BackupError("REFUSED", `${cause.reason}, so old objects stay there`, {
      cause,
      path: bucket.address,
      remedy: "grant s3:DeleteObject, or expire them with a lifecycle rule",
    });
  }
}
