/**
 * Decides which backups to keep. A set, the databases that were taken together, is kept or removed as one.
 *
 * A wrong removal cannot be undone, so nothing counts as "newer" on weak evidence:
 * - Each rule is applied to backups ordered by log index, and again ordered by time. What either order keeps is kept, so a
 *   wrong clock, date or index never removes a good backup.
 * - Verified and unverified backups fill separate places: a new backup that lost rows, and so has no mark, replaces nothing.
 * - So do backups whose rows may be old: a standby that was cut off has no log index that would show it.
 * - The last verified backup of each database in each cluster stays, and while none is verified, everything stays.
 */
import { BackupError } from "../error.ts";
import { isFromFuture, lineageOf, newestFirst } from "./order.ts";

export type RotationPolicy = {
  /** Keeps the newest `last` backups. */
  readonly last?: number | undefined;
  /** Keeps the newest backup of each of the last N hours, days, ISO weeks, months, years (UTC) that have a backup. */
  readonly hourly?: number | undefined;
  readonly daily?: number | undefined;
  readonly weekly?: number | undefined;
  readonly monthly?: number | undefined;
  readonly yearly?: number | undefined;
  /** Keeps all backups taken within this time before the newest one, in milliseconds. */
  readonly withinMs?: number | undefined;
  /** Of all backups that the other rules keep, keeps the newest that fit into this size. Verified ones come first. */
  readonly bytesMax?: number | undefined;
  /** Also removes backups of a database of which none is verified. Default: false. */
  readonly allowUnverified?: boolean | undefined;
};

export type RotationBackup = {
  readonly database: string;
  /** Cluster id and log index; undefined for a standalone database. */
  readonly cid?: string | undefined;
  readonly index?: number | undefined;
  readonly isVerified: boolean;
  /** True if it was read from a relay, a standby or a member that was cut off. */
  readonly mayBeOld?: boolean | undefined;
};

export type RotationSet = {
  readonly id: string;
  /** In ms since 1970. */
  readonly createdMs: number;
  readonly bytes: number;
  readonly backups: readonly RotationBackup[];
};

export type RotationPlan = {
  /** Newest first, each with the rules that keep it. */
  readonly keep: readonly {
    readonly set: RotationSet;
    readonly reasons: readonly string[];
    /** Describes the first safeguard among the reasons, for display. */
    readonly safeguard?: string;
  }[];
  /** Oldest first. */
  readonly remove: readonly RotationSet[];
  readonly freedBytes: number;
};

type Count = "last" | "hourly" | "daily" | "weekly" | "monthly" | "yearly";
type Keep = (set: RotationSet, reason: string, safeguard?: string) => void;
type Member = { readonly set: RotationSet; readonly backup: RotationBackup };

/** What sets of one period have in common; `last` has a period for each set. */
const PERIODS: { readonly [rule in Count]: (set: RotationSet) => string } = {
  last: ({ id }) => id,
  hourly: ({ createdMs }) => iso(createdMs).slice(0, 13),
  daily: ({ createdMs }) => iso(createdMs).slice(0, 10),
  weekly: ({ createdMs }) => String(Math.floor((createdMs / DAY_MS + 3) / 7)),
  monthly: ({ createdMs }) => iso(createdMs).slice(0, 7),
  yearly: ({ createdMs }) => iso(createdMs).slice(0, 4),
};
const RULES = Object.keys(PERIODS) as Count[];
const DAY_MS = 86_400_000;

/** The best is first. A backup never takes the place of one that is trusted more. */
const TRUSTS = ["current", "may be old", "unverified"] as const;

function trustOf({ isVerified, mayBeOld }: RotationBackup): (typeof TRUSTS)[number] {
  if (!isVerified) return "unverified";
  return mayBeOld === true ? "may be old" : "current";
}

function iso(ms: number): string {
  return new Date(ms).toISOString();
}

