/** Takes the first full backup of a cluster that a restore or a rebuild has created, or that an operator has accepted. */
import { listBackups, takeBackup, verifyBackup } from "@ovnha/backup";
import { serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import { REBUILT_INDEX_MIN } from "@ovnha/cluster/internal";
import type { ReportOptions } from "../report.ts";
import type { KeeperFacts } from "../types.ts";
import type { MemoryOptions } from "./memory.ts";

/** The pause after a failure doubles from `firstMs` to `mostMs`, because each attempt may read both databases. */
const RETRY = { firstMs: 60_000, mostMs: 3_600_000 };

type Facts = Pick<KeeperFacts, "observation" | "history">;

export class FullBackup {
  readonly #options: MemoryOptions & ReportOptions;
  readonly #onTaken: () => void;
  /** The IDs of the clusters that are known to have a backup. With them, an idle round reads no file. */
  #covered: readonly string[] = [];
  #failures = 0;
  #dueMs = 0;
  #running: AbortController | undefined;

  /** `onTaken` is called when a new backup is ready for its upload. */
  constructor(options: MemoryOptions & ReportOptions, onTaken: () => void) {
    this.#options = options;
    this.#onTaken = onTaken;
  }

  /** Takes a backup of a healthy site if one is due and none is running. It reports a failure as an event, and never rejects. */
  takeIfDue(site: Site, facts: Facts): Promise<void> {
    // Only the caller's `onEvent` can throw here, and there is nowhere else to report that.
    return this.#attempt(site, facts).catch(() => {});
  }

  async #attempt(site: Site, facts: Facts): Promise<void> {
    const { backups } = site;
    if (backups === undefined || this.#running !== undefined || performance.now() < this.#dueMs) return;
    const rebuilt = successors(facts);
    if (rebuilt.every((id) => this.#covered.includes(id))) return;
    this.#running = new AbortController();
    const signal = AbortSignal.any([this.#running.signal, this.#options.signal].filter((each) => each !== undefined));
    try {
      if (!(await hasBackups(backups, rebuilt))) await this.#take(site, signal);
      this.#covered = rebuilt;
      this.#failures = 0;
    } catch (error) {
      this.#dueMs = performance.now() + Math.min(RETRY.mostMs, RETRY.firstMs * 2 ** this.#failures++);
      const text = `the full backup of the new cluster failed: ${(error as Error).message}`;
      if (!signal.aborted) this.#options.onEvent?.({ event: "error", text });
    } finally {
      this.#running = undefined;
    }
  }

  /** Stops reading the servers, so that a repair has them and the keeper's memory to itself. A later round starts again. */
  cancel(): void {
    this.#running?.abort();
  }

  async #take(site: Site, reading: AbortSignal): Promise<void> {
    const { onEvent, signal } = this.#options;
    const { backups } = await takeBackup({ site, gzip: true, signal: reading });
    const failed: string[] = [];
    // A new fault does not cancel the verification, because the repair may need this backup.
    for (const { path } of backups) if (!(await verifyBackup(path, { record: true, signal })).ok) failed.push(path);
    this.#onTaken();
    for (const path of failed)
      onEvent?.({
        event: "error",
        text: `the full backup ${path} failed verification. Check it with \`ovnha backup verify\``,
      });
    if (failed.length > 0) return;
    onEvent?.({ event: "backed-up", text: `took and verified a full backup of the new cluster in ${site.backups}` });
  }
}

/** Returns the IDs of the site's own running clusters that have replaced earlier ones. Without saved state, the log index shows that. */
function successors({ observation, history }: Facts): string[] {
  return observation.databases.flatMap(({ database, members }) => {
    const { clusterId, ancestors = [], acceptedMs } = history?.databases[database] ?? {};
    const row = members.map(serverRowOf).find((each) => each?.connected === true && each.cid === clusterId);
    if (clusterId === undefined || row === undefined) return [];
    return ancestors.length > 0 || acceptedMs !== undefined || (row.index ?? 0) >= REBUILT_INDEX_MIN ? [clusterId] : [];
  });
}

/**
 * Returns whether each cluster has a full backup. One that failed verification counts, because repeating it would fill the disk.
 * One that was taken before the cluster was known as the site's own does not.
 */
async function hasBackups(directory: string, clusterIds: readonly string[]): Promise<boolean> {
  const manifests = (await listBackups(directory)).backups.map(({ manifest }) => manifest);
  const full = manifests.filter(({ source, doubt }) => source.kind === "server" && doubt === undefined);
  return clusterIds.every((id) => full.some(({ cluster }) => cluster?.cid === id));
}
