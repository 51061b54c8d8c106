/** Removes from an examination's remedies the commands that their planners would refuse now. */
import { type Finding, type FoundNotice, groupByCause, type History } from "@ovnha/cluster/core";
import type { FindingCause, Observation, Site, Verdict } from "@ovnha/cluster/core";
import { withRemedy } from "@ovnha/ovsdb/internal";
import type { Plan } from "../plan/plan.ts";
import { planRestart } from "../planners/restart.ts";
import { planTimer } from "../planners/timer.ts";
import type { NextStep } from "./next-step.ts";

/** The parts of an examination that contain remedies. */
export interface Remedies {
  readonly verdict: Verdict;
  readonly causes: readonly FindingCause[];
  readonly notices: readonly FoundNotice[];
}

type Facts = {
  readonly site: Site;
  readonly observation: Observation;
  readonly history: History | undefined;
  readonly nextStep: NextStep | undefined;
};

const INSTEAD_OF_RECOVERY: Partial<Record<NextStep["state"], string>> = {
  refused: "A recovery needs manual action first.",
  nothing: "A recovery would change nothing now.",
};

/** Returns the findings and notices with the planner's reason in place of each refused command. */
export function checkRemedies({ verdict, notices }: Omit<Remedies, "causes">, facts: Facts): Remedies {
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

function checkFinding(finding: Finding, facts: Facts): Finding {
  const { remedy, database } = finding;
  const text = replaceCommands(remedy.text, (command) => objectionTo(command, facts, database));
  return { ...finding, remedy: { ...remedy, text } };
}

/** Only the notice's own command is checked. Its remedy may quote others as later steps of a procedure. */
function checkNotice(notice: FoundNotice, facts: Facts): FoundNotice {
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

/** Returns why a command would not help now. A command with a placeholder depends on the operator's choice, and is not checked. */
function objectionTo(command: string, facts: Facts, database?: string): string | undefined {
  const { site, observation, history, nextStep } = facts;
  if (command === "ovnha recover") return nextStep && INSTEAD_OF_RECOVERY[nextStep.state];

  const [, member] = /^ovnha restart (\S+)$/.exec(command) ?? [];
  if (member !== undefined)
    return refusalOf("The restart", planRestart(site, observation, { history, members: [member] }));

  const [, amount, unit] = /^ovnha timer \S+ (\d+)(m?s)$/.exec(command) ?? [];
  if (amount === undefined || database === undefined) return undefined;
  const timerMs = Number(amount) * (unit === "s" ? 1_000 : 1);
  return refusalOf(`An election timer of ${timerMs} ms`, planTimer(site, observation, timerMs, { database, history }));
}

function refusalOf(change: string, { blockers: [blocker] }: Plan): string | undefined {
  if (blocker === undefined) return undefined;
  // The reader is already looking at the diagnosis.
  const reason = withRemedy(blocker).replace(/[.;] [Rr]un `ovnha doctor`[^.]*/, "");
  return `${change} would help, but has to wait: ${reason.replace(/\.$/, "")}.`;
}
