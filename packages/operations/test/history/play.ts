/** Plays a history on the model, and checks ovnha's commands at each recovery and at the end. */
import { DATABASE_KEYS, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Plan } from "../../src/plan/plan.ts";
import { giveAnswer } from "./answers.ts";
import { Backups, type SavedFile } from "./backups.ts";
import { Checks, type Outcomes, type Violation } from "./checks.ts";
import { Machine } from "./commands.ts";
import { describeEvent, type Event, type History, type SourceName } from "./events.ts";
import { execute, hasReached, type Progress, revert } from "./execution.ts";
import { type Maintenance, maintain } from "./maintenance.ts";
import { missingFrom } from "./oracle.ts";
import { mockReads } from "./reads.ts";
import {
  type Batch,
  DAY_MS,
  type Data,
  type Disk,
  EMPTY_DISK,
  HOUR_MS,
  type Quorum,
  rowsOf,
  START_MS,
  World,
} from "./world.ts";

export interface Result {
  readonly violations: readonly Violation[];
  /** The events that have happened, one line each. */
  readonly log: readonly string[];
  /** The kinds of these events, and of the commands' outcomes. */
  readonly reached: ReadonlySet<string>;
  readonly days: number;
}

type Of<Type extends Event["type"]> = Extract<Event, { readonly type: Type }>;

const EVENT_MS = 60_000;
/** The last nightly backup of a waiting period is this much before its end. */
const LAST_NIGHT_MS = 8 * HOUR_MS;
const FOREIGN_ROWS = 300;
const NEED_ALL_HOSTS: readonly Event["type"][] = [
  ...(["install", "uninstall", "manual restore", "manual rebuild", "restore", "undo", "put old files back"] as const),
  ...(["return disks", "host down"] as const),
];

export async function play({ events, automatic }: History): Promise<Result> {
  const player = new Player(automatic !== undefined);
  using _reads = mockReads(player.world, player.backups);
  const { violations, reached } = player.checks;
  const log: string[] = [];
  for (const event of events) {
    const written = player.batches;
    if (!(await player.apply(event))) continue;
    log.push(describeEvent(event) + (player.batches > written ? ` (w${player.batches})` : ""));
    reached.add("until" in event ? `${event.type} until ${event.until}` : event.type);
    if (violations.length > 0) break;
  }
  if (violations.length === 0) await player.checkEnd(automatic);
  return { violations, log, reached, days: (player.world.nowMs - START_MS) / DAY_MS };
}

class Player {
  readonly world = new World();
  readonly backups = new Backups(this.world);
  readonly checks = new Checks(this.world, this.backups);
  batches = 0;
  #machine = new Machine(this.world);
  readonly #schedules = new Set<Of<"schedule backups">["kind"]>();
  readonly #snapshots: Disk[][] = [];
  /** The data that clients were served last, or that a plan past its commit point is about to serve. */
  readonly #current: Record<DatabaseKey, Data | undefined> = { nb: undefined, sb: undefined };

  readonly #isOrdinary: boolean;

  /** `isOrdinary`: whenever the members serve the site's data, nothing may raise an alarm. */
  constructor(isOrdinary: boolean) {
    this.#isOrdinary = isOrdinary;
  }

