/** Runs a plan once on simulated servers. The result depends only on the plan, on what is known, and on a number. */
import type { Site } from "@ovnha/cluster/internal/core";
import { drawsOf } from "@ovnha/simulator/internal/core";
import { fencedDuring } from "../northd/fence.ts";
import { hasServed, initialState, nextMove, type PlanState } from "../plan/progress.ts";
import type { StepEffect } from "../plan/effect.ts";
import type { Plan } from "../plan/plan.ts";
import { PATIENCE_MS, type Step } from "../plan/step.ts";
import { begunSteps } from "./begun.ts";
import { Checker } from "./checks.ts";
import { type Comparison, type Harm, harmOf, lostQuorum, type Standing, standingOf } from "./harm.ts";
import type { Knowledge, KnownDatabase } from "./known.ts";
import { Northd } from "./northd.ts";
import { Stage } from "./stage.ts";
import type { Draw } from "./vary.ts";

export interface Variation {
  /** What is worse than after doing nothing. */
  readonly harm: Harm | undefined;
  /** What was assumed about things that the observation leaves open. */
  readonly assumed: readonly string[];
  /** Where the plan stopped or was undone, and in which order servers started. */
  readonly course: readonly string[];
  /** No check has stopped the plan before its last effect. */
  readonly isComplete: boolean;
  /** The step at which a check has stopped it. */
  readonly stoppedAt: Step | undefined;
}

/** How many election rounds a cluster gets to commit a write. It gets more after the plan, so that bad luck is not a harm. */
const ROUNDS = { before: 8, after: 60 } as const;
/** The least time that a command takes, in ms. */
const COMMAND_MS = 50;

/** What a rehearsal runs. */
export interface Task {
  readonly plan: Plan;
  readonly site: Site;
  /** The databases that the plan is about. */
  readonly known: readonly KnownDatabase[];
  /** Other databases, which are simulated only because ovn-northd uses them. */
  readonly beside: readonly KnownDatabase[];
  readonly knowledge: Knowledge;
  /** Of a plan that was begun. */
  readonly state: PlanState | undefined;
  /** Runs the undo from `state`, and not the steps that are left. */
  readonly undo: Comparison["undo"];
}

/** Even numbers run the whole plan. Odd numbers undo it, each after another step, unless it was begun. */
export function runVariation(task: Task, number: number): Variation {
  const { plan, state } = task;
  const points = plan.steps.flatMap((step, index) =>
    state === undefined && hasEffects(step) && undoAfter(plan, index + 1) !== false ? [index + 1] : [],
  );
  return new Trial(task, drawsOf(number)).run(number % 2 === 0 ? undefined : points[(number >> 1) % points.length]);
}

export function hasEffects({ effects = [] }: Pick<Step, "effects">): boolean {
  return effects.length > 0;
}

/** Whether `execute` would take back the first steps, and that would change anything. */
function undoAfter(plan: Plan, count: number): Comparison["undo"] {
  const begun = plan.steps.slice(0, count);
  if (!begun.some(({ undo }) => undo.kind === "actions" && hasEffects(undo))) return false;
  const state: PlanState = { ...initialState(plan), steps: new Map(begun.map(({ id }) => [id, "done"])) };
  if (nextMove(plan, state, "undo").kind !== "undo") return false;
  return hasServed(plan, state) ? "lose writes" : true;
}

class Trial {
  readonly #task: Task;
  readonly #northd: Northd;
  readonly #plan: Plan;
  readonly #site: Site;
  readonly #draw: Draw;
  readonly #stages: readonly Stage[];
  readonly #before: readonly (readonly [Stage, Standing])[];
  readonly #checker: Checker;
  /** The databases that must not be without a majority even for a moment. */
  readonly #guarded: readonly Stage[];
  readonly #course: string[] = [];
  #harm: Harm | undefined;
  #begun = 0;

