/** A model of the continuous backup: twice a second, it stores what the servers of the site's cluster have committed. */
import { clusterOf, endOf, type Hosts, type Image, logOf } from "./hosts.ts";

export interface BackupFaults {
  /** How much later than usual a change reaches the file. Changes that are under way are lost when their server stops. */
  readonly lagMs: number;
  readonly diesAtMs: number;
}

const SYNC_MS = 500;

export function runContinuousBackup(hosts: Hosts, { lagMs, diesAtMs }: BackupFaults): void {
  const { world } = hosts;
  const sync = (): void => {
    const { nowMs } = hosts;
    if (nowMs >= diesAtMs) return;
    world.later(SYNC_MS, sync);
    const [server] = world.hosts
      .flatMap((host) => host.server ?? [])
      .filter(({ node, connectedSeen, isPaused }) => hosts.generations.has(node.cid) && connectedSeen && !isPaused)
      .sort((a, b) => b.node.commitIndex - a.node.commitIndex);
    const image = server?.host.disk.image();
    if (server === undefined || image === undefined || clusterOf(image) === undefined) return;
    const records = logOf(image).filter(({ index }) => index <= server.node.commitIndex);
    world.later(lagMs, () => {
      if (server.host.server === server) store(hosts, { header: image.header, records }, nowMs);
    });
  };
  world.later(SYNC_MS, sync);
}

function store({ continuous }: Hosts, image: Image, currentMs: number): void {
  const path = `/backups/continuous/${clusterOf(image)}.db`;
  const before = continuous.get(path);
  if (before !== undefined && (endOf(image)?.index ?? 0) < (endOf(before.image)?.index ?? 0)) return;
  // Bootstrapped clusters count as born at the start of the run, and the site's first file is older.
  continuous.set(path, { image, startMs: before?.startMs ?? (continuous.size === 0 ? -1 : currentMs), currentMs });
}
