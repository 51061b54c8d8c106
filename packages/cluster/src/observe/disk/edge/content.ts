/** Reads the content of a member's file: once as a whole, and after that only what its server has appended. */
import { type DbFile, DbFileError, inspect, openDbFile } from "@ovnha/dbfile";
import { inspectAppended } from "@ovnha/dbfile/internal";
import { ClusterError } from "../../../error.ts";
import { type ContentFacts, contentFacts, remainsOf } from "../file-facts.ts";
import { fetchEnd, fetchFile, MEMORY_BYTES_MAX, type Source } from "./fetch.ts";
import { endOf, keepReading, lastReading, type Reading } from "./readings.ts";

const SEAM_BYTES = 4_096;
/** A larger file is not a database that a server could load. */
const FILE_BYTES_MAX = 16 * 2 ** 30;

/** Returns the facts, or undefined if more than `bytesMax` would have to be read. `pid`: the server that has the file open. */
export async function readContent(
  member: string,
  source: Source,
  pid: string | undefined,
  bytesMax: number = Number.POSITIVE_INFINITY,
): Promise<ContentFacts | undefined> {
  const { runner, path, stat } = source;
  const file = { member, runner, path };
  const before = lastReading(file);
  if (before?.stat.stamp === stat.stamp) return before.facts;
  keepReading(file, undefined);
  const hasGrown =
    pid !== undefined && before?.pid === pid && before.stat.id === stat.id && before.stat.sizeBytes < stat.sizeBytes;
  try {
    const appended = hasGrown ? await readAppended(source, before) : undefined;
    if (appended === undefined && stat.sizeBytes > bytesMax) return undefined;
    const reading = appended ?? (await readWhole(source));
    keepReading(file, { ...reading, stat, pid });
    return reading.facts;
  } catch (cause) {
    if (source.signal?.aborted === true) throw new ClusterError("ABORTED", "observe: aborted", { cause });
    if (!(cause instanceof DbFileError)) throw cause;
    // The message quotes the first bytes, and a hostile link can lead to a secret.
    if (cause.code === "FORMAT") return { damage: "this is not an OVSDB file" };
    if (cause.code === "NOT_FOUND") throw new ClusterError("PRECONDITION", `${cause.message}; try again`, { cause });
    if (cause.code !== "IO") throw new ClusterError("LIMIT", cause.message, { cause });
    throw new ClusterError("RUNNER", `${cause.message}; run this as root or as the owner of the file`, { cause });
  }
}

async function readAppended(source: Source, { inspection: before, seam }: Reading): Promise<Reading | undefined> {
  if (before === undefined || seam === undefined) return undefined;
  const offset = endOf(before) - seam.length;
  const length = source.stat.sizeBytes - offset;
  if (length < seam.length || length > MEMORY_BYTES_MAX) return undefined;
  const bytes = await fetchEnd(source, offset);
  if (!bytes.subarray(0, seam.length).equals(seam)) return undefined;
  const inspection = await inspectAppended(before, bytes.subarray(seam.length), source);
  if (inspection === undefined) return undefined;
  const complete = bytes.subarray(0, endOf(inspection) - offset);
  return { facts: contentFacts(inspection), inspection, seam: Uint8Array.from(complete.subarray(-SEAM_BYTES)) };
}

async function readWhole(source: Source): Promise<Reading> {
  const { runner, path, stat, signal } = source;
  if (stat.sizeBytes === 0) return { facts: { damage: "the file is empty" } };
  if (stat.sizeBytes > FILE_BYTES_MAX)
    throw new ClusterError(
      "LIMIT",
      `${path} is too large to read (${(stat.sizeBytes / 2 ** 30).toFixed(1)} GiB, limit ${FILE_BYTES_MAX / 2 ** 30} GiB); check that it is the database file`,
    );
  using file: DbFile = await (runner.name === "local" ? openDbFile(path, { unpack: false }) : fetchFile(source));
  try {
    const inspection = await inspect(file, { signal });
    const end = endOf(inspection);
    const seam = file.bytes({ start: Math.max(0, end - SEAM_BYTES), end });
    return { facts: contentFacts(inspection), inspection, seam };
  } catch (error) {
    if (!(error instanceof DbFileError) || !["FORMAT", "DAMAGED", "BAD_RECORD"].includes(error.code)) throw error;
    return { facts: remainsOf(file, error.message.replace(`${path}: `, "")) };
  }
}
