/** Checks an examination's advice against the planners, as `ovnha doctor` does. */
import type { Site } from "@ovnha/cluster/core";
import { stateFolder } from "../../memory/edge/state-files.ts";
import { outlineRecovery } from "../../planners/recover/plan.ts";
import { mayNeedRecovery, type NextStep, plannedStep, refusedStep, unplannedStep } from "../next-step.ts";
import { checkRemedies } from "../remedies.ts";
import type { Examination } from "./examination.ts";
import { prepareRecovery, type RecoveryRequest } from "./prepare-recovery.ts";

export type AdviseOptions = Pick<RecoveryRequest, "env" | "variationsMax" | "signal"> & {
  /** The directory with the site's saved state. Default: `stateFolder(site)`. */
  readonly stateFolder?: string | undefined;
  /** The time limit for planning a recovery, in ms. Default: 60,000. */
  readonly timeoutMs?: number | undefined;
  /** Called with what takes time. */
  readonly onProgress?: ((text: string) => void) | undefined;
};

export interface AdvisedExamination extends Examination {
  /** Undefined if no problem calls for a recovery, or if an operation is in progress. */
  readonly nextStep?: NextStep | undefined;
}

/**
 * Returns the examination with the next step, and without the commands that would be refused. If a problem calls for a recovery,
 * it plans and simulates one, which may download backups. It changes nothing on the site, and starts no pod.
 */
export async function adviseNextStep(
  site: Site,
  examination: Examination,
  options: AdviseOptions = {},
): Promise<AdvisedExamination> {
  const { observation, before: history, operations } = examination;
  if (operations.length > 0) return examination;
  const nextStep = await findNextStep(site, examination, options);
  return { ...examination, ...checkRemedies(examination, { site, observation, history, nextStep }), nextStep };
}

async function findNextStep(
  site: Site,
  { health, observation, before, verdict, notices }: Examination,
  options: AdviseOptions,
): Promise<NextStep | undefined> {
  if (health === "ok") return undefined;
  const outline = outlineRecovery(site, observation, { history: before });
  if (!mayNeedRecovery(verdict, notices, outline)) return undefined;
  if (site.members.some(({ tools }) => tools.kind === "pod")) return unplannedStep(verdict, outline);

  const { env, variationsMax, signal, timeoutMs = 60_000, onProgress } = options;
  const deadline = AbortSignal.timeout(timeoutMs);
  onProgress?.("checking whether a recovery would work …");
  const step = await prepareRecovery(site, {
    stateFolder: options.stateFolder ?? stateFolder(site),
    env,
    variationsMax,
    signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]),
  }).then(
    ({ plan }) => plannedStep(verdict, plan),
    (error: Error) => {
      if (signal?.aborted === true) throw error;
      // A recovery would fail with the same error, and the diagnosis must not be lost over it.
      return refusedStep(verdict, [{ code: "NOT_HEALTHY", text: error.message }]);
    },
  );
  // An interrupted survey can mistake the interruption for an unreachable host.
  return deadline.aborted ? unplannedStep(verdict, outline) : step;
}
