/** What a database has when it is left alone, and what of that is gone after a plan. */
import { majorityOf } from "@ovnha/cluster/internal/core";
import type { Plan, PlanFinding } from "../plan/plan.ts";
import type { KnownMember } from "./known.ts";
import type { Content, Stage } from "./stage.ts";

/** What a plan makes worse than doing nothing. `text` is a sentence. */
export type Harm = NonNullable<PlanFinding["harm"]> & { readonly text: string };

/** Returns the harm of a lost quorum. `where` names the step, if the loss is already certain there. */
export function lostQuorum(database: string, where?: string): Harm {
  return { code: "QUORUM_LOST", database, text: `${database} would lose its quorum${where ? ` in ${where}` : ""}` };
}

export interface Standing {
  /** The clusters that commit a write, each with the file of its leader. */
  readonly working: ReadonlyMap<string, Content>;
  /** The members that have a vote and a usable file. */
  readonly seats: ReadonlyMap<string, { readonly clusterId: string; readonly runs: boolean }>;
  /** The entries in all files that servers use or would use. */
  readonly stored: ReadonlySet<number>;
  readonly acknowledged: ReadonlyMap<string, readonly number[]>;
}

/** Waits until each cluster that has a majority commits a write, for at most this many election rounds. */
export function standingOf({ world }: Stage, rounds: number): Standing {
  const working = new Map<string, Content>();
  for (const id of world.withMajority()) {
    const file = world.write(id, rounds * world.roundMs)?.file();
    if (file !== undefined) working.set(id, file);
  }
  const usable = world.machines.flatMap((machine) => {
    const file = machine.file();
    return file?.servers === undefined || file.damage !== undefined || file.hasLeft === true ? [] : [{ machine, file }];
  });
  const files = usable.map(({ file }) => file);
  const seats = usable.flatMap(({ machine, file }) => {
    const { clusterId = "", serverId = "" } = file;
    const { servers = {} } = working.get(clusterId) ?? file;
    return serverId in servers && (working.has(clusterId) || !wasRemoved(file, files))
      ? [[machine.member.name, { clusterId, runs: machine.active !== undefined }] as const]
      : [];
  });
  const stored = new Set(usable.flatMap(({ file }) => file.entries));
  return { working, seats: new Map(seats), stored, acknowledged: new Map(world.acknowledged) };
}

/**
 * Returns whether a server was removed while it was down, although its own file still lists it. That is final if a newer file
 * omits the server, and the files that list it are too few to elect a leader.
 */
function wasRemoved(own: Content, all: readonly Content[]): boolean {
  const { clusterId, serverId = "", servers = {}, lastTerm = 0, lastIndex = 0 } = own;
  const files = all.filter((file) => file.clusterId === clusterId);
  const listing = files.filter((file) => serverId in (file.servers ?? {}));
  const isNewer = (file: Content): boolean =>
    ((file.lastTerm ?? 0) - lastTerm || (file.lastIndex ?? 0) - lastIndex) > 0;
  const isOmitted = files.some((file) => !listing.includes(file) && isNewer(file));
  return isOmitted && listing.length < majorityOf(Object.keys(servers).length);
}

export interface Comparison {
  readonly plan: Plan;
  readonly stage: Stage;
  /** After doing nothing. */
  readonly before: Standing;
  readonly after: Standing;
  /** How the plan was undone, as `execute` calls it. */
  readonly undo: boolean | "lose writes";
  /** The operator has asked for the undo of a plan that was begun, and so for the members as they were before it. */
  readonly isUndoAsked: boolean;
}

