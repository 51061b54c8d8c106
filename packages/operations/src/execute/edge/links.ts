/**
 * The ways from this machine to a site: one to each host, and one to the API server if the servers run in pods. It learns from
 * the codes of failed commands which of them are lost, and waits for their return.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Observation } from "@ovnha/cluster/core";
import { HERE } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import { Host } from "@ovnha/backup/internal";
import { type Runner, RunnerError } from "@ovnha/runner";
import { memberOf } from "../../plan/site.ts";
import { PodError } from "@ovnha/cluster/internal";
import type { Places } from "../../survey/edge/places.ts";
import { listPods } from "../../survey/edge/pods.ts";

/** How long a plan waits for a lost link by default, in ms. */
export const OUTAGE_MS = 300_000;
/** Once the site is reached again, single hosts get this long to follow, in ms. */
const LATE_MS = 30_000;
const PROBE_MS = 10_000;
const POLL_MS = 1_000;
/** kubectl has no exit code for a refused connection. A failure within this time may be one, even if the API answers now. In ms. */
const REFUSED_MS = 5_000;
/** How often one step is repeated for a link that had failed and was back at once. */
const BLIPS_MAX = 2;
const API = "the API server";

export class Links {
  /** The places, with runners that report here. */
  readonly places: Places;
  readonly #plain: Places;
  readonly #limitMs: number;
  readonly #signal: AbortSignal | undefined;
  /** The links that have worked. A host that was down from the start is not waited for. */
  readonly #known = new Set<string>();
  /** The hosts whose last command has failed. */
  readonly #down = new Set<string>();
  /** The links that have failed since the last wait. */
  readonly #doubted = new Set<string>();
  /** During this attempt, the API server or every host was out of reach. */
  #wasCutOff = false;
  #wasRefused = false;
  /** Both count for all attempts of one step. */
  #blips = 0;
  #endMs: number | undefined;
  #looking: Promise<void> | undefined;

