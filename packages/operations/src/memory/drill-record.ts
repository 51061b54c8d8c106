/** What a drill has measured, and how that compares with earlier drills. */
import { formatDuration } from "@ovnha/client/util/quantities";

/** What the clients of one database went through in one step. */
export type DrillPause = {
  readonly database: string;
  /** The restart of a leader can cost an election, so it is not compared with that of a follower. */
  readonly fault: "hand-over" | "follower restart" | "leader restart";
  /** The member that handed over, or was restarted. */
  readonly member: string;
  /** The longest time that a write took, including new connections and repetitions, in ms. */
  readonly writeMs: number;
  /** The longest time from the start of a write until the reader saw it, in ms. */
  readonly readMs: number;
};

export type DrillRecord = {
  /** When the plan was made, in milliseconds since 1970. */
  readonly atMs: number;
  /** `slower`: passed, with a pause that is clearly longer than usual. `refused`: the cluster was left alone. */
  readonly outcome: "passed" | "slower" | "failed" | "refused";
  /** Why the outcome is not `passed`. */
  readonly reason?: string | undefined;
  readonly pauses: readonly DrillPause[];
};

/** How many earlier pauses make the usual one. */
const USUAL = { least: 3, most: 9 } as const;
/** A client needs up to a second to try the members in turn, depending on their order. Such differences mean nothing. */
const CLEARLY = { factor: 2, moreMs: 1_000 } as const;

/** Returns which pauses are clearly longer than the median of earlier drills, or undefined. `earlier` has the oldest first. */
export function whySlower(pauses: readonly DrillPause[], earlier: readonly DrillRecord[]): string | undefined {
  const known = earlier.filter(({ outcome }) => outcome !== "failed").flatMap((record) => record.pauses);
  const texts = pauses.flatMap(({ database, fault, readMs }) => {
    const same = known.filter((pause) => pause.database === database && pause.fault === fault).slice(-USUAL.most);
    if (same.length < USUAL.least) return [];
    const usualMs = same.map((pause) => pause.readMs).sort((first, second) => first - second)[same.length >> 1] ?? 0;
    if (readMs <= Math.max(CLEARLY.factor * usualMs, usualMs + CLEARLY.moreMs)) return [];
    return [
      `${database} paused for ${formatDuration(readMs)} during the ${fault === "hand-over" ? "leadership transfer" : fault} (usually ${formatDuration(usualMs)})`,
    ];
  });
  return texts.join("; ") || undefined;
}

export type LastDrill = Pick<DrillRecord, "atMs" | "outcome"> & {
  /** The longest pause of writes in ms, by schema name. A drill that failed may lack a database. */
  readonly pausesMs: Readonly<Record<string, number>>;
};

/** Returns the summary of the last of these drills, or undefined. */
export function lastDrill(drills: readonly DrillRecord[]): LastDrill | undefined {
  const last = drills.at(-1);
  if (last === undefined) return undefined;
  const longestLast = last.pauses.toSorted((first, second) => first.writeMs - second.writeMs);
  const pausesMs = Object.fromEntries(longestLast.map(({ database, writeMs }) => [database, writeMs]));
  return { atMs: last.atMs, outcome: last.outcome, pausesMs };
}
