/** The steps of a rebuild: those of a restore, from a member's file or a backup, with checks that nothing newer is left behind. */
import { baseName, folderOf, type Site } from "@ovnha/cluster/core";
import { ASIDE } from "../../plan/places.ts";
import { type Check, observed, type Step, step } from "../../plan/step.ts";
import type { RestoreFacts, SourceFacts } from "../../survey/facts.ts";
import type { PlanContext } from "../../steps/context.ts";
import { wholeSteps } from "../../steps/new-cluster.ts";
import { electionMs, stillDispensable } from "../../steps/members.ts";
import type { Rebuild, Decision } from "../../steps/decision.ts";

export type Rebuilt = Decision & { readonly rebuild: Rebuild };

export function rebuildSteps(
  context: PlanContext,
  hosts: RestoreFacts,
  decisions: readonly Rebuilt[],
  beforeStop: readonly Check[],
): Step[] {
  if (decisions.length === 0) return [];
  const facts = { ...hosts, sources: decisions.map(sourceOf) };
  const compare = step({
    id: "compare",
    phase: "look",
    title: "Check that no stopped member has a newer log",
    before: decisions.flatMap(noNewerFile),
    acts: false,
  });
  const keys = decisions.map(({ key }) => key);
  const steps = wholeSteps(
    { ...context, site: siteOf(context.site, decisions) },
    facts,
    {},
    keys,
    [],
    decisions.flatMap(noLeader),
  );
  // A leader without a majority needs two election timers to give up.
  const patienceMs = Math.max(...decisions.map(electionMs));
  // After an interruption, the old servers may have run again.
  const copied = steps
    .flatMap((each) => each.do)
    .flatMap((action): Check[] =>
      action.kind === "fetch" ? [{ kind: "copied", at: action.at, path: action.from, copy: action.to }] : [],
    );
  const inOldFolder = (check: Check): Check =>
    check.kind === "copied"
      ? { ...check, path: `${folderOf(check.path)}/${ASIDE}${context.id}/old/${baseName(check.path)}` }
      : check;
  return steps.flatMap((each) => {
    // The proof takes their place.
    if (each.id === "backup" || each.id === "clients") return [];
    if (each.phase === "freeze") return [{ ...each, patienceMs }];
    if (each.id === "place") return [{ ...each, before: [...each.before, ...copied.map(inOldFolder)] }];
    if (each.id === "move") return [{ ...each, before: [...each.before, ...copied] }];
    return each.phase === "stop" ? [{ ...each, before: [...each.before, ...beforeStop], patienceMs }, compare] : [each];
  });
}

/** The members of the new clusters, at the Raft addresses that they had. */
function siteOf(site: Site, decisions: readonly Rebuilt[]): Site {
  const members = site.members.flatMap((member) => {
    const own = decisions.flatMap(({ key, rebuild }) =>
      rebuild.members.filter(({ name }) => name === member.name).map(({ address = "" }) => [key, address] as const),
    );
    return own.length === 0 ? [] : [{ ...member, serves: own.map(([key]) => key), addresses: Object.fromEntries(own) }];
  });
  if (site.profile.pods === undefined) return { ...site, members };
  // The pod of a node that is away never ends, so a stop of all pods would wait in vain.
  const control = members.length < site.members.length ? "each" : site.profile.control;
  // Kube-OVN makes a cluster from a standalone file only on its first node, and only while Northbound has no leader. Otherwise
  // it sets that file aside. Finished files need neither, and keep the election timer.
  return { ...site, members, profile: { ...site.profile, control, form: "cluster" } };
}

function noLeader(decision: Rebuilt): Check[] {
  const { database, clusterId = "", rebuild } = decision;
  return [
    ...observed({ type: "no-leader", database, clusterId, away: rebuild.away }),
    ...rebuild.members.flatMap((server) => stillDispensable(decision, server)),
  ];
}

function noNewerFile({ database, clusterId: known, rebuild: { source, members } }: Rebuilt): Check[] {
  const clusterId = known ?? ("cid" in source ? source.cid : undefined) ?? "";
  return members.flatMap((server) => {
    const { name: member, id: serverId = "" } = server;
    if (server === source) return observed({ type: "has-file", database, member, serverId });
    const index = server.clusterId === clusterId ? server.log.index : 0;
    const than = "takenMs" in source ? {} : { than: source.name };
    return observed({ type: "no-newer-file", database, member, clusterId, index, ...than });
  });
}

function sourceOf({ key, database, timerMs, rebuild: { source } }: Rebuilt): SourceFacts {
  if ("takenMs" in source) return { ...source, electionTimerMs: timerMs };
  const { sizeBytes = 0, modifiedMs = 0 } = source.file ?? {};
  return {
    database: key,
    databaseName: database,
    at: source.name,
    path: source.member.databases[key].file,
    kind: "clustered file",
    sizeBytes,
    contentBytes: sizeBytes,
    takenMs: modifiedMs,
    cid: source.clusterId,
    index: source.log.index,
    term: source.log.term,
    electionTimerMs: timerMs,
    ...{ sha256: undefined, schemaVersion: undefined, rows: undefined, verifiedMs: undefined, setId: undefined },
    ...{ problems: [], uncommitted: 0, left: false },
  };
}