  constructor(task: Task, draw: Draw) {
    const { plan, site, known, beside, knowledge } = task;
    this.#task = task;
    this.#plan = plan;
    this.#site = site;
    this.#draw = draw;
    const own = known.map((database) => new Stage(database, draw));
    this.#stages = [...own, ...beside.map((database) => new Stage(database, draw))];
    // What a pending request to leave does to the quorum is not the plan's doing.
    for (const { world, members } of own)
      if (members.some(({ isLeaving }) => isLeaving)) world.run(ROUNDS.before * world.roundMs);
    this.#before = own.map((stage) => [stage, standingOf(stage, ROUNDS.before)]);
    this.#northd = new Northd(site, plan, this.#stages, knowledge, task.state !== undefined);
    this.#checker = new Checker(site, this.#stages, plan.databases);
    this.#guarded = this.#before.flatMap(([stage, { working }]) => {
      const { own = "" } = stage.clusters;
      const hasLeader = stage.members.some(
        ({ leads, isLeaving, file }) => leads === true && isLeaving !== true && file?.clusterId === own,
      );
      return !stopsAll(plan) && hasLeader && working.has(own) ? [stage] : [];
    });
  }

  /** `undoAt`: after how many steps the plan is undone. A plan that stops is undone too, if that is possible. */
  run(undoAt: number | undefined): Variation {
    const { plan, state } = this.#task;
    const isUndoAsked = this.#task.undo !== false;
    const left = isUndoAsked ? [] : plan.steps.slice(0, undoAt).filter(({ id }) => state?.steps.get(id) !== "done");
    let stoppedAt = left.find((step) => !this.#forward(step));
    if (stoppedAt !== undefined && this.#harm === undefined)
      this.#course.push(`the plan stops at step ${plan.steps.indexOf(stoppedAt) + 1}`);
    let isComplete = this.#begun >= plan.steps.findLastIndex(hasEffects) + 1;
    let { undo } = this.#task;
    if (state === undefined && (undoAt !== undefined || !isComplete)) undo = undoAfter(plan, this.#begun);
    if (state !== undefined) {
      if (isUndoAsked) stoppedAt = this.#undo(begunSteps(plan, state));
      isComplete = stoppedAt === undefined || (!isUndoAsked && isComplete);
    } else if (undo !== false && this.#harm === undefined) {
      this.#course.push(`the plan is undone after step ${this.#begun}`);
      this.#undo(plan.steps.slice(0, this.#begun));
    }
    this.#northd.begin([], []);
    this.#checker.pass(this.#roundMs());
    this.#harm ??= this.#northd.look("the final phase");
    for (const [stage, before] of this.#before) this.#harm ??= this.#judge({ plan, stage, before, undo, isUndoAsked });
    const assumed = [...new Set(this.#stages.flatMap((stage) => stage.assumed))];
    return { harm: this.#harm, assumed, course: this.#course, isComplete, stoppedAt };
  }

  /** A harm counts if it lasts: a member may still be joining. */
  #judge(comparison: Omit<Comparison, "after">): Harm | undefined {
    const { stage } = comparison;
    const look = (): Harm | undefined => harmOf({ ...comparison, after: standingOf(stage, ROUNDS.after) });
    if (look() === undefined) return undefined;
    stage.world.run(ROUNDS.after * stage.world.roundMs);
    return look();
  }

  #roundMs(): number {
    return Math.max(...this.#stages.map(({ world }) => world.roundMs));
  }

  #forward(step: Step): boolean {
    const checker = this.#checker;
    const wasBegun = this.#task.state?.steps.get(step.id) === "begun";
    const isDone =
      (step.ifDone ?? (wasBegun ? "skip" : "act")) === "skip" && step.after.length > 0 && checker.wait(step.after, 0);
    // Where `execute` does not wait, the operator resumes the plan.
    if (!isDone && !checker.wait(step.before, step.patienceMs ?? PATIENCE_MS)) return false;
    this.#begun = this.#plan.steps.indexOf(step) + 1;
    if (isDone) return true;
    this.#northd.begin(step.do, fencedDuring(this.#plan, this.#site, step));
    const { effects = [], waitMs, repeatMs = waitMs } = step;
    for (let waitedMs = 0; ; waitedMs += repeatMs) {
      if (waitedMs === 0 || checker.wait(step.before, 0)) this.#apply(effects, `step ${this.#begun}`);
      if (this.#harm !== undefined) return false;
      if (checker.wait(step.after, repeatMs)) return true;
      if (waitedMs + repeatMs >= waitMs) return false;
    }
  }

  /** Takes these steps back. Returns the one whose check stops the undo. */
  #undo(begun: readonly Step[]): Step | undefined {
    let stoppedAt: Step | undefined;
    this.#harm ??= this.#northd.look(`step ${this.#begun}`);
    // Clients use a cluster as soon as it works again, so a quorum that the plan has brought back must stay.
    // Where one command stops all servers, the undo of a rebuild cannot spare the other database.
    const isShared = this.#site.profile.control === "together" && stopsAll(this.#plan);
    const working = isShared ? [] : this.#stages.filter(hasMajority);
    for (const step of begun.toReversed()) {
      const { undo, waitMs } = step;
      if (undo.kind !== "actions") continue;
      if (!this.#checker.wait(undo.before, waitMs)) {
        stoppedAt = step;
        break;
      }
      this.#northd.begin(undo.actions, []);
      this.#apply(
        (undo.effects ?? []).filter((effect) => !this.#happensAnyway(effect)),
        "the undo",
      );
    }
    const lost = working.find((stage) => !hasMajority(stage));
    if (lost !== undefined) this.#harm ??= lostQuorum(lost.database);
    return stoppedAt;
  }

  /** A platform that runs all servers together also starts those that are down if the operator does nothing. */
  #happensAnyway({ type, database, member }: StepEffect): boolean {
    if (type !== "start" || this.#site.profile.control !== "together") return false;
    // Today's state does not show which servers were down before a plan that was begun.
    if (this.#task.state !== undefined) return false;
    const was = this.#stages.find((stage) => stage.database === database)?.machine(member)?.member;
    return was?.process === "stopped" || was?.afterStop !== undefined;
  }

  #apply(effects: readonly StepEffect[], where: string): void {
    if (effects.length === 0) return;
    // Clients write all the time.
    for (const { world } of this.#stages) for (const id of world.withMajority()) world.write(id, 0);
    this.#harm ??= this.#northd.look(where);
    this.#northd.apply(
      effects.filter(({ type }) => type !== "start"),
      where,
    );
    const apply = (effect: StepEffect): void => {
      this.#stages.find(({ database }) => database === effect.database)?.apply(effect);
      if (effect.type === "start") this.#northd.apply([effect], where);
    };
    // A file that joins needs the id of a cluster that the same step creates.
    for (const effect of effects) if (effect.type !== "start" && effect.type !== "join") apply(effect);
    for (const effect of effects) if (effect.type === "join") apply(effect);
    this.#checker.pass(COMMAND_MS);
    this.#harm ??= this.#northd.look(where);
    const down = this.#guarded.find((stage) => !hasMajority(stage));
    if (down !== undefined) this.#harm ??= lostQuorum(down.database, where);
    // Members start side by side, and one of them may need longer than an election.
    const starts = effects.filter(({ type }) => type === "start" || type === "restart");
    const waiting = [...new Set(starts.map(({ member }) => member))];
    const order = waiting.slice().flatMap(() => waiting.splice(this.#draw(waiting.length), 1));
    if (order.length > 1) this.#course.push(`${where} starts ${order.join(", then ")}`);
    for (const name of order) {
      this.#checker.pass(this.#draw(this.#draw(3) === 0 ? 2 * this.#roundMs() : COMMAND_MS));
      for (const { database, member } of starts) if (member === name) apply({ type: "start", database, member });
    }
    if (order.length > 0) this.#checker.pass(this.#roundMs() / 4);
    this.#harm ??= this.#northd.look(where);
  }
}

/** A plan that creates a cluster announces that it stops all servers. */
function stopsAll({ steps }: Plan): boolean {
  return steps.some(({ effects }) => effects?.some(({ type }) => type === "create"));
}

function hasMajority({ world, clusters }: Stage): boolean {
  return world.withMajority().includes(clusters.own ?? "");
}
