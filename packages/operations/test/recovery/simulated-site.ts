/** A broken Northbound on simulated servers, on which the advice driver runs the plans of `planRecovery`. */
import { drawsOf } from "@ovnha/simulator/internal/core";
import type { ManualTask, Situation } from "@ovnha/testkit/advice/driver";
import type { Reply } from "@ovnha/testkit/advice/reply";
import { ASKS_TO } from "@ovnha/testkit/advice/requests";
import type { History, MemberObservation } from "@ovnha/cluster/core";
import { EMPTY_DATABASE, type Site } from "@ovnha/cluster/internal/core";
import type { PlanCode } from "../../src/plan/plan.ts";
import { PATIENCE_MS, type Step } from "../../src/plan/step.ts";
import { planRecovery, type RecoveryPlan } from "../../src/planners/recover/plan.ts";
import { Checker } from "../../src/rehearse/checks.ts";
import { standingOf } from "../../src/rehearse/harm.ts";
import { type Content, Stage } from "../../src/rehearse/stage.ts";
import { rehearseInSurvey } from "../../src/index.ts";
import type { LogComparison } from "../../src/survey/survey.ts";
import { CLUSTER, hostsOf, idOf, NB, observed, siteOf, type State } from "../rehearse/states.ts";

const SETTLE_MS = 20_000;
const ELECTION_ROUNDS = 8;
const CONSENTS = ["SECOND_CLUSTER", "NEWER_FILE", "EMPTY_DATABASE", "SOUTHBOUND_ERASED"] as const;
/** No client has written to a second bootstrap. */
const ROWS = { nb: Object.fromEntries([201, 202, 203].map((n) => [idOf(n), 0])) };

const flagOf = (code: PlanCode): string => code.toLowerCase().replace("_", "-");

export type Circumstances = {
  /** ovnha has run on the operator's machine just before the faults. */
  readonly hasSavedState?: boolean;
  /** A host that comes back starts its server without the operator. */
  readonly startsAtBoot?: boolean;
};

export class SimulatedSite implements Situation {
  readonly tasks: readonly ManualTask[];
  /** The oracle still requires every acknowledged write that a usable file had. */
  readonly confirms: readonly string[] = CONSENTS.map((code) => `--accept ${flagOf(code)}`);
  /** The problems, actions and questions of each plan, to explain a failure. */
  readonly transcript: string[] = [];
  readonly #stage: Stage;
  readonly #checker: Checker;
  /** The acknowledged writes that the faults have left. */
  readonly #owed: readonly number[];
  readonly #unreachable = new Set<string>();
  readonly #history: History | undefined;
  #repairedLinks = 0;
  /** How many effects the plans have had on the servers. */
  #effects = 0;
  /** The site file names this cluster, and the operator keeps that up to date. */
  #clusterId = CLUSTER;

