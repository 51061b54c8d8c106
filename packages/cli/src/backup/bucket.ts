/** `s3://` addresses on the command line and in the output. */
import { posix } from "node:path";
import { type Bucket, openBucket } from "@ovnha/backup";
import { BUCKET_COPIES, hasStoredStreams, isBackupName, STREAM_DIRECTORY } from "@ovnha/backup/internal";
import type { Terminal } from "../terminal/terminal.ts";

/** The remedy for an address without backups. S3 cannot tell a mistyped prefix from an empty one. */
export const CHECK_PREFIX: string = 'Check that the prefix matches "offsite" in the site file';

/** `name` is set if the address is that of one backup. */
export type BucketPlace = { readonly bucket: Bucket; readonly name?: string | undefined };

/** Opens the off-site copy that contains an address: that of the copy itself, of its continuous backup, or of one backup. */
export async function openAddress(address: string, { environment: env, signal }: Terminal): Promise<BucketPlace> {
  const name = isBackupName(posix.basename(address)) ? posix.basename(address) : undefined;
  const directory = name === undefined ? address : posix.dirname(address);
  if (posix.basename(directory) === STREAM_DIRECTORY && /^s3:\/\/[^/]/.test(posix.dirname(directory))) {
    // The site's own prefix may also end with this word, and the keys may not be allowed to read its parent.
    const bucket = openBucket(posix.dirname(directory), { env });
    const isParent = await hasStoredStreams(bucket, signal).catch((error: { code?: string }) => {
      if (error.code !== "REFUSED") throw error;
    });
    if (isParent === true) return { bucket, name };
  }
  return { bucket: openBucket(directory, { env }), name };
}

/** Replaces the paths of the downloads in the directory `parent` with their addresses. */
export function withAddresses(text: string, parent: string | undefined): string {
  return parent === undefined ? text : text.replaceAll(`${parent}/${BUCKET_COPIES}/`, "s3://");
}

/** Returns a terminal that applies {@link withAddresses} to all output. */
export function showingAddresses(terminal: Terminal, parent: () => string | undefined): Terminal {
  const { out, err, progress } = terminal;
  const shown = (text: string): string => withAddresses(text, parent());
  return {
    ...terminal,
    shown,
    out: (text) => out(shown(text)),
    err: (text) => err(shown(text)),
    progress: { ...progress, show: (text) => progress.show(shown(text)) },
  };
}
