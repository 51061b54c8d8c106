/** Removes from an examination's remedies the commands that their planners would refuse now. */
import { type AdvisedCommand, assess, type FoundNotice, groupByCause, type History } from "@ovnha/cluster/core";
import type { FindingCause, Observation, Site, Verdict } from "@ovnha/cluster/core";
import {
  adviceOf,
  adviceWithout,
  advised,
  canCommit,
  commandLine,
  commandOfWords,
  ofOvn,
  type Sentences,
  withFullStop,
  type WithRemedy,
  withRemedyOf,
} from "@ovnha/cluster/internal";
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
export type Refusal = Pick<PlanFinding, "text" | "remedy" | "advice" | "flags">;

type Facts = {
  readonly site: Site;
  readonly observation: Observation;
  readonly history: History | undefined;
  /** The answer of the recovery planner. Without it, `ovnha recover` is not checked. */
  readonly nextStep?: NextStep | undefined;
  /** The answer of the planner of `ovnha convert`, which has to read the installed schemas. */
  readonly conversionBlockers?: readonly Refusal[] | undefined;
};

type Judged = Facts & {
  /** Default: the verdict on the observation. */
  readonly verdict?: Verdict | undefined;
};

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
    findings: each.findings.map((finding) => withRemedyOf(finding, checkAdvice(finding, facts, finding.database))),
  }));
  return {
    verdict: { ...verdict, databases },
    causes: databases.flatMap(({ findings }) => groupByCause(findings)),
    notices: notices.map((notice) => checkNotice(notice, facts)),
  };
}

/** Returns a plan's manual tasks with the planner's reason in place of each refused command. */
export function checkTasks(tasks: readonly PlanFinding[], facts: Omit<Facts, "nextStep">): PlanFinding[] {
  return tasks.map((task) => (task.advice === undefined ? task : { ...task, ...advised(checkAdvice(task, facts)) }));
}

function checkAdvice(item: WithRemedy, facts: Judged, database?: string): Sentences {
  return adviceOf(item).map((part) => {
    if (part.command === undefined || part.needs === "earlier-steps") return part;
    return checkCommand(part.command, facts, database) ?? part;
  });
}

/** Only the notice's own command is checked. Its remedy may quote others as later steps of a procedure. */
function checkNotice(notice: FoundNotice, facts: Judged): FoundNotice {
  const own = commandOfWords(notice.command);
  const objection = own && checkCommand(own, facts);
  if (own === undefined || objection === undefined) return notice;
  const parts = adviceOf(notice);
  const quoting = parts.find(({ command }) => command !== undefined && commandLine(command) === commandLine(own));
  const checked =
    quoting === undefined ? [parts, objection] : parts.map((part) => (part === quoting ? objection : part));
  return { ...notice, ...advised(checked), command: [] };
}

/**
 * Asks a command's planner, and returns why the command would not help now. A command with a placeholder or an option depends on
 * the operator's choice, and is not checked.
 */
function checkCommand({ name, args }: AdvisedCommand, facts: Judged, database?: string): Sentences | undefined {
  const { site, observation, history, nextStep, conversionBlockers = [] } = facts;
  if (args.some((word) => PLACEHOLDER_OR_OPTION.test(word))) return undefined;
  switch (name) {
    case "recover": {
      const text = nextStep && INSTEAD_OF_RECOVERY[nextStep.state];
      return text && { text, insteadOf: { name, args } };
    }
    case "restart": {
      const members = args.length > 0 ? args : undefined;
      return refusalOf("The restart", planRestart(site, observation, { history, members }).blockers);
    }
    case "backup take":
      return canBackUp(facts) ? undefined : "A backup would fail until the cluster is repaired.";
    case "drill":
      return refusalOf("A drill", planDrill(site, observation, { history }).blockers);
    case "convert":
      return refusalOf("A schema conversion", conversionBlockers);
    case "kick":
      return refusalOf("The removal", kickBlockers(args.at(-1) ?? "", facts));
    case "timer": {
      const [, time] = args;
      if (time === undefined || database === undefined) return undefined;
      const timerMs = Number.parseInt(time, 10) * (time.endsWith("ms") ? 1 : 1_000);
      const { blockers } = planTimer(site, observation, timerMs, { database, history });
      return refusalOf(`An election timer of ${timerMs} ms`, blockers);
    }
    default:
      return undefined;
  }
}

/** A backup needs a quorum, and must know which cluster is the right one. */
function canBackUp({ observation, verdict = assess(observation) }: Judged): boolean {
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

function refusalOf(change: string, [blocker]: readonly Refusal[]): Sentences | undefined {
  if (blocker === undefined) return undefined;
  // The reader is already looking at the diagnosis, and has no command to which the blocker's flags could be added.
  const [first, ...others] = blocker.flags === undefined ? adviceWithout(blocker, "doctor") : [];
  const text = `${change} would help, but has to wait: ${withRemedy({ text: blocker.text, remedy: first?.text })}`;
  return withFullStop([{ ...first, text }, others]);
}
