/** Runs each command on the present state of a site, and compares what it would do with the oracle and with the other commands. */
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Plan } from "../../src/plan/plan.ts";
import type { RecoveryPlan } from "../../src/planners/recover/plan.ts";
import { isAboutData, tryAnswers } from "./answers.ts";
import type { Backups, SavedFile } from "./backups.ts";
import { Machine } from "./commands.ts";
import { type Copy, copiesOf, describeCopy as describe, type Outcome, outcomeOf } from "./copies.ts";
import { forbiddenLosses, missingFrom } from "./oracle.ts";
import type { Data, World } from "./world.ts";

/** `kind` is the same for similar violations, and `detail` names the files and the writes. */
export type Violation = { readonly kind: string; readonly detail: string };
export type Outcomes = Readonly<Record<DatabaseKey, Outcome>>;
export type Recovery = { readonly plan: RecoveryPlan; readonly outcomes: Outcomes; readonly asks: boolean };

const isSameData = (a: Data | undefined, b: Data | undefined): boolean =>
  a?.line === b?.line && a?.writes.length === b?.writes.length && a?.writes.at(-1) === b?.writes.at(-1);

export class Checks {
  readonly violations: Violation[] = [];
  /** What the commands have done, to show that the histories reach every outcome. */
  readonly reached = new Set<string>();
  readonly #world: World;
  readonly #backups: Backups;

  constructor(world: World, backups: Backups) {
    this.#world = world;
    this.#backups = backups;
  }

