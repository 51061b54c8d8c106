/** Takes back a rebuild or a restore from what the members remember of it, on a machine that does not have its journal. */
import { whyCannotStart } from "../cannot-start.ts";
import { baseName, DATABASE_NAMES, type DatabaseKey, folderOf, type Site } from "@ovnha/cluster/internal/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import { pausedBy } from "../../northd/needs.ts";
import { planNorthd, undoBlockers } from "../../northd/plan.ts";
import { northdSituation } from "../../northd/state.ts";
import { makePlan, type PlanFinding } from "../../plan/plan.ts";
import type { PlanRecord } from "../../plan/record.ts";
import { type Action, type Step, step } from "../../plan/step.ts";
import { accidentText } from "../../plan/text.ts";
import {
  contextOf,
  inLane,
  type PlanContext,
  serving,
  type Target,
  targetText,
  unlocked,
} from "../../steps/context.ts";
import { moveStep } from "../../steps/files.ts";
import { forgetSteps } from "../../steps/guard.ts";
import { controlAll, freezeStep, staleAfterUndo, stopAllStep, thawStep } from "../../steps/new-cluster.ts";
import { hostFacts } from "../../survey/facts.ts";
import { isSameAddress } from "../../survey/server.ts";
import { withoutRelays } from "../../survey/relays.ts";
import { type Situation, situationsOf } from "../../survey/situation.ts";
import type { Survey } from "../../survey/survey.ts";
import type { RecoveryPlan } from "./plan.ts";

const CONNECT_MS = 180_000;

/** `losesWrites`: the operator accepts the loss of what clients have written to the new cluster. */
export function planTakeBack(site: Site, survey: Survey, record: PlanRecord, losesWrites: boolean): RecoveryPlan {
  const { site: voting, hosts } = withoutRelays(site, survey.hosts);
  return planForMembers(voting, { ...survey, hosts }, record, losesWrites);
}

function planForMembers(site: Site, survey: Survey, record: PlanRecord, losesWrites: boolean): RecoveryPlan {
  const { observation, hosts } = survey;
  const context = contextOf(site, hosts, CONNECT_MS);
  const created = record.successions.filter(({ source }) => source !== undefined);
  const all = created.flatMap(({ database: key }) => serving(site, key).map((member): Target => ({ member, key })));
  const servers = situationsOf(site, observation, survey);
  const clusterOf = ({ member, key }: Target): string | undefined =>
    servers.find((one) => one.key === key)?.servers.find(({ name }) => name === member.name)?.clusterId;
  const oldFile = ({ member, key }: Target): string | undefined =>
    hostFacts(hosts, member.name, key)?.aside?.find(({ plan, state }) => plan === record.plan && state === "old")?.path;
  const hasOld = (target: Target): boolean => oldFile(target) !== undefined;
  const hasNew = (target: Target): boolean => created.some(({ to }) => to === clusterOf(target));
  // What is there decides, not the stage: an earlier attempt may have returned some files already.
  const returned = all.filter(hasOld);
  const changed = all.filter((target) => hasOld(target) || hasNew(target));
  // Without a file, a start script would create a new cluster.
  const ran = all
    .filter((target) => hasOld(target) || (!changed.includes(target) && clusterOf(target) !== undefined))
    .filter(({ member, key }) => record.ran.some((address) => isSameAddress(address, member.addresses[key])));
  const freezes = site.profile.freeze.length > 0;
  const exchange = [
    ...(freezes ? [freezeStep(context, [])] : []),
    stopAllStep(context, changed, []),
    moveStep(context, "move", changed),
    // The plan may have converted a standalone database.
    ...forgetSteps(context, [...new Set(returned.map(({ member }) => member))], { mayBeStandalone: true }),
    returnStep(returned, (target) => folderOf(oldFile(target) ?? "")),
  ];
  // A member may have failed to store the last stage.
  const isPlaced = record.stage === "placed" || record.stage === "done" || all.some(hasNew);
  const situation = northdSituation(site, survey, [], (key, id) => keptClusters(record, servers, key).includes(id));
  const change = [
    ...(changed.length === 0 ? [] : exchange),
    ...startAgain(context, ran, isPlaced),
    ...(freezes ? [thawStep(context)] : []),
  ];
  const northd = planNorthd(context, situation, change, { resume: pausedBy(situation, [record]) });
  const blockers = [
    ...undoBlockers(site, record),
    ...northd.blockers,
    ...ran.flatMap((target) => startRefusals(survey, target)),
    ...refusals(survey, record, created.length > 0),
    ...(isPlaced && returned.length === 0 && changed.length > 0
      ? [NOTHING_OLD]
      : isPlaced && !losesWrites
        ? [{ ...LOSES_WRITES, text: LOSES_WRITES.text + accidentText(record.accidental) }]
        : []),
  ];
  const databases = created.map(({ database }) => DATABASE_NAMES[database]);
  const plan = makePlan(observation, {
    id: hosts.id,
    kind: "recovery",
    title: `Undo ${record.kind} ${record.plan} from ${new Date(record.atMs).toISOString()}`,
    databases,
    supersedes: [record.plan],
    undoes: record.plan,
    blockers,
    ...northd.fields,
    // The simulator has no model of the files that another plan has set aside.
    steps: northd.steps.map(({ effects: _effects, ...rest }) => rest),
  });
  return {
    ...plan,
    kind: "recovery",
    workFolder: hosts.workFolder,
    rehearsal: { variations: 0, reason: "the operation was started on another machine" },
    rebuilt: [],
    problems: [],
    actions: [
      `move back the database files from before ${record.kind} ${record.plan}, and start the servers that were running`,
    ],
    losses: isPlaced ? ["all writes to the new cluster (its database files are kept)"] : [],
    estimatedMs: 10_000,
    questions: northd.questions,
    warnings: northd.warnings,
  };
}

