/** The steps of a rebuild: a new cluster from the best file, with checks that nothing newer is left behind. */
import type { Site } from "@ovnha/cluster/internal/core";
import { type Check, observed, type Step } from "../../plan/step.ts";
import type { PlanContext } from "../../steps/context.ts";
import { isSavedFile, type Rebuilt } from "../../steps/decision.ts";
import { electionMs, stillDispensable } from "../../steps/members.ts";
import { newClusterSteps } from "../../steps/new-cluster.ts";
import type { RestoreFacts, SourceFacts } from "../../survey/facts.ts";
import { keepAwaySteps } from "./pods.ts";
import { newFileAddress } from "../../survey/protocol.ts";

export function rebuildSteps(
  context: PlanContext,
  hosts: RestoreFacts,
  decisions: readonly Rebuilt[],
  beforeStop: readonly Check[],
): Step[] {
  const newest = decisions.filter(({ outcome }) => outcome.isChosen !== true).flatMap(noNewerFile);
  return newClusterSteps({ ...context, site: siteOf(context.site, decisions) }, hosts, {
    clusters: decisions.map((decision) => ({
      source: sourceOf(decision),
      includeUncommitted: true,
      isChosen: decision.outcome.isChosen,
      highestIndex: decision.outcome.highestIndex,
      atMs: hosts.atMs,
    })),
    cleared: [],
    freezes: true,
    onceReady: keepAwaySteps(
      context,
      decisions.flatMap(({ outcome }) => outcome.away),
    ),
    lost: decisions.flatMap(stillLost),
    // A leader without a majority needs two election timers to give up.
    patienceMs: Math.max(...decisions.map(electionMs)),
    beforeStop: [...beforeStop, ...decisions.flatMap(hasSource), ...newest],
    // The source was copied while its server ran.
    beforeMove: newest,
  });
}

/** The members of the new clusters, at the Raft addresses that they have. */
function siteOf(site: Site, decisions: readonly Rebuilt[]): Site {
  const members = site.members.flatMap((member) => {
    const own = decisions.flatMap(({ key, outcome }) =>
      outcome.members
        .filter(({ name }) => name === member.name)
        .map((server) => [key, newFileAddress(server, key)] as const),
    );
    return own.length === 0 ? [] : [{ ...member, serves: own.map(([key]) => key), addresses: Object.fromEntries(own) }];
  });
  // The pod of a node that is away never ends, so a stop of all pods would wait in vain.
  const isPartial = site.profile.pods !== undefined && members.length < site.members.length;
  // Kube-OVN makes a cluster from a standalone file only on its first node, and only while Northbound has no leader. Otherwise
  // it sets that file aside. Finished files need neither, and keep the election timer.
  return {
    ...site,
    members,
    profile: { ...site.profile, control: isPartial ? "each" : site.profile.control, form: "cluster" },
  };
}

/** A cluster whose members cannot apply its log has a leader, and still commits nothing. */
function stillLost(decision: Rebuilt): Check[] {
  const { database, clusterId = "", outcome, works } = decision;
  return [
    ...(works ? [] : observed({ type: "no-leader", database, clusterId, away: outcome.away })),
    ...outcome.members.flatMap((server) => stillDispensable(decision, server)),
  ];
}

/** A chosen file is known to be ahead of its leader, and the plan has copied it already. */
function hasSource({ database, outcome: { source, isChosen } }: Rebuilt): Check[] {
  return isSavedFile(source) || isChosen === true
    ? []
    : observed({ type: "has-file", database, member: source.name, serverId: source.id ?? "" });
}

function noNewerFile({ database, clusterId: known, outcome: { source, members } }: Rebuilt): Check[] {
  const clusterId = known ?? ("cid" in source ? source.cid : undefined) ?? "";
  return members.flatMap((server) => {
    const isOwn = server.clusterId === clusterId;
    const lastWriteMs = isOwn ? server.file?.lastWriteMs : undefined;
    return observed({
      type: "no-newer-file",
      database,
      member: server.name,
      clusterId,
      index: isOwn ? server.log.index : 0,
      ...(isSavedFile(source) || server === source ? {} : { than: source.name }),
      ...(lastWriteMs === undefined ? {} : { lastWriteMs }),
    });
  });
}

function sourceOf({ key, database, timerMs, outcome: { source } }: Rebuilt): SourceFacts {
  if (isSavedFile(source)) return { ...source, electionTimerMs: timerMs };
  const { sizeBytes = 0, modifiedMs = 0, lastWriteMs = modifiedMs } = source.file ?? {};
  return {
    database: key,
    databaseName: database,
    at: source.name,
    path: source.member.databases[key].file,
    kind: "clustered file",
    schemaVersion: undefined,
    sizeBytes,
    contentBytes: sizeBytes,
    sha256: undefined,
    electionTimerMs: timerMs,
    takenMs: lastWriteMs,
    rows: undefined,
    verifiedMs: undefined,
    problems: [],
    cid: source.clusterId,
    index: source.log.index,
    term: source.log.term,
    uncommitted: 0,
    left: false,
    setId: undefined,
  };
}
