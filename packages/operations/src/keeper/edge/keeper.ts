/** A keeper of a real cluster. Each round observes, lets the policy decide, and carries out at most one action. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { withWorkloads } from "@ovnha/cluster/kubernetes";
import { assess, type KeeperRight, type Site } from "@ovnha/cluster/core";
import { execute } from "../../execute/edge/execute.ts";
import { rehearseInSurvey } from "../../execute/edge/rehearse-survey.ts";
import type { Progress } from "../../execute/edge/run.ts";
import { hasEffects } from "../../rehearse/variation.ts";
import type { Survey } from "../../survey/survey.ts";
import { DAY_MS } from "../attempts.ts";
import { retiredAddresses } from "../context.ts";
import type { KeeperEvidence } from "../evidence.ts";
import { limitsOf, mayDo } from "../limits.ts";
import { decideKeeper } from "../policy.ts";
import type { KeeperDecision } from "../types.ts";
import { type Entry, readLedger, writeLedger } from "./ledger.ts";
import { type Facts, Lookout, type LookoutOptions } from "./lookout.ts";

export interface KeeperOptions extends LookoutOptions {
  /** An absolute path, for the files that the keeper sends to members. A rebuild makes a copy of each database for each of them there. */
  readonly workFolder: string;
  /** Called with each decision; with `acting` before the first change. */
  readonly onDecision?: ((decision: KeeperDecision, budget: KeeperBudget) => void | Promise<void>) | undefined;
  /** Called without any wait for evidence when a database has lost its quorum, and when it has one again. */
  readonly onQuorum?: ((database: string, hasQuorum: boolean) => void) | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

export type KeeperBudget = { readonly actionsToday: number; readonly actionsPerDay: number };

/** The end of an action. */
export type KeeperResult = { readonly outcome: "done" | "failed" | "refused"; readonly text: string };

type Acting = Extract<KeeperDecision, { readonly plan: unknown }>;

const NEED_FILES: readonly KeeperRight[] = ["start", "rejoin", "contain", "rebuild"];

/** Keeps a cluster within the limits of its site file. Several keepers may run for one cluster; only one of them acts. */
export class Keeper {
  readonly #options: KeeperOptions;
  readonly #lookout: Lookout;
  readonly #withoutQuorum = new Set<string>();
  #evidence: KeeperEvidence | undefined;
  #isTroubled = false;
  /** The actions after which a survey of the hosts has found nothing left to do. */
  #settled: readonly string[] = [];
  /** An action that its rehearsal has refused. It is not tried again while it is needed. */
  #refused: { readonly key: string; readonly text: string } | undefined;

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#lookout = new Lookout(options);
  }

  /** Runs one round with the site as it is now. Returns a result if it began an action. Call it every few seconds. */
  async round(written: Site): Promise<KeeperResult | undefined> {
    const work = join(this.#options.workFolder, `keeper-${process.pid}`);
    let { site, facts, decision } = await this.#examine(written, work);
    if (decision.state === "acting") {
      const survey = await this.#lookout.survey(site, work, decision.right === "contain");
      // The time that the survey took is not a gap in the evidence.
      this.#evidence &&= { ...this.#evidence, last: survey.observation };
      facts = survey;
      decision = this.#decide(site, facts);
      if (decision.state === "acting") decision = await this.#rehearsed(site, decision, survey);
    }
    const actionsToday = facts.actions.filter(({ ageMs }) => ageMs < DAY_MS).length;
    await this.#options.onDecision?.(decision, { actionsToday, actionsPerDay: limitsOf(site).actionsPerDay });
    if (decision.state !== "acting") return undefined;
    // An action is followed by new evidence, whatever its result. A containment does not touch the site's own cluster.
    if (decision.right !== "contain") this.#evidence = undefined;
    // A plan is never resumed. The next one begins with what it finds.
    await rm(work, { recursive: true, force: true });
    try {
      return await this.#act(site, decision, facts);
    } finally {
      await rm(work, { recursive: true, force: true });
    }
  }

  async #examine(written: Site, work: string): Promise<{ site: Site; facts: Facts; decision: KeeperDecision }> {
    const { signal } = this.#options;
    // Pods that reach the files are started only while something is wrong, and only by a keeper that may use them.
    const needsFiles = this.#isTroubled && NEED_FILES.some((right) => mayDo(written, right));
    const site = needsFiles ? await withWorkloads(written, { signal }) : written;
    const maySurvey = mayDo(site, "contain") || mayDo(site, "rebuild");
    const isSurveyed = maySurvey && this.#isTroubled;
    const facts = await this.#lookout.look(site, isSurveyed ? work : undefined);
    this.#reportQuorum(site, facts);
    const decision = this.#decide(site, facts);
    // Only a survey shows a paused ovn-northd, or what is left of an interrupted rebuild.
    const open = facts.actions.flatMap(({ id, key }) => (key === "rebuild" || key.startsWith("contain") ? id : []));
    if (isSurveyed && decision.state === "idle") this.#settled = open;
    this.#isTroubled = decision.state !== "idle" || (maySurvey && open.some((id) => !this.#settled.includes(id)));
    // An accidental cluster cannot wait for the next round.
    return maySurvey && this.#isTroubled && !isSurveyed ? this.#examine(written, work) : { site, facts, decision };
  }

  #reportQuorum({ expected }: Site, { observation, history }: Facts): void {
    for (const { database, quorum } of assess(observation, { history, expected }).databases) {
      const isLost = quorum.state === "no" || quorum.state === "own";
      const isBack = quorum.state === "yes" || quorum.state === "presumed";
      if (isBack && this.#withoutQuorum.delete(database)) this.#options.onQuorum?.(database, true);
      if (!isLost || this.#withoutQuorum.has(database)) continue;
      this.#withoutQuorum.add(database);
      this.#options.onQuorum?.(database, false);
    }
  }

  #decide(site: Site, facts: Facts): KeeperDecision {
    const { decision, evidence } = decideKeeper(site, facts, this.#evidence);
    this.#evidence = evidence;
    if (decision.state !== "acting" || decision.key !== this.#refused?.key) this.#refused = undefined;
    return this.#refused === undefined ? decision : { state: "needs-person", text: this.#refused.text };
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
    const options = { site, history, signal, onProgress, confirm, takesBack: key === "rebuild" };
    const result = await execute(plan, options).catch((error: unknown) => {
      if (isRecorded || signal?.aborted === true) throw error;
      return { outcome: "not begun", reason: (error as Error).message } as const;
    });
    if (result.outcome === "not begun") return { outcome: "refused", text: `${text}: ${result.reason}` };
    if (result.outcome === "declined") return { outcome: "refused", text: `${text}: another keeper may have acted` };
    const hasChanged = plan.steps.some((step) => hasEffects(step) && result.state.steps.get(step.id) !== "waiting");
    const outcome = result.outcome !== "stopped" ? "done" : hasChanged && !result.isTakenBack ? "failed" : "refused";
    if (key === "rebuild" && outcome !== "refused") await this.#lookout.recordRebuild(plan.id, plan.createdMs);
    // An entry that stays `begun` counts too.
    await record(outcome).catch(() => {});
    return { outcome, text: result.outcome === "stopped" ? `${text}: ${result.reason}` : text };
  }
}