  /** Returns false if the event is impossible now. */
  async apply(event: Event): Promise<boolean> {
    this.world.nowMs += EVENT_MS;
    const isBlocked = NEED_ALL_HOSTS.includes(event.type) && this.world.reachable.length < this.world.members.length;
    const isPossible = !isBlocked && (await this.#change(event)) !== false;
    this.world.settle();
    if (this.#schedules.has("continuous")) await this.backups.follow();
    return isPossible;
  }

  async checkEnd(automatic: History["automatic"]): Promise<void> {
    this.world.nowMs += EVENT_MS;
    const recoveries = await this.checks.all(this.#machine);
    if (automatic === undefined) return;
    await this.#examine();
    await this.#takeBackup();
    this.checks.reached.add(automatic);
    const served = { nb: this.world.files("nb")[0]?.data, sb: this.world.files("sb")[0]?.data };
    for (const recovery of recoveries) this.checks.automatic(recovery, automatic === "refill" ? served : this.#current);
  }

  #change(event: Event): unknown {
    const { world } = this;
    switch (event.type) {
      case "install":
        return this.#bootstrap(DATABASE_KEYS);
      case "uninstall":
        return this.#uninstall();
      case "wait":
        return this.#wait(event.ms);
      case "write":
        return this.#write(event);
      case "refill":
        return event.databases.filter((key) => this.#commit(key, "newest", [...world.wanted[key]])).length > 0;
      case "delete":
      case "convert schemas":
      case "renew lock files":
      case "replace member":
        return this.#maintain(event.type);
      case "host down":
        return Object.assign(world.members[event.member - 1]!, { isDown: true, runs: { nb: false, sb: false } });
      case "hosts up":
        return this.#startHosts(event);
      case "compact":
        return this.#compact(event);
      case "wipe":
        return this.#wipe(event);
      case "bootstrap":
        return this.#bootstrap(event.databases);
      case "start servers":
        return world.members.map((member) => DATABASE_KEYS.map((key) => world.start(member, key)));
      case "snapshot disks":
        return this.#snapshots.push(world.members.map(({ disk }) => disk));
      case "return disks":
        return this.#returnDisks(event);
      case "set clocks":
        return Object.assign(world, { clockOffsetMs: event.offsetMs });
      case "backup":
        return this.#takeBackup();
      case "schedule backups":
        return this.#schedules.add(event.kind);
      case "dump":
        return this.#dump();
      case "doctor":
        return this.#examine();
      case "accept clusters":
        return this.#accept();
      case "lose saved state":
        this.#machine = new Machine(world);
        return true;
      case "manual restore":
        return this.#restoreManually(event.source);
      case "manual rebuild":
        return this.#rebuildManually();
      case "client restore":
        return this.#restoreIntoRunning();
      case "answer":
        return this.#answer(event);
      case "restore":
        return this.#restore(event);
      case "recover":
        return this.#recover(event.until);
      case "undo":
      case "put old files back":
        return this.#preferServed(revert(world, event.type === "undo"));
    }
  }

  /** Only the first and the last night get their backups. Those in between would add time, but no other facts. */
  async #wait(ms: number): Promise<void> {
    const endMs = this.world.nowMs + ms;
    const nights = [...(ms > 2 * DAY_MS ? [this.world.nowMs + DAY_MS] : []), endMs - LAST_NIGHT_MS];
    for (const atMs of this.#schedules.has("nightly") && ms >= DAY_MS ? nights : []) {
      this.world.nowMs = atMs;
      await this.#takeBackup();
    }
    this.world.nowMs = endMs;
  }

  get #isCalm(): boolean {
    const clusters = this.#wholeClusters();
    return (
      this.#isOrdinary && clusters.length > 0 && clusters.every(([key, { file }]) => file.data === this.#current[key])
    );
  }

  async #takeBackup(): Promise<boolean> {
    const taken = await this.backups.take();
    if (this.#isCalm) await this.checks.noAlarm([], taken);
    return taken.length > 0;
  }

  async #examine(): Promise<void> {
    const findings = this.#machine.examine();
    if (this.#isCalm) await this.checks.noAlarm(findings, []);
  }

  #write({ databases, rows, to = "oldest", entries }: Of<"write">): boolean {
    const batch = { name: `w${this.batches + 1}`, rows };
    const isWritten = databases.filter((key) => this.#commit(key, to, [batch], entries)).length > 0;
    this.batches += Number(isWritten);
    return isWritten;
  }

  #commit(key: DatabaseKey, to: "oldest" | "newest", batches: readonly Batch[], entries?: number): boolean {
    const { world } = this;
    const at = to === "oldest" ? 0 : -1;
    const quorum = world.quorums(key).at(at);
    const added = batches.filter((batch) => !quorum?.file.data.writes.some((write) => write.batch === batch));
    if (quorum === undefined || added.length === 0) return false;
    const { data: before, index } = quorum.file;
    const northbound = world.quorums("nb").at(at)?.file.data;
    const derivedRows = key === "sb" && northbound !== undefined ? rowsOf(northbound) : before.derivedRows;
    const writes = [...before.writes, ...added.map((batch) => ({ batch, at: world.now }))];
    const data = { ...before, writes, derivedRows };
    world.commit(key, quorum, {
      data,
      index: index + (entries ?? rowsOf(data) - rowsOf(before)),
      lastWrite: world.now,
    });
    for (const batch of added) world.wanted[key].add(batch);
    if (data.line === (this.#current[key] ?? data).line) this.#current[key] = data;
    return true;
  }

  /** Returns the only cluster of each database, if all members are in it. */
  #wholeClusters(): [DatabaseKey, Quorum][] {
    const found = DATABASE_KEYS.map((key): [DatabaseKey, Quorum] => [key, this.world.quorums(key)[0]!]);
    return found.every(([, quorum]) => quorum?.members.length === this.world.members.length) ? found : [];
  }

  #maintain(type: Maintenance): boolean {
    const clusters = this.#wholeClusters();
    if (clusters.length === 0 || !maintain(this.world, type, clusters)) return false;
    for (const [key, { file }] of clusters)
      if (this.#current[key]?.line === file.data.line) this.#current[key] = this.world.files(key)[0]?.data;
    // The snapshots are of a host that no longer exists.
    if (type === "replace member") for (const disks of this.#snapshots) disks[2] = EMPTY_DISK;
    return true;
  }

  #startHosts({ staysStopped }: Of<"hosts up">): boolean {
    const down = this.world.members.filter(({ isDown }) => isDown);
    for (const member of down) {
      member.isDown = false;
      for (const key of staysStopped ? [] : DATABASE_KEYS) this.world.start(member, key);
    }
    return down.length > 0;
  }

  #accept(): boolean {
    const clusters = this.#wholeClusters();
    this.#machine.accept(clusters.map(([, { file }]) => file.clusterId));
    return this.#preferServed(clusters.map(([key]) => key));
  }

  #rebuildManually(): boolean {
    const clusters = this.#wholeClusters();
    if (clusters.length > 0) this.#wipe({ members: [1, 2, 3], databases: DATABASE_KEYS });
    for (const [key, { file }] of clusters) this.world.createCluster(this.world.members, key, file.data);
    return clusters.length > 0;
  }

