/** The steps of restoring a whole cluster, in their order. */
import { DATABASE_NAMES, type DatabaseKey, HERE, type SiteMember } from "@ovnha/cluster/core";
import { diskNeeds } from "./disk-needs.ts";
import type { StepEffect } from "../plan/effect.ts";
import { serverRef } from "../plan/server.ts";
import { type Action, type Check, NOTHING, type Step, step } from "../plan/step.ts";
import type { RestoreFacts, SourceFacts } from "../survey/facts.ts";
import { lostChecks } from "../planners/restore/check-cluster.ts";
import type { RestoreOptions } from "../planners/restore/options.ts";
import { forgetSteps, joinEffect, moveStep, placeStep, stageStep } from "./files.ts";
import {
  effectsOn,
  fileWord,
  type PlanContext,
  placed,
  run,
  serving,
  type Target,
  targetText,
  unlocked,
  wasRunning,
  workFile,
} from "./context.ts";
import { backupStep, clientsStep, hasRoom, preflightStep, startStep, stopStep, togetherStep } from "./servers.ts";

/**
 * Everything that needs time is done while the servers run: the new files are made, compared and sent to their hosts. While
 * they are stopped, files are only renamed. All old files are away before a new one is in place, so that at no moment two
 * clusters can be started. `lost`: what must hold before servers are stopped and files are moved.
 */
export function wholeSteps(
  context: PlanContext,
  facts: RestoreFacts,
  options: RestoreOptions,
  databases: readonly DatabaseKey[],
  cleared: readonly DatabaseKey[],
  lost: readonly Check[] = lostChecks(context, facts, databases, facts.atMs),
): Step[] {
  const { site } = context;
  const { profile, members } = site;
  const { sources } = facts;
  const restored = databases.filter((key) => !cleared.includes(key));
  const source = (key: DatabaseKey): SourceFacts | undefined => sources.find(({ database }) => database === key);
  const isHere = (key: DatabaseKey): boolean => source(key)?.at === HERE;
  const all = databases.flatMap((key) => serving(site, key).map((member): Target => ({ member, key })));
  const filesOf = (keys: readonly DatabaseKey[]): (Target & { readonly from: string })[] =>
    all
      .filter(
        ({ member, key }) => keys.includes(key) && (profile.form === "cluster" || isFirst(context, { member, key })),
      )
      .map((target) => ({ ...target, from: newFile(context, target) }));
  const prepare = (id: string, keys: readonly DatabaseKey[]): Step[] =>
    keys.length === 0
      ? []
      : [
          ...keys.flatMap((key) => prepareSteps(context, source(key), key, options)),
          stageStep(context, id, filesOf(keys)),
        ];
  const freeze = options.freeze !== false && profile.freeze.length > 0;
  const files = filesOf(restored);
  const left = all.filter((one) => !files.some(({ member, key }) => member === one.member && key === one.key));
  const standalone = Object.fromEntries(restored.map((key) => [key, workFile(context, standaloneName(key))]));
  return [
    preflightStep(all, diskNeeds(site, facts, databases, context.workFolder)),
    ...prepare("send", restored.filter(isHere)),
    ...(freeze ? [freezeStep(context, lost)] : []),
    profile.control === "together" ? stopAllStep(context, all, lost) : stopStep(context, "stop", all, lost),
    // The file of a member is read when its server is stopped.
    ...prepare(
      "send.fetched",
      restored.filter((key) => !isHere(key)),
    ),
    moveStep(context, "move", all, lost),
    ...forgetSteps(context, members),
    placeStep(context, "place", files, left, (target) => placeEffect(context, target, source(target.key))),
    ...startSteps(context, restored, files),
    ...(freeze ? [thawStep(context)] : []),
    backupStep(context, databases, standalone),
    ...(profile.clients.length > 0 ? [clientsStep(profile.clients.length)] : []),
  ];
}

/** The first member gets the new cluster, with the log of a member if that member's own file is the source. */
function placeEffect(context: PlanContext, target: Target, source: SourceFacts | undefined): StepEffect {
  if (!isFirst(context, target)) return joinEffect(context, target);
  const { member, key } = target;
  const from = context.site.members.find(
    ({ name, databases }) => name === source?.at && databases[key].file === source.path,
  );
  return { type: "create", database: DATABASE_NAMES[key], member: member.name, ...(from && { from: from.name }) };
}

/** The effects of a command that starts or stops all servers of the site. */
function onAll({ site }: PlanContext, verb: "start" | "stop"): StepEffect[] {
  return effectsOn(
    site.members.flatMap((member) => member.serves.map((key) => ({ member, key }))),
    verb,
  );
}

/** The first members, then the others side by side: they can only join a cluster that runs. */
function startSteps(context: PlanContext, restored: readonly DatabaseKey[], files: readonly Target[]): Step[] {
  const { profile } = context.site;
  const cid = (key: DatabaseKey): string | undefined => newCid(context, key);
  const all = restored.flatMap((key) => serving(context.site, key).map((member): Target => ({ member, key })));
  const firsts = all.filter((target) => isFirst(context, target));
  const others = all.filter((target) => !firsts.includes(target));
  const start =
    profile.control === "together"
      ? [startAllStep(context, firsts)]
      : [
          startStep(context, "start.first", firsts, cid),
          ...(others.length === 0 ? [] : [startStep(context, "start.others", others, cid)]),
        ];
  const before = files.map(placed);
  return [
    ...start.map((each) => ({ ...each, before })),
    ...restored.map((key) => togetherStep(context, key, cid(key))),
  ];
}

/** Whether the member creates the new cluster of the database. */
function isFirst({ site }: PlanContext, { member, key }: Target): boolean {
  return serving(site, key)[0] === member;
}

