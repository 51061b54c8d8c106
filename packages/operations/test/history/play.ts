/** Plays a history on the model, and checks ovnha's commands at each recovery and at the end. */
import { DATABASE_KEYS, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Plan } from "../../src/plan/plan.ts";
import { Backups, type SavedFile } from "./backups.ts";
import { Checks, type Outcomes, type Violation } from "./checks.ts";
import { Machine } from "./commands.ts";
import { describeEvent, type Event, type History, type SourceName } from "./events.ts";
import { execute, hasReached, type Progress, revert } from "./execution.ts";
import { missingFrom } from "./oracle.ts";
import { mockReads } from "./reads.ts";
import { type Batch, DAY_MS, type Data, type Disk, EMPTY_DISK, HOUR_MS, rowsOf, START_MS, World } from "./world.ts";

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

export async function play({ events, automatic }: History): Promise<Result> {
  const player = new Player();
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

  /** Returns false if the event is impossible now. */
  async apply(event: Event): Promise<boolean> {
    this.world.nowMs += EVENT_MS;
    const isPossible = (await this.#change(event)) !== false;
    this.world.settle();
    if (this.#schedules.has("continuous")) this.backups.follow();
    return isPossible;
  }

  async checkEnd(automatic: History["automatic"]): Promise<void> {
    this.world.nowMs += EVENT_MS;
    const recoveries = await this.checks.all(this.#machine);
    if (automatic === undefined) return;
    this.checks.reached.add(automatic);
    for (const recovery of recoveries) this.checks.automatic(recovery, this.#current);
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
        return this.backups.take();
      case "schedule backups":
        return this.#schedules.add(event.kind);
      case "dump":
        return this.#dump();
      case "doctor":
        return this.#machine.examine();
      case "accept clusters":
        return this.#machine.acceptClusters() && this.#preferServed(DATABASE_KEYS);
      case "lose saved state":
        this.#machine = new Machine(world);
        return true;
      case "manual restore":
        return this.#restoreManually(event.source);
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
  #wait(ms: number): void {
    const endMs = this.world.nowMs + ms;
    const nights = [...(ms > 2 * DAY_MS ? [this.world.nowMs + DAY_MS] : []), endMs - LAST_NIGHT_MS];
    for (const atMs of this.#schedules.has("nightly") && ms >= DAY_MS ? nights : []) {
      this.world.nowMs = atMs;
      this.backups.take();
    }
    this.world.nowMs = endMs;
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
    const emptyOf = (key: DatabaseKey) => this.world.members.filter(({ disk }) => disk[key].file === undefined);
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
      const { line } = this.world.emptyData(key);
      const writes = [{ batch: { name: "foreign", rows: FOREIGN_ROWS }, at: this.world.now }];
      const derivedRows = key === "sb" ? FOREIGN_ROWS : 0;
      return this.backups.dump(key, { line: { ...line, replaced: [] }, writes, derivedRows });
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
    this.#execute(plan, this.checks.outcomesOf(plan), until);
    if (hasReached(until, "the first rename")) for (const { key, data } of files) this.world.prefer(key, data);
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
      if (!hasReached(until, isRebuilt ? "the first rename" : "the end")) continue;
      const lost = (isRebuilt ? checks.copies(key) : removed).flatMap((copy) =>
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
      const batches = this.world.files(key).flatMap(({ data }) => data.writes.map(({ batch }) => batch));
      this.world.wanted[key] = new Set(batches);
      this.#current[key] = this.world.files(key)[0]?.data;
      for (const { data } of this.world.files(key))
        this.world.preferred.push({ line: data.line, atMs: this.world.nowMs });
    }
    return keys.length > 0;
  }
}