  #restoreIntoRunning(): boolean {
    const { world } = this;
    const [clusters, dumps] = [this.#wholeClusters(), this.#sources("dump")];
    if (clusters.length === 0 || dumps.length === 0) return false;
    for (const [at, [key, quorum]] of clusters.entries()) {
      const line = { ...world.emptyData().line, isReplacement: quorum.file.data.line.isReplacement };
      const writes = dumps[at]!.data.writes.map(({ batch }) => ({ batch, at: world.now }));
      const data = { ...dumps[at]!.data, line, writes };
      world.commit(key, quorum, { data, index: quorum.file.index + 1, lastWrite: world.now });
      world.lines.set(quorum.file.clusterId, line);
    }
    return this.#preferServed(DATABASE_KEYS);
  }

  async #answer({ which, until }: Of<"answer">): Promise<boolean> {
    const { choice } = (await this.checks.recover(this.#machine, false)).plan;
    if (choice === undefined) return this.checks.violations.length > 0;
    const answer = choice.answers.at(which === "first" ? 0 : -1)!;
    const { kept } = await giveAnswer(this.world, this.checks, this.#machine, choice, answer, until);
    return kept !== undefined || this.checks.violations.length > 0;
  }

  #compact({ databases }: Of<"compact">): boolean {
    const quorums = databases.flatMap((key) => this.world.quorums(key).map((quorum) => ({ key, quorum })));
    for (const { key, quorum } of quorums) this.world.commit(key, quorum, { firstEntry: undefined });
    return quorums.length > 0;
  }

  #wipe({ members, databases, keepsLockFiles = false }: Omit<Of<"wipe">, "type">): void {
    for (const member of members.map((number) => this.world.members[number - 1]!)) {
      if (databases.length === DATABASE_KEYS.length && !keepsLockFiles) member.disk = EMPTY_DISK;
      for (const key of databases) {
        member.runs[key] = false;
        this.world.store(member, key, { file: undefined, ...(!keepsLockFiles && { firstUsedMs: undefined }) });
      }
    }
  }

