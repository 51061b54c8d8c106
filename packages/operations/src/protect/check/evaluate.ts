/** Turns what the check has read into its answer. */
import type { Observation } from "@ovnha/cluster/core";
import { serverRowOf } from "@ovnha/cluster/internal/core";
import { evaluateBackups, storedBackupsOf } from "./backups.ts";
import { type CheckFacts, type Installation, type RunningCluster, type Statuses, worstOf } from "./facts.ts";
import { isUnguarded, keeperStatus, repairOutlook } from "./keeper.ts";
import { admissionFault } from "./kubernetes.ts";
import type { PartName, ProtectionCheck, ProtectionPart, RepairOutlook } from "./types.ts";
import { keeperWarnings, locationWarnings } from "./warnings.ts";

const PARTS: readonly PartName[] = [
  "keeper",
  "backups",
  "continuous-backup",
  "offsite",
  "disk-guards",
  "exporter",
  "gate",
];

type Answer = Omit<ProtectionCheck, "unprotected">;
type Evaluated = {
  readonly statuses: Statuses;
  readonly backups: Answer["backups"];
  readonly repair: RepairOutlook | undefined;
};

/** Returns the one cluster that serves each of these databases. Without it, no backup can be attributed to the site. */
export function runningClusters(names: readonly string[], { databases }: Observation): CheckFacts["clusters"] {
  if (names.length === 0) return new Error("No member serves Northbound or Southbound. Check the site file.");
  const clusters: RunningCluster[] = [];
  for (const database of names) {
    const rows = databases
      .filter((each) => each.database === database)
      .flatMap(({ members }) => members.flatMap((seen) => serverRowOf(seen) ?? []))
      .filter(({ connected, model }) => connected && model !== "relay");
    const ids = [...new Set(rows.map(({ cid }) => cid))];
    if (ids.length !== 1)
      return new Error(`Found ${ids.length} working ${database} clusters instead of one. Run \`ovnha doctor\`.`);
    clusters.push({ database, clusterId: ids[0] });
  }
  return clusters;
}

/** Every installation must work, but one good backup and one able keeper are enough for a recovery. */
export function evaluateProtection(facts: CheckFacts): Answer {
  const evaluated = facts.installations.map((installation) => evaluateInstallation(installation, facts));
  const parts = PARTS.map((name): ProtectionPart => {
    const status = worstOf([...evaluated.map(({ statuses }) => statuses[name]), facts.others[name]]);
    return { name, ...(status ?? { state: "not-set-up", text: "" }) };
  });
  const isComplete = facts.others.keeper === undefined;
  const repair = {
    ...bestRepair(evaluated, isComplete),
    ...(isUnguarded(facts.others["disk-guards"]) && { isUnguarded: true }),
  };
  const found = { parts, backups: bestBackups(evaluated, isComplete), repair };
  const holders = facts.installations.filter((_installation, at) => typeof evaluated[at]?.backups === "object");
  const warnings = [...locationWarnings(holders), ...facts.installations.flatMap(keeperWarnings)];
  const stored = typeof found.backups === "string" && { storedBackups: facts.installations.flatMap(storedBackupsOf) };
  return { state: stateOf({ ...found, warnings }), ...found, ...stored, warnings };
}

function evaluateInstallation(
  installation: Installation,
  { clusters, actions, admission, doubts, others }: CheckFacts,
): Evaluated {
  const { statuses: ofBackups, summary } = evaluateBackups(installation, clusters, doubts);
  const keeper = worstOf([keeperStatus(installation, clusters), admissionFault(installation)]);
  const evidence: Statuses = { ...ofBackups, keeper };
  const statuses: Statuses = Object.fromEntries(
    PARTS.map((name) => {
      const service = installation.services[name];
      const inRam = evidence[name] && installation.inRam?.[name === "continuous-backup" ? "backups" : name];
      // A stopped service explains the missing evidence.
      return [name, service?.state === "failing" ? service : worstOf([evidence[name], inRam, service])];
    }),
  );
  const withGuards = { ...statuses, "disk-guards": others["disk-guards"] };
  const repair = statuses.keeper && repairOutlook(installation, withGuards, { actions, admission });
  return { statuses, backups: summary, repair };
}

function bestBackups(evaluated: readonly Evaluated[], isComplete: boolean): Answer["backups"] {
  const all = evaluated.map(({ backups }) => backups);
  const [best] = all.filter((each) => typeof each === "object").sort((first, second) => first.lossMs - second.lossMs);
  return best ?? (isComplete && !all.includes("unknown") ? "none" : "unknown");
}

function bestRepair(evaluated: readonly Evaluated[], isComplete: boolean): RepairOutlook {
  const all = evaluated.flatMap(({ repair }) => repair ?? []);
  const [best] = [true, undefined, false].flatMap((answer) =>
    all.filter(({ wouldRestore }) => wouldRestore === answer),
  );
  const reason = isComplete ? "no keeper was found" : "no keeper could be checked";
  return best ?? { wouldRestore: isComplete ? false : undefined, reasons: [reason], isBlocked: false };
}

function stateOf({ parts, backups, repair, warnings = [] }: Omit<Answer, "state">): Answer["state"] {
  const worst = worstOf(parts)?.state;
  const losesAlerts = warnings.some(({ code }) => code === "alerts-undelivered");
  if (worst === "failing" || backups === "none" || repair.isBlocked || losesAlerts) return "unprotected";
  if (worst !== "working" || backups === "unknown" || repair.wouldRestore === undefined) return "unknown";
  return repair.wouldRestore && repair.isUnguarded !== true ? "protected" : "partial";
}
