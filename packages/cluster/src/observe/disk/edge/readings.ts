/** What this process has read of each database file, and the bytes that it asks for ahead of time. */
import type { Inspection } from "@ovnha/dbfile";
import type { Runner } from "@ovnha/runner";
import type { ContentFacts } from "../file-facts.ts";
import { type FileStat, statOf } from "../host-report.ts";
import { NEWS_SCRIPT } from "../host-script.ts";

export type Reading = {
  readonly facts: ContentFacts;
  readonly inspection?: Inspection;
  /** The last bytes of the complete records. If they are still in their place, the file was only appended to. */
  readonly seam?: Uint8Array;
};

type Kept = Reading & { readonly stat: FileStat; readonly pid: string | undefined };
type FileOf = { readonly member: string; readonly runner: Runner; readonly path: string };

const READINGS_MAX = 256;

/** The last reading of each file, oldest first. Each has a few KiB. */
const readings = new Map<string, Kept>();

const keyOf = ({ member, runner, path }: FileOf): string => `${member} ${runner.name} ${path}`;

export function lastReading(file: FileOf): Kept | undefined {
  return readings.get(keyOf(file));
}

/** Undefined forgets the file. */
export function keepReading(file: FileOf, reading: Kept | undefined): void {
  readings.delete(keyOf(file));
  if (reading !== undefined) readings.set(keyOf(file), reading);
  for (const old of [...readings.keys()].slice(0, -READINGS_MAX)) readings.delete(old);
}

/** Returns the end of the complete records. */
export function endOf({ damage, sizeBytes }: Inspection): number {
  return damage?.offset ?? sizeBytes;
}

/** A file as it was at one moment, with its bytes from `offset` to its end. */
export type News = { readonly stat: FileStat; readonly offset: number; readonly bytes: Buffer };

/** More would delay the other answers of the host, so it is sent by a command of its own. */
const NEWS_BYTES_MAX = 2 << 20;

/**
 * Asks for what a file has gained since its last reading. It needs no earlier answer of the host, so it shares a command with the
 * other questions. Returns undefined for any failure: the usual transfer then reports it.
 */
export async function askNews(
  file: FileOf,
  limits: {
    readonly timeoutMs: number;
    readonly signal?: AbortSignal | undefined;
    readonly fileBytesMax?: number | undefined;
  },
): Promise<News | undefined> {
  const { runner, path } = file;
  const { timeoutMs, signal, fileBytesMax = NEWS_BYTES_MAX } = limits;
  const { stat, inspection, seam } = lastReading(file) ?? {};
  const known = inspection === undefined || seam === undefined ? 0 : endOf(inspection) - seam.length;
  const bytesMax = Math.floor(Math.min(fileBytesMax, NEWS_BYTES_MAX));
  const args = ["-c", NEWS_SCRIPT, "ovnha", path, stat?.stamp ?? "", `${known}`, `${bytesMax}`];
  const chunks: Uint8Array[] = [];
  let received = 0;
  const onStdout = (chunk: Uint8Array): void => {
    received += chunk.length;
    if (received > 2 * NEWS_BYTES_MAX) throw new RangeError(`${runner.name} sends more of ${path} than was asked`);
    chunks.push(chunk);
  };
  try {
    const { exitCode } = await runner.run("sh", args, { timeoutMs, signal, onStdout, readsOnly: true });
    const all = Buffer.concat(chunks);
    const end = all.indexOf("\n");
    const [, offset, stamp] = /^(\d+) (.+)$/.exec(all.toString("utf8", 0, Math.max(0, end))) ?? [];
    const now = statOf(stamp, path);
    const bytes = all.subarray(end + 1);
    const isWhole = exitCode === 0 && now !== undefined && Number(offset) + bytes.length === now.sizeBytes;
    return isWhole ? { stat: now, offset: Number(offset), bytes } : undefined;
  } catch {
    return undefined;
  }
}
