/** Creates the member's file that a restore test serves, with the options that a restore of the same source uses. */
import { randomUUID } from "node:crypto";
import { dirname, join } from "node:path";
import { createRebuiltFiles, type RebuiltCluster } from "../../rebuild/edge/rebuilt-files.ts";
import { firstIndex } from "../../rebuild/first-index.ts";
import { ovsdbTool } from "../../tool/edge/tool.ts";
import type { Examined } from "../../verify/edge/verify-backup.ts";

type Source = Pick<Examined, "file" | "manifest" | "stream">;

type Inherited = Pick<RebuiltCluster, "dateMs" | "electionTimerMs"> & { readonly highestIndex: number | undefined };

type MemberOptions = {
  readonly engine?: "auto" | "native" | "ovsdb-tool" | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Writes a cluster of one member to `path`. `standalone` is the copy of the source that has its rows. */
export async function createFirstMember(
  source: Source,
  standalone: string,
  path: string,
  { engine, signal }: MemberOptions,
): Promise<void> {
  const localAddress = `unix:${join(dirname(path), "raft.sock")}`;
  if (engine === "ovsdb-tool") {
    await ovsdbTool({ engine }).createCluster({ target: path, contents: standalone, localAddress }, { signal });
    return;
  }
  const { dateMs, electionTimerMs, highestIndex = 0 } = await inheritedFrom(source, signal);
  await createRebuiltFiles({
    source: standalone,
    members: [{ path, localAddress, serverId: randomUUID() }],
    clusterId: randomUUID(),
    entryId: randomUUID(),
    index: firstIndex({ highestIndex, atMs: Date.now() }),
    dateMs,
    electionTimerMs,
    signal,
  });
}

/** Returns what a restore takes from its source, besides the rows. */
async function inheritedFrom({ file, manifest, stream }: Source, signal: AbortSignal | undefined): Promise<Inherited> {
  if (stream !== undefined) {
    const { state, electionTimerMs } = stream;
    return { dateMs: state.currentMs, electionTimerMs, highestIndex: state.index };
  }
  if (manifest !== undefined) {
    const { createdAt, cluster } = manifest;
    return { dateMs: Date.parse(createdAt), electionTimerMs: cluster?.electionTimerMs, highestIndex: cluster?.index };
  }
  // A restore of a file without a manifest takes the election timer from the site, which a restore test does not read.
  const survey = await file.survey({ signal });
  const lastWriteMs = survey.format === "standalone" ? survey.lastDateMs : undefined;
  return {
    dateMs: lastWriteMs ?? file.file.modifiedMs,
    electionTimerMs: undefined,
    highestIndex: survey.format === "clustered" ? survey.commitIndex : undefined,
  };
}
