/** What the steps of a plan are made of. */
import {
  type Command,
  DATABASE_NAMES,
  type DatabaseKey,
  HERE,
  type LayoutProfile,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import { serviceActions, serviceEffects } from "../plan/site.ts";
import type { Action, Check } from "../plan/step.ts";
import { hostFacts, type MemberFacts, type RestoreFacts } from "../survey/facts.ts";

/** How long a service manager may take for one command, in ms. */
const SERVICE_MS = 240_000;

/** What all steps of one plan share. */
export interface PlanContext {
  readonly id: string;
  readonly site: Site;
  readonly members: readonly MemberFacts[];
  /** Without a slash at its end. */
  readonly workFolder: string;
  readonly ids: NewIds;
  /** How long a member may take to be connected after its start, in ms; more for large databases. */
  readonly connectMs: number;
  /** Servers of clusters that are given up. The undo of an ordinary stop does not start them again. */
  readonly staysStopped?: readonly Target[];
  /** Servers that were running in the last observation. It is newer than `members`, and a container can start in between. */
  readonly seenRunning?: readonly Target[];
  /** The databases that get a standalone file instead of a new cluster; see `storage-model.ts`. */
  readonly standalone?: readonly DatabaseKey[];
}

/** One database of one member. */
export interface Target {
  readonly member: SiteMember;
  readonly key: DatabaseKey;
}

/** The members that serve a database. */
export function serving({ members }: Site, key: DatabaseKey): SiteMember[] {
  return members.filter(({ serves }) => serves.includes(key));
}

/** Returns whether the plan creates a finished file of a new cluster for every member of a database that has a source. */
export function createsCluster({ site, standalone = [] }: PlanContext, key: DatabaseKey): boolean {
  return site.profile.form === "cluster" && !standalone.includes(key);
}

export function workFile(context: PlanContext, name: string): string {
  return `${context.workFolder}/${name}`;
}

/** A member's name as a file's: two names never give the same. */
export function fileWord(name: string): string {
  return name.replace(/[^A-Za-z0-9.-]/g, (character) => `_${character.codePointAt(0)?.toString(16) ?? ""}_`);
}

export function run(at: string, command: Command, mayFail = false): Extract<Action, { readonly kind: "run" }> {
  return { kind: "run", at, command, timeoutMs: SERVICE_MS, ...(mayFail ? { mayFail } : {}) };
}

/** The databases of all members are worked on side by side. */
export function inLane({ member, key }: Target, actions: readonly Action[]): Action[] {
  const lane = `${key} ${member.name}`;
  return actions.map((action) => ({ ...action, lane }));
}

/** Commands that start or stop the servers of some members. */
export function control(
  context: PlanContext,
  targets: readonly Target[],
  verb: "start" | "stop",
  mayFail = false,
): Action[] {
  // One pod may run both servers of a member.
  const textOf = ({ member, key }: Target): string => JSON.stringify([member.name, member.databases[key][verb]]);
  return [...new Map(targets.map((target) => [textOf(target), target])).values()].flatMap((target) => {
    const at = commandsAt(context.site.profile, target.member);
    const commands = target.member.databases[target.key][verb].map((command) => run(at, command, mayFail));
    if (commands.length === 0)
      return serviceActions(context.site, verb, target.member.name, [DATABASE_NAMES[target.key]]);
    // A server with a large database reads it before the command that starts it ends.
    const timeoutMs = verb === "start" ? Math.max(SERVICE_MS, context.connectMs) : SERVICE_MS;
    return inLane(
      target,
      commands.map((command) => ({ ...command, timeoutMs })),
    );
  });
}

/** The effects of the commands that `control` returns. */
export function controlEffects(
  { site }: PlanContext,
  targets: readonly Target[],
  verb: "start" | "stop",
): StepEffect[] {
  return [...new Set(targets.map(({ member }) => member.name))].flatMap((name) => {
    const own = targets.filter(({ member }) => member.name === name);
    return serviceEffects(
      site,
      verb,
      name,
      own.map(({ key }) => DATABASE_NAMES[key]),
    );
  });
}

/** The same effect on each target. */
export function effectsOn(
  targets: readonly Target[],
  type: "start" | "stop" | "take file" | "return file",
): StepEffect[] {
  return targets.map(({ member, key }) => ({ type, database: DATABASE_NAMES[key], member: member.name }));
}

/** `OVN_Northbound on node-1, node-2`. */
export function targetText(targets: readonly Target[]): string {
  const keys = [...new Set(targets.map(({ key }) => key))];
  const members = [...new Set(targets.map(({ member }) => member.name))];
  return `${keys.map((key) => DATABASE_NAMES[key]).join(" and ")} on ${members.join(", ")}`;
}

export function commandsAt(profile: LayoutProfile, member: SiteMember): string {
  return profile.commandsAt === "here" ? HERE : member.name;
}

/** The ids of what is made: one cluster per database, one server per member and database. */
export interface NewIds {
  readonly cid: (key: DatabaseKey) => string;
  readonly entryId: (key: DatabaseKey) => string;
  readonly sid: (key: DatabaseKey, member: string) => string;
}

/** Takes a new uuid from the survey whenever an id is asked for that has none. */
function newIds({ uuids }: Pick<RestoreFacts, "uuids">): NewIds {
  const used = new Map<string, string>();
  const id = (name: string): string => {
    const known = used.get(name) ?? uuids[used.size];
    if (known === undefined) throw new Error(`the survey has too few UUIDs for this plan (${uuids.length})`);
    used.set(name, known);
    return known;
  };
  return {
    cid: (key) => id(`cluster ${key}`),
    entryId: (key) => id(`entry ${key}`),
    sid: (key, member) => id(`server ${key} ${member}`),
  };
}

/** Whether the server of a database ran when the plan was made. */
export function wasRunning(context: PlanContext, member: string, key: DatabaseKey): boolean {
  const found = hostFacts(context, member, key);
  const wasSeen = context.seenRunning?.some((target) => target.member.name === member && target.key === key) === true;
  return wasSeen || found?.server !== undefined || found?.lock === "held";
}

/** A disk can be wiped while a plan waits to be resumed. */
export function placed({ member, key }: Target): Check {
  return { kind: "placed", at: member.name, path: member.databases[key].file };
}

export function unlocked({ member, key }: Target): Check {
  return { kind: "unlocked", at: member.name, path: member.databases[key].file };
}

/** Returns what the steps of a plan share. `connectMs`: how long a member may take to be connected after its start. */
export function contextOf(site: Site, hosts: RestoreFacts, connectMs: number): PlanContext {
  const { id, members, workFolder } = hosts;
  return { id, site, members, workFolder, connectMs, ids: newIds(hosts) };
}
