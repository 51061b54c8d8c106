/** What this process has read of each database file. */
import type { Inspection } from "@ovnha/dbfile";
import type { Runner } from "@ovnha/runner";
import type { ContentFacts } from "../file-facts.ts";
import type { FileStat } from "../host-report.ts";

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

/** The bytes of a file from `offset` to its end, which arrived together with its stamp. */
export type News = { readonly offset: number; readonly bytes: Buffer };
