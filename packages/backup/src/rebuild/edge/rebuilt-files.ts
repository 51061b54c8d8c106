/** Creates the members' files of a rebuilt cluster. A restore, a recovery and a restore test all call this one function. */
import { basename } from "node:path";
import { type ClusterFiles, createClusterFiles, type NewMemberFile } from "@ovnha/dbfile";
import { REBUILT_MARKER } from "../../catalogue/edge/log-start.ts";

/** Every property is required, so that a restore test cannot leave out an option that a restore passes. */
export type RebuiltCluster = {
  /** The standalone file with the rows. */
  readonly source: string;
  readonly members: readonly NewMemberFile[];
  readonly clusterId: string;
  /** The ID of the snapshot. */
  readonly entryId: string;
  /** The log index of the snapshot; see `firstIndex`. */
  readonly index: number;
  /** When the source's data was current, in ms since 1970. */
  readonly dateMs: number;
  readonly electionTimerMs: number | undefined;
  readonly signal: AbortSignal | undefined;
};

const USUAL_TIMER_MS = 1_000;

/** Creates, verifies and hashes a file for every member. @throws DbFileError as `createClusterFiles` does */
export async function createRebuiltFiles(cluster: RebuiltCluster): Promise<ClusterFiles> {
  const { source, members, clusterId, entryId, index, dateMs, electionTimerMs, signal } = cluster;
  return await createClusterFiles({
    source,
    members,
    clusterId,
    entryId,
    index,
    dateMs,
    comment: rebuiltComment(source),
    // A file without a timer is read as having the usual one, but the server of Kube-OVN then uses 5 s. So it stays without.
    electionTimerMs: electionTimerMs === USUAL_TIMER_MS ? undefined : electionTimerMs,
    sha256: true,
    signal,
  });
}

/** Returns the snapshot's comment, by which `readLogStart` recognizes a rebuilt cluster. */
export function rebuiltComment(source: string): string {
  return `${REBUILT_MARKER}${basename(source)}`;
}
