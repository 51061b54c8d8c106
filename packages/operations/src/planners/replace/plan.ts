/** The cluster has its quorum, and one member gets new files and joins it: again, or for the first time. */
import { planNorthd } from "../../northd/plan.ts";
import { CONVERT_TO_CLUSTER, relayRefusal, whyNoCluster } from "../../survey/unclustered.ts";
import type { Observation } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type DatabaseKey, layoutOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { PlanError } from "../../plan/error.ts";
import { PLAN_VERSION, type PlannedMember, type RestorePlan } from "../../plan/plan.ts";
import { withSiteFileHints } from "../../plan/site-file-advice.ts";
import { changesOf, connectedAfter, type Decision } from "../../steps/decision.ts";
import { diskNeeds } from "../../steps/disk-needs.ts";
import { proofSteps } from "../../steps/proof.ts";
import { backupStep, preflightStep, togetherStep } from "../../steps/servers.ts";
import { hadFiles, type RestoreFacts, stoppedWith } from "../../survey/facts.ts";
import { newFileAddress } from "../../survey/protocol.ts";
import { findRelays, markRelays, withoutRelays } from "../../survey/relays.ts";
import { type Situation, situationsOf } from "../../survey/situation.ts";
import { Findings, judgeMembers, refusalOfPlatform, whyNoFileExchange } from "../findings.ts";
import { northdSituation } from "../../northd/state.ts";
import { clusterFields } from "../recover/plan.ts";
import { repairContext, repairSteps } from "../recover/steps.ts";
import type { ReplaceOptions } from "../restore/options.ts";
import { tasksAfterJoin } from "./after-join.ts";
import { checkJoined, checkNeighbour, decideRenewal } from "./renewal.ts";

/**
 * Plans the replacement of one member: stop it, keep its files, let the cluster forget its old id, and let it join again.
 * The plan can be undone until the old id is removed: a removed server never comes back. `observation` needs the extra `disk`.
 *
 * @throws PlanError `ARGUMENT` if the site has no such member.
 */
export function planReplace(
  site: Site,
  observation: Observation,
  facts: RestoreFacts,
  name: string,
  options: ReplaceOptions = {},
): RestorePlan {
  const evidence = { ...options.survey, hosts: facts, joining: [name] };
  const relays = findRelays(site, observation, evidence).filter(({ member }) => member !== name);
  const { site: voting, hosts } = withoutRelays(site, facts, relays);
  return planForMember(voting, markRelays(observation, relays), hosts, name, options);
}

