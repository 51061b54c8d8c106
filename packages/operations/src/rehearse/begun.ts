/** What a plan that was begun has left on the members, and no observation shows: its new cluster, and the files that it set aside. */
import type { LoadedFile } from "@ovnha/simulator/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import type { Plan } from "../plan/plan.ts";
import type { PlanState } from "../plan/progress.ts";
import { keyOfDatabase } from "../plan/site.ts";
import type { Step } from "../plan/step.ts";
import { newestFirst } from "./files.ts";
import type { KnownDatabase, KnownMember } from "./known.ts";

/** The steps that an undo takes back, in the order of the plan. */
export function begunSteps({ steps }: Plan, state: PlanState): Step[] {
  return steps.filter(({ id }) => !["waiting", "undone"].includes(state.steps.get(id) ?? "waiting"));
}

/** Going forward, the new cluster is the site's own as soon as a member has its file. For an undo, the old one is. */
export function afterBeginning(known: KnownDatabase, plan: Plan, state: PlanState, isUndo: boolean): KnownDatabase {
  const { database } = known.seen;
  const begun = begunSteps(plan, state);
  const created = createdBy(begun, known);
  if (created !== undefined && !isUndo) return { ...known, created, clusterId: created };
  const taken = known.members.filter(({ name, file }) =>
    begun.some(
      ({ id, effects = [] }) =>
        (state.steps.get(id) === "done" || file === undefined) &&
        effects.some((effect) => effect.type === "take file" && effect.database === database && effect.member === name),
    ),
  );
  const oldId = [plan.clusterIds?.[database], known.clusterId].find(
    (id) => id !== undefined && created?.startsWith(id) !== true,
  );
  if (taken.length === 0) return { ...known, created, clusterId: oldId };
  const old = oldFile(known, taken, oldId, created);
  const members = known.members.map((member, at): KnownMember => {
    if (!taken.includes(member)) return member;
    if (plan.members?.find(({ name }) => name === member.name)?.hadFiles === false)
      return { ...member, aside: { file: undefined } };
    const isFree = (id: string): boolean => known.members.every(({ file }) => file?.serverId !== id);
    const listed = Object.entries(old.log?.servers ?? {}).find(
      ([id, address]) => address === member.address && isFree(id),
    );
    return { ...member, aside: { file: { ...old, serverId: listed?.[0] ?? madeUpId(at + 1) } } };
  });
  return { ...known, members, created, clusterId: old.clusterId };
}

/** The id of the new cluster, if a member has a file of it. */
function createdBy(begun: readonly Step[], { seen: { database }, members }: KnownDatabase): string | undefined {
  const planned = begun
    .flatMap((step) => step.do)
    .flatMap((action) =>
      action.kind === "create-cluster" && action.database === keyOfDatabase(database) ? [action.cid] : [],
    );
  return begun
    .flatMap(({ effects = [] }) => effects)
    .filter((effect) => effect.type === "create" && effect.database === database)
    .map(
      ({ member }) =>
        members.find(({ name, isLogGuessed }) => name === member && isLogGuessed !== true)?.file?.clusterId,
    )
    .find((id) => id !== undefined && (planned.length === 0 || planned.includes(id)));
}

/** The files that were set aside are not read. They count as good as the best one in place, so that no guess refuses a plan. */
function oldFile(
  { members, givesUp }: KnownDatabase,
  taken: readonly KnownMember[],
  oldId: string | undefined,
  created: string | undefined,
): LoadedFile {
  const best = newestFirst(members).find(
    ({ clusterId }) => clusterId !== created && !givesUp.includes(clusterId) && clusterId.startsWith(oldId ?? ""),
  );
  const servers = Object.fromEntries(
    members.flatMap((member, at) => (taken.includes(member) ? [[madeUpId(at + 1), member.address]] : [])),
  );
  const log = { term: 1, lastTerm: 1, lastIndex: 1, commitIndex: 1, servers, electionTimerMs: 1_000 };
  return best ?? { serverId: madeUpId(0), clusterId: oldId ?? madeUpId(0), log };
}

function madeUpId(number: number): string {
  return `${(0xff00 + number).toString(16)}0000-0000-4000-8000-000000000000`;
}

/** Returns the effects that a plan, or its undo, has yet to cause. */
export function remainingEffects(
  plan: Plan,
  {
    state,
    undo = false,
  }: { readonly state?: PlanState | undefined; readonly undo?: boolean | "lose writes" | undefined },
): StepEffect[] {
  if (undo === false)
    return plan.steps.flatMap(({ id, effects = [] }) => (state?.steps.get(id) === "done" ? [] : effects));
  const begun = state === undefined ? [] : begunSteps(plan, state);
  return begun.flatMap((step) => (step.undo.kind === "actions" ? (step.undo.effects ?? []) : []));
}
