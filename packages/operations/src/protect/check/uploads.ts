/** Evaluates the off-site copy from the uploaders' records, so the check itself needs no keys. */
import type { UploadLag } from "@ovnha/backup/internal";
import { formatDuration } from "@ovnha/client/util/quantities";
import { isUploadLate } from "@ovnha/cluster/internal";
import { failing, type Status, unknown, working } from "./facts.ts";

export type UploadFacts = {
  readonly uploads: readonly UploadLag[];
  /** The status of the continuous backup, if it is set up. */
  readonly stream: Status | undefined;
  /** The time since the site file last changed, which may have added the bucket. */
  readonly siteAgeMs: number;
};

const NOT_READ_BACK =
  "No backup has been read back from the bucket yet. From ovnha 0.5.0 on, the keeper and each periodic backup do that.";

/** Returns whether the uploads are current, and whether the keys have read a backup back. */
export function uploadStatus({ uploads, stream, siteAgeMs }: UploadFacts): Status {
  const expected = uploads.filter(({ kind }) => kind === "periodic" || stream !== undefined);
  const late = expected.find((upload) => isOverdue(upload, siteAgeMs));
  if (late !== undefined) {
    const cause = late.error === undefined ? "Check the bucket and its keys" : `Last error: ${late.error}`;
    return failing(`The upload of the ${late.kind} backup is ${formatDuration(late.lagMs)} behind. ${cause}.`);
  }
  // The periodic backups of all databases share one record.
  const { readBack, error } = expected.find(({ kind }) => kind === "periodic") ?? {};
  const readError = readBack === undefined ? error : readBack.error;
  if (readError !== undefined) return failing(`The uploaded backups could not be read back: ${readError}.`);
  if (expected.some(({ hasUploaded }) => !hasUploaded)) return unknown("The first upload has not finished yet.");
  if (readBack?.ok !== true) return unknown(NOT_READ_BACK);
  if (stream?.state === "failing") return unknown("No new changes are uploaded until the continuous backup works.");
  const lagMs = Math.max(...expected.map((upload) => upload.lagMs));
  return working(`${lagMs === 0 ? "up to date" : `${formatDuration(lagMs)} behind`}; a backup was read back`);
}

/** Backups that are older than the `offsite` setting could not be uploaded before it existed. */
function isOverdue(upload: UploadLag, siteAgeMs: number): boolean {
  const isUntried = !upload.hasUploaded && upload.error === undefined;
  return isUploadLate(isUntried ? { lagMs: Math.min(upload.lagMs, siteAgeMs) } : upload);
}
