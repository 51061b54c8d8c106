/** The records of the last drills of a site: one JSON file in its state folder, the oldest record first. */
import { mkdir } from "node:fs/promises";
import type { Site } from "@ovnha/cluster/core";
import type { DrillRecord } from "@ovnha/operations/watch";
import { z } from "zod";
import { replaceFile } from "../cluster/history.ts";
import { fileIn, stateFolder } from "../cluster/memory.ts";
import { readText } from "../terminal/read.ts";
import type { Terminal } from "../terminal/terminal.ts";

type Environment = Terminal["environment"];

/** A year of weekly drills, and some more. */
const RECORDS_MAX = 60;
/** A reason can quote the output of a command. */
const REASON_LENGTH_MAX = 1_000;
/** No database has this name: names of schemas cannot contain a hyphen. */
const NAME = "last-drills";

const pauseSchema = z.object({
  database: z.string(),
  fault: z.enum(["hand-over", "follower restart", "leader restart"]),
  member: z.string(),
  writeMs: z.number(),
  readMs: z.number(),
});
const fileSchema = z.object({
  version: z.literal(1),
  drills: z.array(
    z.object({
      atMs: z.number(),
      outcome: z.enum(["passed", "slower", "failed"]),
      reason: z.string().optional(),
      pauses: z.array(pauseSchema),
    }),
  ),
});

/** Returns the records, the oldest first. A file that is missing or damaged has none. */
export async function readDrills(site: Site, environment: Environment): Promise<readonly DrillRecord[]> {
  try {
    const path = await fileIn(stateFolder(site, environment), NAME);
    const text = await readText(path, { bytesMax: 1_048_576, remedy: "" });
    return fileSchema.parse(JSON.parse(text ?? "")).drills;
  } catch {
    return [];
  }
}

/**
 * Adds a record, and drops the oldest ones beyond the limit. A refusal is left out, so that the age of the last record shows
 * how long nothing was proved. @throws if the state folder cannot be written.
 */
export async function keepDrill(site: Site, environment: Environment, record: DrillRecord): Promise<void> {
  if (record.outcome === "refused") return;
  const folder = stateFolder(site, environment);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const short = { ...record, reason: record.reason?.slice(0, REASON_LENGTH_MAX) };
  const drills = [...(await readDrills(site, environment)), short].slice(-RECORDS_MAX);
  await replaceFile(await fileIn(folder, NAME), `${JSON.stringify({ version: 1, drills })}\n`);
}

export type LastDrill = Pick<DrillRecord, "atMs" | "outcome"> & {
  /** The longest pause of writes in ms, by schema name. A drill that failed may lack a database. */
  readonly pausesMs: Readonly<Record<string, number>>;
};

/** Returns the last drill of this user on this machine, or undefined. A drill that was refused leaves no record. */
export async function lastDrill(site: Site, environment: Environment): Promise<LastDrill | undefined> {
  const last = (await readDrills(site, environment)).at(-1);
  if (last === undefined) return undefined;
  const longestLast = last.pauses.toSorted((first, second) => first.writeMs - second.writeMs);
  const pausesMs = Object.fromEntries(longestLast.map(({ database, writeMs }) => [database, writeMs]));
  return { atMs: last.atMs, outcome: last.outcome, pausesMs };
}
