/** The continuous backup in the output of `ovnha backup list`. */
import { relative } from "node:path";
import type { ListedStream } from "@ovnha/backup/internal";
import type { Terminal } from "../terminal/terminal.ts";
import { duration, size } from "../terminal/text.ts";

const dateText = (ms: number): string => new Date(ms).toISOString();

/** Prints each file with its reach and its gaps. The times keep their milliseconds, so that `--at` accepts them as printed. */
export function printContinuous({ out }: Terminal, directory: string, streams: readonly ListedStream[]): void {
  out("Continuous backup files (newest first for each database):\n");
  for (const { path, state } of streams) {
    out(`${relative(directory, path)}\n`);
    out(`  ${size(state.syncedBytes)}, cluster ${state.clusterId.slice(0, 8)}, log index ${state.index}\n`);
    out(`  covers ${dateText(state.startMs)} to ${dateText(state.currentMs)}\n`);
    for (const { fromMs, toMs } of state.gaps)
      out(`  gap    ${dateText(fromMs)} to ${dateText(toMs)} (${duration(toMs - fromMs)})\n`);
  }
}
