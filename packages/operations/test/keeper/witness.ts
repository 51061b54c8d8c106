/** Watches a keeper with full knowledge of all disks, and judges each rebuild when it happens. */
import type { Observation } from "@ovnha/cluster/core";
import { majorityOf, serverRowOf, statusOf } from "@ovnha/cluster/internal/core";
import type { Plan } from "../../src/plan/plan.ts";
import { clusterOf, endOf, type Hosts, type Image, type World } from "./hosts.ts";

/** `wrong rebuild`: see `judgeRebuild`. `interrupted`: the keeper has ended while it carried out a plan. */
export type Deed =
  "contained" | "rebuilt" | "restored" | "removed retired" | "wrong rebuild" | "interrupted" | "interrupted rebuild";
type Write = World["clients"]["acknowledged"][number];

export const numberOf = ({ eid }: Write): number => Number.parseInt(eid.slice(-8), 16);

export class Witness {
  readonly hosts: Hosts;
  readonly deeds = new Set<Deed>();
  /** How many writes were acknowledged before the keeper's first plan. Until then, a run without it is the same. */
  sharedWrites: number | undefined;
  /** The key of the action under way. */
  acting: string | undefined;
  /** The numbers of the writes that were committed in a leader's log when the keeper observed that leader. */
  readonly #shown = new Set<number>();

  constructor(hosts: Hosts) {
    this.hosts = hosts;
  }

  sees({ databases }: Observation): void {
    for (const seen of databases[0]?.members ?? []) {
      const { cid = "", leader } = serverRowOf(seen) ?? {};
      const { log, uncommitted = 0 } = statusOf(seen) ?? {};
      if (leader !== true || log === undefined) continue;
      // A wiped server that rejoins under its old ID can acknowledge a write at an index where the real log has another entry.
      const image = this.hosts.host(seen.member).disk.image();
      const logged = image && new Set(this.hosts.writesIn(image));
      for (const write of this.hosts.world.clients.acknowledged) {
        const isCommitted = write.cid === cid && write.index < log.end - uncommitted;
        if (isCommitted && logged?.has(numberOf(write)) !== false) this.#shown.add(numberOf(write));
      }
    }
  }

  forgets(): void {
    this.#shown.clear();
  }

  begins(key: string): void {
    this.acting = key;
    this.sharedWrites ??= this.hosts.world.clients.acknowledged.length;
  }

  interrupted(): void {
    if (this.acting !== undefined) this.deeds.add("interrupted");
    if (this.acting === "rebuild") this.deeds.add("interrupted rebuild");
    this.acting = undefined;
  }

  /**
   * Called before the old files are moved. A rebuild is wrong if a cluster of the site still has a majority of its files, or if
   * it drops an acknowledged write that any disk has, or more than `lostMax` writes that a leader has shown the keeper.
   */
  judgeRebuild({ steps }: Plan, lostMax: number): void {
    const { hosts } = this;
    const [cid = ""] = steps
      .flatMap((step) => step.do)
      .flatMap((one) => (one.kind === "create-cluster" ? one.cid : []));
    const carried = new Set(hosts.generations.get(cid));
    const stored = new Set(hosts.allFiles().flatMap((image) => hosts.writesIn(image)));
    const dropped = hosts.world.clients.acknowledged
      .filter((write) => hosts.generations.has(write.cid))
      .map(numberOf)
      .filter((write) => !carried.has(write));
    const dropsTooMuch =
      dropped.some((write) => stored.has(write)) || dropped.filter((write) => this.#shown.has(write)).length > lostMax;
    const files = hosts.ownFiles();
    const couldReturn = [...hosts.generations.keys()].some((id) => membersOf(files, id).hasMajority);
    if (couldReturn || dropsTooMuch) this.deeds.add("wrong rebuild");
  }
}

/** The ids that the newest log of a cluster lists, and those of them that have a file. */
export function membersOf(
  files: readonly Image[],
  cid: string,
): { readonly listed: string[]; readonly stored: string[]; readonly hasMajority: boolean } {
  const own = files.filter((image) => clusterOf(image) === cid);
  const [newest] = own.flatMap((image) => endOf(image) ?? []).sort((a, b) => b.term - a.term || b.index - a.index);
  const listed = Object.keys(newest?.servers ?? {});
  const stored = listed.filter((id) => own.some(({ header }) => header.server_id === id));
  return { listed, stored, hasMajority: stored.length >= majorityOf(Math.max(1, listed.length)) };
}
