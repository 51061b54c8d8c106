/** What the simulator lacks of a host: the other files in the folder of the database, and a disk that is not mounted. */
import type { prepareWorld } from "@ovnha/simulator/internal/core";
import type { PastAction } from "../../src/keeper/types.ts";
import type { PlanRecord } from "../../src/plan/record.ts";

export type World = ReturnType<typeof prepareWorld>;
type Host = World["hosts"][number];
export type Image = NonNullable<ReturnType<Host["disk"]["image"]>>;
export type LedgerEntry = Pick<PastAction, "key" | "outcome"> & { readonly atMs: number };

class Folder {
  /** The database files that plans have prepared or set aside, by path. */
  readonly files = new Map<string, Image>();
  readonly records = new Map<string, PlanRecord>();
  readonly ledger = new Map<string, LedgerEntry>();
}

/** The folder on a disk that is not mounted, or the one below the mount point of a disk that is. */
type Hidden = { readonly folder: Folder; readonly image: Image | undefined };

export class Hosts {
  readonly world: World;
  /** The site's own clusters, the oldest first, each with the writes that it has taken over. */
  readonly generations = new Map<string, readonly number[]>();
  /** The files of the continuous backup, which is on a disk of its own. There is one for each cluster, the oldest first. */
  readonly continuous = new Map<
    string,
    { readonly image: Image; readonly startMs: number; readonly currentMs: number }
  >();
  readonly #folders = new Map<string, Folder>();
  readonly #hidden = new Map<string, Hidden>();
  readonly #unmounted = new Set<string>();
  readonly #wipes = new Map<string, number>();

  constructor(world: World) {
    this.world = world;
    this.generations.set(world.hosts[0]?.disk.header?.cluster_id ?? "", []);
  }

  get nowMs(): number {
    return Math.round((this.world.nowUs - this.world.trace.zeroUs) / 1_000);
  }

  host(name: string): Host {
    const host = this.world.hosts.find((one) => one.name === name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  folder(name: string): Folder {
    const folder = this.#folders.get(name) ?? new Folder();
    this.#folders.set(name, folder);
    return folder;
  }

  isMounted(name: string): boolean {
    return !this.#unmounted.has(name);
  }

  timesWiped(name: string): number {
    return this.#wipes.get(name) ?? 0;
  }

  /** The simulator removes the database itself. */
  wipe(name: string): void {
    this.#folders.delete(name);
    this.#hidden.delete(name);
    this.#wipes.set(name, this.timesWiped(name) + 1);
  }

  /** Both end the server. After a mount, its service starts it again. */
  setMounted(name: string, isMounted: boolean): void {
    if (this.isMounted(name) === isMounted) return;
    const host = this.host(name);
    this.world.stop(host, "kill");
    const { folder = new Folder(), image } = this.#hidden.get(name) ?? {};
    this.#hidden.set(name, { folder: this.folder(name), image: host.disk.image() });
    this.#folders.set(name, folder);
    this.store(name, image);
    if (!isMounted) this.#unmounted.add(name);
    else {
      this.#unmounted.delete(name);
      this.world.start(host, "same-disk");
    }
  }

  store(name: string, image: Image | undefined): void {
    const { disk } = this.host(name);
    if (image === undefined) disk.wipe("all");
    else disk.replace(image.header, image.records);
  }

  /** The file with which the server of each host starts, once its disk is mounted. */
  ownFiles(): Image[] {
    return this.world.hosts.flatMap(
      ({ name, disk }) => (this.isMounted(name) ? disk.image() : this.#hidden.get(name)?.image) ?? [],
    );
  }

  /** Also those that were set aside, and those that a mount hides. */
  allFiles(): Image[] {
    const hidden = [...this.#hidden.values()];
    const folders = [...this.#folders.values(), ...hidden.map(({ folder }) => folder)];
    return [
      ...this.world.hosts.flatMap(({ disk }) => disk.image() ?? []),
      ...hidden.flatMap(({ image }) => image ?? []),
      ...folders.flatMap(({ files }) => [...files.values()]),
    ];
  }

  /** Each write has a number. No run is long enough for a compaction, so only a rebuild puts writes into a snapshot. */
  writesIn(image: Image): number[] {
    if (clusterOf(image) === undefined) return [];
    const logged = logOf(image).flatMap(({ data }) => (typeof data === "number" ? data : []));
    return [...(this.generations.get(clusterOf(image) ?? "") ?? []), ...logged];
  }
}

/** Undefined for the file of a server that has yet to join. */
export function clusterOf({ header }: Image): string | undefined {
  return header.remote_addresses === undefined ? header.cluster_id : undefined;
}

type Entry = Extract<Image["records"][number], { readonly type: "entry" }>;

export function logOf({ header, records }: Image): Entry[] {
  const log: Entry[] = [];
  for (const record of records) {
    if (record.type !== "entry") continue;
    log.length = record.index - (header.remote_addresses === undefined ? header.prev_index : 0) - 1;
    log.push(record);
  }
  return log;
}

/** The last entry of a file, and its last list of members. */
export function endOf(image: Image) {
  const { header } = image;
  if (header.remote_addresses !== undefined) return undefined;
  const first = { term: header.prev_term, index: header.prev_index, servers: header.prev_servers };
  const log = [first, ...logOf(image)];
  const { term, index } = log.at(-1) ?? first;
  return { term, index, servers: log.findLast(({ servers }) => servers !== undefined)?.servers ?? {} };
}
