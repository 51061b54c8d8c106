/**
 * What is kept between observations: plain data with a limited size, safe to store as JSON. Some findings are normal for a
 * moment and a problem if they last. Others show only in how numbers change.
 */

export type Seen = { readonly firstMs: number; readonly lastMs: number; readonly sightings: number };

/** One member at one time. */
export type MemberSample = {
  readonly serverId?: string;
  readonly term?: number;
  readonly lastIndex?: number;
  readonly applied?: number;
  readonly disconnections?: number;
  /** `_Server.index`. */
  readonly rowIndex?: number;
  readonly isJoining?: boolean;
};

export type Sample = {
  /** Starts as Unix time in ms and continues with the time that passed, even if the clock is set. */
  readonly atMs: number;
  /** The wall clock, and the monotonic clock with the id of the start of the machine. */
  readonly wallMs?: number;
  readonly monotonicMs?: number;
  readonly boot?: string;
  readonly term?: number;
  /** `short@address` of the leader. */
  readonly leader?: string;
  readonly leaderReason?: string;
  readonly leaderLogStart?: number;
  readonly leaderLastIndex?: number;
  /** By member. */
  readonly members: Readonly<Record<string, MemberSample>>;
  /** Keys of the servers that at least one member had a link to. */
  readonly linked?: readonly string[];
  /** The leader's match_index by `short@address`. */
  readonly matched: Readonly<Record<string, number>>;
};

/** The valid cluster of a database. To accept another cluster, or a loss of rows or entries, remove all fields. */
export type KnownCluster = {
  readonly clusterId?: string | undefined;
  /**
   * Its largest recent size in rows times columns, from `memory/show`, and when that was seen (Unix time, ms). Southbound also has
   * `networkRows`, which excludes learned caches.
   */
  readonly content?:
    | { readonly cells: number; readonly networkRows?: number | undefined; readonly atMs: number }
    | undefined;
  readonly committed?: Committed | undefined;
  /** The clusters from which it was rebuilt, the oldest first. Their backups belong to the same site. */
  readonly ancestors?: readonly string[] | undefined;
  /** The time of the last acceptance by an operator that these fields include (Unix time, ms). */
  readonly acceptedMs?: number | undefined;
};

/** The last entry that a leader had committed, that leader's term, and when that was seen (Unix time, ms). */
export type Committed = {
  readonly index: number;
  readonly term: number;
  readonly atMs: number;
  /** The log was later seen to end here. This is kept, because new entries soon hide the loss. */
  readonly cutTo?: number | undefined;
};

/** `atMs`: the sample in which one of the numbers last rose. An answer from before it may be lower. */
export type Reached = { readonly term: number; readonly acknowledged: number; readonly atMs?: number };

export type DatabaseHistory = KnownCluster & {
  /** By code and members; see `findingKeys`. */
  readonly findings: Readonly<Record<string, Seen>>;
  /** Whole server ids by `short@address`. The other members print only a part of them. */
  readonly serverIds: Readonly<Record<string, string>>;
  /** The last server id of each member. */
  readonly idOfMember: Readonly<Record<string, string>>;
  /** The last acknowledged entry and the highest term of each server id. Neither ever goes back. */
  readonly reached: Readonly<Record<string, Reached>>;
  /** When observations showed a new term while a majority was alive, newest last. */
  readonly elections: readonly number[];
  /** When observations showed that the leadership was transferred, newest last. */
  readonly transfers: readonly number[];
  /** Newest last. */
  readonly samples: readonly Sample[];
};

export type History = { readonly version: 1; readonly databases: Readonly<Record<string, DatabaseHistory>> };

/**
 * The time between two observations that both count as sightings, in ms, or the election timer if that is shorter. An
 * election or a new connection takes about as long. It is less than a second, so that one observation a second is enough.
 */
export const BETWEEN_SIGHTINGS_MS = 900;

export const SAMPLES_MAX = 60;
export const TIMES_MAX = 500;
export const IDS_MAX = 200;

/** Returns a history without observations. */
export function emptyHistory(): History {
  return { version: 1, databases: {} };
}

export const EMPTY_DATABASE: DatabaseHistory = {
  findings: {},
  serverIds: {},
  idOfMember: {},
  reached: {},
  elections: [],
  transfers: [],
  samples: [],
};

/** Returns the key of a finding about these members. */
export function findingKey(code: string, members: readonly string[]): string {
  return `${code} ${[...members].sort().join(" ")}`;
}

/**
 * Returns the keys under which a finding is remembered: one for all its members, and one for each, because others may join
 * them later. `isBetweenMembers`: another pair is another finding, so there is only the first key.
 */
export function findingKeys(code: string, members: readonly string[], isBetweenMembers: boolean): string[] {
  const each = isBetweenMembers ? [] : members.map((member) => findingKey(code, [member]));
  return [...new Set([findingKey(code, members), ...each])];
}

/** Returns since when one of the keys has been seen, and how often. */
export function seenBefore(findings: DatabaseHistory["findings"], keys: readonly string[]): Seen | undefined {
  const past = keys.flatMap((key) => findings[key] ?? []);
  if (past.length === 0) return undefined;
  return {
    firstMs: Math.min(...past.map(({ firstMs }) => firstMs)),
    lastMs: Math.max(...past.map(({ lastMs }) => lastMs)),
    sightings: Math.max(...past.map(({ sightings }) => sightings)),
  };
}