/** Returns the clusters of a database that were the site's own before the plan, and after it. */
function keptClusters(
  { successions }: PlanRecord,
  situations: readonly Situation[],
  key: DatabaseKey,
): (string | undefined)[] {
  const { from = [], to, source } = successions.find(({ database }) => database === key) ?? {};
  return source === undefined ? [to ?? situations.find((one) => one.key === key)?.clusterId] : [from[0], to];
}

function refusals({ hosts }: Survey, { kind, plan }: PlanRecord, hasMovedAll: boolean): PlanFinding[] {
  if (!hasMovedAll) {
    const text =
      `${kind} ${plan} cannot be undone. It created no new cluster, ` +
      "and a member that has rejoined cannot use its old database file";
    return [
      {
        code: "POINT_OF_NO_RETURN",
        text,
        ...advised({ text: "finish the operation instead: run {command} without --undo", command: ovnha("recover") }),
      },
    ];
  }
  return hosts.members.flatMap((member) =>
    member.reachable
      ? []
      : [
          {
            code: "MEMBER_UNREACHABLE",
            text: `${member.name} is unreachable: ${member.reason}`,
            remedy: "bring the host back, then try again",
          },
        ],
  );
}

function startRefusals({ hosts }: Survey, target: Target): PlanFinding[] {
  const obstacle = whyCannotStart(hosts, target);
  if (obstacle === undefined) return [];
  return [{ code: "CANNOT_START", text: `${targetText([target])}: ${obstacle.reason}`, ...advised(obstacle.remedy) }];
}

const LOSES_WRITES: PlanFinding = {
  code: "STILL_ALIVE",
  text: "the new cluster has already started, so an undo loses everything that clients have written to it",
  remedy: "take a backup first. Then, to accept the loss, add --accept lose-writes",
  flags: ["--undo", "--accept", "lose-writes"],
};

export const NOTHING_OLD: PlanFinding = {
  code: "NO_FILE",
  text: "the operation cannot be undone, because no member has a database file from before it",
  remedy: "leave the servers as they are. If you need different data, restore a backup",
};

function returnStep(targets: readonly Target[], oldFolder: (target: Target) => string): Step {
  return step({
    id: "return",
    phase: "place",
    title: `Move the old database files back: ${targetText(targets)}`,
    before: targets.map(unlocked),
    do: targets.flatMap((target) => {
      const { file, companions } = target.member.databases[target.key];
      const old = (path: string): string => `${oldFolder(target)}/${baseName(path)}`;
      const move = (to: string): Action => ({ kind: "move", at: target.member.name, from: old(to), to });
      return inLane(target, [file, ...companions].map(move));
    }),
    undo: {
      kind: "impossible",
      reason: "the old database files are in use again. Run a recovery to repair any remaining problems",
    },
  });
}

function startAgain(context: PlanContext, targets: readonly Target[], isPlaced: boolean): Step[] {
  const { actions, effects } = controlAll(context, targets, "start", true);
  const start = step({
    id: "start",
    phase: "start",
    title: `Start ${targetText(targets)} with the old database files`,
    do: actions,
    effects,
  });
  const tell = staleAfterUndo(context);
  const clients = step({ id: "clients", phase: "after", title: "Reset the clients", do: tell, acts: false });
  return [...(targets.length === 0 ? [] : [start]), ...(isPlaced && tell.length > 0 ? [clients] : [])];
}