function planForMember(
  site: Site,
  observation: Observation,
  facts: RestoreFacts,
  name: string,
  options: ReplaceOptions,
): RestorePlan {
  const target = site.members.find((member) => member.name === name);
  if (target === undefined)
    throw new PlanError("ARGUMENT", `the site file has no member named ${JSON.stringify(name)}`, {
      remedy: `specify one of: ${site.members.map((member) => member.name).join(", ")}`,
    });
  const { id, atMs, workFolder } = facts;
  const { accept = [], connectMs = 180_000, survey } = options;
  const databases = facts.databases.filter((key) => target.serves.includes(key));
  const findings = new Findings(accept);
  judgeMembers(site, facts, findings, databases, { only: name });
  // The operator has named the member, so the cluster of the others is the one to join, unless the whole site speaks against it.
  const others = {
    ...observation,
    databases: observation.databases.map((seen) => ({
      ...seen,
      members: seen.members.filter(({ member }) => member !== name),
    })),
  };
  const joined = situationsOf(site, others, { hosts: facts }).flatMap(({ database, clusterId }) =>
    clusterId ? [[database, clusterId]] : [],
  );
  const situations = situationsOf(site, observation, {
    hosts: facts,
    rows: survey?.rows,
    joining: [name],
    expected: { ...site.expected, clusterIds: Object.fromEntries(joined) },
  });
  for (const whole of situationsOf(site, observation, { ...survey, hosts: facts }))
    if (databases.includes(whole.key))
      checkJoined(whole, situations.find(({ key }) => key === whole.key)?.clusterId, findings);
  const relays = situations.flatMap(({ key, judged }) => (databases.includes(key) && relayRefusal(judged, name)) || []);
  const decisions = databases.flatMap((key) => {
    const judged = situations.find((one) => one.key === key)?.judged;
    const layout = judged && whyNoCluster(judged);
    if (layout !== undefined) {
      const isStandby = judged !== undefined && layoutOf(judged.view).roles[name] === "standby";
      findings.refuse(
        "NOT_CLUSTERED",
        layout,
        options.isNew === true || !isStandby
          ? CONVERT_TO_CLUSTER
          : "no replacement is needed, because a standby copies all data when it starts",
      );
      return [];
    }
    const obstacle = whyNoFileExchange(site, { member: target, key }, false);
    if (obstacle !== undefined) findings.refuse("NO_COMMANDS", obstacle.text, obstacle.remedy);
    const situation = situations.find((one) => one.key === key);
    if (situation === undefined)
      findings.refuse(
        "NOT_FOUND",
        `no status was collected for ${DATABASE_NAMES[key]}`,
        "include this database in the observation",
      );
    return (situation && decideRenewal(situation, target, options.isNew === true, findings)) ?? [];
  });
  const beside = stoppedWith([target], databases);
  for (const situation of situations) if (beside.includes(situation.key)) checkNeighbour(situation, name, findings);
  const context = repairContext(site, facts, decisions, connectMs);
  const isOwn = (key: DatabaseKey, id: string): boolean =>
    situations.every((one) => one.key !== key || one.clusterId === id);
  const northd = northdSituation(site, { hosts: facts }, decisions, isOwn);
  const repair = planNorthd(context, northd, repairSteps(context, facts, decisions));
  findings.blockers.push(...repair.blockers);
  findings.warnings.push(...repair.warnings, ...repair.questions);
  if (decisions.some((decision) => changesOf(decision).rejoins.some(({ ids }) => ids.length > 0)))
    findings.warn(
      "POINT_OF_NO_RETURN",
      "once the old server ID is removed from the cluster, the old database file can never be used again",
      "you can undo the operation only until that step",
    );
  const remaining =
    options.isNew === true && findings.blockers.length === 0 ? tasksAfterJoin(site, facts, name, decisions) : [];
  return {
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    id,
    createdMs: atMs,
    kind: "replace",
    title: `${options.isNew === true ? `Add ${name} to` : `Replace ${name} in`} ${databases.map((key) => DATABASE_NAMES[key]).join(" and ")}`,
    databases: databases.map((key) => DATABASE_NAMES[key]),
    ...clusterFields(decisions),
    ...repair.fields,
    isDone: false,
    blockers: relays.length > 0 ? relays : withSiteFileHints(site, findings.blockers),
    warnings: [...withSiteFileHints(site, findings.warnings), ...remaining],
    steps: [
      preflightStep(
        databases.map((key) => ({ member: target, key })),
        diskNeeds(site, facts, databases, name),
      ),
      ...repair.steps,
      // Other members of the site may be down, or may not have joined yet.
      ...decisions.map((decision) =>
        togetherStep(
          context,
          decision.key,
          decision.clusterId,
          site.members.filter((member) => connectedAfter(decision).includes(member.name)),
        ),
      ),
      backupStep(context, databases),
      ...proofSteps(site, {
        members: Object.fromEntries(decisions.map((decision) => [decision.key, connectedAfter(decision)])),
        databasesOnly: true,
      }),
    ],
    witnesses: [],
    profile: site.profile.name,
    workFolder,
    members: site.members.map(
      (member): PlannedMember => ({
        name: member.name,
        where: facts.members.find((found) => found.name === member.name)?.where ?? "",
        addresses: addressesAfter(member, situations, decisions),
        bootstraps: false,
        hadFiles: member.name === name && hadFiles(facts, name, databases),
      }),
    ),
    sources: [],
    clients: [],
    ...refusalOfPlatform(site),
  };
}

/** Returns the Raft addresses that a member has when the plan is done, which may differ from those in the site file. */
function addressesAfter(
  member: SiteMember,
  situations: readonly Situation[],
  decisions: readonly Decision[],
): SiteMember["addresses"] {
  const addresses = { ...member.addresses };
  for (const { key, servers } of situations) {
    const rejoins = decisions.flatMap((decision) => (decision.key === key ? changesOf(decision).rejoins : []));
    const server = [...rejoins.map((rejoin) => rejoin.server), ...servers].find(({ name }) => name === member.name);
    if (server?.address !== undefined) addresses[key] = newFileAddress(server, key);
  }
  return addresses;
}
