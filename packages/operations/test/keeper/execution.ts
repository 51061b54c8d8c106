/** Carries out a plan on simulated hosts, as `execute` does: its checks, its files, its records, and the undo of a rebuild. */
import type { History, Observation } from "@ovnha/cluster/core";
import { serverRowOf, type Site, statusOf } from "@ovnha/cluster/internal/core";
import type { AgentAction } from "@ovnha/simulator/core";
import { OUTAGE_MS } from "../../src/execute/edge/links.ts";
import { hasChangedCluster } from "../../src/keeper/outcome.ts";
import type { StepEffect } from "../../src/plan/effect.ts";
import type { JournalEvent } from "../../src/plan/journal.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { applyEvent, hasActed, initialState, nextMove, type PlanState } from "../../src/plan/progress.ts";
import { recordOf } from "../../src/plan/record.ts";
import { pathsOf } from "../../src/plan/site.ts";
import { type Action, type Check, PATIENCE_MS, type ServerRef, type Step } from "../../src/plan/step.ts";
import { hasOnlyStopped } from "../../src/plan/unfinished.ts";
import { hasEffects } from "../../src/rehearse/variation.ts";
import { holds, judge, type Judged } from "../../src/survey/conditions.ts";
import { NB } from "../rehearse/states.ts";
import { clusterOf, endOf, type Hosts, type Image } from "./hosts.ts";
import { reachableIn } from "./survey.ts";

/** It gets an observation for each list of actions. */
export type Work<T> = Generator<readonly AgentAction[], T, Observation>;

export interface Surroundings {
  readonly site: Site;
  readonly hosts: Hosts;
  readonly history: History | undefined;
  /** Called before a step changes servers or files. Returns on how many members it acts before the keeper is killed. */
  readonly onStep: (step: Step) => number;
}

export class Execution {
  readonly #plan: Plan;
  readonly #around: Surroundings;
  /** The files of the work folder. */
  readonly #work = new Map<string, Image>();
  readonly #reached: readonly string[];
  #state: PlanState;
  #seen: Observation;
  #judged: Judged | undefined;

  constructor(plan: Plan, around: Surroundings, seen: Observation) {
    this.#plan = plan;
    this.#around = around;
    this.#state = initialState(plan);
    this.#seen = seen;
    // The member list may have changed since the plan was made.
    this.#reached = reachableIn(seen).filter((name) => around.site.members.some((member) => member.name === name));
  }

  get seen(): Observation {
    return this.#seen;
  }

