/**
 * What the keeper has observed about the running clusters. It leaves these notes in the backup directory, because the chart's
 * backup containers can reach only the client ports, which report none of this.
 */
import { join } from "node:path";
import { z } from "zod";
import { storeText } from "./publish.ts";
import { readSmallFile } from "./read-small.ts";

export type ClusterNote = {
  readonly clusterId: string;
  readonly electionTimerMs?: number | undefined;
  /** The cluster has appeared in place of the site's own, and no operator or plan has accepted it. */
  readonly isUnaccepted: boolean;
  /** An operator has accepted the cluster. It is not enough that a keeper without saved state has found it running. */
  readonly isAccepted?: true | undefined;
};

const FILE = ".clusters.json";
const FORMAT = "ovnha-clusters";

const notesSchema = z.object({
  format: z.literal(FORMAT),
  formatVersion: z.literal(1),
  clusters: z.array(
    z.object({
      clusterId: z.string(),
      electionTimerMs: z.number().int().min(0).optional(),
      isUnaccepted: z.boolean(),
      isAccepted: z.literal(true).optional(),
    }),
  ),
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

/** Replaces the notes if they have changed. A cluster whose timer was not observed this time keeps its earlier value. */
export async function writeClusterNotes(directory: string, observed: readonly ClusterNote[]): Promise<void> {
  const earlier = await readClusterNotes(directory);
  const clusters = observed.map(({ clusterId, electionTimerMs, isUnaccepted, isAccepted }) => ({
    clusterId,
    electionTimerMs: electionTimerMs ?? earlier.find((note) => note.clusterId === clusterId)?.electionTimerMs,
    isUnaccepted,
    isAccepted,
  }));
  if (clusters.length === 0 || JSON.stringify(clusters) === JSON.stringify(earlier)) return;
  await storeText(join(directory, FILE), `${JSON.stringify({ format: FORMAT, formatVersion: 1, clusters })}\n`);
}

/** Notes that an operator has accepted these clusters, for backups that cannot read the members' records. */
export async function noteAcceptance(directory: string, clusterIds: readonly string[]): Promise<void> {
  const others = (await readClusterNotes(directory)).filter(({ clusterId }) => !clusterIds.includes(clusterId));
  const accepted = clusterIds.map((clusterId): ClusterNote => ({ clusterId, isUnaccepted: false, isAccepted: true }));
  await writeClusterNotes(directory, [...others, ...accepted]);
}
