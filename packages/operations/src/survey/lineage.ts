/** Which cluster has become which, according to what the members remember. */
import type { KnownCluster } from "@ovnha/cluster/core";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { INDEX_MAX, type PlanRecord, type Succession } from "../plan/record.ts";
import type { SourceFacts } from "./facts.ts";

export class Lineage {
  readonly #valid: readonly Succession[];
  /** Those of plans that were taken back, or that never put their files in place. */
  readonly #void: readonly Succession[];
  readonly #undone: readonly Succession[];
  readonly #saved: readonly Pick<Succession, "from" | "to">[];

  /** `known`: saved state, whose list of ancestors survives the loss of the members' records. */
  constructor(records: readonly PlanRecord[] | undefined, key: DatabaseKey, known: KnownCluster = {}) {
    const { clusterId, ancestors = [] } = known;
    this.#saved =
      clusterId === undefined ? [] : ancestors.map((id, at) => ({ from: [id], to: ancestors[at + 1] ?? clusterId }));
    const of = (isValid: boolean): Succession[] =>
      (records ?? []).flatMap(({ successions, stage }) =>
        successions.filter(
          ({ database, source }) =>
            database === key &&
            isValid === (source === undefined ? stage !== "undone" : stage === "placed" || stage === "done"),
        ),
      );
    this.#valid = of(true);
    this.#void = of(false);
    this.#undone = (records ?? []).flatMap(({ successions, stage }) => (stage === "undone" ? successions : []));
  }

  /** Returns the cluster that has taken the place of `id`. `present`: the clusters whose files the members use now. */
  follow(id: string, present: ReadonlySet<string>): string {
    // A record may have missed its last update, so a new cluster also counts if its files are in use.
    const all = [...this.#valid, ...this.#void.filter(({ source, to }) => source !== undefined && present.has(to))];
    const isRebuilt = all.some(({ from, source }) => source !== undefined && from.includes(id));
    if (present.has(id) && !isRebuilt) return id;
    const later = descendants(id, all).filter((other) => present.has(other));
    if (later.length > 0 || present.has(id)) return newestOf(later, all) ?? id;
    const original = this.#void.find(({ to, source }) => to === id && source)?.from[0] ?? id;
    return newestOf(descendants(original, this.#valid), this.#valid) ?? original;
  }

  /** Returns the clusters whose rows went into `id` or came from it, and `id` itself. The oldest is first. */
  generations(id: string): string[] {
    const recorded = this.#used().flatMap((succession) => {
      const parent = succession.source?.clusterId;
      return parent === undefined ? [] : [{ from: [parent], to: succession.to }];
    });
    const steps = [...recorded, ...this.#saved];
    const back = steps.map(({ from: [parent = ""], to }) => ({ from: [to], to: parent }));
    return [...new Set([...descendants(id, back).reverse(), id, ...descendants(id, steps)])];
  }

  /** Returns the clusters whose rows went into `id`. The oldest is first. */
  ancestorsOf(id: string): string[] {
    const family = this.generations(id);
    return family.slice(0, family.indexOf(id));
  }

  /** Returns the clusters whose files can stand in for `id`: its ancestors, and then itself. */
  upTo(id: string): string[] {
    return [...this.ancestorsOf(id), id];
  }

  /** Returns the valid successions, and those of the interrupted plans from whose prepared files they were made. */
  #used(): Succession[] {
    const used = new Set(this.#valid);
    for (const { source } of used) {
      const origin = this.originOf(source?.clusterId ?? "");
      if (origin !== undefined) used.add(origin);
    }
    return [...used];
  }

  /** Whether a plan has created this cluster, or has kept it in favour of another one. */
  wasChosen(id: string): boolean {
    return this.#valid.some(({ to }) => to === id);
  }

  /** Whether a plan has created this cluster, and was then undone. */
  wasUndone(id: string): boolean {
    return this.#undone.some(({ to, source }) => to === id && source !== undefined);
  }

  /** Returns how the cluster was made, also if its files were never used. */
  originOf(id: string): Succession | undefined {
    return [...this.#valid, ...this.#void].find(({ to, source }) => to === id && source !== undefined);
  }

  /** Returns the source of a file that a plan has made, if no server has used it. It then has exactly the rows of that source. */
  sourceOfUnused({ cid = "", index }: Pick<SourceFacts, "cid" | "index">): Succession["source"] {
    const origin = this.originOf(cid);
    return origin?.index !== undefined && index === origin.index ? origin.source : undefined;
  }

  /** Returns the file through which the rows of the cluster went into a new one. Undefined if they never did. */
  carriedBy(id: string): Succession["source"] {
    return this.#valid.find(({ source }) => source?.clusterId === id)?.source;
  }

  /** The highest log index with which a cluster has begun. */
  get highestIndex(): number {
    const indexes = [...this.#valid, ...this.#void].map(({ index = 0 }) => index);
    // No plan goes near the limit, so such a record is wrong. The record of the next plan would not fit above it.
    return Math.max(0, ...indexes.filter((index) => index < INDEX_MAX / 2));
  }
}

/** Returns the cluster that none of the others has come from. Two restores of one backup are two branches, and one ends the other. */
function newestOf(ids: readonly string[], successions: readonly Succession[]): string | undefined {
  return ids.find((id) => !descendants(id, successions).some((later) => ids.includes(later))) ?? ids.at(-1);
}

/** The nearest is first. Two operators may have decided in opposite ways, so the successions can form a circle. */
function descendants(id: string, successions: readonly Pick<Succession, "from" | "to">[]): string[] {
  const found = new Set([id]);
  for (const known of found) for (const { from, to } of successions) if (from.includes(known)) found.add(to);
  return [...found].slice(1);
}
