/** The one examination of a site. Every command that reports on a site prints it, and a recovery plans from it. */
import { setTimeout as pause } from "node:timers/promises";
import { observe, type ObserveOptions, watch } from "@ovnha/cluster";
import { type History, type Observation, type RecentChanges, track, type Verdict } from "@ovnha/cluster/core";
import { type Site, weightOf } from "@ovnha/cluster/internal/core";
import { isObjection, askReading, findLogWarnings, reachOf, ServerNames } from "@ovnha/cluster/internal";
import type { ProbeTarget } from "../../execute/probe/test-write.ts";
import { SiteMemory, type Tracked } from "../../memory/edge/site-memory.ts";
import { findUnchecked } from "../unchecked.ts";
import { mayComeFromSetting, readChanges } from "./changes.ts";
import { conclude, type Evidence } from "./conclude.ts";
import type { Examination, ExamineOptions } from "./examination.ts";
import { PacedProbes } from "./paced-probes.ts";
import { compareContents, probeUntilFast, probeWrites } from "./probes.ts";
import { Source } from "./source.ts";
import { mayBeErased, type SourceContext, type SourceDefinition, SOURCES } from "./sources.ts";

const LOGS = ["log", "other logs", "version"] as const;
const EXTRAS = ["storage", "memory", "disk"] as const;
/** The questions of a full examination, for callers that pass their own sample to `Examiner.judge`. */
export const FULL_EXTRAS: ObserveOptions["extras"] = [...EXTRAS, ...LOGS];
/** What is asked often leaves out the content of large files. */
const BRIEF = { extras: EXTRAS, fileBytesMax: 33_554_432 };
/** Findings need up to three samples to be certain. */
const SAMPLES = { usual: 3, moreMax: 10 };
/** Between two samples, in ms. A leader that hands over has a successor before the second look of a glance. */
const PAUSE_MS = { glance: 500, usual: 1_000 };
/** How long a single examination waits for a source, in ms. */
const PATIENCE_MS = { usual: 8_000, slow: 30_000 };
/** The least pause between two reads of the logs of a site that is followed, in ms. */
const LOGS_EVERY_MS = 5_000;

type Finish = ReturnType<SourceDefinition<unknown>["ask"]>;

/**
 * Examines a site, and returns what `ovnha doctor` knows. It changes nothing there, unless `probe` is set.
 * @throws ClusterError `INVALID_CONFIG`, or `ABORTED` by the signal.
 */
export async function examine(site: Site, options: ExamineOptions = {}): Promise<Examination> {
  using examiner = new Examiner(site, options);
  return await examiner.examine();
}

/** Examines one site again and again, and remembers what happened over time. Await each call before the next. */
export class Examiner implements Disposable {
  readonly #options: ExamineOptions;
  readonly #stop = new AbortController();
  readonly #givenSite: Site;
  readonly #names: ServerNames;
  #context: SourceContext;
  readonly #definitions: readonly (readonly [string, SourceDefinition<unknown>])[];
  readonly #sources = new Map<string, Source<unknown>>();
  readonly #probes: PacedProbes;
  #logs: Source<Observation> | undefined;
  #history: History | undefined;
  #previous: Observation | undefined;

