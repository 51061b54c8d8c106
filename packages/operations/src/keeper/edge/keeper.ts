/** A keeper of a real cluster. Each round observes, lets the policy decide, and carries out at most one action. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { observe } from "@ovnha/cluster";
import { withWorkloads } from "@ovnha/cluster/kubernetes";
import { databasesOf, type History, type Observation, type Site, track } from "@ovnha/cluster/core";
import { execute } from "../../execute/edge/execute.ts";
import { rehearseInSurvey } from "../../execute/edge/rehearse-survey.ts";
import type { Progress } from "../../execute/edge/run.ts";
import { operationsUnderWay } from "../../execute/lock/edge/under-way.ts";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import { surveyRecovery } from "../../planners/recover/edge/survey-recovery.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { followClusters } from "../../survey/edge/records.ts";
import { SiteFiles } from "../../survey/edge/site-files.ts";
import { hasEffects } from "../../rehearse/variation.ts";
import type { Survey } from "../../survey/survey.ts";
import { mayDo } from "../proposal.ts";
import { retiredAddresses } from "../wanted.ts";
import {
  DAY_MS,
  decideKeeper,
  type KeeperDecision,
  type KeeperEvidence,
  type KeeperFacts,
  limitsOf,
} from "../policy.ts";
import { type Entry, readLedger, writeLedger } from "./ledger.ts";

export interface KeeperOptions {
  /** An absolute path, for the files that the keeper sends to members. */
  readonly workFolder: string;
  /** The folder of a `SiteMemory`, such as `stateFolder(site)`. Default: the keeper forgets the clusters when it ends. */
  readonly stateFolder?: string | undefined;
  /** Ends a round. A command that runs on a member is finished first. */
  readonly signal?: AbortSignal | undefined;
  /** Called with each decision; with `acting` before the first change. */
  readonly onDecision?: ((decision: KeeperDecision, budget: KeeperBudget) => void | Promise<void>) | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Replaces `track`, for a program that stores what it knows. `before` is the history that the observation is judged by. */
  readonly track?:
    | ((history: History | undefined, observation: Observation) => Promise<{ before?: History; history: History }>)
    | undefined;
}

export type KeeperBudget = { readonly actionsToday: number; readonly actionsPerDay: number };

/** The end of an action. */
export type KeeperResult = { readonly outcome: "done" | "failed" | "refused"; readonly text: string };

type Acting = Extract<KeeperDecision, { readonly plan: unknown }>;
type Facts = Omit<KeeperFacts, "actions"> & { readonly actions: readonly Entry[] };

/** Keeps a cluster within the limits of its site file. Several keepers may run for one cluster; only one of them acts. */
export class Keeper {
  readonly #options: KeeperOptions;
  #history: History | undefined;
  #previous: Observation | undefined;
  #evidence: KeeperEvidence | undefined;
  #files: SiteFiles | undefined;
  #isTroubled = false;
  /** An action that its rehearsal has refused. It is not tried again while it is needed. */
  #refused: { readonly key: string; readonly text: string } | undefined;

  constructor(options: KeeperOptions) {
    this.#options = options;
  }

