/** A keeper of a real cluster. A round has five stages: examine, propose, authorize, execute and report. */
import type { FoundNotice, Observation } from "@ovnha/cluster/core";
import { serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import type { SetAsideWrites } from "@ovnha/cluster/internal";
import { withWorkloads } from "@ovnha/cluster";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { hasUnconfirmedFinding } from "../../examine/edge/examine.ts";
import { REBUILD_VARIATIONS, rehearseInSurvey } from "../../execute/edge/rehearse-survey.ts";
import type { Progress } from "../../execute/edge/run.ts";
import { storageWarnings } from "../../memory/edge/ram.ts";
import { checkOptions } from "../../safety.ts";
import { situationsOf } from "../../survey/situation.ts";
import type { Survey } from "../../survey/survey.ts";
import { ACTIONS } from "../actions.ts";
import { DAY_MS } from "../attempts.ts";
import { failureAlert } from "../authorize.ts";
import { retiredAddresses } from "../make-context.ts";
import type { KeeperEvidence } from "../evidence.ts";
import { limitsOf, mayDo } from "../limits.ts";
import { countActionsToday, mayHaveLeftovers } from "../past-actions.ts";
import { DANGER, decideKeeper } from "../policy.ts";
import { hasOtherCluster, hasQuorum } from "../quorum.ts";
import { replacementOf } from "../replacement.ts";
import { Reporter, type ReportOptions } from "../report.ts";
import { rescueNeed, wipedMembers } from "../rescue.ts";
import { backoffOf, simulationKey } from "../retry.ts";
import type { ActingDecision, KeeperDecision, KeeperResult, PastAction } from "../types.ts";
import { type Facts, KeeperExaminer } from "./examine.ts";
import { executeAction } from "./execute.ts";
import { FullBackup } from "./full-backup.ts";
import type { MemoryOptions } from "./memory.ts";
import { Rescuer } from "./rescue.ts";
import { SavedState } from "./saved-state.ts";
import { ownWorkFolder, removeStaleCopies } from "./stale-copies.ts";
import { PendingUploads } from "./uploads.ts";

export interface KeeperOptions extends MemoryOptions, ReportOptions {
  /** An absolute path, for the files that the keeper sends to members. A rebuild makes a copy of each database for each of them there. */
  readonly workFolder: string;
  /** Called in every round; with `acting` before the first change. */
  readonly onDecision?: ((decision: KeeperDecision, budget: KeeperBudget) => void | Promise<void>) | undefined;
  /** Called after each examination. The notices include warnings that the keeper does not act on, such as a lagging backup. */
  readonly onNotices?: ((notices: readonly FoundNotice[]) => void) | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

export type KeeperBudget = { readonly actionsToday: number; readonly actionsPerDay: number };

/** While nothing changes, the full examination runs after this many polls or this time, whichever comes first. */
const QUIET = { pollsMax: 5, msMax: 60_000 };
/** A new finding gets this many full examinations in a row to be confirmed. A hint from a log alone never is. */
const UNCERTAIN_ROUNDS_MAX = 5;
const REFUSALS_MAX = 20;
/** The pause between rounds while the next one may begin a repair or its evidence time, in ms. */
const SHORT_PAUSE_MS = 2_000;

type Examined = { readonly site: Site; readonly facts: Facts; readonly decision: KeeperDecision };

/** Keeps a cluster within the limits of its site file. Several keepers may run for one cluster; only one of them acts. */
export class Keeper {
  readonly #options: KeeperOptions;
  readonly #state: SavedState;
  readonly #examiner: KeeperExaminer;
  readonly #rescuer: Rescuer;
  readonly #uploads: PendingUploads;
  readonly #fullBackup: FullBackup;
  readonly #reporter: Reporter;
  #evidence: KeeperEvidence | undefined;
  /** The last examination, if it found a healthy site. */
  #quiet: { readonly examined: Examined; readonly siteJson: string; readonly atMs: number; polls: number } | undefined;
  /** When the keeper last decided or acted, and how long it has paused since, by the monotonic clock. A round that failed counts as a pause. */
  #decidedMs = performance.now();
  #pausedMs = 0;
  #uncertainRounds = 0;
  #needsSurvey = false;
  /** When the next round is worth running early, in ms since 1970. */
  #nextRoundMs = Infinity;
  /** The backup directory at the last check for storage in RAM. */
  #checkedStorage: Pick<Site, "backups"> | undefined;
  /** Refused attempts, for the backoff. Those that never got the operation lock are missing from the ledger. */
  #refusals: readonly { readonly id: string; readonly key: string; readonly atMs: number }[] = [];
  /** A repair that the simulation has found unsafe. It is not tried again until its plan changes. */
  #unsafe: { readonly key: string; readonly alert: KeeperDecision } | undefined;
  /** Unlike `#unsafe`, this outlasts the changes that a release makes to the plan. */
  #isRebuildUnsafe = false;

  constructor(options: KeeperOptions) {
    checkOptions("Keeper", options);
    this.#options = options;
    this.#state = new SavedState(options.stateFolder);
    this.#examiner = new KeeperExaminer(options, this.#state);
    this.#rescuer = new Rescuer(options, this.#state);
    this.#uploads = new PendingUploads(options.signal);
    this.#fullBackup = new FullBackup(options, () => this.#uploads.request());
    this.#reporter = new Reporter(options);
  }

  /**
   * Runs one round with the site as it is now. Returns a result if it began an action. Call it every few seconds.
   * A backup or an upload may continue after the round, until it is complete or the signal is raised.
   */
  async round(written: Site): Promise<KeeperResult | undefined> {
    this.#nextRoundMs = Infinity;
    this.#pausedMs = performance.now() - this.#decidedMs;
    const examined = (await this.#lastIfUnchanged(written)) ?? (await this.#examine(written));
    if (hasOutage(examined) || examined.facts.otherOperation !== undefined) this.#fullBackup.cancel();
    else if (examined.decision.state === "idle") void this.#fullBackup.takeIfDue(written, examined.facts);
    if (examined.decision.state === "acting") return this.#act(examined.site, examined.decision);
    await this.#announce(examined);
    void this.#uploads.upload(written);
    if (!hasOutage(examined)) await this.#warnAboutStorage(written);
    return undefined;
  }

  /** Returns how long to pause before the next round: `intervalMs`, or less if that would prolong an outage. */
  pauseMs(intervalMs: number): number {
    return Math.min(intervalMs, Math.max(SHORT_PAUSE_MS, this.#nextRoundMs - Date.now()));
  }

  /** Returns the acknowledged writes that this keeper has set aside in the last 24 hours. */
  async setAsideWrites(): Promise<SetAsideWrites[]> {
    return (await this.#state.read()).setAside.filter(({ atMs }) => Date.now() - atMs < DAY_MS);
  }

  /** Warns once, and again if the site file names another backup directory. */
  async #warnAboutStorage({ backups }: Site): Promise<void> {
    if (this.#checkedStorage !== undefined && this.#checkedStorage.backups === backups) return;
    this.#checkedStorage = { backups };
    const { stateFolder, onEvent, signal } = this.#options;
    for (const text of await storageWarnings(backups, stateFolder, signal)) onEvent?.({ event: "warning", text });
  }

  /** Returns the last examination if it was healthy, is recent, and the client ports show no change. */
  async #lastIfUnchanged(written: Site): Promise<Examined | undefined> {
    const quiet = this.#quiet;
    if (quiet === undefined || quiet.siteJson !== JSON.stringify(written)) return undefined;
    if (quiet.polls++ >= QUIET.pollsMax || performance.now() - quiet.atMs >= QUIET.msMax) return undefined;
    return (await this.#examiner.isUnchanged(written)) ? quiet.examined : undefined;
  }

  async #examine(written: Site): Promise<Examined> {
    const { signal, workFolder } = this.#options;
    this.#quiet = undefined;
    // A survey runs only while something is wrong.
    const isThorough = this.#needsSurvey;
    const isSurveyed = isThorough && maySurvey(written);
    const site = isSurveyed ? await withWorkloads(written, { signal }) : written;
    const found = await this.#examiner.examine(site, isSurveyed ? ownWorkFolder(workFolder) : undefined);
    await this.#reactAtOnce(site, found);
    const facts = await this.#examiner.addFiles(site, found, isThorough);
    const examined = { site, facts, decision: this.#decide(site, facts) };

    const isOutage = hasOutage(examined);
    if (!isOutage) {
      this.#isRebuildUnsafe = false;
      this.#rescuer.endOutage();
      this.#reporter.endOutage(examined.decision);
    }
    const hasHostFault = isOutage && replacementOf(site, facts)?.isOnlyFault !== true;
    this.#needsSurvey = hasHostFault || (maySurvey(written) && (await this.#hasUncheckedActions(examined)));
    if (this.#needsSurvey && !isThorough) {
      if (isOutage) this.#reporter.decision({ state: "waiting", text: "found a fault; inspecting the hosts" });
      // A split brain cannot wait for the next round.
      return this.#examine(written);
    }
    this.#options.onNotices?.(facts.notices ?? []);
    if (this.#isSettled(examined))
      this.#quiet = { examined, siteJson: JSON.stringify(written), atMs: performance.now(), polls: 0 };
    return examined;
  }

  /** Returns whether an action may still have left something behind. If a survey has found nothing, that is saved. */
  async #hasUncheckedActions({ facts, decision }: Examined): Promise<boolean> {
    const ids = facts.actions.filter(mayHaveLeftovers).map(({ id }) => id);
    const states = Object.values(facts.hosts?.northd ?? {});
    // A paused instance does not answer while it loads a database, and a query can fail.
    const hasUnread = states.includes("silent") || states.includes("unknown");
    const mayBePaused = hasUnread || (decision.state !== "idle" && states.includes("paused"));
    const isClean = facts.hosts !== undefined && facts.otherOperation === undefined && !mayBePaused;
    const { cleanedUp } = await this.#state.update(() => (isClean ? { cleanedUp: ids } : {}));
    return ids.some((id) => !cleanedUp.includes(id));
  }

  /** Returns whether the next rounds may rely on this examination. */
  #isSettled({ facts, decision }: Examined): boolean {
    const isIdle = decision.state === "idle" && facts.otherOperation === undefined;
    const isUncertain = isIdle && facts.verdict !== undefined && hasUnconfirmedFinding(facts.verdict);
    this.#uncertainRounds = isUncertain ? this.#uncertainRounds + 1 : 0;
    return isIdle && (!isUncertain || this.#uncertainRounds > UNCERTAIN_ROUNDS_MAX);
  }

  /** Does what needs no evidence and no permission: reports the quorum, frees disk space, and begins an emergency backup. */
  async #reactAtOnce(site: Site, facts: Facts): Promise<void> {
    const situations = situationsOf(site, facts.observation, facts);
    for (const situation of situations)
      this.#reporter.quorum(situation.database, hasQuorum(situation), hasOtherCluster(situation));
    // A plan moves files on purpose, and keeps them. A reboot inside the gate can wipe a disk like any other.
    if (facts.otherOperation !== undefined && facts.isGateHeld !== true) return;
    for (const situation of situations) this.#reporter.wiped(situation.database, wipedMembers(situation));
    await removeStaleCopies(this.#options.workFolder);
    this.#rescuer.start(site, rescueNeed(situations));
  }

  /** Returns the ledger, and the refusals that are missing from it. */
  #attempts({ actions }: Facts): PastAction[] {
    const unrecorded = this.#refusals
      .filter(({ id }) => !actions.some((action) => action.id === id))
      .map(({ id, key, atMs }): PastAction => ({ id, key, outcome: "refused", ageMs: performance.now() - atMs }));
    return [...actions, ...unrecorded];
  }

  #decide(site: Site, facts: Facts): KeeperDecision {
    const pace = { pausedMs: this.#pausedMs, nowMs: Date.now() };
    const own = { actions: this.#attempts(facts), isRebuildUnsafe: this.#isRebuildUnsafe, pace };
    const { decision, evidence } = decideKeeper(site, { ...facts, ...own }, this.#evidence);
    this.#evidence = evidence;
    this.#decidedMs = performance.now();
    this.#pausedMs = 0;
    if (decision.state !== "acting" || simulationKey(decision) !== this.#unsafe?.key) this.#unsafe = undefined;
    return this.#unsafe?.alert ?? decision;
  }

  /** Surveys the site again, simulates the plan, and executes it if the action is still authorized. */
  async #act(site: Site, first: ActingDecision): Promise<KeeperResult | undefined> {
    const { signal, onProgress, workFolder } = this.#options;
    const { changesOwnCluster } = ACTIONS[first.action];
    if (changesOwnCluster) await this.#rescuer.finish();
    const survey = await this.#examiner.survey(site, ownWorkFolder(workFolder), !changesOwnCluster);
    const decision = await this.#confirm(site, survey, first);
    await this.#announce({ site, facts: survey, decision });
    if (decision.state !== "acting") return undefined;

    const evidence = this.#evidence;
    if (changesOwnCluster) this.#evidence = undefined;
    const { failures } = backoffOf(decision.key, this.#attempts(survey));
    const result = await executeAction({ site, decision, survey, state: this.#state, signal, onProgress });
    this.#decidedMs = performance.now();
    if (result.outcome === "refused") this.#noteRefusal(decision);
    // If only files were prepared, the next round shows whether the fault has really changed.
    if (result.outcome === "refused" && decision.dueMs !== undefined) this.#evidence = evidence;
    this.#reporter.result(decision, result);
    // If two actions fail in turn, every round has one that is due, and no decision would raise this alert.
    const alert = result.outcome === "done" ? undefined : failureAlert(failures + 1, result.text);
    if (alert !== undefined) await this.#announce({ site, facts: survey, decision: alert });
    return result;
  }

  async #confirm(site: Site, survey: Facts & Survey, first: ActingDecision): Promise<KeeperDecision> {
    const decision = this.#decide(site, survey);
    // Only a full examination can show that the site is healthy.
    if (decision.state === "idle") return { state: "waiting", text: "the planned repair is no longer needed" };
    if (decision.state !== "acting") return decision;
    // The survey was only as thorough as the first action requires.
    if (decision.action !== first.action)
      return { state: "waiting", text: "the fault has changed; inspecting the hosts again" };
    const variationsMax = ACTIONS[decision.action].replacesCluster === true ? REBUILD_VARIATIONS : undefined;
    const stopped = retiredAddresses(site, survey.observation);
    const options = { stopped, variationsMax, signal: this.#options.signal };
    const [blocker] = (await rehearseInSurvey(decision.plan, site, survey, options)).blockers;
    if (blocker === undefined) return decision;
    const text = `the keeper will not run the repair "${decision.text}", because it is unsafe: ${withRemedy(blocker)}`;
    const alert = { state: "needs-person", code: "unsafe-plan", text, nextCommand: "doctor" } as const;
    this.#isRebuildUnsafe ||= ACTIONS[decision.action].replacesCluster === true;
    // An urgent action is always chosen first, so it goes into backoff to let the repairs behind it proceed.
    if (ACTIONS[decision.action].isQueued) this.#unsafe = { key: simulationKey(decision), alert };
    else this.#noteRefusal(decision);
    return alert;
  }

  #noteRefusal({ plan, key }: ActingDecision): void {
    this.#refusals = [...this.#refusals, { id: plan.id, key, atMs: performance.now() }].slice(-REFUSALS_MAX);
  }

  async #announce({ site, facts, decision }: Examined): Promise<void> {
    this.#nextRoundMs = this.#isUrgent(decision, facts) ? 0 : (decision.dueMs ?? Infinity);
    const budget = { actionsToday: countActionsToday(facts.actions), actionsPerDay: limitsOf(site).actionsPerDay };
    await this.#options.onDecision?.(decision, budget);
    this.#reporter.decision(decision);
  }

  /** Returns whether the next round may end an outage, as after the last host has booted, or confirm a danger. */
  #isUrgent({ state }: KeeperDecision, { observation, otherOperation }: Facts): boolean {
    if (otherOperation !== undefined) return false;
    if (state === "acting" || awaitsHost(observation)) return true;
    return state === "waiting" && (this.#reporter.lacksQuorum || this.#evidence?.seen.has(DANGER) === true);
  }
}

/** Returns whether a database has no leader while a member's disk cannot be read. */
function awaitsHost({ databases }: Observation): boolean {
  return databases.some(
    ({ members }) =>
      members.some(({ disk }) => disk?.ok === false) && !members.some((seen) => serverRowOf(seen)?.leader === true),
  );
}

/** On Kubernetes, a survey starts pods. The keeper has the permissions for that only if an allowed action needs pods too. */
function maySurvey(site: Site): boolean {
  const allowed = Object.values(ACTIONS).filter(({ allowedBy }) => mayDo(site, ...allowedBy));
  return site.members.every(({ tools }) => tools.kind !== "pod") || allowed.some(({ needsHosts }) => needsHosts);
}

/** Returns whether the databases or a plan need attention. A notice such as an expiring certificate can last for days without that. */
function hasOutage({ facts: { notices = [] }, decision }: Examined): boolean {
  if (["data-replaced", "data-missing", "identity-unknown"].includes(decision.code ?? "")) return false;
  return decision.state !== "idle" && !notices.some(({ code }) => code === decision.code && code !== "plan-unfinished");
}