  /** Checks every command, on a machine with saved state and on one without. Returns both recoveries. */
  async all(machine: Machine): Promise<Recovery[]> {
    const recoveries: Recovery[] = [];
    const hasState = Object.keys(machine.history.databases).length > 0;
    for (const each of hasState ? [machine, new Machine(this.#world)] : [machine]) {
      const recovery = await this.recover(each, true);
      recoveries.push(recovery);
      await this.#answers(each, recovery.plan);
      await this.#restore(each);
    }
    const [recovery, withoutState] = recoveries as [Recovery, Recovery?];
    if (withoutState !== undefined) this.#compareMachines(recovery, withoutState);
    if (this.violations.length === 0 && !recovery.asks) await this.#doctor(machine, recovery);
    return recoveries;
  }

  /** Checks `ovnha recover --yes`, and optionally a keeper that has the same survey. */
  async recover(machine: Machine, withKeeper: boolean): Promise<Recovery> {
    const { survey, plan } = await machine.planRecovery();
    const asks = plan.blockers.length + plan.questions.length > 0;
    const outcomes = this.outcomesOf(plan);
    if (plan.blockers.length === 0) this.#judge("recover", machine, plan, (key) => !asks || outcomes[key].isRebuilt);
    this.#checkHints(plan);
    this.reached.add(`recover ${asks ? "asks" : summaryOf(plan, outcomes)}`);

    const decision = withKeeper ? machine.decideKeeper(survey) : undefined;
    if (decision?.state === "acting") {
      const { plan } = decision;
      this.#judge("the keeper", machine, plan, (key) => this.outcomesOf(plan)[key].isRebuilt);
    }
    if (decision !== undefined) this.reached.add(`keeper ${"action" in decision ? decision.action : "does not act"}`);
    return { plan, outcomes, asks };
  }

  /** Checks a recovery that must neither ask nor keep other data than this. */
  automatic({ plan, outcomes, asks }: Recovery, expected: Readonly<Record<DatabaseKey, Data | undefined>>): void {
    const questions = [...new Set([...plan.blockers, ...plan.questions].map(({ text }) => text))];
    const wrong = DATABASE_KEYS.find((key) => !isSameData(outcomes[key].kept?.data, expected[key]));
    if (asks) this.report("recover asks in a situation that must be automatic", questions.join("\n"));
    else if (wrong !== undefined)
      this.report("recover keeps the wrong data in a situation that must be automatic", describe(outcomes[wrong].kept));
  }

  /** On an ordinary day, `doctor` finds no loss, and each new backup is verified. */
  async noAlarm(findings: readonly string[], taken: readonly SavedFile[]): Promise<void> {
    const labels = await Promise.all(this.#backups.served().map(([key, file]) => this.#backups.label(key, file)));
    const doubts = labels.flatMap(({ doubt, loss }) => doubt ?? (loss && loss.kind !== "shrunk" ? loss.reason : []));
    const failed = taken.flatMap(({ entry, path }) => (entry?.trust === "verified" ? [] : `${path} is not verified`));
    const alarms = [...findings, ...doubts, ...failed];
    if (alarms.length > 0) this.report("an ordinary day raises an alarm", alarms.join("\n"));
  }

  outcomesOf(plan: Plan): Outcomes {
    const of = (key: DatabaseKey): Outcome => outcomeOf(this.#world, plan, key, this.copies(key));
    return { nb: of("nb"), sb: of("sb") };
  }

  copies(key: DatabaseKey): Copy[] {
    return copiesOf(this.#world, this.#backups, key);
  }

  /** Some answer must keep every wanted write, if any file has them all. */
  async #answers(machine: Machine, { choice, blockers }: RecoveryPlan): Promise<void> {
    if (choice === undefined) {
      const question = blockers.find(isAboutData);
      // If the members have the only data, the operator is asked to look for a backup elsewhere, or to accept them.
      const copies = this.#visible("nb");
      const hasAll = (kept: Copy): boolean =>
        copies.every((copy) => missingFrom({ world: this.#world, key: "nb", kept }, copy).length === 0);
      const complete = copies.find((copy) => copy.kind === "in use" && hasAll(copy));
      const isBehind = (copy: Copy): boolean =>
        copy.hasLeader && copy.clusterId === complete?.clusterId && !hasAll(copy);
      const hasRival = complete === undefined || copies.some(isBehind);
      if (question?.text.startsWith("[nb") && hasRival)
        this.report("recover asks about the data, but offers no answer", question.text);
      return;
    }
    const results = await tryAnswers(this.#world, this, machine, choice);
    this.reached.add(`recover offers ${Math.min(results.length, 3)} answers`);
    if (choice.database !== DATABASE_NAMES.nb || results.some(({ kept }) => kept === undefined)) return;
    const copies = this.#visible("nb");
    const isRight = (kept: Copy | undefined): boolean =>
      forbiddenLosses({ world: this.#world, key: "nb", kept, discardedNorthbound: [] }, copies).length === 0;
    const right = copies.find((kept) =>
      copies.every((copy) => missingFrom({ world: this.#world, key: "nb", kept }, copy).length === 0),
    );
    if (right !== undefined && !results.some(({ kept }) => isRight(kept)))
      this.report(
        "no answer keeps the right data",
        `${describe(right)}, but ${results.map(({ kept }) => describe(kept))}`,
      );
  }

  /** ovnha cannot find a dump, or read a host that is down. */
  #visible(key: DatabaseKey): Copy[] {
    return this.copies(key).filter(
      ({ kind, member }) => kind !== "dump" && !(member && this.#world.member(member).isDown),
    );
  }

  /** The operator has chosen the source of a restore, so only the members' files count. */
  async #restore(machine: Machine): Promise<void> {
    const newest = DATABASE_KEYS.flatMap((key) => this.#backups.periodic(key).at(-1) ?? []);
    if (newest.length === 0) return;
    const plan = await machine.planRestore(newest);
    this.reached.add(`restore ${plan.blockers.length > 0 ? "asks" : "runs"}`);
    if (plan.blockers.length === 0) this.#judge("restore", machine, plan, () => false);
  }

  /** If a plan `settles` a database, it leaves behind every copy. Otherwise it answers only for the files that it removes. */
  #judge(command: string, machine: Machine, plan: Plan, settles: (key: DatabaseKey) => boolean): void {
    const outcomes = this.outcomesOf(plan);
    const discardedNorthbound = this.copies("nb")
      .map(({ data }) => data.line)
      .filter((line) => line !== outcomes.nb.kept?.data.line);
    for (const key of DATABASE_KEYS) {
      const { kept, removed, isRebuilt } = outcomes[key];
      const copies = this.#visible(key);
      const choice = { world: this.#world, key, kept, discardedNorthbound };
      const losses = forbiddenLosses(choice, settles(key) ? copies : removed);
      const loss = losses.find(({ copy }) => copy.kind === "in use") ?? losses[0];
      if (loss === undefined) continue;
      const { copy, batches } = loss;
      const relation =
        copy.clusterId === kept?.clusterId
          ? "the same cluster"
          : copy.data.line === kept?.data.line
            ? "the same line"
            : "another line";
      const action = isRebuilt ? `rebuilds from a file (${kept?.kind})` : "keeps a cluster";
      const state = Object.keys(machine.history.databases).length > 0 ? "With" : "Without";
      this.report(
        `${command} ${action}, and loses a file (${copy.kind}) of ${relation}`,
        `${state} saved state, ${DATABASE_NAMES[key]} continues with ${describe(kept)}. ` +
          `It loses ${batches.map(({ name }) => name).join(" ")} of ${describe(copy)}.`,
      );
    }
  }

  /** A file that a plan has left may be older than the site's data, so no hint may skip the refusals of `restore` for it. */
  #checkHints({ warnings, questions }: RecoveryPlan): void {
    const left = DATABASE_KEYS.flatMap((key) => this.copies(key)).filter(({ plan }) => plan !== undefined);
    for (const { remedy = "" } of [...warnings, ...questions])
      if (remedy.includes("--accept still-alive") && left.some(({ path }) => remedy.includes(path)))
        this.report("a hint replaces a working cluster with a file that a plan has left", remedy);
  }

  /** Saved state may bring back an earlier Southbound that another machine would not miss, but Northbound must be the same. */
  #compareMachines(withState: Recovery, without: Recovery): void {
    if (withState.asks || without.asks) return;
    const [one, other] = [withState.outcomes.nb.kept, without.outcomes.nb.kept];
    const hasWrites = [one, other].some((copy) => (copy?.data.writes.length ?? 0) > 0);
    if (hasWrites && !isSameData(one?.data, other?.data))
      this.report(
        "recover chooses differently without saved state",
        `Northbound continues with ${describe(one)}, and without saved state with ${describe(other)}.`,
      );
  }

  /** Neither the catalogue nor the saved state may switch from the data that a correct recovery keeps to a cluster that it discards. */
  async #doctor(machine: Machine, { outcomes }: Recovery): Promise<void> {
    const savedLine = (key: DatabaseKey) =>
      this.#world.lines.get(machine.history.databases[DATABASE_NAMES[key]]?.clusterId ?? "");
    const before = { nb: savedLine("nb"), sb: savedLine("sb") };
    machine.examine();
    for (const key of DATABASE_KEYS) {
      const { kept } = outcomes[key];
      const line = kept?.data.line;
      const isBackedUp = this.#backups
        .all(key)
        .some(({ data, entry }) => data.line === line && entry?.trust === "verified");
      for (const { file } of this.#world.quorums(key).filter(({ file }) => file.data.line !== line)) {
        const detail = `recover replaces a working ${DATABASE_NAMES[key]} cluster with ${describe(kept)}.`;
        const { doubt, identity } = await this.#backups.label(key, file);
        const answer = doubt === undefined ? "yes" : identity === "unknown" ? "unknown" : "no";
        this.reached.add(`catalogue answers ${answer} for a discarded cluster`);
        // A cluster that has been refilled with every row may be backed up.
        const { data: original = file.data } = kept ?? {};
        const hasAll =
          original.writes.every(({ batch }) => file.data.writes.some((write) => write.batch === batch)) &&
          file.data.derivedRows >= original.derivedRows;
        if (isBackedUp && answer === "yes" && !hasAll)
          this.report("the catalogue confirms a cluster that recover discards", detail);
        if (before[key] === line && savedLine(key) === file.data.line)
          this.report("doctor saves a cluster that recover discards", detail);
      }
    }
  }

  report(kind: string, detail: string): void {
    this.violations.push({ kind, detail });
  }
}

function summaryOf({ isDone }: Plan, outcomes: Outcomes): string {
  const rebuilt = Object.values(outcomes).find(({ isRebuilt }) => isRebuilt);
  return isDone ? "has nothing to do" : rebuilt ? `rebuilds from a file (${rebuilt.kept?.kind})` : "repairs members";
}
