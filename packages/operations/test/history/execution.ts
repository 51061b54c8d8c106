/** Carries out ovnha's plans on the model, completely or up to a point, and reverts them. */
import { DATABASE_KEYS, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../../src/plan/effect.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { type PlanRecord, successionOf } from "../../src/plan/record.ts";
import { type Copy, effectsOn } from "./copies.ts";
import { addressOf, type ClusterFile, type Member, type SetAsideFile, type World } from "./world.ts";

/** How far a plan gets, and the stage that its record then has. The commit point is the first rename. */
const STAGES = {
  "the upload": "prepared",
  "the first stop command": "stopped",
  "the stop": "stopped",
  "the start of the move": "moved",
  "the first rename": "moved",
  "the first placed file": "placed",
  "the end": "done",
} as const;

export type Progress = keyof typeof STAGES;
export const PROGRESS = Object.keys(STAGES) as Progress[];

export const hasReached = (progress: Progress, point: Progress): boolean =>
  PROGRESS.indexOf(progress) >= PROGRESS.indexOf(point);

/** `sources` has the source of each database that the plan rebuilds. */
export function execute(world: World, plan: Plan, sources: ReadonlyMap<DatabaseKey, Copy>, until: Progress): void {
  writeRecord(world, plan, STAGES[until]);
  for (const [key, source] of sources) upload(world, plan, key, source);
  if (!hasReached(until, "the stop")) return;

  for (const key of DATABASE_KEYS) {
    const effects = effectsOn(plan, key);
    const isRepaired = until === "the end" && !sources.has(key);
    for (const effect of effects) if (isRepaired || effect.type === "stop") applyEffect(world, plan, key, effect);
  }
  if (!hasReached(until, "the first rename")) return;

  const targets = [...sources.keys()].flatMap((key) => world.members.map((member) => ({ key, member })));
  const occupied = targets.filter(({ key, member }) => member.disk[key].file !== undefined);
  for (const { key, member } of until === "the first rename" ? occupied.slice(0, 1) : occupied)
    moveAside(world, member, key, plan.id, "old");
  if (until === "the first rename") return;

  for (const { key, member } of until === "the end" ? targets : targets.slice(0, 1)) {
    moveIntoPlace(world, member, key, plan.id, "ready");
    if (until === "the end") world.start(member, key);
  }
}

/** Puts back the files that the last plan has moved away. An undo also keeps the new files, and updates the record. */
export function revert(world: World, isUndo: boolean): DatabaseKey[] {
  const record = world.members.flatMap(({ disk }) => disk.records).sort((a, b) => b.atMs - a.atMs)[0];
  const hasOld = ({ disk }: Member, key: DatabaseKey): boolean =>
    disk[key].aside.some(({ plan, state }) => plan === record?.plan && state === "old");
  const keys = DATABASE_KEYS.filter((key) => world.members.some((member) => hasOld(member, key)));
  if (record === undefined || keys.length === 0) return [];
  const created = record.successions.filter(({ source }) => source !== undefined).map(({ to }) => to);
  for (const member of world.members) {
    for (const key of keys) {
      if (hasOld(member, key) || created.includes(member.disk[key].file?.clusterId ?? "")) {
        if (isUndo) moveAside(world, member, key, record.plan, "new");
        moveIntoPlace(world, member, key, record.plan, "old");
      }
      world.start(member, key);
    }
    if (isUndo) storeRecord(member, { ...record, stage: "undone", updatedMs: world.nowMs, accidental: undefined });
  }
  // The operator takes back the whole plan, also for a database whose files it had not moved yet.
  return record.successions.map(({ database }) => database);
}

function writeRecord(world: World, plan: Plan, stage: PlanRecord["stage"]): void {
  const { id, kind, supersedes = [], accidental } = plan;
  const successions = DATABASE_KEYS.flatMap((key) => successionOf(plan, key) ?? []);
  if (successions.length + supersedes.length === 0) return;
  const ran = world.members.flatMap(({ name, runs }) =>
    DATABASE_KEYS.filter((key) => runs[key]).map((key) => addressOf(name, key)),
  );
  const isPartial =
    kind === "recovery" && DATABASE_KEYS.some((key) => !plan.steps.some(({ id }) => id === `prove.${key}`));
  const record: PlanRecord = {
    ...{ version: 1, plan: id, kind, atMs: world.nowMs, updatedMs: world.nowMs, stage, successions, ran },
    ...{ isPaused: false, isFrozen: false, isPartial, supersedes, accidental },
  };
  for (const member of world.reachable) storeRecord(member, record);
}

function storeRecord(member: Member, record: PlanRecord): void {
  const others = member.disk.records.filter(({ plan }) => plan !== record.plan);
  member.disk = { ...member.disk, records: [...others, record] };
}

function upload(world: World, plan: Plan, key: DatabaseKey, { data }: Copy): void {
  const creations = plan.steps
    .flatMap((step) => step.do)
    .filter((action) => action.kind === "create-cluster")
    .filter(({ database }) => database === key);
  const servers = Object.fromEntries(creations.map(({ sid, member }) => [sid, member]));
  for (const { cid, sid, member: name, finished } of creations) {
    const { index, dateMs } = finished!;
    const lastWrite = { trueMs: data.writes.at(-1)?.at.trueMs ?? data.line.began.trueMs, recordedMs: dateMs! };
    const file: ClusterFile = {
      ...{ clusterId: cid!, serverId: sid!, servers, term: 1, index, data },
      ...{ lastWrite, created: world.now, firstEntry: undefined },
    };
    const member = world.member(name);
    world.store(member, key, { aside: [...member.disk[key].aside, { plan: plan.id, state: "ready", file }] });
    world.lines.set(file.clusterId, data.line);
  }
}

function moveAside(world: World, member: Member, key: DatabaseKey, plan: string, state: SetAsideFile["state"]): void {
  const { file, aside } = member.disk[key];
  member.runs[key] = false;
  if (file !== undefined) world.store(member, key, { file: undefined, aside: [...aside, { plan, state, file }] });
}

function moveIntoPlace(
  world: World,
  member: Member,
  key: DatabaseKey,
  plan: string,
  state: SetAsideFile["state"],
): void {
  const { aside } = member.disk[key];
  const moved = aside.find((each) => each.plan === plan && each.state === state);
  world.store(member, key, { file: moved?.file, aside: aside.filter((each) => each !== moved) });
}

/** Applies one change to a cluster that keeps its ID. */
function applyEffect(world: World, plan: Plan, key: DatabaseKey, effect: StepEffect): void {
  const member = world.member(effect.member);
  const reconfigure = (through: readonly string[], change: (servers: [string, string][]) => [string, string][]) => {
    world.settle();
    const quorum = world.quorums(key).find(({ members }) => members.some(({ name }) => through.includes(name)));
    if (quorum === undefined) return undefined;
    const log = {
      servers: Object.fromEntries(change(Object.entries(quorum.file.servers))),
      index: quorum.file.index + 1,
    };
    world.commit(key, quorum, log);
    return { ...quorum.file, ...log };
  };
  if (effect.type === "stop") member.runs[key] = false;
  if (effect.type === "start" || effect.type === "restart") world.start(member, key);
  if (effect.type === "take file") moveAside(world, member, key, plan.id, "old");
  if (effect.type === "kick")
    reconfigure([member.name], (servers) => servers.filter(([id]) => !id.startsWith(effect.serverId)));
  if (effect.type === "join") {
    const serverId = world.newId();
    const log = reconfigure(effect.through, (servers) => [...servers, [serverId, member.name]]);
    world.store(member, key, { file: log && { ...log, serverId } });
  }
}
