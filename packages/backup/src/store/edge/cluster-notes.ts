/**
 * What the keeper has observed about the running clusters. It leaves these notes in the backup directory, because the chart's
 * backup containers can reach only the client ports, which report none of this.
 */
import { join } from "node:path";
import type { AcceptedData } from "@ovnha/cluster/internal";
import { z } from "zod";
import { storeText } from "./publish.ts";
import { readSmallFile } from "./read-small.ts";

export type ClusterNote = AcceptedData & {
  readonly clusterId: string;
  readonly electionTimerMs?: number | undefined;
  /** The cluster has appeared in place of the site's own, and no operator or plan has accepted it. */
  readonly isUnaccepted: boolean;
  /** An operator has accepted the cluster. It is not enough that a keeper without saved state has found it running. */
  readonly isAccepted?: true | undefined;
  /** The time of that acceptance, in ms since 1970. The keeper passes it on from the members, with the accepted data. */
  readonly acceptedMs?: number | undefined;
};

/** An operator's latest acceptance for one database. A standalone database has no cluster ID. The time is in ms since 1970. */
export type AcceptanceNote = AcceptedData & {
  readonly database: string;
  readonly clusterId?: string | undefined;
  readonly acceptedMs: number;
};

const FILE = ".clusters.json";
const FORMAT = "ovnha-clusters";
const ACCEPTANCE_FORMAT = "ovnha-acceptance";

const acceptedData = {
  rows: z.record(z.string(), z.number()).optional(),
  index: z.number().optional(),
  nbCfg: z.number().optional(),
};

const notesSchema = z.object({
  format: z.literal(FORMAT),
  formatVersion: z.literal(1),
  clusters: z.array(
    z.object({
      clusterId: z.string(),
      electionTimerMs: z.number().int().min(0).optional(),
      isUnaccepted: z.boolean(),
      isAccepted: z.literal(true).optional(),
      acceptedMs: z.number().optional(),
      ...acceptedData,
    }),
  ),
});

const acceptanceSchema = z.object({
  format: z.literal(ACCEPTANCE_FORMAT),
  formatVersion: z.literal(1),
  database: z.string(),
  clusterId: z.string().optional(),
  acceptedMs: z.number(),
  ...acceptedData,
});

/** Returns the notes in a backup directory. A missing or invalid file has none. */
export async function readClusterNotes(directory: string | undefined): Promise<ClusterNote[]> {
  if (directory === undefined) return [];
  try {
    return notesSchema.parse(JSON.parse(await readSmallFile(join(directory, FILE)))).clusters;
  } catch {
    return [];
  }
}

/** Replaces the notes if they have changed. A timer or accepted data that was not observed this time keeps its earlier value. */
export async function writeClusterNotes(directory: string, observed: readonly ClusterNote[]): Promise<void> {
  const earlier = await readClusterNotes(directory);
  const clusters = observed.map((note): ClusterNote => {
    const { clusterId, isUnaccepted, isAccepted, acceptedMs } = note;
    const before = earlier.find((each) => each.clusterId === clusterId);
    const electionTimerMs = note.electionTimerMs ?? before?.electionTimerMs;
    const same = before?.acceptedMs === acceptedMs ? before : undefined;
    const { rows = same?.rows, index = same?.index } = note;
    return { clusterId, electionTimerMs, isUnaccepted, isAccepted, acceptedMs, rows, index };
  });
  if (clusters.length === 0 || JSON.stringify(clusters) === JSON.stringify(earlier)) return;
  await storeText(join(directory, FILE), `${JSON.stringify({ format: FORMAT, formatVersion: 1, clusters })}\n`);
}

/** Notes an operator's acceptance, for backups that cannot read the members' records. It ends that of the clusters in `replaces`. */
export async function noteAcceptance(
  directory: string,
  acceptance: AcceptanceNote,
  replaces: readonly string[] = [],
): Promise<void> {
  const { database, clusterId } = acceptance;
  const ended = [...replaces, (await readAcceptance(directory, database))?.clusterId];
  const text = JSON.stringify({ format: ACCEPTANCE_FORMAT, formatVersion: 1, ...acceptance });
  await storeText(acceptancePath(directory, database), `${text}\n`);
  const others = (await readClusterNotes(directory))
    .filter((note) => note.clusterId !== clusterId)
    .map((note) =>
      ended.includes(note.clusterId) ? { clusterId: note.clusterId, isUnaccepted: note.isUnaccepted } : note,
    );
  const own = clusterId === undefined ? [] : [{ clusterId, isUnaccepted: false, isAccepted: true } as const];
  await writeClusterNotes(directory, [...others, ...own]);
}

/** Returns the latest acceptance that was noted for a database. A missing or invalid file has none. */
export async function readAcceptance(directory: string, database: string): Promise<AcceptanceNote | undefined> {
  try {
    const text = await readSmallFile(acceptancePath(directory, database));
    const { clusterId, acceptedMs, rows, index, nbCfg } = acceptanceSchema.parse(JSON.parse(text));
    return { database, clusterId, acceptedMs, rows, index, nbCfg };
  } catch {
    return undefined;
  }
}

/** It has its own file, because the keeper replaces the notes in every round. */
function acceptancePath(directory: string, database: string): string {
  return join(directory, `.accepted.${database}.json`);
}
