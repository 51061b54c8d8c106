/** The cluster has its quorum, and one member gets new files and joins it: again, or for the first time. */
import { DATABASE_NAMES, type DatabaseKey, type Observation, type Site } from "@ovnha/cluster/core";
import { OperationError } from "../../plan/error.ts";
import { PLAN_VERSION, type PlannedMember, type RestorePlan } from "../../plan/plan.ts";
import { observed } from "../../plan/step.ts";
import { commandText } from "../../plan/text.ts";
import { diskNeeds } from "../../steps/disk-needs.ts";
import { hadFiles, type RestoreFacts, stoppedWith } from "../../survey/facts.ts";
import { Findings, judgeMembers } from "../findings.ts";
import { judgeIdentity } from "./check-identity.ts";
import { type Healthy, judgeNeighbour, judgeQuorum } from "./check-quorum.ts";
import { replaceSteps } from "./steps.ts";
import type { ReplaceOptions } from "../restore/options.ts";
import { newIds, type PlanContext } from "../../steps/context.ts";
import { backupStep, preflightStep } from "../../steps/servers.ts";

/**
 * Plans the replacement of one member: stop it, keep its files, let the cluster forget its old id, and let it join again.
 * The plan can be undone until the old id is removed: a removed server never comes back. `observation` needs the extra `disk`.
 *
 * @throws OperationError `ARGUMENT` if the site has no such member.
 */
export function planReplace(
  site: Site,
  observation: Observation,
  facts: RestoreFacts,
  name: string,
  options: ReplaceOptions = {},
): RestorePlan {
  const target = site.members.find((member) => member.name === name);
  if (target === undefined)
    throw new OperationError("ARGUMENT", `the site has no member ${JSON.stringify(name)}`, {
      remedy: `name one of ${site.members.map((member) => member.name).join(", ")}`,
    });
  const { id, atMs, workFolder } = facts;
  const { accept = [], connectMs = 180_000 } = options;
  const databases = facts.databases.filter((key) => target.serves.includes(key));
  const context: PlanContext = { id, site, members: facts.members, workFolder, connectMs, ids: newIds(facts) };
  const findings = new Findings(accept);
  const judging = { nowMs: atMs, sourceAgeMsMax: 0, accept, databases, includeUncommitted: false };
  judgeMembers(site, facts, findings, judging, workFolder, name);
  const healthy = new Map<DatabaseKey, Healthy>();
  for (const key of databases) {
    const found = judgeQuorum(context, facts, findings, target, key);
    if (found !== undefined) {
      healthy.set(key, found);
      judgeIdentity(site, observation, findings, name, found);
    }
    if (options.isNew === true && found !== undefined && found.ghosts.length > 0)
      findings.refuse(
        "ADDRESS",
        `${DATABASE_NAMES[key]} already has a server at ${target.addresses[key]}`,
        `if that server is down, run: ovnha recover; to give it up, run: ${commandText(["ovnha", "replace", name])}`,
      );
    const { stop, start } = target.databases[key];
    if (stop.length === 0 || start.length === 0)
      findings.refuse(
        "NO_COMMANDS",
        `no commands are known that stop and start ${DATABASE_NAMES[key]} on ${name}`,
        "give the commands in the site file",
      );
  }
  const beside = stoppedWith([target], databases);
  for (const key of beside) judgeNeighbour(facts, findings, target, key);
  const own = facts.members.find((member) => member.name === name);
  // Until the server is stopped, another member may be lost.
  const tolerant = observed(
    ...beside
      .filter((key) => own?.reachable === true && own.databases[key]?.server?.connected === true)
      .map((key) => ({ type: "tolerance", database: DATABASE_NAMES[key], least: 1 }) as const),
  );
  if ([...healthy.values()].some(({ ghosts }) => ghosts.length > 0))
    findings.warn(
      "POINT_OF_NO_RETURN",
      "once the cluster has forgotten the old server id, its file can never come back",
      "until then everything can be undone",
    );
  return {
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    id,
    createdMs: atMs,
    kind: "replace",
    title: `${options.isNew === true ? `Add ${name} to` : `Replace ${name} in`} ${databases.map((key) => DATABASE_NAMES[key]).join(" and ")}`,
    databases: databases.map((key) => DATABASE_NAMES[key]),
    clusterIds: Object.fromEntries([...healthy.values()].map(({ key, cid }) => [DATABASE_NAMES[key], cid])),
    isDone: false,
    blockers: findings.blockers,
    warnings: findings.warnings,
    steps: [
      preflightStep(
        databases.map((key) => ({ member: target, key })),
        diskNeeds(site, facts, databases, workFolder, name),
      ),
      ...replaceSteps(context, target, [...healthy.values()], tolerant),
      backupStep(context, databases),
    ],
    witnesses: [],
    profile: site.profile.name,
    workFolder,
    members: site.members.map(
      (member): PlannedMember => ({
        name: member.name,
        where: facts.members.find((found) => found.name === member.name)?.where ?? "",
        addresses: member.addresses,
        bootstraps: false,
        hadFiles: member.name === name && hadFiles(facts, name, databases),
      }),
    ),
    sources: [],
    clients: [],
  };
}
