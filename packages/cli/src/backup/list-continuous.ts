/** The continuous backup in the output of `ovnha backup list`. */
import { relative } from "node:path";
import { type ContinuousEntry, isBucketAddress, uncoveredPeriods } from "@ovnha/backup/internal";
import type { Terminal } from "../terminal/terminal.ts";
import { duration, print, size } from "../terminal/text.ts";

const dateText = (ms: number): string => new Date(ms).toISOString();

/**
 * Prints each file with its reach, and those of its gaps that no other file covers. The times keep their milliseconds, so that
 * `--at` accepts them as printed.
 */
export function printContinuous(terminal: Terminal, directory: string, streams: readonly ContinuousEntry[]): void {
  const { out } = terminal;
  out("Continuous backup files (newest first for each database):\n");
  for (const { path, database, state, trust, problem } of streams) {
    out(`${isBucketAddress(path) ? path : relative(directory, path)}\n`);
    if (trust === "damaged") {
      out("  DAMAGED\n");
      continue;
    }
    const { clusterId, index, syncedBytes } = state;
    const origin = clusterId === undefined ? "standalone" : `cluster ${clusterId.slice(0, 8)}, log index ${index}`;
    out(`  ${size(syncedBytes)}, ${origin}\n`);
    out(`  covers ${dateText(state.startMs)} to ${dateText(state.currentMs)}\n`);
    if (state.doubt !== undefined) print(terminal, `  warning: ${state.doubt}\n`);
    const siblings = streams.filter((other) => other.database === database);
    for (const { fromMs, toMs } of uncoveredPeriods(state.gaps, siblings))
      out(`  gap    ${dateText(fromMs)} to ${dateText(toMs)} (${duration(toMs - fromMs)})\n`);
    if (problem !== undefined) print(terminal, `  ${problem}\n`);
  }
}