  /** Runs one round with the site as it is now. Returns a result if it began an action. Call it every few seconds. */
  async round(written: Site): Promise<KeeperResult | undefined> {
    const { workFolder, signal } = this.#options;
    // Pods that reach the files are started only while something is wrong, and only by a keeper that may use them.
    const needsFiles = this.#isTroubled && (mayDo(written, "start") || mayDo(written, "rejoin"));
    const site = needsFiles ? await withWorkloads(written, { signal }) : written;
    const work = join(workFolder, `keeper-${process.pid}`);
    let facts = await this.#look(site);
    let decision = this.#decide(site, facts);
    this.#isTroubled = decision.state !== "idle";
    if (decision.state === "acting") {
      const { accepted } = (await this.#memory(site)?.recall()) ?? {};
      const survey = await surveyRecovery(site, { history: this.#history, accepted, workFolder: work, signal });
      this.#files = undefined;
      // The time that the survey took is not a gap in the evidence.
      this.#evidence &&= { ...this.#evidence, last: survey.observation };
      facts = { ...survey, ...(await othersWork(site)) };
      decision = this.#decide(site, facts);
      if (decision.state === "acting") decision = await this.#rehearsed(site, decision, survey);
    }
    const actionsToday = facts.actions.filter(({ ageMs }) => ageMs < DAY_MS).length;
    await this.#options.onDecision?.(decision, { actionsToday, actionsPerDay: limitsOf(site).actionsPerDay });
    if (decision.state !== "acting") return undefined;
    // Every action is followed by new evidence, whatever its result.
    this.#evidence = undefined;
    // A plan is never resumed. The next one begins with what it finds.
    await rm(work, { recursive: true, force: true });
    try {
      return await this.#act(site, decision, facts);
    } finally {
      await rm(work, { recursive: true, force: true });
    }
  }

  #memory(site: Site): SiteMemory | undefined {
    const { stateFolder } = this.#options;
    return stateFolder === undefined ? undefined : new SiteMemory(site, stateFolder);
  }

  #decide(site: Site, facts: KeeperFacts): KeeperDecision {
    const { decision, evidence } = decideKeeper(site, facts, this.#evidence);
    this.#evidence = evidence;
    if (decision.state !== "acting" || decision.key !== this.#refused?.key) this.#refused = undefined;
    return this.#refused === undefined ? decision : { state: "needs-person", text: this.#refused.text };
  }

  async #look(site: Site): Promise<Facts> {
    const { signal } = this.#options;
    const extras = ["storage", "memory", "log", "disk"] as const;
    const [observation, others] = await Promise.all([
      observe(site, { databases: databasesOf(site), extras, previous: this.#previous, signal }),
      othersWork(site),
    ]);
    const tracked = await (this.#options.track?.(this.#history, observation) ??
      this.#memory(site)?.track(this.#history, observation));
    const history =
      tracked?.before ?? (this.#history && (await followClusters(site, this.#history, observation, signal)));
    this.#history = (tracked ?? track(history, observation, { expected: site.expected })).history;
    this.#previous = observation;
    // Counting reads whole files, so it is done once while a second cluster exists, and again before an action.
    this.#files ??= new SiteFiles(placesOf(site, undefined, signal));
    const rows = await this.#files.countSplit({ observation, history });
    if (Object.keys(rows ?? {}).length === 0) this.#files = undefined;
    return { observation, history, rows, ...others };
  }

  async #rehearsed(site: Site, decision: Acting, survey: Survey): Promise<KeeperDecision> {
    const known = { stopped: retiredAddresses(site, survey.observation), signal: this.#options.signal };
    const [blocker] = (await rehearseInSurvey(decision.plan, site, survey, known)).blockers;
    if (blocker === undefined) return decision;
    this.#refused = { key: decision.key, text: `${decision.text}: ${blocker.text}` };
    return { state: "needs-person", text: this.#refused.text };
  }

  async #act(site: Site, { plan, key, text }: Acting, { actions, history }: Facts): Promise<KeeperResult> {
    const { signal, onProgress } = this.#options;
    const record = (outcome: Entry["outcome"]): Promise<void> =>
      writeLedger(site, { id: plan.id, key, outcome }, actions);
    let isRecorded = false;
    // This runs under the operation lock, so of two keepers that have decided the same, the second finds the entry of the first.
    const confirm = async (): Promise<boolean> => {
      if (isRecorded) return true;
      const { entries, isWhole } = await readLedger(site);
      if (!isWhole || entries.some(({ id }) => !actions.some((known) => known.id === id))) return false;
      await record("begun");
      isRecorded = true;
      return true;
    };
    const result = await execute(plan, { site, history, signal, onProgress, confirm }).catch((error: unknown) => {
      if (isRecorded || signal?.aborted === true) throw error;
      return { outcome: "not begun", reason: (error as Error).message } as const;
    });
    if (result.outcome === "not begun") return { outcome: "refused", text: `${text}: ${result.reason}` };
    if (result.outcome === "declined") return { outcome: "refused", text: `${text}: another keeper may have acted` };
    const hasChanged = plan.steps.some((step) => hasEffects(step) && result.state.steps.get(step.id) !== "waiting");
    const outcome = result.outcome !== "stopped" ? "done" : hasChanged ? "failed" : "refused";
    // An entry that stays `begun` counts too.
    await record(outcome).catch(() => {});
    return { outcome, text: result.outcome === "stopped" ? `${text}: ${result.reason}` : text };
  }
}

async function othersWork(site: Site): Promise<Pick<Facts, "actions" | "otherOperation">> {
  const [{ entries }, [other]] = await Promise.all([readLedger(site), operationsUnderWay(site)]);
  return { actions: entries, otherOperation: other?.text };
}
