/** Checks each command in a remedy against its planner, so that no advice names a command that would be refused. */
import { type AdvisedCommand, assess, type History, type Observation, type Verdict } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import {
  adviceOf,
  adviceWithout,
  advised,
  canCommit,
  ofOvn,
  type Sentences,
  withFullStop,
  type WithRemedy,
} from "@ovnha/cluster/internal";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import type { PlanFinding } from "../plan/plan.ts";
import { planDrill } from "./drill.ts";
import { planKick } from "./kick.ts";
import { planRestart } from "./restart.ts";
import { planTimer } from "./timer.ts";

/** Why a planner refuses, and what to do about it. */
export type Refusal = Pick<PlanFinding, "text" | "remedy" | "advice" | "flags">;

/** What the planners need to know. */
export type AdviceFacts = {
  readonly site: Site;
  readonly observation: Observation;
  readonly history: History | undefined;
  /** The answer of the recovery planner. Without it, `ovnha recover` is not checked. */
  readonly nextStep?: { readonly state: string; readonly undelete?: unknown } | undefined;
  /** The answer of the planner of `ovnha convert`, which has to read the installed schemas. */
  readonly conversionBlockers?: readonly Refusal[] | undefined;

  /** Default: the verdict on the observation. */
  readonly verdict?: Verdict | undefined;
};

const PLACEHOLDER_OR_OPTION = /^(?:[A-Z]+$|--)/;
const INSTEAD_OF_RECOVERY: Partial<Record<string, string>> = {
  refused: 'Before a recovery, resolve the problems under "Needs manual action" below.',
  nothing: "A recovery would change nothing now.",
  undelete: "First follow the advice at the end of this report, which can restore the deleted rows.",
};

/** Returns a plan's manual tasks with the planner's reason in place of each refused command. */
export function checkTasks(tasks: readonly PlanFinding[], facts: Omit<AdviceFacts, "nextStep">): PlanFinding[] {
  return tasks.map((task) => (task.advice === undefined ? task : { ...task, ...advised(checkAdvice(task, facts)) }));
}

/** Returns a remedy with the planner's reason in place of each refused command. */
export function checkAdvice(item: WithRemedy, facts: AdviceFacts, database?: string): Sentences {
  return adviceOf(item).map((part) => {
    if (part.command === undefined || part.needs === "earlier-steps") return part;
    return checkCommand(part.command, facts, database) ?? part;
  });
}

/**
 * Asks a command's planner, and returns why the command would not help now. A command with a placeholder or an option depends on
 * the operator's choice, and is not checked.
 */
export function checkCommand(
  { name, args }: AdvisedCommand,
  facts: AdviceFacts,
  database?: string,
): Sentences | undefined {
  const { site, observation, history, nextStep, conversionBlockers = [] } = facts;
  if (args.some((word) => PLACEHOLDER_OR_OPTION.test(word))) return undefined;
  switch (name) {
    case "recover": {
      const text = nextStep && INSTEAD_OF_RECOVERY[nextStep.undelete === undefined ? nextStep.state : "undelete"];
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
function canBackUp({ observation, verdict = assess(observation) }: AdviceFacts): boolean {
  const findings = ofOvn({ verdict }).flatMap((database) => database.findings);
  return canCommit({ observation, verdict }) && !findings.some(({ code }) => code === "cluster-id-mismatch");
}

/**
 * Returns the obstacles that will still exist when the operator runs `ovnha kick`. That command reads the full server ID from a
 * database file, and a server that has just stopped needs only a few more seconds of silence.
 */
function kickBlockers(name: string, { site, observation, history }: AdviceFacts): PlanFinding[] {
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
