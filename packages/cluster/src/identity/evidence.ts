/** The facts from which the site's data is chosen. Times are in ms since 1970, and whatever is undefined is not known. */

/** What the members' files, the backups and the records show about one cluster. */
export type ClusterEvidence = {
  readonly clusterId: string;
  /** The UUID of its `NB_Global` or `SB_Global` row. It survives a rebuild and a manual restore, but not a bootstrap. */
  readonly globalRow?: string | undefined;
  /** The clusters from whose data it was rebuilt or restored. */
  readonly ancestors?: readonly string[] | undefined;
  /** It was made from a file, and not by a start script. */
  readonly beganWithRows?: boolean | undefined;
  /** Its creation, or else the earliest sign of it. */
  readonly firstMs?: number | undefined;
  /** The latest sign of its use: a client's write, a backup of its running server, or the last observation of a lost cluster. */
  readonly lastMs?: number | undefined;
  /** The members whose database file belongs to it now. */
  readonly members?: readonly string[] | undefined;
  /** The members that those files list. */
  readonly listed?: readonly string[] | undefined;
  /** The members on which it is known to have run, now or earlier. */
  readonly places?: readonly string[] | undefined;
  readonly hasLeader?: boolean | undefined;
  /** Clients have stored no rows in it. */
  readonly isEmpty?: boolean | undefined;
  /** The clusters of which it has every named row. The rows are compared only where the other facts leave a question. */
  readonly contains?: readonly string[] | undefined;
  /** When ovnha last found it to be the site's, as a backup does that is verified beside the earlier ones. */
  readonly confirmedMs?: number | undefined;
  /** Its only confirmation is that it was backed up before any other cluster, so nothing was there to compare it with. */
  readonly isOnlyFirst?: boolean | undefined;
  /** ovnha saw it appear in place of the site's cluster, and has recorded that in a backup, a plan or the keeper's record. */
  readonly isRejected?: boolean | undefined;
};

/** An operator's acceptance of a cluster, or a plan that has passed its commit point. */
export type OperatorDecision = {
  readonly clusterId: string;
  readonly atMs: number;
  /** The clusters that it was made against. */
  readonly replaces: readonly string[];
  /** The plan was interrupted, and must still be finished. */
  readonly isUnderWay?: boolean | undefined;
};

export type DatabaseEvidence = {
  /** Several sources may each describe the same cluster. */
  readonly clusters: readonly ClusterEvidence[];
  /** The site file's `expected.clusterIds`. */
  readonly pinnedId?: string | undefined;
  /** The cluster in this machine's saved state. */
  readonly rememberedId?: string | undefined;
  readonly decisions?: readonly OperatorDecision[] | undefined;
};

/** A cluster with all its evidence combined. */
export type Cluster = ClusterEvidence & {
  readonly ancestors: readonly string[];
  readonly members: readonly string[];
  readonly listed: readonly string[];
  readonly places: readonly string[];
  readonly contains: readonly string[];
  readonly isEmpty: boolean;
};

/** A time that is further in the future than this comes from a wrong clock. In ms. */
const FUTURE_MAX_MS = 3_600_000;

/** Combines the evidence about each cluster. Times from a clock that is far ahead are moved back to about the present. */
export function combine(evidence: readonly ClusterEvidence[], nowMs: number): Cluster[] {
  const timeOf = (pick: typeof Math.min, times: readonly (number | undefined)[]): number | undefined => {
    const known = times.filter((ms) => ms !== undefined);
    return known.length === 0 ? undefined : Math.min(pick(...known), nowMs + FUTURE_MAX_MS);
  };
  return [...new Set(evidence.map(({ clusterId }) => clusterId))].map((clusterId) => {
    const parts = evidence.filter((part) => part.clusterId === clusterId);
    const all = <Key extends keyof ClusterEvidence>(key: Key): ClusterEvidence[Key][] => parts.map((part) => part[key]);
    const union = (key: "ancestors" | "members" | "listed" | "places" | "contains"): string[] => [
      ...new Set(all(key).flatMap((list) => list ?? [])),
    ];
    return {
      clusterId,
      globalRow: all("globalRow").find((uuid) => uuid !== undefined),
      ancestors: union("ancestors"),
      beganWithRows: all("beganWithRows").includes(true),
      firstMs: timeOf(Math.min, all("firstMs")),
      lastMs: timeOf(Math.max, all("lastMs")),
      members: union("members"),
      listed: union("listed"),
      places: union("places"),
      contains: union("contains"),
      hasLeader: all("hasLeader").includes(true),
      isEmpty: all("isEmpty").includes(true),
      confirmedMs: timeOf(Math.max, all("confirmedMs")),
      isOnlyFirst: parts.every(({ confirmedMs, isOnlyFirst }) => confirmedMs === undefined || isOnlyFirst === true),
      isRejected: all("isRejected").includes(true),
    };
  });
}

/** Returns whether two clusters have data of the same origin. Without both global rows, only the records can connect them. */
export function isSameLine(a: Cluster, b: Cluster): boolean {
  if (a.globalRow !== undefined && b.globalRow !== undefined) return a.globalRow === b.globalRow;
  return [a.clusterId, ...a.ancestors].some((id) => id === b.clusterId || b.ancestors.includes(id));
}
