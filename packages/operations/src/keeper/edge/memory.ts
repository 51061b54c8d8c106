/** The saved state of a site, as the keeper's examination uses it. */
import type { History, Observation } from "@ovnha/cluster/core";
import { EMPTY_DATABASE, emptyHistory, type Site } from "@ovnha/cluster/internal/core";
import { settleAdmissions } from "../../memory/edge/admissions.ts";
import { SiteMemory, type Tracked } from "../../memory/edge/site-memory.ts";
import { followClusters } from "../../survey/edge/records.ts";
import { trackSite } from "../../survey/relays.ts";

export interface MemoryOptions {
  /** The directory of a `SiteMemory`, such as `stateFolder(site)`. Default: the keeper forgets the clusters when it exits. */
  readonly stateFolder?: string | undefined;
  /** Ends a round. A command that runs on a member is finished first. */
  readonly signal?: AbortSignal | undefined;
  /** Replaces `track`, for a program that stores what it knows. `before` is the history that the observation is judged by. */
  readonly track?:
    | ((history: History | undefined, observation: Observation) => Promise<{ before?: History; history: History }>)
    | undefined;
}

/** A `SiteMemory` that follows the keeper's options, and writes nothing unless they name a directory. */
export class KeeperMemory extends SiteMemory {
  readonly #site: Site;
  readonly #options: MemoryOptions;

  constructor(site: Site, options: MemoryOptions) {
    super(site, options.stateFolder);
    this.#site = site;
    this.#options = options;
  }

  override async track(history: History | undefined, observation: Observation): Promise<Tracked> {
    const { stateFolder, signal, track: customTrack } = this.#options;
    if (customTrack === undefined && stateFolder !== undefined) return super.track(history, observation);
    const custom = await customTrack?.(history, observation);
    const before = custom?.before ?? (await followClusters(this.#site, history ?? emptyHistory(), observation, signal));
    const tracked = trackSite(this.#site, before, observation);
    return { verdict: tracked.verdict, history: custom?.history ?? tracked.history, before };
  }

  /** Records other clusters as the site's own, by database, and returns the history with them. */
  async replaceClusters(history: History, clusterIds: ReadonlyMap<string, string>): Promise<History> {
    const databases = { ...history.databases };
    for (const [database, clusterId] of clusterIds) {
      databases[database] = { ...EMPTY_DATABASE, clusterId };
      if (this.#options.stateFolder !== undefined) await this.recordCluster(database, clusterId);
    }
    return { ...history, databases };
  }

  /** Stores the clusters that admitted bootstraps have created as the site's own. Returns one message for each failure. */
  async followAdmissions(observation: Observation): Promise<string[]> {
    const { stateFolder, signal } = this.#options;
    const forgetful = { folder: "", recall: async () => ({ history: emptyHistory() }), recordAccepted: async () => {} };
    return await settleAdmissions(this.#site, observation, {
      memory: stateFolder === undefined ? forgetful : this,
      signal,
    });
  }

  /** Hides the keeper's own last decision. Its alert would otherwise count as a critical fault, and so never end. */
  override async lastDecision(): Promise<undefined> {
    return undefined;
  }

  /** Returns the IDs of the clusters that an operator has accepted on this machine. */
  async acceptedClusters(): Promise<readonly string[]> {
    return this.#options.stateFolder === undefined ? [] : (await this.recall()).accepted;
  }
}