/** The new cluster's id, as far as the restore itself makes it. */
function newCid(context: PlanContext, key: DatabaseKey): string | undefined {
  return context.site.profile.form === "cluster" ? context.ids.cid(key) : undefined;
}

const standaloneName = (key: DatabaseKey): string => `${key}.standalone.db`;
const memberFile = (key: DatabaseKey, member: string): string => `${key}.${fileWord(member)}.db`;

/** In the work folder: what a member gets as its database file. */
function newFile(context: PlanContext, { member, key }: Target): string {
  const isCluster = context.site.profile.form === "cluster";
  return workFile(context, isCluster ? memberFile(key, member.name) : standaloneName(key));
}

/** Fetches, converts, and makes the files of all members, in the work folder. */
function prepareSteps(
  context: PlanContext,
  source: SourceFacts | undefined,
  key: DatabaseKey,
  options: RestoreOptions,
): Step[] {
  if (source === undefined) return [];
  const { site } = context;
  const standalone = workFile(context, standaloneName(key));
  const fetched = source.at === HERE ? source.path : workFile(context, `${key}.source.db`);
  const name = DATABASE_NAMES[key];
  const steps: Step[] = [];
  if (source.at !== HERE)
    steps.push(
      step({
        id: `fetch.${key}`,
        phase: "prepare",
        title: `Fetch ${source.path} from ${source.at}`,
        do: [{ kind: "fetch", at: source.at, from: source.path, to: fetched }],
        acts: false,
      }),
    );
  const { databaseName, sha256, sizeBytes, schemaVersion, rows, kind } = source;
  const contentBytes = kind === "backup" ? source.contentBytes : undefined;
  // A server may append to its file until that is copied. A backup must have all its rows, also if its damage was accepted: it is
  // one transaction, so damage leaves none of them.
  const expectedRows = kind === "backup" ? rows : undefined;
  steps.push(
    step({
      id: `convert.${key}`,
      phase: "prepare",
      title: `Make the standalone file of ${name} that is restored: ${standalone}`,
      do: [
        {
          kind: "convert",
          database: key,
          from: fetched,
          to: standalone,
          expect: { databaseName, sha256, sizeBytes, contentBytes, schemaVersion, rows: expectedRows },
          includeUncommitted: options.includeUncommitted !== false,
        },
      ],
      acts: false,
    }),
  );
  if (site.profile.form !== "cluster") return steps;
  const [first, ...others] = serving(site, key);
  if (first === undefined) return steps;
  const address = (member: SiteMember): string => member.addresses[key] ?? "";
  steps.push(
    step({
      id: `create.${key}`,
      phase: "prepare",
      title: `Make the file of a new cluster for ${first.name}, compare every value, and make the files with which the others join`,
      do: [
        {
          kind: "create-cluster",
          database: key,
          member: first.name,
          from: standalone,
          to: workFile(context, memberFile(key, first.name)),
          address: address(first),
          electionTimerMs: options.electionTimerMs ?? source.electionTimerMs,
          cid: context.ids.cid(key),
          sid: context.ids.sid(key, first.name),
        },
        ...others.map(
          (member): Action => ({
            kind: "join-cluster",
            database: key,
            member: member.name,
            to: workFile(context, memberFile(key, member.name)),
            address: address(member),
            // The others join at the same time, and cannot help.
            remotes: [address(first)],
            cid: context.ids.cid(key),
            sid: context.ids.sid(key, member.name),
          }),
        ),
      ],
      acts: false,
    }),
  );
  return steps;
}

function freezeStep({ site: { profile } }: PlanContext, before: readonly Check[]): Step {
  return step({
    id: "freeze",
    phase: "freeze",
    title: "Stop what changes the databases, so that nothing is written while they change hands",
    before,
    do: profile.freeze.map((command) => run(HERE, command)),
    undo: {
      kind: "actions",
      title: "Start it again",
      before: [],
      actions: profile.thaw.map((command) => run(HERE, command, true)),
    },
  });
}

export function thawStep({ site: { profile } }: PlanContext): Step {
  return step({
    id: "thaw",
    phase: "after",
    title: "Start again what changes the databases",
    do: profile.thaw.map((command) => run(HERE, command)),
  });
}

function stopAllStep(context: PlanContext, all: readonly Target[], before: readonly Check[]): Step {
  const { profile } = context.site;
  const ran = all.some(({ member, key }) => wasRunning(context, member.name, key));
  return step({
    id: "stop",
    phase: "stop",
    title: "Stop all members of both databases",
    before,
    do: profile.stopAll.map((command) => run(HERE, command)),
    effects: onAll(context, "stop"),
    after: all.flatMap((target): Check[] => [
      unlocked(target),
      { kind: "silent", server: serverRef(target.member, target.key) },
    ]),
    ifDone: "act",
    isDestructive: true,
    undo: ran
      ? {
          kind: "actions",
          title: "Start all members again, on their old files",
          before: [],
          actions: profile.startAll.map((command) => run(HERE, command, true)),
          effects: onAll(context, "start"),
        }
      : NOTHING,
  });
}

function startAllStep(context: PlanContext, firsts: readonly Target[]): Step {
  const { profile } = context.site;
  return step({
    id: "start",
    phase: "start",
    title: `Start all members, and wait until ${targetText(firsts)} is connected`,
    do: profile.startAll.map((command) => run(HERE, command)),
    effects: onAll(context, "start"),
    after: firsts.map(({ member, key }) => ({
      kind: "connected",
      server: serverRef(member, key),
      cid: newCid(context, key),
    })),
    during: firsts.map(hasRoom),
    waitMs: context.connectMs,
    undo: {
      kind: "actions",
      title: "Stop all members",
      before: [],
      actions: profile.stopAll.map((command) => run(HERE, command)),
      effects: onAll(context, "stop"),
    },
  });
}