  constructor(plain: Places, limitMs: number, signal: AbortSignal | undefined) {
    [this.#plain, this.#limitMs, this.#signal] = [plain, limitMs, signal];
    if (plain.site.members.some(({ tools }) => tools.kind === "pod")) this.#known.add(API);
    const hosts = new Map<Host, Host>();
    const watched = (host: Host, link: string): Host => {
      const made = hosts.get(host) ?? new Host(host.name, this.#watch(host.runner, link), signal);
      hosts.set(host, made);
      return made;
    };
    this.places = {
      ...plain,
      host: (name) => watched(plain.host(name), this.#linkTo(name, "host")),
      tools: (name) => watched(plain.tools(name), this.#linkTo(name, "tools")),
    };
  }

  /** The pods of the databases come and go with the plan, so only the API server counts for them. */
  #linkTo(name: string, part: "host" | "tools"): string {
    const spec = memberOf(this.#plain.site, name)?.[part];
    return name === HERE || (spec?.kind === "pod" && spec.filePod === undefined) ? API : name;
  }

  #watch(runner: Runner, link: string): Runner {
    const run: Runner["run"] = async (...line) => {
      try {
        const result = await runner.run(...line);
        if (link !== API) this.reached(link);
        else if (result.exitCode !== 0 && runner.name === "local") {
          this.#wasRefused ||= this.#known.has(API) && result.durationMs < REFUSED_MS;
          this.#failed(API);
        }
        return result;
      } catch (error) {
        const isLoss = error instanceof RunnerError && ["UNREACHABLE", "TIMED_OUT"].includes(error.code);
        if (isLoss && !(error instanceof PodError)) this.#failed(link, error.code === "UNREACHABLE");
        throw error;
      }
    };
    return { name: runner.name, run };
  }

  /** Notes that a member's host has answered. */
  reached(member: string): void {
    if (this.#linkTo(member, "host") === member) this.#known.add(member);
    this.#down.delete(member);
  }

  /** Observations have their own runners. */
  learn({ databases }: Observation): void {
    for (const { member, status } of databases.flatMap(({ members }) => members))
      if (status?.ok === false && status.error.reason === "TRANSPORT_FAILED")
        this.#failed(this.#linkTo(member, "tools"), this.#linkTo(member, "tools") !== API);
  }

  /** For a failure of something else with its own runners, such as the lock. */
  suspect(): void {
    if (this.#limitMs > 0 && this.#known.size > 0) this.#looking ??= this.#look();
  }

  #failed(link: string, isCertain = false): void {
    // A host that stays down says nothing new about the others, but each pod depends on the API server.
    if (!this.#known.has(link) || (this.#down.has(link) && !this.#known.has(API))) return;
    if (isCertain) this.#doubted.add(link);
    if (isCertain && link !== API) this.#down.add(link);
    this.suspect();
  }

  /** Asks at once whether the whole site is out of reach, because the outage may be over when the step ends. */
  async #look(): Promise<void> {
    const hosts = [...this.#known].filter((link) => link !== API);
    const isThere = async (links: readonly string[]): Promise<boolean> => {
      const answers = links.map((link) => this.#probe(link, PROBE_MS).then((is) => is || Promise.reject()));
      return await Promise.any(answers).catch(() => false);
    };
    const asked = this.#known.has(API) ? [API] : hosts.filter((link) => !this.#down.has(link));
    const isCutOff = !(await isThere(asked));
    if (isCutOff) for (const link of asked) this.#doubted.add(link);
    this.#wasCutOff ||= isCutOff;
    this.#looking = undefined;
  }

  async #probe(link: string, limitMs: number): Promise<boolean> {
    const { site, host } = this.#plain;
    const signal = AbortSignal.any([AbortSignal.timeout(Math.ceil(limitMs)), ...(this.#signal ? [this.#signal] : [])]);
    const at = new Host(link, host(link === API ? HERE : link).runner, signal);
    if (link === API) return typeof (await listPods(site, at, { selector: "app=ovnha-hold" })) !== "string";
    return (await at.exec(["true"], { timeoutMs: PROBE_MS }).catch(() => undefined)) !== undefined;
  }

  /** A host that has missed a command stays in doubt, because a later step may fail for that reason. */
  nextStep(): void {
    [this.#wasCutOff, this.#wasRefused, this.#blips, this.#endMs] = [false, false, 0, undefined];
    this.#doubted.delete(API);
  }

  /** Whether an outage of the whole site may have kept a command of this attempt from arriving. */
  async mayHaveMissed(acts: boolean): Promise<boolean> {
    await this.#looking;
    return this.#wasCutOff || (acts && this.#wasRefused && this.#blips < BLIPS_MAX && this.#limitMs > 0);
  }

  /** Pauses between two tries. Returns whether this step may wait any longer. */
  async pause(): Promise<boolean> {
    const isWhole = await pause(POLL_MS, true, { signal: this.#signal }).catch(() => false);
    return isWhole && performance.now() < (this.#endMs ?? 0);
  }

  /** Waits for the links that have failed. Returns whether the step is worth another attempt. */
  async outlast(acts: boolean, onNote: (text: string) => void): Promise<boolean> {
    if ((await this.mayHaveMissed(acts)) && this.#known.has(API)) this.#doubted.add(API);
    const [away, wasCutOff, startMs] = [new Set(this.#doubted), this.#wasCutOff, performance.now()];
    this.#doubted.clear();
    [this.#wasCutOff, this.#wasRefused] = [false, false];
    this.#endMs ??= startMs + this.#limitMs;
    let endMs = this.#endMs;
    if (away.size === 0 || startMs >= endMs) return false;
    let [isTold, isReached] = [false, false];
    const ask = async (link: string): Promise<void> => {
      if (!(await this.#probe(link, Math.max(1, Math.min(LATE_MS, endMs - performance.now()))))) return;
      away.delete(link);
      this.#down.delete(link);
      if (wasCutOff && !isReached) [isReached, endMs] = [true, Math.min(endMs, performance.now() + LATE_MS)];
    };
    while (performance.now() < endMs && this.#signal?.aborted !== true) {
      if (away.has(API)) await ask(API);
      // While the API server is away, no pod can answer.
      if (!away.has(API)) await Promise.all([...away].map(ask));
      if (away.size === 0) return isTold || wasCutOff || this.#blips++ < BLIPS_MAX;
      const names = away.has(API) ? API : [...away].join(", ");
      if (!isTold)
        onNote(
          `cannot reach ${names}. Retrying for up to ${formatDuration(endMs - startMs)} (Ctrl-C interrupts the operation)`,
        );
      isTold = true;
      await this.pause();
    }
    // A host that is only late is waited for again if the next attempt needs it.
    for (const link of away) {
      if (isReached) this.#doubted.add(link);
      else this.#known.delete(link);
    }
    return isReached;
  }
}
