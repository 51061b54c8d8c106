/** The restore of a whole cluster: every member gets a file of a new cluster with the rows of the source. */
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import { PLAN_VERSION, type Plan, type PlanFinding, type RestorePlan } from "../../plan/plan.ts";
import { withSiteFileHints } from "../../plan/site-file-advice.ts";
import { checkOptions } from "../../safety.ts";
import { hadFiles, type RestoreFacts, type SourceFacts } from "../../survey/facts.ts";
import { relayWarnings, withoutRelays } from "../../survey/relays.ts";
import { type Findings, refusalOfPlatform } from "../findings.ts";
import { AWAITED, missingPortsLoss, newerPortsLoss, UNTRANSLATED_PORTS } from "../northbound-first.ts";
import { neutronWarnings } from "../neutron.ts";
import { expectedSchemas } from "../schemas.ts";
import { checkRestore } from "./checks.ts";
import { decideRestore, type Restore, replacedClusters } from "./decide.ts";
import type { RestoreOptions } from "./options.ts";
import { restoreSteps } from "./steps.ts";

/**
 * Plans the restore of a cluster that is lost, or that goes back to a backup. A pure function of the site and the survey.
 * A plan with blockers is complete and can be printed, but not executed.
 */
export function planRestore(written: Site, hosts: RestoreFacts, options: RestoreOptions = {}): RestorePlan {
  checkOptions("planRestore", options);
  const { site: voting, hosts: surveyed } = withoutRelays(written, hosts);
  const restore = decideRestore(voting, surveyed, options);
  const findings = checkRestore(restore, surveyed.sources);
  const { steps, ...northd } = restoreSteps(restore);

  const { site, facts, stage, sources, databases, standalone, finished } = restore;
  const placesAllFiles = site.profile.form === "cluster";
  const needsOneStage = restore.relaysEmptySouthbound || standalone.length > 0;
  const traffic = databases.includes("nb") ? newerPortsLoss(site, needsOneStage) : UNTRANSLATED_PORTS;
  const isStandalone = standalone.length > 0 && standalone.length === databases.length;
  return {
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    id: facts.id,
    createdMs: facts.atMs,
    kind: "restore",
    title:
      `Restore ${sources.map(({ database }) => DATABASE_NAMES[database]).join(" and ")} on ` +
      `${plural(site.members.length, isStandalone ? "standalone member" : "member")} from ${facts.sources.map(({ path }) => path).join(" and ")}`,
    databases: databases.map((key) => DATABASE_NAMES[key]),
    ...clusterFields(restore),
    ...northd.fields,
    ...expectedSchemas(facts, databases, (key) =>
      (facts.references ?? []).map(({ database, schemaVersion }) => (database === key ? schemaVersion : undefined)),
    ),
    ...(stage === "nb" && { next: secondStage(restore, surveyed.sources, findings) }),
    ...(finished.length === 0 ? {} : { supersedes: finished.map(({ plan }) => plan) }),
    isDone: false,
    blockers: withSiteFileHints(site, [...findings.blockers, ...northd.blockers]),
    warnings: [
      ...withSiteFileHints(site, [...findings.warnings, ...northd.warnings, ...northd.questions]),
      ...relayWarnings(hosts.relays),
      ...neutronWarnings(site, sources),
    ],
    steps,
    witnesses: [],
    profile: site.profile.name,
    workFolder: facts.workFolder,
    members: site.members.map(({ name, addresses }, index) => ({
      name,
      where: facts.members.find((member) => member.name === name)?.where ?? "",
      addresses: isStandalone ? {} : addresses,
      bootstraps: !placesAllFiles && index === 0,
      hadFiles: hadFiles(facts, name, databases),
    })),
    sources: facts.sources.map((source) => ({
      database: source.database,
      at: source.at,
      path: source.path,
      what:
        `${source.isContinuous === true ? "continuous backup" : source.kind}, ` +
        `schema ${source.schemaVersion ?? "version unknown"}, dated ${new Date(source.takenMs).toISOString()}`,
      sha256: source.sha256,
    })),
    clients: restore.needsClientReset ? site.profile.clients : [],
    ...(standalone.length > 0 && { standalone: standalone.map((key) => DATABASE_NAMES[key]) }),
    losses: [
      "all writes newer than the restored data",
      ...(stage === "nb" ? [] : [traffic]),
      ...(stage === "sb" ? missingPortsLoss(facts.boundPorts) : []),
    ],
    ...refusalOfPlatform(site),
  };
}

/** Returns the clusters that the plan replaces and discards. */
function clusterFields(restore: Restore): Pick<Plan, "clusterIds" | "givesUp" | "accidental"> {
  const { facts, stage, current, databases } = restore;
  const clusterIds: Record<string, string> = {};
  const givesUp: Record<string, readonly string[]> = {};
  for (const key of databases) {
    const { predecessor, discarded } = replacedClusters(restore, key);
    if (predecessor !== undefined) clusterIds[DATABASE_NAMES[key]] = predecessor;
    if (discarded.length > 0) givesUp[DATABASE_NAMES[key]] = discarded;
  }
  const replaced = databases.flatMap((key) => current[key].clusterIds);
  // The first stage also records a newly bootstrapped Southbound, which cannot be recognized once its Northbound is gone.
  const accidental = (facts.accidental ?? []).filter((id) => stage === "nb" || replaced.includes(id));
  return { clusterIds, givesUp, ...(accidental.length > 0 && { accidental }) };
}

/** A Southbound that has survived is better than its backup, because it has the newer ports. */
function secondStage({ facts, current }: Restore, given: readonly SourceFacts[], { accepted }: Findings): PlanFinding {
  const source = given.find(({ database }) => database === "sb");
  const hasSurvived = current.sb.clusterIds.some((cluster) => facts.accidental?.includes(cluster) !== true);
  const command = source === undefined || hasSurvived ? ["recover"] : ["restore", ...namesOf(source), ...accepted];
  return { ...AWAITED, flags: [...command, "--resynchronized"] };
}

/** Returns the arguments with which a later command reads the same data. */
function namesOf({ path, requested }: SourceFacts): string[] {
  return requested === undefined ? [path] : [requested.path, "--at", new Date(requested.atMs).toISOString()];
}
