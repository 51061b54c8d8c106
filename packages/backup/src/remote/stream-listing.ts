/** Lists the continuous backup of another host with one command, and selects the files that are worth copying. */
import { coversMoment, parseStreamState, STREAM_DIRECTORY, type StreamState } from "../store/stream-state.ts";
import { siteName, streamStateName } from "../store/names.ts";
import type { RemoteFile } from "./listing.ts";
import { wasRolledBack } from "../catalogue/continuous.ts";

/**
 * For each file, prints four fields that end with NUL: path, state, size and site file. The size is read after the state, so
 * that a growing file is never shorter than its state says.
 */
export const LIST_STREAMS_SCRIPT: string = `for backups in $*; do
  directory=$backups/${STREAM_DIRECTORY}
  [ -d "$directory" ] || continue
  ls "$directory" >/dev/null || exit
  for file in "$directory"/*.db; do
    [ -f "${streamStateName("$file")}" ] || continue
    printf '%s\\0' "$file"
    tr -d '\\0' <"${streamStateName("$file")}"
    printf '\\0%s\\0' "$(wc -c <"$file")"
    [ ! -f "${siteName("$file")}" ] || tr -d '\\0' <"${siteName("$file")}"
    printf '\\0'
  done
done`;
const FIELDS = 4;
/** The second file is the fallback if the most recent one is damaged. */
const PER_CLUSTER = 2;

type Stream = { readonly path: string; readonly state: StreamState };
export type RemoteStream = RemoteFile & Stream;

/** Parses the output of {@link LIST_STREAMS_SCRIPT}. `problems` has a sentence for each file that cannot be used. */
export function parseStreamListing(output: string): { streams: RemoteStream[]; problems: string[] } {
  const fields = output.split("\0");
  const streams: RemoteStream[] = [];
  const problems: string[] = [];
  for (let start = 0; start + FIELDS < fields.length; start += FIELDS) {
    const [path = "", stateText = "", size = "", siteText = ""] = fields.slice(start, start + FIELDS);
    const state = parseStreamState(stateText);
    const bytes = Number.parseInt(size, 10);
    const name = path.slice(path.lastIndexOf("/") + 1);
    const companions = [
      { name: siteName(name), text: siteText },
      { name: streamStateName(name), text: stateText },
    ].filter(({ text }) => text !== "");
    if (state === undefined) problems.push(`${streamStateName(path)} is not a valid state file`);
    else if (Number.isNaN(bytes)) problems.push(`${path} is missing or unreadable`);
    else if (bytes < state.syncedBytes) problems.push(`${path} is truncated to ${bytes} of ${state.syncedBytes} bytes`);
    else streams.push({ path, bytes, state, companions });
  }
  return { streams, problems };
}

/** Selects the most recent files of each cluster, and the files that cover the moment `atMs`. */
export function streamCandidates<T extends Stream>(streams: readonly T[], atMs: number | undefined): T[] {
  const indexOf = (stream: T): number => (wasRolledBack(stream, streams) ? 0 : stream.state.index);
  const sorted = streams.toSorted((a, b) => indexOf(b) - indexOf(a) || b.state.currentMs - a.state.currentMs);
  return sorted.filter((stream) => {
    const ofCluster = sorted.filter(({ state }) => state.clusterId === stream.state.clusterId);
    return ofCluster.indexOf(stream) < PER_CLUSTER || (atMs !== undefined && coversMoment(stream.state, atMs));
  });
}
