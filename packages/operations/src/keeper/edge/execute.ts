/** The fourth stage of a round: runs the plan of an authorized action, records it, and removes its temporary files. */
import { rm } from "node:fs/promises";
import type { Site } from "@ovnha/cluster/internal/core";
import { describeSetAside, type SetAsideWrites } from "@ovnha/cluster/internal";
import { execute } from "../../execute/edge/execute.ts";
import type { Result } from "../../execute/edge/result.ts";
import type { Progress } from "../../execute/edge/run.ts";
import type { Plan } from "../../plan/plan.ts";
import { hasPlacedFiles } from "../../plan/progress.ts";
import { oldSchemaNote } from "../../execute/edge/old-schemas.ts";
import { KUBE_OVN_NOTE } from "../../planners/neutron.ts";
import { removeRecord } from "../../survey/edge/records.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { Survey } from "../../survey/survey.ts";
import { ACTIONS } from "../actions.ts";
import { DAY_MS } from "../attempts.ts";
import { rebuiltCluster } from "../observed-clusters.ts";
import { hasChangedCluster } from "../outcome.ts";
import type { ActingDecision, KeeperResult } from "../types.ts";
import { countSetAside } from "./count-set-aside.ts";
import type { Facts } from "./examine.ts";
import { type Entry, readLedger, writeLedger } from "./ledger.ts";
import { pastRebuilds, type SavedState } from "./saved-state.ts";
import { lastsUntilDue } from "./until-due.ts";

export interface Execution {
  readonly site: Site;
  readonly decision: ActingDecision;
  /** What the decision was made from. */
  readonly survey: Facts & Survey;
  readonly state: SavedState;
  readonly signal: AbortSignal | undefined;
  readonly onProgress: ((progress: Progress) => void) | undefined;
}

const SET_ASIDE_MAX = 10;

/** Executes an action. The result of a successful one says what was lost, and where the discarded rows are. */
export async function executeAction(execution: Execution): Promise<KeeperResult> {
  const { site, decision, survey, state, signal } = execution;
  const { plan, losses } = decision;
  const removeWorkFolder = (): Promise<void> => rm(survey.hosts.workFolder, { recursive: true, force: true });
  // A plan is never resumed from its journal. The next plan starts from whatever it finds on the members.
  await removeWorkFolder();
  const result = await runPlan(execution).finally(removeWorkFolder);
  if (result.outcome !== "done") return result;

  const setAside = await countSetAside(placesOf(site, undefined, signal), plan, survey);
  await recordSetAside(state, setAside);
  const lost = losses.length === 0 ? [] : [`Lost: ${losses.join("; ")}`];
  const next = plan.warnings
    .filter(({ code }) => code === "NEUTRON_SYNC" || code === "TIMER_UNKNOWN" || code === "VLAN_TAGS")
    .map(({ code, text, remedy }) => (code === "VLAN_TAGS" ? `${text}; ${remedy}` : `Next: ${remedy}`));
  return { ...result, text: [result.text, ...setAside.map(describeSetAside), ...lost, ...next].join(". "), setAside };
}

