/** The Helm chart's backups as the default source of a command. */
import { basename, dirname, resolve } from "node:path";
import { STREAM_DIRECTORY } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster";
import { CHART_BACKUPS_PREFIX } from "@ovnha/cluster/internal";
import { withChartBackups, withRescuedBackups } from "@ovnha/operations";
import { memoryOf } from "../site/memory.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { printNote } from "../terminal/text.ts";

/** Looks for the chart's backups and the keeper's emergency backups, and shows progress and notes. */
export async function reachBackups(site: Site, terminal: Terminal, atMs?: number): Promise<Site> {
  const { progress, signal } = terminal;
  if (site.profile.pods !== undefined) progress.show("looking for the Helm chart's backups …");
  const onNote = (text: string): void => printNote(terminal, text);
  const stateFolder = memoryOf(site, terminal).folder;
  const withChart = await withChartBackups(site, { stateFolder, atMs, signal, onNote }).finally(progress.clear);
  return withRescuedBackups(withChart, stateFolder);
}

/** Whether a backup was copied from the chart. The site file beside it has paths that exist only in the chart's pods. */
export function isChartBackup(path: string): boolean {
  const directory = dirname(resolve(path));
  const backups = basename(directory) === STREAM_DIRECTORY ? dirname(directory) : directory;
  return basename(backups).startsWith(CHART_BACKUPS_PREFIX);
}
