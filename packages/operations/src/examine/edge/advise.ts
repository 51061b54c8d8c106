/** Checks an examination's advice against the planners, as `ovnha doctor` does. */
import type { FoundNotice, Verdict } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { withWorkloads } from "@ovnha/cluster";
import { checkTasks, type Refusal } from "../../planners/check-advice.ts";
import { planConversion } from "../../convert/edge/plan.ts";
import { stateFolder } from "../../memory/edge/state-files.ts";
import { outlineRecovery } from "../../planners/recover/plan.ts";
import { withFileFindings } from "../file-findings.ts";
import {
  choresOf,
  mayNeedRecovery,
  type NextStep,
  plannedStep,
  refusedStep,
  unplannedStep,
  withUndelete,
} from "../next-step.ts";
import { checkRemedies } from "../remedies.ts";
import type { Examination } from "./examination.ts";
import { prepareRecovery } from "./prepare-recovery.ts";
import type { PreparedRecovery, RecoveryRequest } from "./recovery-request.ts";

export type AdviseOptions = Pick<RecoveryRequest, "env" | "variationsMax" | "signal"> & {
  /** The directory with the site's saved state. Default: `stateFolder(site)`. */
  readonly stateFolder?: string | undefined;
  /** On Kubernetes, allows the helper pods that read the database files. Without them, the next step is `unplanned`. */
  readonly mayStartPods?: boolean | undefined;
  /** The time limit for planning a recovery, in ms. Default: 90,000. */
  readonly timeoutMs?: number | undefined;
  /** Called with the reason if the helper pods cannot be used, such as a missing permission. */
  readonly onNote?: ((text: string) => void) | undefined;
  /** Called with what takes time. */
  readonly onProgress?: ((text: string) => void) | undefined;
};

export interface AdvisedExamination extends Examination {
  /** Undefined if no problem calls for a recovery or an undelete, or if an operation is in progress. */
  readonly nextStep?: NextStep | undefined;
}

/**
 * Returns the examination with the next step, and without the commands that would be refused. If a problem calls for a recovery,
 * it plans and simulates one, which may download backups. It changes no database or server.
 */
export async function adviseNextStep(
  site: Site,
  examination: Examination,
  options: AdviseOptions = {},
): Promise<AdvisedExamination> {
  const { observation, before: history, operations } = examination;
  if (operations.length > 0) return examination;
  const { step: planned, verdict = examination.verdict } = await findNextStep(site, examination, options);
  const recovery = planned && {
    ...planned,
    chores: choresOf(site, examination.verdict),
    tasks: checkTasks(planned.tasks, { site, observation, history }),
  };
  const nextStep = withUndelete(recovery, examination.notices);
  const conversionBlockers = await checkConversion(site, examination, options);
  const facts = { site, observation, history, nextStep, conversionBlockers };
  const remedies = checkRemedies({ verdict, notices: examination.notices }, facts);
  return { ...examination, ...remedies, nextStep };
}

/** Returns why a schema conversion would be refused, if a notice recommends one. */
async function checkConversion(
  site: Site,
  { notices }: Examination,
  { signal, onProgress }: AdviseOptions,
): Promise<readonly Refusal[]> {
  if (!notices.some(({ command }) => command.join(" ") === "ovnha convert")) return [];
  onProgress?.("checking whether a schema conversion would work …");
  try {
    return (await planConversion(site, { signal })).blockers;
  } catch (error) {
    signal?.throwIfAborted();
    return [{ text: (error as Error).message }];
  }
}

/** `verdict` replaces that of the examination, if helper pods have read the files. */
type Planned = { readonly step?: NextStep; readonly verdict?: Verdict };

async function findNextStep(
  site: Site,
  { health, observation, before, verdict, notices }: Examination,
  options: AdviseOptions,
): Promise<Planned> {
  if (health === "ok") return {};
  const outline = outlineRecovery(site, observation, { history: before });
  if (!mayNeedRecovery(verdict, notices, outline)) return {};
  const needsPods = site.members.some(({ tools }) => tools.kind === "pod");
  if (needsPods && (options.mayStartPods !== true || notices.some(precedesRecovery)))
    return { step: unplannedStep(verdict, outline) };

  const { signal, timeoutMs = 90_000, onProgress } = options;
  const deadline = AbortSignal.timeout(timeoutMs);
  onProgress?.(`${needsPods ? "starting helper pods, and " : ""}checking whether a recovery would work …`);
  const limited = { ...options, signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]) };
  const planned = await simulatedRecovery(site, limited).then(
    ({ plan, examination }): Planned => {
      const complete = needsPods ? withFileFindings(verdict, examination.verdict) : verdict;
      return { step: plannedStep(complete, plan), verdict: complete };
    },
    (error: Error): Planned => {
      if (signal?.aborted === true) throw error;
      // A recovery would fail with the same error, and the diagnosis must not be lost over it.
      return { step: refusedStep(verdict, [{ code: "NOT_HEALTHY", text: error.message }]) };
    },
  );
  // An interrupted survey can mistake the interruption for an unreachable host.
  return deadline.aborted ? { step: unplannedStep(verdict, outline) } : planned;
}

/** Returns whether a notice already names the next step, so that helper pods would only delay the answer. */
function precedesRecovery({ code, severity, command }: FoundNotice): boolean {
  if (code === "pods-rejected") return true;
  return code === "master-replacement" && severity !== "info" && command.join(" ") !== "ovnha recover";
}

async function simulatedRecovery(site: Site, options: AdviseOptions): Promise<PreparedRecovery> {
  const { env, variationsMax, signal, onNote } = options;
  const request = { stateFolder: options.stateFolder ?? stateFolder(site), env, variationsMax, signal };
  return await prepareRecovery(await withWorkloads(site, { signal, onNote }), request);
}
