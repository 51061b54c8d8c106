/** Plans as tests read them: the one command of each step, conditions as they are, and warnings as texts. */
import type { Observation } from "@ovnha/cluster/core";
import type { Command, Site } from "@ovnha/cluster/internal/core";
import { parseSite } from "@ovnha/cluster/internal";
import type { Condition } from "../../src/plan/condition.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { renderPlan as render } from "../../src/plan/render.ts";
import type { Action, Check, Step } from "../../src/plan/step.ts";
import * as kick from "../../src/planners/kick.ts";
import * as leave from "../../src/planners/leave.ts";
import * as restart from "../../src/planners/restart.ts";
import * as timer from "../../src/planners/timer.ts";

type Services = { readonly [verb in "start" | "stop" | "restart"]?: readonly Command[] } & {
  readonly control?: string;
};

/** Nine members, `node1` and so on, with the control sockets that a built observation has. */
export function siteWith(services: (member: string, database: "nb" | "sb") => Services = () => ({})): Site {
  const members = Array.from({ length: 9 }, (_, index) => {
    const name = `node${index + 1}`;
    const server = (database: "nb" | "sb") => ({ control: `/run/${name}.ctl`, ...services(name, database) });
    return { name, address: `10.0.0.${index + 1}`, nb: server("nb"), sb: server("sb") };
  });
  return parseSite(JSON.stringify({ members }), "test");
}

export const SITE: Site = siteWith();
/** No commands start or stop a server. */
export const BY_HAND: Site = siteWith(() => ({ start: [], stop: [], restart: [] }));

export interface StepView extends Omit<Step, "before" | "after"> {
  readonly kind: "look" | "act" | "wait";
  readonly command?: { readonly at: string; readonly program: string; readonly args: readonly string[] };
  readonly before: readonly Condition[];
  readonly after: readonly Condition[];
}

type View<P extends Plan> = Omit<P, "steps" | "warnings"> & {
  readonly steps: readonly StepView[];
  readonly warnings: readonly string[];
  readonly plan: P;
};

const conditions = (checks: readonly Check[]): Condition[] =>
  checks.flatMap((check) => (check.kind === "observed" ? [check.condition] : []));

function commandOf(action: Action | undefined): StepView["command"] {
  if (action?.kind !== "run") return undefined;
  const [program, ...args] = action.command;
  return { at: action.at, program, args };
}

function view<P extends Plan>(plan: P): View<P> {
  const steps = plan.steps.map((step): StepView => {
    const command = commandOf(step.do[0]);
    return {
      ...step,
      kind: step.acts ? "act" : step.do.length > 0 ? "look" : "wait",
      ...(command === undefined ? {} : { command }),
      before: conditions(step.before),
      after: conditions(step.after),
    };
  });
  return { ...plan, steps, warnings: plan.warnings.map(({ text }) => text), plan };
}

type WithSite<T> = T & { readonly site?: Site | undefined };

export const planKick = (
  seen: Observation,
  target: string,
  { site = SITE, ...options }: WithSite<Parameters<typeof kick.planKick>[3]>,
): View<kick.KickPlan> => view(kick.planKick(site, seen, target, options));
export const planLeave = (
  seen: Observation,
  member: string,
  { site = SITE, ...options }: WithSite<Parameters<typeof leave.planLeave>[3]>,
): View<Plan> => view(leave.planLeave(site, seen, member, options));
export const planElectionTimer = (
  seen: Observation,
  ms: number,
  { site = SITE, ...options }: WithSite<timer.TimerOptions>,
): View<Plan> => view(timer.planTimer(site, seen, ms, options));
export const planRollingRestart = (
  seen: Observation,
  { site = SITE, ...options }: WithSite<restart.RestartOptions> = {},
): View<restart.RestartPlan> => view(restart.planRestart(site, seen, options));

export const renderPlan = ({ plan }: View<Plan>, format?: "text" | "markdown"): string => render(plan, { format });
export { checkCondition } from "../../src/survey/conditions.ts";
export { gate, type GateReason } from "../../src/execute/gate/gate.ts";
export type { Condition } from "../../src/plan/condition.ts";
export type { PlanCode } from "../../src/plan/plan.ts";
export { timerLadder } from "@ovnha/simulator/internal/core";