async function runPlan({ site, decision, survey, state, signal, onProgress }: Execution): Promise<KeeperResult> {
  const { plan, key, text, dueMs } = decision;
  const { replacesCluster = false, waitsForHosts } = ACTIONS[decision.action];
  const { actions, history } = survey;
  const record = (outcome: Entry["outcome"]): Promise<void> =>
    writeLedger(site, { id: plan.id, key, outcome }, actions);
  let isRecorded = false;
  let declined = "another keeper may have already acted";
  // This runs under the operation lock, so of two keepers that have decided the same, the second finds the entry of the first.
  const confirm = async (): Promise<boolean> => {
    if (isRecorded) return true;
    if (dueMs !== undefined && !(await lastsUntilDue(site, survey.observation, dueMs, signal))) {
      declined = "the fault has changed before the repair was due";
      return false;
    }
    const { entries, isWhole } = await readLedger(site);
    if (!isWhole || entries.some(({ id }) => !actions.some((known) => known.id === id))) return false;
    await record("begun");
    isRecorded = true;
    return true;
  };
  // The next round reports a closed client address. Waiting for a member that has just failed would delay its repair.
  const options = { site, history, signal, onProgress, confirm, takesBack: replacesCluster, checksClients: false };
  const result = await execute(plan, { ...options, outageMs: waitsForHosts ? undefined : 0 }).catch(
    (error: unknown) => {
      if (isRecorded || signal?.aborted === true) throw error;
      return { outcome: "not begun", reason: (error as Error).message } as const;
    },
  );
  if (result.outcome === "not begun") return { outcome: "refused", text: `${text}: ${result.reason}` };
  if (result.outcome === "declined") return { outcome: "refused", text: `${text}: skipped, because ${declined}` };

  const outcome = outcomeOf(decision, result);
  if (replacesCluster && outcome !== "refused") await recordRebuild(state, plan, outcome === "done");
  // If this write fails, the entry stays `begun`, which counts toward the limits too.
  await record(outcome).catch(() => {});
  if (outcome === "refused") await removeRepeatedRecord(site, plan, survey);
  const shortfalls = (result.shortfalls ?? []).map((shortfall) => shortfall.text);
  if (outcome === "done")
    return {
      outcome,
      text: [
        text,
        ...shortfalls,
        ...(result.oldSchemas ?? []).map(oldSchemaNote),
        ...result.notes.filter((note) => note === KUBE_OVN_NOTE),
      ].join(". "),
    };
  const details = result.outcome === "stopped" ? [result.reason, ...result.notes] : result.notes;
  return { outcome, text: `${text}: ${[...details, ...shortfalls].join("; ")}` };
}

function outcomeOf({ action, plan }: ActingDecision, result: Result): KeeperResult["outcome"] {
  if (result.outcome === "stopped") {
    // A rebuild whose files were tried and rejected would fail again, and leave another copy on every member.
    const mayRetry = result.isTakenBack === true && !hasPlacedFiles(result.state);
    return !mayRetry && hasChangedCluster(plan, result.state) ? "failed" : "refused";
  }
  return ACTIONS[action].needsNorthd === true && result.shortfalls?.some(({ code }) => code === "NORTHD_DOWN")
    ? "refused"
    : "done";
}

/** An action can be refused for days. The record of its first attempt says all that those of the retries would. */
async function removeRepeatedRecord(site: Site, plan: Plan, { hosts }: Survey): Promise<void> {
  const isRepeated = (hosts.records ?? []).some(
    ({ kind, accidental = [] }) => kind === "keeper" && (plan.accidental ?? []).every((id) => accidental.includes(id)),
  );
  const pauses = plan.steps.some(({ id }) => id === "pause");
  if (isRepeated && !pauses && plan.kind === "keeper")
    await removeRecord(placesOf(site, undefined, undefined), plan.id);
}

/** Saves the rebuild for the daily limit. A verified cluster counts as observed, in case the next rounds cannot reach it. */
async function recordRebuild(state: SavedState, { id, createdMs, steps }: Plan, isVerified: boolean): Promise<void> {
  const created = (isVerified ? steps : [])
    .flatMap((step) => step.do)
    .filter((action) => action.kind === "create-cluster")
    .map(
      ({ cid, finished }) =>
        [cid, rebuiltCluster(finished?.index ?? 1, Date.now(), finished && Object.values(finished.servers))] as const,
    );
  await state.update((saved) => ({
    rebuilt: { id, atMs: createdMs, hasFailed: !isVerified },
    rebuiltBefore: pastRebuilds(saved).filter(({ atMs }) => createdMs - atMs < DAY_MS),
    observed: { ...saved.observed, ...Object.fromEntries(created) },
  }));
}

/** A file that was stopped in place and moved later keeps one entry, with its last path. */
async function recordSetAside(state: SavedState, found: readonly SetAsideWrites[]): Promise<void> {
  await state.update(({ setAside }) => {
    const others = setAside.filter(({ clusterId }) => !found.some((writes) => writes.clusterId === clusterId));
    return { setAside: [...others, ...found].slice(-SET_ASIDE_MAX) };
  });
}