  #uninstall(): void {
    this.#wipe({ members: [1, 2, 3], databases: DATABASE_KEYS });
    for (const key of DATABASE_KEYS) this.world.prefer(key, undefined);
  }

  #bootstrap(databases: readonly DatabaseKey[]): boolean {
    const emptyOf = (key: DatabaseKey) => this.world.reachable.filter(({ disk }) => disk[key].file === undefined);
    const keys = databases.filter((key) => emptyOf(key).length > 0);
    for (const key of keys) this.world.createCluster(emptyOf(key), key);
    return keys.length > 0;
  }

  #returnDisks({ members, snapshot }: Of<"return disks">): boolean {
    const disks = this.#snapshots.at(snapshot === "first" ? 0 : -1);
    if (disks === undefined) return false;
    this.#wipe({ members, databases: DATABASE_KEYS });
    this.world.settle();
    for (const number of members) {
      const member = this.world.members[number - 1]!;
      member.disk = disks[number - 1]!;
      for (const key of DATABASE_KEYS) this.world.start(member, key);
    }
    return true;
  }

  #dump(): boolean {
    const served = DATABASE_KEYS.map((key) => this.world.quorums(key)[0]?.file.data);
    if (served.includes(undefined)) return false;
    for (const [at, key] of DATABASE_KEYS.entries()) this.backups.dump(key, served[at]!);
    return true;
  }

  /** Returns a file of each database, or none at all. */
  #sources(name: SourceName): SavedFile[] {
    const files = DATABASE_KEYS.flatMap((key) => {
      if (name === "dump") return this.backups.all(key).findLast(({ entry }) => entry === undefined) ?? [];
      if (name !== "foreign") return this.backups.periodic(key).at(name === "first backup" ? 0 : -1) ?? [];
      const { line } = this.world.emptyData();
      const writes = [{ batch: { name: "foreign", rows: FOREIGN_ROWS }, at: this.world.now }];
      const derivedRows = key === "sb" ? FOREIGN_ROWS : 0;
      return this.backups.dump(key, { line: { ...line, isReplacement: false }, writes, derivedRows });
    });
    return files.length === DATABASE_KEYS.length ? files : [];
  }

  #restoreManually(source: SourceName): boolean {
    const files = this.#sources(source);
    if (files.length === 0) return false;
    this.#uninstall();
    for (const { key, data } of files) this.world.createCluster(this.world.members, key, data);
    return this.#preferServed(DATABASE_KEYS);
  }

  async #restore({ source, until }: Of<"restore">): Promise<boolean> {
    const files = this.#sources(source);
    if (files.length === 0) return false;
    const plan = await this.#machine.planRestore(files);
    const hasFiles = DATABASE_KEYS.some((key) => this.world.files(key).length > 0);
    this.#execute(plan, this.checks.outcomesOf(plan), until);
    if (hasReached(until, hasFiles ? "the first rename" : "the first placed file"))
      for (const { key, data } of files) this.world.prefer(key, data);
    return true;
  }

  /** The oracle has allowed what the plan loses, so those writes are no longer expected afterwards. */
  async #recover(until: Progress): Promise<boolean> {
    const { world, checks } = this;
    const { plan, outcomes } = await checks.recover(this.#machine, false);
    if (checks.violations.length > 0) return true;
    if (plan.blockers.length > 0 || plan.isDone) return false;
    for (const key of DATABASE_KEYS) {
      const { kept, isRebuilt, removed } = outcomes[key];
      // The operator has confirmed the loss of the files that the plan removes, however far it gets.
      const isReplaced = isRebuilt && hasReached(until, "the first rename");
      const lost = (isReplaced ? checks.copies(key) : removed).flatMap((copy) =>
        missingFrom({ world, key, kept }, copy),
      );
      for (const batch of lost) world.wanted[key].delete(batch);
    }
    this.#execute(plan, outcomes, until);
    return true;
  }

  #execute(plan: Plan, outcomes: Outcomes, until: Progress): void {
    const rebuilt = DATABASE_KEYS.filter((key) => outcomes[key].isRebuilt);
    execute(this.world, plan, new Map(rebuilt.map((key) => [key, outcomes[key].kept!])), until);
    if (hasReached(until, "the first rename")) for (const key of rebuilt) this.#current[key] = outcomes[key].kept?.data;
    if (until === "the end") this.#machine.recordPlan(plan);
  }

  /** The operator has decided for what the members have now. If they have several clusters, all of them count. */
  #preferServed(keys: readonly DatabaseKey[]): boolean {
    for (const key of keys) {
      this.world.prefer(key, ...this.world.files(key).map(({ data }) => data));
      this.#current[key] = this.world.files(key)[0]?.data;
    }
    return keys.length > 0;
  }
}
