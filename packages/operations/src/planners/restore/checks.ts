/** All checks of a restore, in the order in which the plan reports them. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { isAwaited, openRecords } from "../../plan/record.ts";
import { timerWarnings } from "../../survey/election-timer.ts";
import type { SourceFacts } from "../../survey/facts.ts";
import { Findings, judgeMembers, judgeSources, judgeVersions } from "../findings.ts";
import { timeText } from "../recover/time-text.ts";
import { keptSettingsWarnings } from "../kept-settings.ts";
import { AWAITED, missingPortsRisk, stageBlockers } from "../northbound-first.ts";
import { checkBehind } from "./check-behind.ts";
import { judgeAlive, judgeCluster } from "./check-cluster.ts";
import { checkContinuous } from "./check-continuous.ts";
import { checkContested, checkDoubt, checkNorthbound, checkOrigin, checkOtherClusters } from "./check-origin.ts";
import { judgeRows } from "./check-rows.ts";
import { checkSchema } from "./check-schema.ts";
import { otherClusters, type Restore, restoreCommand } from "./decide.ts";
import { advised, ovnha } from "@ovnha/cluster/internal";

/** Returns the blockers and warnings. `given` has the sources of both stages. */
export function checkRestore(restore: Restore, given: readonly SourceFacts[]): Findings {
  const { site, facts, options, sources, databases } = restore;
  const findings = new Findings(options.accept ?? []);

  // The sources are usable, and so are the hosts.
  checkStage(restore, findings, given);
  checkRegeneration(restore, findings);
  judgeSources(sources, findings, options, facts.atMs);
  checkContinuous(restore, findings);
  checkSchema(facts, findings);
  judgeRows(facts, findings);
  judgeMembers(site, facts, findings, databases, { standalone: restore.standalone });
  judgeCluster(restore, findings);

  // The members have no data that the operator would rather keep.
  for (const source of sources) checkOtherClusters(restore, findings, source);
  const ordinary = sources.filter((source) => otherClusters(restore, source) === "none");
  for (const { database } of ordinary) judgeAlive(restore, findings, database);
  for (const source of sources) {
    checkBehind(restore, findings, source);
    checkDoubt(findings, source);
    if (ordinary.includes(source)) checkOrigin(restore, findings, source);
  }
  for (const source of given) checkReach(restore, findings, source);
  checkContested(restore, findings);

  // The site works afterwards.
  checkNorthbound(restore, findings);
  findings.warnings.push(...keptSettingsWarnings(sources));
  const clustered = sources.filter(({ database }) => !restore.standalone.includes(database));
  if (options.electionTimerMs === undefined) findings.warnings.push(...timerWarnings(site, facts, clustered));
  checkEarlierPlans(restore, findings);
  const [first] = site.members;
  if (first !== undefined)
    judgeVersions(facts, first.name, site.profile.form !== "cluster", findings, restore.standalone);
  return findings;
}

/** A source that ends before the requested time, or has a gap, would discard writes that the operator has asked to keep. */
function checkReach(restore: Restore, findings: Findings, { databaseName, endsEarly, gaps = [] }: SourceFacts): void {
  for (const gap of gaps)
    findings.refuse("SOURCE_ENDS_EARLY", gap, "choose another time, or a file that is known to cover this one");
  if (endsEarly === undefined) return;
  const { endMs, atMs } = endsEarly;
  findings.refuse(
    "SOURCE_ENDS_EARLY",
    `this ${databaseName} data ends at ${timeText(endMs)}, and lacks any writes from then until the requested time, ${timeText(atMs)}`,
    {
      text: "to search the members' logs and the continuous backup for that time, run {command}",
      command: restoreCommand(restore, "--at", new Date(atMs).toISOString()),
    },
  );
}

function checkRegeneration({ options, sources }: Restore, findings: Findings): void {
  const south = sources.find(({ database }) => database === "sb");
  if (options.rebuildSouthbound !== true || south === undefined) return;
  findings.refuse(
    "SOURCE_MISMATCH",
    `--rebuild-sb discards Southbound, but the sources include the Southbound backup ${south.path}`,
    "specify a Northbound backup instead, or run the command without --rebuild-sb",
  );
}

function checkStage(restore: Restore, findings: Findings, given: readonly SourceFacts[]): void {
  const { site, facts, options, stage, sources, relaysEmptySouthbound } = restore;
  if (stage !== "all" && sources.length === 0 && given.length > 0)
    findings.refuse(
      "SOURCE_MISMATCH",
      `this stage of the restore needs a backup of ${DATABASE_NAMES[stage]}`,
      stage === "nb"
        ? "specify both the Northbound and the Southbound backup"
        : {
            text: "specify both the Northbound and the Southbound backup, or run {command}",
            command: ovnha("recover", "--resynchronized"),
          },
    );
  // A confirmation that is given twice must not lead to another restore of Northbound.
  const isRepeated = facts.records?.some(({ awaitsResync }) => awaitsResync) === true;
  const restoresNorthbound = !isRepeated && given.some(({ database }) => database === "nb");
  const scope = { restoresNorthbound, relaysEmptySouthbound, isStandalone: restore.standalone.length > 0 };
  findings.blockers.push(...stageBlockers(site, facts.records, options, scope));
  const risk = stage === "sb" ? missingPortsRisk(facts.boundPorts) : undefined;
  if (risk !== undefined) findings.refuse("SOUTHBOUND_ERASED", risk.text, risk.remedy);
}

function checkEarlierPlans({ facts, stage, finished }: Restore, findings: Findings): void {
  if (stage === "nb") return;
  const unfinished = finished.length === 0 ? openRecords(facts.records ?? []) : [];
  for (const { kind, plan, isPaused } of unfinished)
    findings.warn(
      "NOT_HEALTHY",
      `an earlier operation (${kind} ${plan}) is unfinished, ` +
        `and this restore does not finish it${isPaused ? ", so ovn-northd stays paused" : ""}`,
      { text: "after the restore, run {command}", command: ovnha("recover"), needs: "earlier-steps" },
    );
  if (!isAwaited(facts.records)) return;
  if (stage === "all")
    findings.blockers.push({ ...AWAITED, remedy: `${AWAITED.remedy}. Then run this command with --resynchronized` });
  else if (finished.length === 0)
    findings.blockers.push({
      ...AWAITED,
      ...advised({ text: "repair Northbound first: {command}", command: ovnha("recover") }),
    });
}
