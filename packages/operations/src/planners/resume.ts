/** Applies the permission to an interrupted plan, before it is resumed. The site may have changed since it was confirmed. */
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { advised, CLOCK_MARGIN_MS, ovnha } from "@ovnha/cluster/internal";
import { STOPPED_AT } from "../plan/places.ts";
import type { Plan, PlanFinding } from "../plan/plan.ts";
import type { PlanState } from "../plan/progress.ts";
import { type PlanRecord, recordOf } from "../plan/record.ts";
import { clustersOf } from "../survey/clusters.ts";
import { wasWrittenSince } from "../survey/commit-point.ts";
import { CONSENT_MS, type Copy, copyOf, sourceOf } from "../survey/copies.ts";
import { unpermittedCopies } from "../survey/permission.ts";
import { namesOf, type Server, STANDALONE } from "../survey/server.ts";
import { type Situation, situationsOf } from "../survey/situation.ts";
import type { Survey } from "../survey/survey.ts";
import { timeText } from "./recover/time-text.ts";

/** Returns a blocker for each cluster whose files the remaining steps would move, and that the plan may no longer leave behind. */
export function resumeBlockers(plan: Plan, site: Site, state: PlanState, survey: Survey): PlanFinding[] {
  const standalone = situationsOf(site, survey.observation, survey).flatMap((situation) => [
    ...standaloneBlockers(plan, state, situation),
    ...mixedModelBlockers(plan, site, situation),
  ]);
  return [...standalone, ...clusterBlockers(plan, site, state, survey)];
}

/**
 * A standalone database has no cluster for the members to record, so the journal says when the plan stopped its server. Until then,
 * a restore's flag covers new writes for as long as the check before the stop accepts it.
 */
function standaloneBlockers(plan: Plan, state: PlanState, situation: Situation): PlanFinding[] {
  const stoppedAt = state.facts.get(STOPPED_AT.fact);
  const checks = plan.steps.find(({ id }) => id === "stop")?.before ?? [];
  const hasFlag = checks.some(
    (check) => check.kind === "lost" && check.servers[0]?.databaseName === situation.database && check.acceptedUntilMs,
  );
  if (stoppedAt === undefined && (hasFlag || plan.standalone === undefined)) return [];
  const sinceMs = stoppedAt === undefined ? plan.createdMs : Number(stoppedAt);
  return serversToReplace(plan, state, situation)
    .filter(({ clusterId }) => clusterId?.startsWith(STANDALONE))
    .flatMap((server): PlanFinding[] => {
      const { modifiedMs: lastWriteMs = sinceMs } = server.file ?? {};
      if (lastWriteMs <= sinceMs + (server.state === "stopped" ? CLOCK_MARGIN_MS : 0)) return [];
      const text =
        `resuming would discard the standalone ${situation.database} on ${server.name}. ` +
        `Clients have written to it since the operation was interrupted, last at ${timeText(lastWriteMs)}`;
      return [{ code: "NEWER_FILE", text, remedy: "keep that data, or start a new restore" }];
    });
}

/** Plans of earlier releases always create a cluster. Beside a standalone database, that keeps Kube-OVN's only pod from starting. */
function mixedModelBlockers({ steps, databases }: Plan, site: Site, { database, servers }: Situation): PlanFinding[] {
  const sharesPod = site.profile.name === "kube-ovn" && site.platform?.masters?.onEmptyDisk !== "cluster";
  const [only, ...others] = servers;
  const staysStandalone =
    only?.clusterId?.startsWith(STANDALONE) && others.length === 0 && !databases.includes(database);
  const createsCluster = steps.some((step) => step.do.some(({ kind }) => kind === "create-cluster"));
  if (!sharesPod || !staysStandalone || !createsCluster) return [];
  const text = `resuming would create a cluster beside the standalone ${database}, and Kube-OVN does not start such a pair`;
  return [{ code: "NOT_CLUSTERED", text, remedy: "undo this operation, and start a new restore" }];
}

function clusterBlockers(plan: Plan, site: Site, state: PlanState, survey: Survey): PlanFinding[] {
  const own = recordOf(plan, site, state);
  if (own === undefined) return [];
  const record = { ...own, updatedMs: survey.hosts.records?.find(({ plan }) => plan === own.plan)?.updatedMs };
  const nowMs = survey.observation.endedMs;
  let earlier: readonly Copy[] = [];
  return situationsOf(site, survey.observation, survey).flatMap((situation) => {
    const { key, leader } = situation;
    const succession = record.successions.find(({ database }) => database === key);
    if (succession === undefined) return [];
    const clusterId = succession.source?.clusterId ?? succession.to;
    const leftBehind = [...clustersOf(serversToReplace(plan, state, situation))]
      .filter(([id]) => id !== succession.to && !id.startsWith(STANDALONE))
      .map(([id, servers]) => copyOf(situation, clusterId, id, servers, nowMs))
      .map((copy) => {
        const isLossAccepted = succession.from.includes(copy.clusterId) && isStillAgreed(record, copy, nowMs);
        return { ...copy, isLossAccepted };
      });
    // The plan has made its new files already, so they lack every later write.
    const source = { ...sourceOf(situation, clusterId, nowMs), lastWriteMs: Number.NEGATIVE_INFINITY };
    const sourceHasLeader = leader?.clusterId === clusterId;
    const northbound = key === "sb" ? earlier : undefined;
    earlier = leftBehind;
    return unpermittedCopies({ source, sourceHasLeader, northbound, leftBehind }).map((copy) =>
      blockerFor(situation, copy),
    );
  });
}

function serversToReplace({ steps }: Plan, state: PlanState, { key, servers }: Situation): Server[] {
  const effects = steps.filter(({ id }) => state.steps.get(id) !== "done").flatMap(({ effects = [] }) => effects);
  return servers.filter(({ name }) =>
    effects.some(
      ({ type, database, member }) => type === "take file" && database === DATABASE_NAMES[key] && member === name,
    ),
  );
}

/**
 * The operator has agreed to lose what a cluster had when the plan last acted. Later writes are covered only by a restore's flag,
 * for a day, and while the restore has not stopped any server. A wipe bootstrap has needed no flag, so it is judged again.
 *
 * For example, a restore is killed after it has stopped the servers, and the operator starts them again. The writes since then
 * were never part of the agreement, so the restore can no longer be resumed.
 */
function isStillAgreed(record: PlanRecord, { clusterId, servers }: Copy, nowMs: number): boolean {
  const { kind, stage, atMs, accidental = [] } = record;
  const hasFlag = kind === "restore" && !accidental.includes(clusterId);
  return !wasWrittenSince(record, servers) || (hasFlag && stage === "prepared" && nowMs - atMs < CONSENT_MS);
}

function blockerFor({ database }: Situation, { clusterId, servers, lastWriteMs }: Copy): PlanFinding {
  const when = lastWriteMs === undefined ? "" : `, last at ${timeText(lastWriteMs)}`;
  return {
    code: "NEWER_FILE",
    text:
      `resuming would discard ${database} cluster ${clusterId.slice(0, 8)} on ${namesOf(servers)}. ` +
      `Clients have written to it since the operation was interrupted${when}`,
    ...advised({ text: "to plan a new repair from the current state, run {command}", command: ovnha("recover") }),
  };
}
