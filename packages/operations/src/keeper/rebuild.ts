/** When a keeper may carry out the plan of `recover` although it makes a new cluster. The plan itself is not changed. */
import type { Site } from "@ovnha/cluster/core";
import { planRecovery, type RecoveryFacts } from "../planners/recover/plan.ts";
import { isRebuilt, type Rebuilt } from "../planners/recover/rebuild-steps.ts";
import { summarize } from "../planners/recover/summary.ts";
import type { Decision } from "../steps/decision.ts";
import { isByHand } from "../plan/step.ts";
import { hostFacts } from "../survey/facts.ts";
import { namesOf, type Server } from "../survey/server.ts";
import { changedVolume, unmountedId, type Volumes } from "./volumes.ts";
import { mayDo, type Proposal, maintenanceOf } from "./proposal.ts";
import { reasonForPerson, unseen, wantedRepairs } from "./wanted.ts";

export const REBUILD = "rebuild";

export interface RebuildFacts {
  readonly volumes: Volumes;
  /** The plans of all keepers of the cluster. */
  readonly ownPlans: readonly string[];
  /** The rebuilds among them that have not come to their end. */
  readonly interrupted: readonly string[];
}

/** Returns the proposal, or why only a person can rebuild. */
export function proposeRebuild(
  site: Site,
  facts: RecoveryFacts,
  decisions: readonly Decision[],
  known: RebuildFacts,
): Proposal | string {
  const { ownPlans, interrupted, volumes } = known;
  const [hidden] = decisions.flatMap((decision) => unseen(decision) ?? []);
  if (hidden !== undefined) return hidden;
  // Without an examination that has seen a refusal, no agent is restarted.
  const plan = planRecovery(site, { notices: [], ...facts }, { unfinished: interrupted, resetClients: true });
  const foreign = plan.supersedes?.find((id) => !ownPlans.includes(id));
  const [reason] = [
    ...[...plan.blockers, ...plan.questions].map(({ text }) => text),
    foreign && `the plan ${foreign} of an operator is not finished`,
    maintenanceOf(site),
    ...plan.steps.filter(isByHand).map(({ title }) => `the site file has no command for this: ${title}`),
    ...decisions.filter(isRebuilt).map((decision) => doubtAboutSource(decision, facts, interrupted.length > 0)),
    ...decisions.map((decision) =>
      isRebuilt(decision)
        ? changedVolume(decision, untouched(decision, facts, interrupted), volumes)
        : unmountedId(decision, volumes),
    ),
    // An interrupted rebuild has stopped the servers and moved their files itself.
    interrupted.length > 0 ? undefined : beyondRights(site, decisions, volumes),
  ].filter((text) => text !== undefined);
  // Evidence is collected for a title, so this one is the same before and after a containment.
  const title = summarize(decisions).actions.join("; ") || "finish the interrupted rebuild";
  return reason ?? { right: REBUILD, key: REBUILD, plan: { ...plan, title } };
}

/** A folder with files of the first try is the one that was judged then, perhaps by another keeper. */
function untouched({ key, servers }: Decision, { hosts }: RecoveryFacts, interrupted: readonly string[]): Server[] {
  return servers.filter(
    ({ name }) => !hostFacts(hosts, name, key)?.aside?.some(({ plan }) => interrupted.includes(plan)),
  );
}

/** Returns why the source may lack writes that a disk or a backup has, or that the keeper has seen. */
function doubtAboutSource(decision: Rebuilt, facts: RecoveryFacts, isInterrupted: boolean): string | undefined {
  const { key, database, clusterId, servers, works, givenUp = [], rebuild } = decision;
  const { source } = rebuild;
  if (works) return `${database} still has a leader`;
  if ("takenMs" in source && source.kind === "backup") return `the newest rows of ${database} are only in a backup`;
  if ("takenMs" in source && !isInterrupted) return `the newest file of ${database} was set aside by an earlier plan`;
  const damaged = servers.filter(({ file }) => file?.damage !== undefined && file.isTorn !== true);
  if (damaged.length > 0) return `the file of ${namesOf(damaged)} is damaged, and may have newer rows behind that`;
  const [from, { index = 0, term = 0 }, name] =
    "takenMs" in source ? [source.cid, source, source.at] : [source.clusterId, source.log, source.name];
  const { clusterId: seenId, committed } = facts.history?.databases[database] ?? {};
  // The files that the first try has made have a new cluster id, and their source was judged then.
  if (isInterrupted && (from !== seenId || committed === undefined)) return undefined;
  if (committed === undefined || seenId !== clusterId) return `this keeper has never seen this ${database} commit`;
  if (committed.cutTo !== undefined)
    return `${database} has lost committed entries before, so its last commit is not known`;
  if (index < committed.index || term < committed.term)
    return `the ${database} of ${name} ends at entry ${index} in term ${term}, but the keeper has seen entry ${committed.index} committed in term ${committed.term}`;
  const known = [clusterId, ...givenUp.map((server) => server.clusterId)];
  const later = facts.backups?.find(
    (backup) => backup.database === key && !known.includes(backup.cid) && backup.takenMs > committed.atMs,
  );
  return later && `the backup ${later.path} is newer, and has another cluster id`;
}

/** The same plan repairs the other database, for which the keeper needs the usual rights. */
function beyondRights(site: Site, decisions: readonly Decision[], volumes: Volumes): string | undefined {
  const others = decisions.filter((decision) => !isRebuilt(decision));
  const [reason] = others.flatMap((decision) => reasonForPerson(decision, () => false, volumes) ?? []);
  const missing = wantedRepairs(others).find(({ right }) => !mayDo(site, right));
  return reason ?? (missing && `the same plan would ${missing.key}, which keeper.may does not allow`);
}