/** Returns what is worse than after doing nothing. */
export function harmOf(comparison: Comparison): Harm | undefined {
  const { stage, before, after } = comparison;
  const { database, clusters } = stage;
  const neighbours = stage.accept.includes("SECOND_CLUSTER") ? [] : clusters.neighbours;
  for (const id of neighbours.filter((each) => before.working.has(each))) {
    const taken = [...before.seats].find(([name, { clusterId, runs }]) => {
      const now = after.seats.get(name);
      return clusterId === id && runs && (now?.clusterId !== id || !now.runs);
    });
    if (taken === undefined) continue;
    const [member] = taken;
    const text = `the working ${database} cluster ${id.slice(0, 4)} would lose member ${member}`;
    return { code: "OTHER_CLUSTER_HARMED", database, member, text };
  }
  // An undo returns to what was there, and that includes a second cluster.
  const wasThere = (id: string): boolean =>
    before.working.has(id) || (comparison.undo !== false && stage.wasObserved(id));
  const serving = [...after.working].filter(([id]) => id === clusters.own || !wasThere(id));
  if (serving.length > 1)
    return { code: "SPLIT_BRAIN", database, text: `two ${database} clusters would accept writes (split brain)` };
  // No undo brings back a server whose file was deleted under it, and the plan has announced that it gives up those rows.
  const isBeyondUndo =
    givesUpRows(comparison.plan, database) && stage.members.some(({ afterStop }) => afterStop !== undefined);
  if (comparison.undo !== false && isBeyondUndo) return undefined;
  const had = before.working.get(clusters.own ?? "");
  const has = serving[0]?.[1];
  if (had !== undefined && has === undefined) return lostQuorum(database);
  if (losesEntries(comparison, had, has))
    return { code: "WRITES_LOST", database, text: `${database} would lose acknowledged writes` };
  if (comparison.isUndoAsked) return undefined;
  // A seat in a cluster that does not work is worth less than a new cluster that does.
  if (had === undefined && has !== undefined && has.clusterId === stage.created) return undefined;
  const lost = stage.members.find((member) => losesSeat(comparison, member, has));
  return (
    lost && { code: "MEMBER_LOST", database, member: lost.name, text: `${database} would lose member ${lost.name}` }
  );
}

/** Whether the plan replaces the rows of a database with others on purpose. */
function givesUpRows({ kind, databases, steps }: Plan, database: string): boolean {
  if (kind === "restore" && databases.includes(database)) return true;
  return steps.some(({ effects = [] }) =>
    effects.some((effect) => effect.database === database && effect.type === "create" && effect.from === undefined),
  );
}

/** `had` and `has`: what the database serves after doing nothing, and after the plan. */
function losesEntries({ plan, stage, before, after, undo }: Comparison, had?: Content, has?: Content): boolean {
  const {
    database,
    created = "",
    clusters: { own = "" },
  } = stage;
  const old = before.acknowledged.get(own) ?? [];
  const owed = [
    ...(givesUpRows(plan, database) && undo === false ? [] : (after.acknowledged.get(own) ?? [])),
    ...(undo === "lose writes" ? [] : (after.acknowledged.get(created) ?? [])),
  ];
  return owed.some((entry) => {
    if (old.includes(entry) && !before.stored.has(entry)) return false;
    if (old.includes(entry) && had?.entries.includes(entry) !== true && stage.accept.includes("NEWER_FILE"))
      return false;
    const wasDropped = old.includes(entry) && had?.entries.includes(entry) === false;
    return has === undefined || wasDropped ? !after.stored.has(entry) : !has.entries.includes(entry);
  });
}

function losesSeat({ plan, stage, before, after, undo }: Comparison, member: KnownMember, has?: Content): boolean {
  const [was, now] = [before.seats.get(member.name), after.seats.get(member.name)];
  if (was === undefined || was.clusterId !== stage.clusters.own) return false;
  if (now !== undefined && now.clusterId === (has ?? now).clusterId && (now.runs || !was.runs)) return false;
  // An id that no machine of the site has, and that no server hears, is a ghost.
  if (member.isOutside === true && member.mayRun === true) return false;
  // A server with a full disk fails at the next election, whatever causes it.
  if (member.isDiskFull === true && now !== undefined) return false;
  // Such a member cannot join a new cluster yet, and it was of little use to the old one.
  const isImpaired = member.isDiskFull === true || (member.cutFrom ?? []).length > 0;
  if (isImpaired && has !== undefined && has.clusterId === stage.created) return false;
  // No undo brings back a file that was lost before the plan.
  if (member.isGivenUp === true || member.isLeaving === true || (undo !== false && member.afterStop !== undefined))
    return false;
  // The operator has asked for this removal. A kick is meant for a dead server, so it is no excuse for one that is known to run.
  const isNamed = plan.steps.some(({ effects = [] }) =>
    effects.some((effect) => {
      if (effect.database !== stage.database) return false;
      if (effect.type === "leave") return effect.member === member.name;
      const isKicked = effect.type === "kick" && member.file?.serverId.startsWith(effect.serverId.slice(0, 4)) === true;
      return isKicked && (plan.kind === "kick" || plan.kind === "replace") && (!was.runs || member.mayRun === true);
    }),
  );
  return !isNamed;
}
