/** Recognizes a Northbound database that OpenStack Neutron manages. */
import { type DbFile, DbFileError, openDbFile } from "@ovnha/dbfile";

/** The start of a map entry such as `neutron:revision_number`. Inside a string, the quote would be escaped. */
const KEY_START = '["neutron:';

/** Returns whether a file contains one of Neutron's keys. It searches the bytes, which is much faster than decoding the rows. */
export async function hasNeutronKeys(file: DbFile, signal: AbortSignal | undefined): Promise<boolean> {
  let tail: Uint8Array = new Uint8Array();
  for await (const piece of file.pieces({ signal })) {
    const bytes = Buffer.concat([tail, piece]);
    if (bytes.includes(KEY_START)) return true;
    tail = bytes.subarray(-KEY_START.length);
  }
  return false;
}

/** Like {@link hasNeutronKeys}, for a path. Returns false for an unreadable file, because verification reports that problem. */
export async function isNeutronFile(path: string, signal: AbortSignal | undefined): Promise<boolean> {
  try {
    using file = await openDbFile(path, { signal });
    return await hasNeutronKeys(file, signal);
  } catch (error) {
    if (error instanceof DbFileError && signal?.aborted !== true) return false;
    throw error;
  }
}
