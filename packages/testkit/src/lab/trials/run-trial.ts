/** Makes the situation of a trial, lets the operator act, and asks the oracle. */
import { RECOVER } from "../interruptions.ts";
import type { Lab } from "../lab.ts";
import { type JudgeOptions, startOracle } from "../oracle/oracle.ts";
import type { Verdict } from "../oracle/verdict.ts";
import { untimed } from "../outage-goal.ts";
import { prepare, type Trial } from "./trials.ts";

export async function runTrial(lab: Lab, trial: Trial, options: JudgeOptions = {}): Promise<Verdict> {
  await trial.setUp?.(lab);
  using oracle = await startOracle(lab, trial.replacesFlows);
  await prepare(lab, trial);
  await trial.damage(lab);
  await oracle.before();
  const wrong = await complaintsOf(trial.act?.(lab) ?? lab.operator.must(...RECOVER));
  const asked = { losesNoPacket: trial.losesNoPacket, ...options };
  const hasFailed = untimed(wrong).length > 0;
  const { worse, short } = await oracle.judge(trial.demand, hasFailed ? { ...asked, patienceMs: 0 } : asked);
  return { worse, short: [...wrong, ...short] };
}

/** The oracle is also asked after a command has failed: a failure must not make things worse either. */
export function complaintsOf(action: Promise<unknown>): Promise<string[]> {
  return action.then(
    () => [],
    (error: Error) => [error.message.replace(/:?\n[\s\S]*/, "")],
  );
}
