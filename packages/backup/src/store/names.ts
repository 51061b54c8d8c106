/** The names of the files that belong to a backup. */

export const MANIFEST_SUFFIX = ".manifest.json";
export const VERIFIED_SUFFIX = ".verified.json";
export const SITE_SUFFIX = ".site.yaml";
const STREAM_SUFFIX = ".stream.json";
/** The small files beside a backup. The manifest or state file comes last, because it makes a copy visible. */
export const COMPANION_SUFFIXES: readonly string[] = [SITE_SUFFIX, VERIFIED_SUFFIX, MANIFEST_SUFFIX, STREAM_SUFFIX];
/** Hidden files that a backup is written to until it is complete. */
const PARTIAL = /^\..+\.partial-[0-9a-f]{8}$/;
const BACKUP = /-[0-9]{8}T[0-9]{6}\.[0-9]{3}Z\.db(\.gz)?$/;

/** Returns a time such as `20261125T195613.042Z`. Two backups within one second get two names. */
export function timeStamp(date: Date): string {
  return date.toISOString().replace(/[-:]/g, "");
}

/** Returns a name such as `OVN_Northbound-20261125T195613.042Z.db`, with `.gz` at the end for a compressed backup. */
export function backupName(database: string, date: Date, isCompressed: boolean): string {
  return `${database}-${timeStamp(date)}.db${isCompressed ? ".gz" : ""}`;
}

/** Whether {@link backupName} could have made this name. */
export function isBackupName(name: string): boolean {
  return BACKUP.test(name);
}

/** Returns the name or path that a file had before a compression tool added its suffix. */
export function uncompressedName(fileName: string): string {
  return fileName.replace(/\.(gz|br|zst)$/, "");
}

/** Returns the name or path of a backup's manifest. */
export function manifestName(fileName: string): string {
  return `${fileName}${MANIFEST_SUFFIX}`;
}

/** Returns the name or path of the mark that `verifyBackup` leaves. */
export function verifiedName(fileName: string): string {
  return `${fileName}${VERIFIED_SUFFIX}`;
}

/** Returns the name or path of the copy of the site file. */
export function siteName(fileName: string): string {
  return `${fileName}${SITE_SUFFIX}`;
}

/** Returns the name or path of the state file of a continuous backup. */
export function streamStateName(fileName: string): string {
  return `${fileName}${STREAM_SUFFIX}`;
}

/** Returns the backup of a manifest, a mark, a state file or a copy of the site file. Undefined for any other name or path. */
export function backupOfCompanion(fileName: string): string | undefined {
  const suffix = COMPANION_SUFFIXES.find((end) => fileName.endsWith(end));
  return suffix === undefined ? undefined : fileName.slice(0, -suffix.length);
}

export function partialName(fileName: string, random: string): string {
  return `.${fileName}.partial-${random}`;
}

export function isPartialName(name: string): boolean {
  return PARTIAL.test(name);
}

/** Returns whether a path is meant as the address of a bucket, valid or not. */
export function isBucketAddress(text: string): boolean {
  return /^s3:\//i.test(text);
}

/** `s3://BUCKET/KEY` is copied to `BUCKET/KEY` in a directory of this name, so a copy's path shows its address. */
export const BUCKET_COPIES = "s3-copies";

/** Returns whether a path is in a bucket, or in the local copy of one. */
export function isFromBucket(path: string): boolean {
  return isBucketAddress(path) || path.includes(`/${BUCKET_COPIES}/`);
}
