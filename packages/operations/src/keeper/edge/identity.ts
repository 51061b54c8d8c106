/** Compares the running clusters with the backups, so that a keeper without saved state does not adopt an empty one. */
import type { History, Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import type { ClusterDoubt } from "@ovnha/cluster/internal";
import { Source } from "../../examine/edge/source.ts";
import { findClusterDoubts, presumedClusters } from "../../memory/edge/identity.ts";
import type { MemoryOptions } from "./memory.ts";

/** The pause between two comparisons: while the bucket is unreadable, and while only an operator can settle a doubt. In ms. */
const RETRY_MS = { unread: 15_000, lasting: 600_000 };
/** How long a round waits for the comparison, which then continues in the background. In ms. */
const PATIENCE_MS = 5_000;

/** The comparison of one set of clusters. `settled` is its answer once every store was read. */
type Comparison = {
  readonly question: string;
  readonly source: Source<ClusterDoubt[]>;
  settled?: { readonly doubts: ClusterDoubt[]; readonly untilMs: number };
  failure?: string;
};

export class IdentityCheck {
  readonly #options: MemoryOptions;
  #last: Comparison | undefined;

  constructor(options: MemoryOptions) {
    this.#options = options;
  }

  /** Returns the doubts about the running clusters. A keeper that `isNew` also doubts them for as long as it has no answer. */
  async doubts(site: Site, observation: Observation, history: History, isNew: boolean): Promise<ClusterDoubt[]> {
    const { stateFolder, signal } = this.#options;
    if ((site.backups ?? site.offsite) === undefined) return [];
    const clusters = presumedClusters(observation, history);
    const ids = clusters.map(({ database, clusterId }) => [clusterId, history.databases[database]?.acceptedMs]);
    const question = JSON.stringify([ids, site.backups, site.offsite, site.expected?.clusterIds]);
    if (this.#last?.question !== question) {
      const onFailure = (reason: string): void => {
        if (this.#last?.question === question) this.#last.failure = reason;
      };
      this.#last = { question, source: new Source(RETRY_MS.unread, onFailure) };
    }
    const last = this.#last;
    if (last.settled !== undefined && performance.now() < last.settled.untilMs) return last.settled.doubts;

    const compare = async (): Promise<ClusterDoubt[]> => {
      const doubts = await findClusterDoubts(site, observation, { history, stateFolder, signal });
      if (!doubts.some(({ isUnread }) => isUnread))
        last.settled = { doubts, untilMs: performance.now() + RETRY_MS.lasting };
      return doubts;
    };
    const { value } = await last.source.get(compare, isNew ? PATIENCE_MS : 0);
    if (value !== undefined || !isNew) return value ?? [];
    const reason = `has not been compared with the earlier backups yet (${last.failure ?? "waiting for an answer"})`;
    return clusters.map(({ database, clusterId }) => ({
      database,
      clusterId,
      answer: "unknown",
      reason,
      isUnread: true,
    }));
  }
}