  constructor(state: State, seed: number, { hasSavedState = false, startsAtBoot = false }: Circumstances = {}) {
    const { members } = state;
    const seen = observed(state).databases[0]!;
    this.#stage = new Stage({ seen, members, clusterId: CLUSTER, accept: [], givesUp: [] }, drawsOf(seed));
    this.#checker = new Checker(this.#site, [this.#stage], [NB]);
    this.#history = hasSavedState ? this.#savedState() : undefined;
    this.tasks = [...members.flatMap((member) => this.#tasksFor(member, startsAtBoot)), ...this.#dataTasks(members)];
    for (const { name, process, isUnreachable } of members) {
      if (isUnreachable) this.#unreachable.add(name);
      // A file that was deleted under a server is gone once that server has stopped.
      if (process === "stopped") this.#stage.machine(name)?.stop("kill");
    }
    this.#checker.pass(SETTLE_MS);
    const { stored, acknowledged } = standingOf(this.#stage, 0);
    this.#owed = (acknowledged.get(CLUSTER) ?? []).filter((entry) => stored.has(entry));
  }

  get #site(): Site {
    return { ...siteOf(this.#stage.members.length), expected: { clusterIds: { [NB]: this.#clusterId } } };
  }

  /** The simulated logs have their own indexes, so the last commit is taken from the files that the faults have left. */
  #savedState(): History {
    const [last] = this.#stage.world.machines
      .flatMap((machine) => machine.file() ?? [])
      .filter(({ clusterId, commitIndex }) => clusterId === CLUSTER && commitIndex !== undefined)
      .sort((a, b) => b.commitIndex! - a.commitIndex!);
    const committed = last && { index: last.commitIndex!, term: last.lastTerm!, atMs: 0 };
    return { version: 1, databases: { [NB]: { ...EMPTY_DATABASE, clusterId: CLUSTER, committed } } };
  }

  /** "doctor" only plans. Any other command also runs the plan, unless it is refused. */
  async run([command, ...options]: readonly string[]): Promise<Reply> {
    const accept = CONSENTS.filter((code) => options.includes(flagOf(code)));
    const { isDone, blockers, questions, steps, problems, actions, rebuilt } = await this.#plan(accept);
    const text = [...new Set([...blockers, ...questions])].map((one) => `${one.text}\n${one.remedy}`).join("\n");
    this.transcript.push(`${command}: ${[...problems, ...actions].join("; ")}\n${text}`);
    const flags = blockers.flatMap((blocker) => blocker.flags ?? []);
    const conditional =
      flags.length === 0 ? undefined : ["recover", ...options.filter((word) => word !== "--yes"), ...flags];
    if (isDone || blockers.length > 0) return { isSuccess: isDone, hasActed: false, text, conditional };
    if (command === "doctor") return { isSuccess: false, hasActed: false, text: "", command: ["recover"] };
    const effectsBefore = this.#effects;
    const stoppedAt = steps.find((step) => !this.#perform(step));
    if (rebuilt.length > 0) this.#clusterId = this.#stage.created ?? this.#clusterId;
    if (stoppedAt !== undefined) this.transcript.push(`stopped at ${stoppedAt.id}`);
    // As in `readReply`, a plan that stops has acted if it has done more than wait.
    const hasActed = stoppedAt === undefined || this.#effects > effectsBefore;
    return { isSuccess: stoppedAt === undefined && text === "", hasActed, text };
  }

  /** One cluster commits writes, consists of exactly the members, and has lost nothing. */
  async becomesHealthy(): Promise<boolean> {
    this.#checker.pass(SETTLE_MS);
    const { machines } = this.#stage.world;
    const [leader] = standingOf(this.#stage, ELECTION_ROUNDS).working.values();
    const ids = Object.keys(leader?.servers ?? {});
    const serving = machines.filter(({ active }) => active?.connectedSeen && ids.includes(active.node.sid));
    const isComplete = machines.every((machine) =>
      this.#owed.every((entry) => machine.file()?.entries.includes(entry)),
    );
    return isComplete && ids.length === machines.length && serving.length === machines.length;
  }

  describe(): string {
    const members = this.#stage.world.machines.map((machine) => {
      const { clusterId, serverId, servers = {}, damage } = machine.file() ?? {};
      const isReachable = !this.#unreachable.has(machine.member.name);
      const parts = [machine.active !== undefined, isReachable, machine.host.disk.isFull, damage];
      return [...parts, clusterId, serverId, Object.keys(servers)].join(" ");
    });
    return [...members, this.#repairedLinks].join("; ");
  }

  #plan(accept: readonly PlanCode[]): Promise<RecoveryPlan> {
    const { known, world } = this.#stage;
    const members = this.#stage
      .observe()
      .members.map((seen, index) =>
        this.#unreachable.has(seen.member) ? known.seen.members[index]! : this.#withRemotes(seen),
      );
    const observation = { startedMs: world.nowMs, endedMs: world.nowMs, databases: [{ database: NB, members }] };
    const evidence = { rows: ROWS, backups: [], history: this.#history, logs: { nb: this.#compareLogs() } };
    const survey = { observation, hosts: hostsOf(this.#site, observation), ...evidence };
    const limits = { budgetMs: Infinity, variationsMax: 2 };
    return rehearseInSurvey(planRecovery(this.#site, survey, { accept }), this.#site, survey, { ...limits, accept });
  }

  /** Like a survey, finds the stopped members whose files end with a committed transaction that the leader lacks. */
  #compareLogs(): LogComparison | undefined {
    const { machines } = this.#stage.world;
    const clusterId = this.#clusterId;
    const own = machines.filter((machine) => machine.file()?.clusterId === clusterId);
    const log = own.find(({ active }) => active?.node.role === "leader")?.file();
    if (log === undefined) return undefined;
    const diverged = own.flatMap((machine) => {
      const { entries, commitIndex, lastIndex, damage } = machine.file()!;
      const { name } = machine.member;
      const isRead = machine.host.server === undefined && !this.#unreachable.has(name) && damage === undefined;
      return isRead && commitIndex === lastIndex && entries.some((entry) => !log.entries.includes(entry)) ? name : [];
    });
    return { clusterId, index: log.lastIndex ?? 0, diverged, continued: [] };
  }

  /** Unlike a real server, a simulated one does not report the addresses through which it is joining. */
  #withRemotes(seen: MemberObservation): MemberObservation {
    const { member, status: answer } = seen;
    const node = this.#stage.machine(member)?.active?.node;
    if (node?.joining !== true || answer?.ok !== true || answer.value.type !== "status") return seen;
    const status = { ...answer.value.status, remotesForJoining: [...node.remotes] };
    return { ...seen, status: { ...answer, value: { ...answer.value, status } } };
  }

  #perform({
    before,
    after,
    effects = [],
    ifDone,
    patienceMs = PATIENCE_MS,
    waitMs,
    repeatMs = waitMs,
  }: Step): boolean {
    const checker = this.#checker;
    if (ifDone === "skip" && after.length > 0 && checker.wait(after, 0)) return true;
    if (!checker.wait(before, patienceMs)) return false;
    for (let waitedMs = repeatMs; ; waitedMs += repeatMs) {
      for (const effect of checker.wait(before, 0) ? effects : []) {
        this.#effects++;
        this.#stage.apply(effect);
        if (effect.type === "restart") this.#stage.machine(effect.member)?.start();
      }
      checker.pass(50);
      if (checker.wait(after, repeatMs)) return true;
      if (waitedMs >= waitMs) return false;
    }
  }

  /** The model has no rows and no backups, so these tasks stand for the commands that need them. */
  #dataTasks(members: State["members"]): ManualTask[] {
    const restore = {
      name: "restore a backup",
      askedBy: ASKS_TO.saveAndRestore,
      perform: () => this.#restore(this.#longestLog("running")),
    };
    const keep = {
      name: "keep the file that was not rolled back",
      askedBy: ASKS_TO.keepNewerFile,
      perform: () => this.#restore(this.#longestLog("stopped")),
    };
    const isRolledBack = new Set(members.flatMap(({ file }) => file?.log?.lastTerm ?? [])).size > 1;
    const accept = { name: "accept a cluster", askedBy: ASKS_TO.acceptCluster, perform: () => this.#accept() };
    const hasOriginal = members.some(({ file }) => file?.clusterId === CLUSTER && file.log && !file.isRefused);
    const clear = {
      name: "clear the other members",
      askedBy: ASKS_TO.moveFileAway,
      perform: () => this.#clearOthers(),
    };
    return [
      ...(members.some(({ afterStop }) => afterStop) ? [restore] : []),
      ...(isRolledBack ? [keep] : []),
      ...(hasOriginal ? [] : [accept, clear]),
    ];
  }

  #longestLog(state: "running" | "stopped"): Content | undefined {
    return this.#stage.world.machines
      .filter(({ host }) => (host.server === undefined) === (state === "stopped"))
      .flatMap((machine) => machine.file() ?? [])
      .filter(({ clusterId }) => clusterId === this.#clusterId)
      .sort((a, b) => b.entries.length - a.entries.length)[0];
  }

  /** Gives every member a new file with the entries of `source`. */
  #restore(source: Content | undefined): void {
    const { world } = this.#stage;
    const cluster = world.newCluster(world.machines);
    for (const machine of world.machines) machine.stop("kill");
    for (const machine of world.machines) this.#clusterId = machine.create(source, cluster);
    for (const machine of world.machines) machine.start();
  }

  #accept(): void {
    const ids = this.#stage.world.machines.flatMap((machine) => machine.file()?.clusterId ?? []);
    this.#clusterId = ids.find((id) => id !== CLUSTER) ?? CLUSTER;
  }

  #clearOthers(): void {
    for (const machine of this.#stage.world.machines) {
      if ([CLUSTER, this.#clusterId].includes(machine.file()?.clusterId ?? CLUSTER)) continue;
      machine.stop("exit");
      machine.takeFile();
    }
  }

  #tasksFor(
    { name, isUnreachable, isDiskFull, cutFrom }: State["members"][number],
    startsAtBoot: boolean,
  ): ManualTask[] {
    const machine = this.#stage.machine(name)!;
    const { host } = machine;
    const bringBack = (): void => {
      this.#unreachable.delete(name);
      if (startsAtBoot) machine.start();
    };
    const free = (): void => {
      host.disk.isFull = false;
      host.server?.stepWith({ type: "disk", writable: true });
    };
    const reconnect = (): void => {
      this.#repairedLinks++;
      for (const { active } of this.#stage.world.machines) active?.world.net.healAll();
    };
    return [
      ...(isUnreachable ? [{ name: `bring back ${name}`, askedBy: ASKS_TO.bringHostBack, perform: bringBack }] : []),
      ...(isDiskFull ? [{ name: `free the disk of ${name}`, askedBy: ASKS_TO.freeDisk, perform: free }] : []),
      ...(cutFrom ? [{ name: `reconnect ${name}`, askedBy: ASKS_TO.repairNetwork, perform: reconnect }] : []),
    ];
  }
}
