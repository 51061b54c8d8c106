/**
 * What the members remember of a plan: how far it has come, and which cluster has become which. It is a small file beside the
 * databases, so any operator on any machine can finish the plan, take it back, or follow it.
 *
 * The user of the database server can write such a file too. So it holds no command and no path that is ever used.
 */
import {
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  databasesOf,
  HERE,
  type Site,
} from "@ovnha/cluster/internal/core";
import { z } from "zod";
import { notActivated, provedCluster, REJECTED_BY } from "./places.ts";
import type { Plan } from "./plan.ts";
import { hasBegun, hasFinished, type PlanState } from "./progress.ts";
import type { Action } from "./step.ts";

/** The beginning of the file's name; the id of the plan follows. Start scripts change the mode of entries without a dot. */
export const RECORD_PREFIX = ".ovnha-plan.";

/** One cluster has taken the place of others. */
export interface Succession {
  readonly database: DatabaseKey;
  /** The site's cluster before the plan, first; then that of the source, and those that were given up. */
  readonly from: readonly string[];
  readonly to: string;
  /** Of a new cluster: its first log index, and the file that it was made from. */
  readonly index?: number | undefined;
  readonly source?: Source | undefined;
  /** Of a cluster that keeps its ID; see `Plan.keptIndexes`. */
  readonly keptIndex?: number | undefined;
  /** See `Plan.chosen`. */
  readonly isChosen?: boolean | undefined;
}

interface Source {
  readonly name: string;
  readonly clusterId?: string | undefined;
  readonly index?: number | undefined;
  /** Of a member's file: the term of its last entry, and the time of its last transaction in ms since 1970. */
  readonly term?: number | undefined;
  readonly lastWriteMs?: number | undefined;
  /** The file is a schema, so the cluster began without rows. */
  readonly isEmpty?: boolean | undefined;
}

const STAGES = ["prepared", "stopped", "moved", "placed", "done", "undone"] as const;

export interface PlanRecord {
  readonly version: 1;
  readonly plan: string;
  readonly kind: string;
  /** `user@host, process 12`. Records of earlier releases lack it. */
  readonly by?: string | undefined;
  /** When the plan was made, in ms since 1970. */
  readonly atMs: number;
  /** When this record was written, in ms since 1970. Records of earlier releases lack it. */
  readonly updatedMs?: number | undefined;
  /** The last stage that was begun. */
  readonly stage: (typeof STAGES)[number];
  readonly successions: readonly Succession[];
  /** The Raft addresses of the servers that an undo starts again. */
  readonly ran: readonly string[];
  /** The plan has paused ovn-northd, or stopped the controllers, and has not let them go on yet. An undone plan can have `isPaused`. */
  readonly isPaused: boolean;
  readonly isFrozen: boolean;
  /** With `isPaused`: the members whose ovn-northd that is. Records of earlier releases lack it, and mean all members. */
  readonly paused?: readonly string[] | undefined;
  /** An undo would start a discarded Northbound beside the site's Southbound. */
  readonly isUndoUnsafe?: boolean | undefined;
  readonly supersedes: readonly string[];
  /** It leaves a database as it is, so the work of the plans that it supersedes is not over with it. */
  readonly isPartial?: boolean | undefined;
  /** It has restored Northbound first. Its work is not over until a later plan has brought back Southbound and ovn-northd. */
  readonly awaitsResync?: boolean | undefined;
  readonly undoes?: string | undefined;
  /** See `Plan.accidental`. An operator who has put their files back has withdrawn that verdict. */
  readonly accidental?: readonly string[] | undefined;
  /** The IDs of the new servers that have started without their rows. */
  readonly rejectedBy?: readonly string[] | undefined;
  /** Only in a record of `rejoinRecord`, which describes one member instead of a plan's progress. */
  readonly rejoin?: PendingRejoin | undefined;
}

/** A member whose server ID at this Raft address is removed, so that it can join again at the same address. */
export interface PendingRejoin {
  readonly database: DatabaseKey;
  readonly member: string;
  readonly address: string;
}

const id = z.string().regex(/^[0-9a-f]{8}$/);
const clusterId = z.string().regex(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/);
export const INDEX_MAX: number = 2 ** 50;
const index = z.number().int().min(0).max(INDEX_MAX);
const sourceSchema = z.object({
  name: z.string(),
  clusterId: clusterId.optional(),
  index: index.optional(),
  term: z.number().optional(),
  lastWriteMs: z.number().optional(),
  isEmpty: z.boolean().optional(),
});

