/** The restore of a whole cluster: all servers stop, one starts from the source, and the others join it. */
import { DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/core";
import { PLAN_VERSION, type RestorePlan } from "../../plan/plan.ts";
import { hadFiles, type RestoreFacts } from "../../survey/facts.ts";
import { Findings, judgeMembers, judgeSources, judgeVersions } from "../findings.ts";
import { judgeCluster } from "./check-cluster.ts";
import { judgeRows } from "./check-rows.ts";
import type { RestoreOptions } from "./options.ts";
import { newIds, type PlanContext } from "../../steps/context.ts";
import { wholeSteps } from "../../steps/new-cluster.ts";

const DAY_MS = 24 * 3_600_000;

/**
 * Plans the restore of a cluster that is lost, or that goes back to a backup. A pure function of the site and the survey.
 * A plan with blockers is complete and can be printed, but not executed.
 */
export function planRestore(site: Site, facts: RestoreFacts, options: RestoreOptions = {}): RestorePlan {
  const { id, atMs, workFolder } = facts;
  const { sourceAgeMsMax = DAY_MS, accept = [], includeUncommitted = true } = options;
  const megabytes = Math.floor(facts.sources.reduce((sum, { contentBytes }) => sum + contentBytes, 0) / 1e6);
  const { connectMs = 180_000 + megabytes * 1_000 } = options;
  const restored = (["nb", "sb"] as const).filter((key) => facts.sources.some(({ database }) => database === key));
  const cleared: DatabaseKey[] = options.rebuildSouthbound === true && !restored.includes("sb") ? ["sb"] : [];
  const databases = [...restored, ...cleared];
  const context: PlanContext = { id, site, members: facts.members, workFolder, connectMs, ids: newIds(facts) };
  const findings = new Findings(accept);
  const judging = { nowMs: atMs, sourceAgeMsMax, accept, databases, includeUncommitted };
  judgeSources(facts.sources, findings, judging);
  judgeRows(facts, findings);
  judgeMembers(site, facts, findings, judging, workFolder);
  judgeCluster(context, facts, findings, restored, cleared);
  const [first] = site.members;
  if (first !== undefined) judgeVersions(facts, first.name, findings);
  return {
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    id,
    createdMs: atMs,
    kind: "restore",
    title: `Restore ${restored.map((key) => DATABASE_NAMES[key]).join(" and ")} on ${site.members.length} members from ${facts.sources.map(({ path }) => path).join(" and ")}`,
    databases: databases.map((key) => DATABASE_NAMES[key]),
    isDone: false,
    blockers: findings.blockers,
    warnings: findings.warnings,
    steps: wholeSteps(context, facts, options, databases, cleared),
    witnesses: [],
    profile: site.profile.name,
    workFolder,
    members: site.members.map(({ name, addresses }, index) => ({
      name,
      where: facts.members.find((member) => member.name === name)?.where ?? "",
      addresses,
      bootstraps: index === 0,
      hadFiles: hadFiles(facts, name, databases),
    })),
    sources: facts.sources.map((source) => ({
      database: source.database,
      at: source.at,
      path: source.path,
      what: `${source.kind}, schema ${source.schemaVersion ?? "without a version"}, of ${new Date(source.takenMs).toISOString()}`,
      sha256: source.sha256,
    })),
    clients: site.profile.clients,
  };
}