  constructor(site: Site, options: ExamineOptions = {}) {
    const { depth = "full", memory = new SiteMemory(site), databases, signal } = options;
    const reach = reachOf(site, AbortSignal.any([this.#stop.signal, ...(signal ? [signal] : [])]), databases);
    const unknown = { isChanging: Promise.resolve(false), translatedMs: Promise.resolve(undefined) };
    this.#options = { ...options, depth };
    this.#givenSite = site;
    this.#names = new ServerNames(reach.signal);
    this.#history = options.history;
    this.#context = {
      reach,
      memory,
      options: this.#options,
      readings: [],
      rowLookUps: new Map(),
      earlier: undefined,
      ...unknown,
    };
    this.#definitions = Object.entries<SourceDefinition<unknown>>(SOURCES).filter(
      ([, { isUrgent, applies }]) =>
        (depth === "full" || (depth === "glance" && isUrgent)) && applies?.(reach) !== false,
    );
    // The rows that the probes write to, so that each is searched once.
    const targets = new Map<string, ProbeTarget>();
    this.#probes = new PacedProbes((due) => probeWrites(this.#context.reach.site, due ?? databases, targets));
  }

  /** Takes samples until the findings are certain, and reads every source. */
  async examine(): Promise<Examination> {
    const { depth, samples = depth === "glance" ? 1 : SAMPLES.usual, onProgress } = this.#options;
    await this.#updateMembers();
    const context = this.#context;
    context.rowLookUps.clear();
    const isGlance = depth === "glance";
    let changes: Promise<RecentChanges> | undefined;
    for (let number = 1; ; number++) {
      if (!isGlance) onProgress?.(`querying the members … ${number} of ${Math.max(number, samples)}`);
      const more = number - samples;
      const begun = new Map(more < 0 ? [] : this.#definitions.map(([name, { ask }]) => [name, ask(context)]));
      const observation = await this.#observe(questionsAt(depth, more));
      const tracked = await context.memory.track(this.#history, observation);
      context.earlier ??= observation;
      this.#options.onSample?.(observation, tracked.verdict);
      // The pauses between the last samples hide the time that this takes.
      if (depth === "full" && more > -SAMPLES.usual) changes ??= readChanges(context.reach, observation);
      if (more >= 0 && !needsMore(depth, tracked.verdict, more)) {
        const evidence = await this.#gather(observation, tracked, begun);
        if (changes === undefined) return this.#conclude(evidence);
        const examination = this.#concludeWithChanges(evidence, await changes);
        const warnings = findLogWarnings(observation, examination, context.readings.at(-1)?.members);
        const { directories, restarts } = evidence.values;
        const read = { changes: await changes, directories, unreadNodes: restarts?.unreadNodes };
        return { ...examination, ...warnings, unchecked: findUnchecked(observation, read) };
      }
      // With more samples, a reading at the start shows for how long a change has waited.
      if (number === 1 && samples > SAMPLES.usual && depth === "full") {
        const reading = askReading(context.reach, observation)(observation);
        context.readings = await Promise.all([reading]).catch(() => []);
      }
      // The second look of a glance counts as the same sample.
      if (!isGlance) this.#history = tracked.history;
      await pause(PAUSE_MS[isGlance ? "glance" : "usual"], undefined, { signal: context.reach.signal }).catch(() => {});
    }
  }

  /**
   * Like {@link Examiner.examine}, for a sample that was just taken. It does not look for dominant tables or rewritten rows.
   * Even at the depth `databases`, it reads ovn-northd if Southbound may have been erased, because a database fault causes that.
   */
  async judge(observation: Observation): Promise<Examination> {
    await this.#updateMembers();
    const skipped = this.#definitions
      .filter(([, { isAdvisory }]) => isAdvisory)
      .map(([name]): [string, Finish] => [name, async () => undefined]);
    const { memory, reach } = this.#context;
    const tracked = await memory.track(this.#history, observation);
    const needsNorthd = this.#options.depth === "databases" && (await mayBeErased(reach, { ...tracked, observation }));
    const definitions = needsNorthd ? [["northd", SOURCES.northd] as const] : undefined;
    return this.#conclude(await this.#gather(observation, tracked, new Map(skipped), definitions));
  }

  /**
   * Takes one sample, for a caller that comes back soon. Each source is read at its own pace, and awaited for at most
   * `patienceMs`; until it has answered, its last answer counts. The members themselves have the limits of `observe`.
   */
  async sample(patienceMs: number): Promise<Examination> {
    await this.#updateMembers();
    const [observation, probes] = await Promise.all([
      this.#observe(BRIEF),
      this.#options.probe ? this.#probes.read() : [],
    ]);
    return this.#follow(observation, patienceMs, probes);
  }

  /** Yields an examination whenever a member reports a change, and at least every `everyMs`, until the signal ends it. */
  async *watch(everyMs: number): AsyncGenerator<Examination> {
    await this.#updateMembers();
    const { signal } = this.#context.reach;
    const options = { ...BRIEF, databases: this.#options.databases, pollMs: everyMs, everyMs, signal };
    let hasNewMembers: boolean;
    do {
      hasNewMembers = false;
      await using updates = watch(this.#context.reach.site, options);
      for await (const { observation } of updates) {
        yield await this.#follow(observation, 0, []);
        hasNewMembers = await this.#updateMembers();
        if (hasNewMembers) break;
      }
    } while (hasNewMembers);
  }

  /** Ends the connections and commands of reads that are under way. */
  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  /** Follows the servers behind the host names of a site of client addresses. Returns whether the members were replaced. */
  async #updateMembers(): Promise<boolean> {
    const { site, signal } = this.#context.reach;
    if (site.hasUnresolvedNames !== true && !(await this.#names.refresh())) return false;
    const reach = reachOf(await this.#names.expandSite(this.#givenSite), signal, this.#options.databases);
    this.#context = { ...this.#context, reach };
    this.#logs = undefined;
    return true;
  }

  async #observe(asked: Questions): Promise<Observation> {
    const { site, signal } = this.#context.reach;
    const { databases } = this.#options;
    this.#previous = await observe(site, { ...asked, databases, previous: this.#previous, signal });
    return this.#previous;
  }

  async #gather(
    observation: Observation,
    tracked: Tracked,
    begun: ReadonlyMap<string, Finish>,
    definitions = this.#definitions,
  ): Promise<Evidence> {
    const { databases, probe, content, onProgress } = this.#options;
    const { site } = this.#context.reach;
    // No source may answer from an earlier examination.
    this.#sources.clear();
    const patienceOf = ({ isSlow }: SourceDefinition<unknown>): number => PATIENCE_MS[isSlow ? "slow" : "usual"];
    const read = await this.#read(observation, tracked, begun, patienceOf, definitions);
    const probes = probe === true ? await probeUntilFast(site, databases) : [];
    if (content === true) onProgress?.("comparing the members' data");
    const contents = content === true ? await compareContents(site, databases) : [];
    return { ...read, ...tracked, observation, probes, contents };
  }

  /** Changed settings matter only beside a fault. */
  #concludeWithChanges(evidence: Evidence, changes: RecentChanges): Examination {
    const examination = this.#conclude({ ...evidence, changes: { ...changes, settings: [] } });
    return mayComeFromSetting(examination) ? this.#conclude({ ...evidence, changes }) : examination;
  }

  async #follow(sample: Observation, patienceMs: number, probes: Examination["probes"]): Promise<Examination> {
    const { reach, memory } = this.#context;
    let observation = sample;
    let tracked = await memory.track(this.#history, observation);
    // The logs often show the cause, but they are long, so they are read only while something is wrong.
    if (isWrong(tracked.verdict)) {
      const asked = { extras: LOGS, databases: this.#options.databases, previous: sample, signal: reach.signal };
      this.#logs ??= new Source(LOGS_EVERY_MS, () => {});
      observation = withLogs(sample, (await this.#logs.get(() => observe(reach.site, asked), 0)).value);
      tracked = { ...tracked, ...track(tracked.before, observation, { expected: reach.site.expected }) };
    } else this.#logs = undefined;
    // Watching the claims takes seconds. It needs two observations, so the first read must not delay the second.
    const patienceOf = (source: SourceDefinition<unknown>): number => (source === SOURCES.claims ? 0 : patienceMs);
    const isFirst = this.#context.earlier === undefined;
    const read = await this.#read(observation, tracked, new Map(), patienceOf);
    if (isFirst) for (const name of ["claims", "rewrites"]) this.#sources.delete(name);
    return this.#conclude({ ...read, ...tracked, observation, probes, contents: [], isFollowed: true });
  }

  async #read(
    observation: Observation,
    { verdict, history }: Tracked,
    begun: ReadonlyMap<string, Finish>,
    patienceOf: (definition: SourceDefinition<unknown>) => number,
    definitions = this.#definitions,
  ): Promise<Pick<Evidence, "values" | "sources" | "sourceErrors">> {
    const sources: Record<string, boolean> = {};
    const sourceErrors: Record<string, string> = {};
    const values = definitions.map(async ([name, definition]) => {
      const read = (): Promise<unknown> =>
        (begun.get(name) ?? definition.ask(this.#context, observation))({ observation, verdict, history });
      const { isUp, value, error } = await this.#source(name, definition).get(read, patienceOf(definition));
      // A source that nothing waits for has not failed by being late.
      if (patienceOf(definition) > 0) sources[name] = isUp;
      if (error !== undefined) sourceErrors[name] = error;
      return [name, value];
    });
    return { values: Object.fromEntries(await Promise.all(values)), sources, sourceErrors };
  }

  #source(name: string, { everyMs }: SourceDefinition<unknown>): Source<unknown> {
    const report = (reason: string): void => {
      if (!this.#context.reach.signal.aborted) this.#options.onUnreadable?.(name, reason);
    };
    const source = this.#sources.get(name) ?? new Source(everyMs, report);
    this.#sources.set(name, source);
    return source;
  }

  #conclude(evidence: Evidence): Examination {
    this.#history = evidence.history;
    return conclude(this.#context.reach.site, evidence, this.#options.depth === "full");
  }
}

type Questions = Pick<ObserveOptions, "extras" | "fileBytesMax">;

/** `more`: how many samples beyond the least number this one is. What clients log must not keep a planner from acting. */
function questionsAt(depth: ExamineOptions["depth"], more: number): Questions {
  if (depth === "glance") return more > 0 ? { ...BRIEF, extras: [...EXTRAS, ...LOGS] } : BRIEF;
  return { extras: [...EXTRAS, ...LOGS.filter((extra) => depth === "full" || extra !== "other logs")] };
}

function isWrong({ databases }: Verdict): boolean {
  return databases.some(({ health }) => health === "warning" || health === "critical");
}

/** A glance looks again before it reports a problem: that may have ended, and the logs may show its cause. */
function needsMore(depth: ExamineOptions["depth"], verdict: Verdict, more: number): boolean {
  if (depth !== "full") return depth === "glance" && more === 0 && isWrong(verdict);
  const findings = verdict.databases.flatMap((database) => database.findings);
  if (more >= SAMPLES.moreMax || findings.some((finding) => finding.isConfirmed && isObjection(finding))) return false;
  // Such a finding needs more time to end or to be confirmed.
  return findings.some((finding) => weightOf(finding) !== finding.severity || finding.code === "one-way-link");
}

/** Returns whether a finding needs more samples before it counts. */
export function hasUnconfirmedFinding({ databases }: Verdict): boolean {
  return databases.some(({ findings }) => findings.some((finding) => weightOf(finding) !== finding.severity));
}

/** Both observations have the same members in the same order. */
function withLogs(observation: Observation, other: Observation | undefined): Observation {
  const databases = observation.databases.map(({ database, members }, at) => ({
    database,
    members: members.map((seen, index) => {
      const { logText, otherLogText, version, listeners, resolvedNames } = other?.databases[at]?.members[index] ?? {};
      return {
        ...(logText && { logText }),
        ...(otherLogText && { otherLogText }),
        ...(version && { version }),
        ...(listeners && { listeners }),
        ...(resolvedNames && { resolvedNames }),
        ...seen,
      };
    }),
  }));
  return { ...observation, databases };
}
