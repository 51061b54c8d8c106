/** Makes the backups of the Helm chart available on the operator's machine. */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { downloadBackups } from "@ovnha/backup/internal";
import type { Site } from "@ovnha/cluster/internal/core";
import { CHART_BACKUPS_PREFIX, reachChartVolumes } from "@ovnha/cluster/internal";
import type { SearchedSite } from "../../survey/edge/site-backups.ts";
import { stateFolder } from "./state-files.ts";

export type ChartBackupOptions = {
  /** The copies go into a subdirectory of this directory. Default: `stateFolder(site)`. */
  readonly stateFolder?: string | undefined;
  /** Also copies the continuous backup's files that cover this moment, in ms since 1970. */
  readonly atMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with the reason if some or all of the backups cannot be read. */
  readonly onNote?: ((text: string) => void) | undefined;
};

/**
 * Copies the chart's recent backups and the keeper's emergency backups to this machine, and returns the site with the copy as
 * its `backups`. Read from that directory only: older files in it are removed.
 *
 * The site keeps its `backups` if that directory exists here, if the chart is not installed, or if the copy fails. Most recoveries
 * need no backup, so a failure is only reported to `onNote`, and by a plan that finds no data.
 */
export async function withChartBackups(site: Site, options: ChartBackupOptions = {}): Promise<Site> {
  const { atMs, signal, onNote } = options;
  if (site.backups !== undefined && existsSync(site.backups)) return site;
  const parent = options.stateFolder ?? stateFolder(site);
  try {
    const volumes = await reachChartVolumes(site, signal);
    if (volumes === undefined) return site;
    // One site file can be used with several contexts, whose backups must not be mixed.
    const into = join(parent, `${CHART_BACKUPS_PREFIX}${volumes.uid}`);
    const from = [volumes.backups, `${volumes.state}/ovnha/*/rescued`];
    await downloadBackups(volumes.runner, { from, into, atMs, signal, onNote });
    return { ...site, backups: into };
  } catch (error) {
    if (signal?.aborted === true) throw error;
    onNote?.(`cannot read the Helm chart's backups: ${(error as Error).message}`);
    const copies = (await readdir(parent).catch(() => [])).filter((name) => name.startsWith(CHART_BACKUPS_PREFIX));
    for (const name of copies)
      onNote?.(
        `this machine has an earlier copy of the backups, which you can pass to \`ovnha restore\`: ${join(parent, name)}`,
      );
    const searched: SearchedSite = { ...site, backupFailure: (error as Error).message };
    return searched;
  }
}
