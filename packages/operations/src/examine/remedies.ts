/** Removes from an examination's remedies the commands that their planners would refuse now. */
import { type Finding, type FoundNotice, groupByCause, type History } from "@ovnha/cluster/core";
import type { FindingCause, Observation, Site, Verdict } from "@ovnha/cluster/core";
import { canCommit, ofOvn } from "@ovnha/cluster/internal";
import { withRemedy } from "@ovnha/ovsdb/internal";
import type { PlanFinding } from "../plan/plan.ts";
import { planDrill } from "../planners/drill.ts";
import { planKick } from "../planners/kick.ts";
import { planRestart } from "../planners/restart.ts";
import { planTimer } from "../planners/timer.ts";
import type { NextStep } from "./next-step.ts";

/** The parts of an examination that contain remedies. */
export interface Remedies {
  readonly verdict: Verdict;
  readonly causes: readonly FindingCause[];
  readonly notices: readonly FoundNotice[];
}

/** Why a planner refuses, and what to do about it. */
export type Refusal = Pick<PlanFinding, "text" | "remedy">;

type Facts = {
  readonly site: Site;
  readonly observation: Observation;
  readonly history: History | undefined;
  readonly nextStep: NextStep | undefined;
  /** The answer of the planner of `ovnha convert`, which has to read the installed schemas. */
  readonly conversionBlockers?: readonly Refusal[] | undefined;
};

type Judged = Facts & Pick<Remedies, "verdict">;

const PLACEHOLDER_OR_OPTION = /^(?:[A-Z]+$|--)/;
const INSTEAD_OF_RECOVERY: Partial<Record<NextStep["state"], string>> = {
  refused: "A recovery needs manual action first.",
  nothing: "A recovery would change nothing now.",
};

/** Returns the findings and notices with the planner's reason in place of each refused command. */
export function checkRemedies({ verdict, notices }: Omit<Remedies, "causes">, given: Facts): Remedies {
  const facts = { ...given, verdict };
  const databases = verdict.databases.map((each) => ({
    ...each,
    findings: each.findings.map((finding) => checkFinding(finding, facts)),
  }));
  return {
    verdict: { ...verdict, databases },
    causes: databases.flatMap(({ findings }) => groupByCause(findings)),
    notices: notices.map((notice) => checkNotice(notice, facts)),
  };
}

function checkFinding(finding: Finding, facts: Judged): Finding {
  const { remedy, database } = finding;
  const text = replaceCommands(remedy.text, (command) => objectionTo(command, facts, database));
  return { ...finding, remedy: { ...remedy, text } };
}

/** Only the notice's own command is checked. Its remedy may quote others as later steps of a procedure. */
function checkNotice(notice: FoundNotice, facts: Judged): FoundNotice {
  const own = notice.command.join(" ");
  const objection = objectionTo(own, facts);
  if (objection === undefined) return notice;
  const remedy = replaceCommands(notice.remedy, (command) => (command === own ? objection : undefined));
  return { ...notice, remedy: remedy === notice.remedy ? `${remedy} ${objection}` : remedy, command: [] };
}

/** Replaces each sentence that quotes a command to which there is an objection. */
function replaceCommands(text: string, objection: (command: string) => string | undefined): string {
  return text
    .split(/(?<=\.) /)
    .map((sentence) => objection(/`(ovnha [^`]+)`/.exec(sentence)?.[1] ?? "") ?? sentence)
    .join(" ");
}

/** Returns why a command would not help now. A command with a placeholder or an option depends on the operator's choice, and is not checked. */
function objectionTo(command: string, facts: Judged, database?: string): string | undefined {
  const { site, observation, history, nextStep, conversionBlockers = [] } = facts;
  const [program, name, ...args] = command.split(" ");
  if (program !== "ovnha" || args.some((word) => PLACEHOLDER_OR_OPTION.test(word))) return undefined;
  switch (name) {
    case "recover":
      return nextStep && INSTEAD_OF_RECOVERY[nextStep.state];
    case "restart": {
      const members = args.length > 0 ? args : undefined;
      return refusalOf("The restart", planRestart(site, observation, { history, members }).blockers);
    }
    case "backup":
      return args[0] === "take" && !canBackUp(facts) ? "A backup would fail until the cluster is repaired." : undefined;
    case "drill":
      return refusalOf("A drill", planDrill(site, observation, { history }).blockers);
    case "convert":
      return refusalOf("A schema conversion", conversionBlockers);
    case "kick":
      return refusalOf("The removal", kickBlockers(args.at(-1) ?? "", facts));
    case "timer": {
      const [, amount, unit] = / (\d+)(m?s)$/.exec(command) ?? [];
      if (amount === undefined || database === undefined) return undefined;
      const timerMs = Number(amount) * (unit === "s" ? 1_000 : 1);
      const { blockers } = planTimer(site, observation, timerMs, { database, history });
      return refusalOf(`An election timer of ${timerMs} ms`, blockers);
    }
    default:
      return undefined;
  }
}

/** A backup needs a quorum, and must know which cluster is the right one. */
function canBackUp({ observation, verdict }: Judged): boolean {
  const findings = ofOvn({ verdict }).flatMap((database) => database.findings);
  return canCommit({ observation, verdict }) && !findings.some(({ code }) => code === "cluster-id-mismatch");
}

/**
 * Returns the obstacles that will still exist when the operator runs `ovnha kick`. That command reads the full server ID from a
 * database file, and a server that has just stopped needs only a few more seconds of silence.
 */
function kickBlockers(name: string, { site, observation, history }: Facts): PlanFinding[] {
  return observation.databases.flatMap(({ database }) => {
    const { blockers, target } = planKick(site, observation, name, { database, history });
    const passing = ["FULL_ID_UNKNOWN", ...(target?.liveness === "live" ? [] : ["NOT_SILENT"])];
    return blockers.filter(({ code }) => !passing.includes(code));
  });
}

function refusalOf(change: string, [blocker]: readonly Refusal[]): string | undefined {
  if (blocker === undefined) return undefined;
  // The reader is already looking at the diagnosis.
  const reason = withRemedy(blocker).replace(/[.;] [Rr]un `ovnha doctor`[^.]*/, "");
  return `${change} would help, but has to wait: ${reason.replace(/\.$/, "")}.`;
}