  *run(takesBack: boolean, waitsForHosts: boolean): Work<"done" | "failed" | "refused"> {
    const { steps } = this.#plan;
    for (const step of steps) {
      let isDone = yield* this.#forward(step);
      if (!isDone && takesBack && hasOnlyStopped(this.#state)) return (yield* this.#undo()) ? "refused" : "failed";
      if (!isDone && waitsForHosts && (yield* this.#outlast())) isDone = yield* this.#forward(step);
      if (isDone) continue;
      return hasChangedCluster(this.#plan, this.#state) ? "failed" : "refused";
    }
    this.#record({ type: "closed", outcome: "done" });
    return "done";
  }

  *#forward(step: Step): Work<boolean> {
    const { id, before, after, patienceMs = PATIENCE_MS, waitMs, repeatMs = waitMs } = step;
    const isDone = step.ifDone === "skip" && after.length > 0 && this.#hold(after);
    for (const endMs = this.#seen.endedMs + patienceMs; !isDone && !this.#hold(before); yield* this.#pass([]))
      if (this.#seen.endedMs >= endMs) return false;
    this.#record({ type: "begun", step: id, attempt: 1 });
    const startMs = this.#seen.endedMs;
    const count = hasEffects(step) && !isDone ? this.#around.onStep(step) : undefined;
    if (!isDone && !(yield* this.#act(step.do, step.effects, count))) return false;
    const proofs = step.do.flatMap((action) => (action.kind === "prove" ? checksOf(action) : []));
    for (let againMs = startMs + repeatMs; !this.#hold([...after, ...proofs]);) {
      if (this.#seen.endedMs >= startMs + waitMs) return false;
      const isDue = this.#seen.endedMs >= againMs && this.#hold(before);
      if (isDue) againMs = this.#seen.endedMs + repeatMs;
      yield* this.#pass(isDue ? this.#commands(step.effects ?? []) : []);
    }
    this.#record({ type: "done", step: id, how: "acted", facts: {} });
    return true;
  }

  /** Waits for the hosts that have stopped answering. Returns whether there were any, and all are back. */
  *#outlast(): Work<boolean> {
    const isAway = (): boolean => this.#reached.some((name) => !this.#reaches(name));
    if (!isAway()) return false;
    for (const endMs = this.#seen.endedMs + OUTAGE_MS; isAway(); yield* this.#pass([]))
      if (this.#seen.endedMs >= endMs) return false;
    return true;
  }

  *#undo(): Work<boolean> {
    for (;;) {
      const move = nextMove(this.#plan, this.#state, "undo");
      if (move.kind === "close") this.#record({ type: "closed", outcome: "undone" });
      if (move.kind !== "undo") return move.kind === "close";
      const { id, undo } = move.step;
      if (undo.kind === "actions" && !this.#hold(undo.before)) return false;
      this.#record({ type: "undo-begun", step: id, attempt: 1 });
      if (undo.kind === "actions" && !(yield* this.#act(undo.actions, undo.effects))) return false;
      this.#record({ type: "undone", step: id });
    }
  }

  /** Whatever touches a host takes until the next observation, which gives faults more time than `execute` does. */
  *#act(actions: readonly Action[], effects: readonly StepEffect[] = [], count?: number): Work<boolean> {
    const places = [...new Set(actions.flatMap((action) => ("at" in action ? action.at : [])))];
    const skipped = count === undefined ? [] : places.slice(count);
    const failed = new Set<string>();
    for (const action of actions) {
      const at = "at" in action ? action.at : "";
      if (!skipped.includes(at) && !failed.has(at) && !this.#perform(action)) failed.add(at);
    }
    if (places.length > 0) yield* this.#pass(this.#commands(effects.filter(({ member }) => !skipped.includes(member))));
    return failed.size === 0;
  }

  *#pass(actions: readonly AgentAction[]): Work<void> {
    this.#seen = yield actions;
    this.#judged = undefined;
  }

  #commands(effects: readonly StepEffect[]): AgentAction[] {
    return effects.filter(({ member }) => this.#reaches(member)).flatMap(commandsOf);
  }

  #reaches(member: string): boolean {
    return reachableIn(this.#seen).includes(member);
  }

  /** Returns false if the action fails. What a command does is in the effects of its step. */
  #perform(action: Action): boolean {
    if ("at" in action && !this.#reaches(action.at)) return action.kind === "run" && action.mayFail === true;
    switch (action.kind) {
      case "fetch":
        return this.#keep(action.to, this.#read(action.at, action.from));
      case "convert": {
        const image = this.#work.get(action.from) ?? this.#around.hosts.continuous.get(action.from)?.image;
        const { clusterId, index = 0 } = action.expect;
        const isExpected = image && clusterOf(image) === clusterId && (endOf(image)?.index ?? 0) >= index;
        return this.#keep(action.to, isExpected ? image : undefined);
      }
      case "create-cluster": {
        const { hosts } = this.#around;
        hosts.generations.set(action.cid, hosts.writesIn(this.#work.get(action.from)!));
        return this.#keep(action.to, memberImage(action));
      }
      case "join-cluster":
        return this.#keep(action.to, joiningImage(action));
      case "put":
        this.#write(action.at, action.to, this.#work.get(action.from));
        return true;
      case "remove":
        this.#write(action.at, action.path, undefined);
        return true;
      case "move":
        return this.#move(action);
      case "run":
      case "folder":
      case "prove":
      case "tell":
        return true;
      default:
        throw new Error(`the action "${action.kind}" is not simulated`);
    }
  }

  #move({ at, from, to, required }: Extract<Action, { readonly kind: "move" }>): boolean {
    const [source, target] = [this.#read(at, from), this.#read(at, to)];
    if (source === undefined) return target !== undefined || required !== true;
    if (target !== undefined) return false;
    this.#write(at, from, undefined);
    this.#write(at, to, source);
    return true;
  }

  #keep(path: string, image: Image | undefined): boolean {
    if (image !== undefined) this.#work.set(path, image);
    return image !== undefined;
  }

  #read(at: string, path: string): Image | undefined {
    const { site, hosts } = this.#around;
    return path === pathsOf(site, at, NB).file ? hosts.host(at).disk.image() : hosts.folder(at).files.get(path);
  }

  #write(at: string, path: string, image: Image | undefined): void {
    const { site, hosts } = this.#around;
    if (path === pathsOf(site, at, NB).file) hosts.store(at, image);
    else if (image === undefined) hosts.folder(at).files.delete(path);
    else hosts.folder(at).files.set(path, image);
  }

  /** As `MemberRecords` does. */
  #record(event: JournalEvent): void {
    const plan = this.#plan;
    const state = applyEvent(plan, "", this.#state, event);
    this.#state = state;
    const isSilent = !hasActed(plan, state) && plan.accidental === undefined && state.closed === undefined;
    const record = isSilent ? undefined : recordOf(plan, this.#around.site, state);
    if (record === undefined) return;
    for (const name of reachableIn(this.#seen)) this.#around.hosts.folder(name).records.set(plan.id, record);
  }

  #hold(checks: readonly Check[]): boolean {
    return checks.every((check) => this.#holds(check));
  }

  #holds(check: Check): boolean {
    const { hosts, history } = this.#around;
    const { clusterIds } = this.#plan;
    if ("at" in check && check.at !== "here" && !this.#reaches(check.at)) return false;
    const seenOf = ({ member }: ServerRef) => this.#seen.databases[0]!.members.find((seen) => seen.member === member);
    const isConnected = (server: ServerRef, cid: string | undefined): boolean => {
      const seen = seenOf(server);
      const row = seen && serverRowOf(seen);
      return row?.connected === true && (cid ?? row.cid) === row.cid;
    };
    switch (check.kind) {
      case "observed":
        this.#judged ??= judge(this.#seen, { history, expected: clusterIds && { clusterIds } }).get(NB)!;
        return holds(check.condition, this.#judged).isHeld;
      case "reachable":
      case "space":
      case "writable":
        return true;
      case "unlocked":
        return hosts.host(check.at).server === undefined;
      case "placed":
        return this.#read(check.at, check.path) !== undefined;
      case "no rows": {
        const image = this.#read(check.at, check.path);
        const isOwn = image !== undefined && hosts.generations.has(clusterOf(image) ?? "");
        return image === undefined || (!isOwn && hosts.writesIn(image).length <= (check.atMost ?? 0));
      }
      case "silent": {
        const seen = seenOf(check.server);
        return seen === undefined || statusOf(seen) === undefined;
      }
      case "connected":
        return isConnected(check.server, check.cid);
      case "majority":
        return 2 * check.servers.filter((server) => isConnected(server, check.cid)).length > check.servers.length;
      default:
        throw new Error(`the check "${check.kind}" is not simulated`);
    }
  }
}

/** A simulated proof writes nothing. */
function checksOf({ proof }: Extract<Action, { readonly kind: "prove" }>): Check[] {
  return proof.type === "write" ? proof.servers.map((server) => ({ kind: "connected", server, cid: undefined })) : [];
}

function commandsOf(effect: StepEffect): AgentAction[] {
  const target = effect.member;
  switch (effect.type) {
    case "start":
      return [{ do: "start", target, boot: "kube-ovn" }];
    case "stop":
      return [{ do: "stop", target, how: "exit" }];
    case "kick":
      return [{ do: "remove-id", through: target, serverId: effect.serverId }];
    case "hand over":
      return [{ do: "transfer" }];
    case "take file":
    case "return file":
    case "join":
    case "create":
      return [];
    default:
      throw new Error(`a keeper must never do this: ${effect.type}`);
  }
}

function memberImage({ sid, cid, address, finished }: Extract<Action, { readonly kind: "create-cluster" }>): Image {
  const { servers, index, entryId } = finished!;
  const snapshot = { prev_servers: servers, prev_index: index, prev_term: 1, prev_data: [0, 0], prev_eid: entryId };
  const identity = { server_id: sid, cluster_id: cid, local_address: address, name: NB };
  return { header: { ...identity, ...snapshot, remote_addresses: undefined, prev_election_timer: 1_000 }, records: [] };
}

function joiningImage({ sid, cid, address, remotes }: Extract<Action, { readonly kind: "join-cluster" }>): Image {
  return {
    header: { server_id: sid, cluster_id: cid, local_address: address, name: NB, remote_addresses: remotes },
    records: [],
  };
}