/** Decides what a policy keeps and removes. @throws BackupError `ARGUMENT` for a policy without a rule or with an invalid number */
export function planRotation(sets: readonly RotationSet[], policy: RotationPolicy, nowMs: number): RotationPlan {
  checkPolicy(policy);
  const byTime = sets.toSorted((a, b) => b.createdMs - a.createdMs || (a.id < b.id ? 1 : -1));
  const reasons = new Map(byTime.map((set) => [set, new Set<string>()]));
  const safeguards = new Map<RotationSet, { readonly safeguard: string }>();
  const keep: Keep = (set, reason, safeguard) => {
    reasons.get(set)?.add(reason);
    if (safeguard !== undefined && !safeguards.has(set)) safeguards.set(set, { safeguard });
  };
  const dated = byTime.filter((set) => !isFromFuture(set, nowMs));
  const histories = historiesOf(dated);
  for (const members of histories)
    for (const trust of TRUSTS) {
      const alike = members.filter(({ backup }) => trustOf(backup) === trust);
      for (const order of ordersOf(alike, nowMs)) applyRules(order, policy, keep);
    }
  if (onlySize(policy)) for (const set of dated) keep(set, "size");
  if (policy.bytesMax !== undefined) fit(dated, reasons, policy.bytesMax);
  for (const set of byTime)
    if (isFromFuture(set, nowMs))
      keep(set, "dated in the future, so a clock was wrong", "dated in the future; check the clock");
  for (const members of histories) protect(members, policy, nowMs, keep);

  const isKept = (set: RotationSet): boolean => (reasons.get(set)?.size ?? 0) > 0;
  const remove = byTime.filter((set) => !isKept(set)).reverse();
  return {
    keep: byTime.filter(isKept).map((set) => ({ set, reasons: [...(reasons.get(set) ?? [])], ...safeguards.get(set) })),
    remove,
    freedBytes: remove.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

/** Returns the sets that a plan keeps as the backup of an hour, a day, a week, a month or a year. */
export function keptByCalendar({ keep }: RotationPlan): RotationPlan["keep"] {
  return keep.flatMap(({ set, reasons }) => {
    const rules = RULES.filter((rule) => rule !== "last" && reasons.includes(rule));
    return rules.length === 0 ? [] : [{ set, reasons: rules }];
  });
}

/**
 * Groups the backups by database and cluster. A rebuilt cluster has a new cluster id, and continues the history of the old
 * one. Clusters whose backups overlap in time exist side by side, and each has a history of its own.
 */
function historiesOf(dated: readonly RotationSet[]): Member[][] {
  const lineages = new Map<string, Member[]>();
  for (const set of dated.toReversed())
    for (const backup of set.backups) {
      const key = lineageOf({ ...backup, createdMs: set.createdMs });
      lineages.set(key, [...(lineages.get(key) ?? []), { set, backup }]);
    }
  const histories: Member[][] = [];
  // Both levels are in the order of time, oldest first.
  for (const lineage of lineages.values()) {
    const [first] = lineage as [Member, ...Member[]];
    const before = histories.findLast((history) => {
      const last = history.at(-1) as Member;
      return last.backup.database === first.backup.database && last.set.createdMs < first.set.createdMs;
    });
    if (before === undefined) histories.push(lineage);
    else before.push(...lineage);
  }
  return histories.map((history) => history.reverse());
}

/** The backups of one history, newest first: by time, and by log index. */
function ordersOf(members: readonly Member[], nowMs: number): readonly (readonly Member[])[] {
  const momentOf = ({ set, backup }: Member) => ({ ...backup, createdMs: set.createdMs });
  return [members, newestFirst(members, momentOf, nowMs)];
}

function applyRules(order: readonly Member[], policy: RotationPolicy, keep: Keep): void {
  const newestMs = order[0]?.set.createdMs ?? 0;
  for (const { set } of order)
    if (policy.withinMs !== undefined && set.createdMs >= newestMs - policy.withinMs) keep(set, "within");
  for (const rule of RULES) {
    const seen = new Set<string>();
    for (const { set } of order) {
      const period = PERIODS[rule](set);
      if (seen.size >= (policy[rule] ?? 0) || seen.has(period)) continue;
      seen.add(period);
      keep(set, rule);
    }
  }
}

/** Drops the oldest sets that do not fit; a set without a mark never takes the room of a verified one. */
function fit(dated: readonly RotationSet[], reasons: ReadonlyMap<RotationSet, Set<string>>, bytesMax: number): void {
  const doubtOf = ({ backups }: RotationSet): number =>
    Math.max(0, ...backups.map((one) => TRUSTS.indexOf(trustOf(one))));
  let used = 0;
  let isFull = false;
  for (const set of dated.toSorted((a, b) => doubtOf(a) - doubtOf(b))) {
    if (reasons.get(set)?.size === 0) continue;
    isFull ||= used + set.bytes > bytesMax;
    if (isFull) reasons.get(set)?.clear();
    else used += set.bytes;
  }
}

/** Keeps the backups of one history that no rule may remove. */
function protect(members: readonly Member[], policy: RotationPolicy, nowMs: number, keep: Keep): void {
  const database = members[0]?.backup.database;
  const verified = members.filter(({ backup }) => backup.isVerified);
  if (verified.length === 0 && policy.allowUnverified !== true)
    for (const { set } of members) keep(set, `no backup of ${database} is verified`, `no verified ${database} backup`);
  for (const [newest] of ordersOf(members, nowMs))
    if (newest !== undefined) keep(newest.set, `newest of ${database}`, `newest ${database} backup`);
  const current = verified.filter(({ backup }) => trustOf(backup) === "current");
  for (const order of [...ordersOf(verified, nowMs), ...ordersOf(current, nowMs)]) {
    const seen = new Set<string>();
    for (const { set, backup } of order) {
      const lineage = lineageOf({ ...backup, createdMs: 0 });
      if (seen.has(lineage)) continue;
      seen.add(lineage);
      const cluster = backup.cid === undefined ? "" : ` in cluster ${backup.cid.slice(0, 8)}`;
      keep(set, `last verified of ${database}${cluster}`, `last verified ${database} backup${cluster}`);
    }
  }
}

function onlySize(policy: RotationPolicy): boolean {
  return policy.withinMs === undefined && RULES.every((rule) => policy[rule] === undefined);
}

function checkPolicy(policy: RotationPolicy): void {
  const counts = [...RULES, "bytesMax", "withinMs"] as const;
  if (counts.every((rule) => policy[rule] === undefined))
    throw new BackupError("ARGUMENT", "the retention policy has no rules", {
      remedy: `give at least one of ${counts.join(", ")}`,
    });
  for (const rule of counts) {
    const value = policy[rule];
    if (value !== undefined && !(Number.isSafeInteger(value) && value >= 0))
      throw new BackupError("ARGUMENT", `${rule} must be a non-negative integer, not ${String(value)}`);
  }
}