export const recordSchema: z.ZodType<PlanRecord> = z.object({
  version: z.literal(1),
  plan: id,
  kind: z.string().regex(/^[a-z]{1,12}$/),
  by: z.string().max(300).optional().catch(undefined),
  atMs: z
    .number()
    .min(0)
    .max(2 ** 50),
  updatedMs: z.number().optional().catch(undefined),
  stage: z.enum(STAGES),
  successions: z.array(
    z.object({
      database: z.enum(["nb", "sb"]),
      from: z.array(clusterId),
      to: clusterId,
      index: index.optional(),
      source: sourceSchema.optional(),
      keptIndex: index.optional(),
      isChosen: z.boolean().optional(),
    }),
  ),
  ran: z.array(z.string()),
  isPaused: z.boolean(),
  isFrozen: z.boolean(),
  paused: z.array(z.string()).optional(),
  isUndoUnsafe: z.boolean().optional(),
  supersedes: z.array(id),
  isPartial: z.boolean().optional(),
  awaitsResync: z.boolean().optional(),
  undoes: id.optional(),
  accidental: z.array(clusterId).optional(),
  rejectedBy: z.array(z.string()).optional(),
  rejoin: z.object({ database: z.enum(["nb", "sb"]), member: z.string(), address: z.string() }).optional(),
});

/** Returns what the members are to remember now. Undefined if the plan leaves nothing that a survey could not see. */
export function recordOf(plan: Plan, site: Site, state: PlanState): PlanRecord | undefined {
  const { supersedes = [], undoes, steps } = plan;
  const successions = DATABASE_KEYS.flatMap((key) => successionOf(plan, key, state.facts) ?? []);
  const paused = pausedMembers(plan, site, state);
  if (successions.length + supersedes.length + paused.length === 0 && !state.steps.has("pause")) return undefined;
  const restarts = steps.flatMap(({ phase, undo }) =>
    phase === "stop" && undo.kind === "actions" ? (undo.effects ?? []) : [],
  );
  const ran = site.members.flatMap(({ name, addresses }) =>
    DATABASE_KEYS.filter((key) =>
      restarts.some(({ member, database }) => member === name && database === DATABASE_NAMES[key]),
    ).flatMap((key) => addresses[key] ?? []),
  );
  const hasMoved = steps.some((step) => step.phase === "move away" && state.steps.get(step.id) !== "waiting");
  return {
    version: 1,
    plan: plan.id,
    kind: plan.kind,
    atMs: plan.createdMs,
    stage: stageOf(state),
    successions,
    ran,
    isPaused: paused.length > 0,
    ...(paused.length > 0 && { paused }),
    ...(steps.some(({ id, undo }) => id === "stop" && undo.kind === "impossible") && { isUndoUnsafe: true }),
    isFrozen: hasBegun(state, "freeze") && !hasFinished(state, "thaw"),
    supersedes,
    isPartial: plan.kind === "recovery" && !undoes && databasesOf(site).some((key) => !state.steps.has(`prove.${key}`)),
    ...(state.steps.has("await") && { awaitsResync: true }),
    undoes,
    accidental: state.undoing && hasMoved ? undefined : plan.accidental,
    rejectedBy: state.facts.get(REJECTED_BY.fact)?.split(" "),
  };
}

/** Returns the members whose ovn-northd the plan has paused, has taken over paused, or has failed to start or resume. */
function pausedMembers({ steps, leftPaused = [] }: Plan, site: Site, state: PlanState): string[] {
  const [pause, resume] = ["pause", "resume"].map((id) => steps.find((step) => step.id === id));
  const undo = state.steps.get("pause") === "undone" && pause?.undo.kind === "actions" ? pause.undo.actions : [];
  const resumes = [...undo, ...((hasFinished(state, "resume") && resume?.do) || [])];
  const pauses = state.steps.get("pause") === "waiting" ? [] : (pause?.do ?? []);
  const isPaused = (name: string): boolean => {
    const isAt = (action: Action): boolean => "at" in action && action.at === name;
    if (hasFinished(state, "await") || (state.closed === "done" && leftPaused.includes(name))) return true;
    if (!state.undoing && state.facts.get(notActivated(name).fact)) return true;
    return pauses.some(isAt) && !resumes.some(isAt);
  };
  return site.members.map(({ name }) => name).filter(isPaused);
}

function stageOf(state: PlanState): PlanRecord["stage"] {
  if (state.closed !== undefined) return state.closed;
  if (hasBegun(state, "place")) return "placed";
  if (hasBegun(state, "move")) return "moved";
  return (["stop", "stop-northbound", "stop-accidental"] as const).some((id) => hasBegun(state, id))
    ? "stopped"
    : "prepared";
}

/** A record is read as one line of limited length. */
const NAME_LENGTH_MAX = 300;

/** Returns which cluster the plan puts in the place of which others. Undefined if the members keep what they have. */
export function successionOf(
  { kind, steps, clusterIds, givesUp, keptIndexes, accidental, chosen }: Plan,
  key: DatabaseKey,
  facts?: PlanState["facts"],
): Succession | undefined {
  const database = DATABASE_NAMES[key];
  const actions = steps.flatMap((step) => step.do);
  const created = actions.find((action) => action.kind === "create-cluster" && action.database === key);
  const converted = actions.find((action) => action.kind === "convert" && action.database === key);
  const own = clusterIds?.[database];
  const isId = (text: string | undefined): text is string => clusterId.safeParse(text).success;
  const others = (givesUp?.[database] ?? []).filter(isId);
  const made = created?.kind === "create-cluster" ? created : undefined;
  // The id of a cluster that a start script makes is known only once it is proved.
  const to = made?.cid ?? facts?.get(provedCluster(database).fact);
  // Without a source, a restore names a cluster only if it lets ovn-northd fill a new one.
  if (kind === "restore" && converted === undefined && isId(own) && isId(to) && to !== own)
    return { database: key, from: [own, ...others], to, source: { name: "ovn-northd" } };
  if (!isId(to) || converted?.kind !== "convert")
    return isId(own) && others.length > 0
      ? { database: key, from: others, to: own, keptIndex: keptIndexes?.[database] }
      : undefined;
  const { expect, from: path } = converted;
  const fetched = actions.find((action) => action.kind === "fetch" && action.to === path);
  const name = fetched?.kind === "fetch" && fetched.at !== HERE ? `${fetched.at}:${fetched.from}` : path;
  const last = expect.term === undefined ? {} : { term: expect.term, lastWriteMs: made?.finished?.dateMs };
  // An undo returns saved state to the first cluster, which must not be a wipe bootstrap.
  const former = isId(own) && accidental?.includes(own) === true ? expect.clusterId : own;
  return {
    database: key,
    from: [...new Set([former, own, expect.clusterId, ...others].filter(isId))],
    to,
    index: made?.finished?.index,
    source: {
      name: name.slice(-NAME_LENGTH_MAX),
      clusterId: expect.clusterId,
      index: expect.index,
      ...last,
      ...(converted.schema && { isEmpty: true }),
    },
    ...(chosen?.includes(database) === true && { isChosen: true }),
  };
}

/**
 * Returns one record for each plan, the newest first. A member that was away has an earlier stage of it, so the latest counts.
 * Records of pending rejoins are left out, because there is nothing in them to finish or to undo.
 */
export function mergeRecords(copies: readonly PlanRecord[]): PlanRecord[] {
  const byStage = copies
    .filter(({ rejoin }) => rejoin === undefined)
    .sort((a, b) => STAGES.indexOf(a.stage) - STAGES.indexOf(b.stage));
  const records = [...new Map(byStage.map((record) => [record.plan, record])).values()];
  const isTakenBack = ({ plan }: PlanRecord): boolean =>
    records.some(({ undoes, stage }) => undoes === plan && stage === "done");
  return records
    .map(
      (record): PlanRecord =>
        isTakenBack(record) ? { ...record, stage: "undone", isPaused: false, accidental: undefined } : record,
    )
    .sort((a, b) => Number(follows(b, a)) - Number(follows(a, b)) || b.atMs - a.atMs);
}

/** Whether a plan has built on another one. This is certain, whereas the clocks of two operators may disagree. */
export function follows(later: PlanRecord, earlier: PlanRecord): boolean {
  const created = earlier.successions.filter(({ source }) => source !== undefined).map(({ to }) => to);
  return (
    later.supersedes.includes(earlier.plan) ||
    later.successions.some(({ from }) => from.some((former) => created.includes(former)))
  );
}

/** Returns the plans that have changed something and have not ended, unless a later plan has ended their work. */
export function unfinishedRecords(records: readonly PlanRecord[]): PlanRecord[] {
  const hasEnded = ({ stage, awaitsResync }: PlanRecord): boolean =>
    stage === "undone" || (stage === "done" && awaitsResync !== true);
  return records.filter(
    (record) =>
      !hasEnded(record) &&
      (record.stage !== "prepared" || record.isPaused || record.isFrozen) &&
      !isSuperseded(record, records),
  );
}

/** Returns the plans that have left ovn-northd paused, unless a later plan has taken over that pause. */
export function pausingRecords(records: readonly PlanRecord[]): PlanRecord[] {
  return records.filter((record) => record.isPaused && !isSuperseded(record, records));
}

/** Returns the plans that a recovery must finish: the unfinished ones, and those that have ended with ovn-northd paused. */
export function openRecords(records: readonly PlanRecord[]): PlanRecord[] {
  // Earlier releases did not record the end of a pause that a finished plan had left.
  const paused = pausingRecords(records).filter(({ stage, paused }) => stage !== "done" || paused !== undefined);
  return [...new Set([...unfinishedRecords(records), ...paused])];
}

function isSuperseded({ plan }: PlanRecord, records: readonly PlanRecord[]): boolean {
  return records.some((later) => later.stage === "done" && later.isPartial !== true && later.supersedes.includes(plan));
}

/** Whether an earlier plan has restored Northbound first, and no later one has ended its wait. */
export function isAwaited(records: readonly PlanRecord[] = []): boolean {
  return unfinishedRecords(records).some(({ awaitsResync }) => awaitsResync);
}
