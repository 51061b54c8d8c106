/** One run of a story: its answer, its lanes, and any moment of it. The page shows these values and computes none. */
import { plural } from "@ovnha/client/util/plural";
import { ABOUT_JOINS, capitalized } from "../plan/rule.ts";
import { type Cause, causesOf, outageCauses } from "../run/cause.ts";
import { prepareWorld } from "../run/run.ts";
import { simulate } from "../run/simulate.ts";
import { NO_RECOVERY, type Outage, type Run } from "../run/trace.ts";
import { formatScenario } from "../scenario/format.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { World } from "../world/world.ts";
import { type StateChange, stateChanges } from "./members.ts";
import { type Moment, momentOf } from "./moment.ts";
import { IF_ONLY_DOWN, scenarioOf, type Story } from "./story.ts";

export type Overview = {
  readonly title: string;
  /** The cluster in a sentence, and what the scenario says about itself. */
  readonly about: readonly string[];
  readonly answer: Answer;
  /** The moment that explains the verdict. */
  readonly decisiveUs: number;
  readonly endUs: number;
  readonly traceHash: string;
  readonly yaml: string;
  readonly lanes: readonly { readonly member: string; readonly changes: readonly StateChange[] }[];
  readonly voters: readonly { readonly fromUs: number; readonly reachable: number; readonly needed: number }[];
  readonly outages: readonly Outage[];
};

export type Answer = {
  readonly word: Run["verdict"]["word"];
  readonly isGood: boolean;
  readonly headline: string;
  readonly lines: readonly string[];
};

const HEADLINES: Readonly<Record<Answer["word"], string>> = {
  safe: "Writes never stop",
  brief: "Writes pause briefly",
  outage: "Writes stop",
  permanent: "The cluster is lost",
  violation: "Data is lost or diverges",
};

/** A lane is at most this many pixels wide, and a browser would hang on a shape for each change of a wild run. */
const SHAPES_MAX = 1000;
/** By then the members have reacted to what began the outage. */
const INTO_OUTAGE_US = 5_000_000;

/** Of too many changes, it keeps the last in each pixel. */
function thinned<T extends { readonly fromUs: number }>(changes: readonly T[], endUs: number): readonly T[] {
  if (changes.length <= SHAPES_MAX) return changes;
  const pixelOf = (change: T | undefined): number => Math.floor(((change?.fromUs ?? -endUs) / endUs) * SHAPES_MAX);
  return changes.filter((change, i) => pixelOf(change) !== pixelOf(changes[i + 1]));
}

/** Returns the cause of the outage that the verdict is about, and a moment at which it holds. */
function decisiveOf(run: Run, causes: readonly Cause[]): { readonly why: string | undefined; readonly atUs: number } {
  const { outages, longestOutageUs, violations } = run;
  const place = outages.findLastIndex(({ fromUs, toUs, healed }) => !healed || toUs - fromUs === longestOutageUs);
  const [outage, cause] = [outages[place], outageCauses(run)[place]];
  // The verdict of a violation is not about an outage.
  if (run.verdict.word === "violation") return { why: undefined, atUs: violations[0]?.atUs ?? run.endUs };
  if (outage === undefined || cause === undefined) return { why: undefined, atUs: outage?.fromUs ?? 0 };
  const fromUs = Math.max(outage.fromUs, cause.fromUs);
  const toUs = Math.min(outage.toUs, causes.find((next) => next.fromUs > fromUs)?.fromUs ?? outage.toUs);
  return { why: cause.text, atUs: fromUs + Math.min(INTO_OUTAGE_US, Math.floor((toUs - fromUs) / 2000) * 1000) };
}

function aboutOf({ cluster: { members, profile, electionTimerMs }, groups, reason }: Scenario): string[] {
  const databases =
    groups.length > 0 ? `, each with the databases ${groups.map(({ name }) => name).join(" and ")}` : "";
  const cluster = `${members} ${members === 1 ? "member" : "members"}${databases}. Open vSwitch ${profile}.`;
  const timers = new Set(groups.map((group) => group.electionTimerMs ?? electionTimerMs));
  const timer = (timers.size > 0 ? [...timers] : [electionTimerMs]).map((ms) => `${ms / 1000} s`).join(" and ");
  return [`${cluster} Election timer ${timer}.`, ...(reason ? [reason] : [])];
}

function answerOf(run: Run, why: string | undefined, story: Story): Answer {
  const { verdict, quorum, gaveUp } = run;
  const { word, text, recovery, isJudged = true, guessesJoin: isGuess = false } = verdict;
  const isUp = word === "safe" || word === "brief";
  const ghosts = quorum.ghosts === 1 ? "a stale server ID remains" : `${quorum.ghosts} stale server IDs remain`;
  const flaws = [gaveUp && "the plan is stuck", quorum.ghosts > 0 && ghosts, isGuess && "only if every join is quick"];
  const flaw = flaws.find((each) => each !== false);
  const but = flaw === undefined ? "" : `, but ${flaw}`;
  const lines = [
    aboutSilent(story),
    aboutStale(story),
    `${capitalized(text)}.`,
    why !== undefined && `Why: ${why}.`,
    quorum.ghosts > 0 && "A wiped member leaves a stale server ID, which counts toward the quorum but never votes.",
    isGuess && ABOUT_JOINS,
    gaveUp && "A step's condition was never met, so the remaining steps were skipped.",
    recovery !== NO_RECOVERY && `To recover: ${recovery}.`,
    run.isTraceCut && "The run has too many events, so the charts are accurate only for its first part.",
  ];
  return {
    word,
    isGood: isJudged && isUp && but === "",
    headline: isJudged ? `${HEADLINES[word]}${isUp ? but : ""}` : "Not evaluated",
    lines: lines.filter((line): line is string => typeof line === "string" && line !== ""),
  };
}

/** Says what the run assumes about the silent servers of a real cluster. */
function aboutSilent({ choices: { silentIds = [], ghosts = 0, members, kick }, scenario }: Story): string | false {
  const names = silentIds.slice(0, ghosts).map((id, i) => `${id} (here m${members + i + 1})`);
  const assumed = `This run treats ${names.join(", ")} as ${kick ? "permanently gone" : "down"}. ${IF_ONLY_DOWN}`;
  return scenario === undefined && names.length > 0 && assumed;
}

/** The recovery advice can name a stale ID, which must not be mistaken for one of the reader's cluster. */
function aboutStale({ choices: { silentIds = [], ghosts = 0 }, scenario }: Story): string | false {
  const stale = ghosts - silentIds.length;
  const text = `This run starts with ${plural(stale, "stale server ID")}. Simulated IDs differ from those of your cluster.`;
  return scenario === undefined && stale > 0 && text;
}

export class Player {
  readonly run: Run;
  readonly overview: Overview;
  readonly #scenario: Scenario;
  #world: World | undefined;

  /** Throws `ScenarioError` for a story that cannot be run. */
  constructor(story: Story) {
    const scenario = scenarioOf(story);
    const run = simulate(scenario, { seed: story.seed, trace: "full" });
    const causes = causesOf(run);
    const decisive = decisiveOf(run, causes);
    this.#scenario = scenario;
    this.run = run;
    this.overview = {
      title: `${scenario.title || scenario.name}${story.clicks.length > 0 ? ", with your changes" : ""}`,
      about: aboutOf(scenario),
      answer: answerOf(run, decisive.why, story),
      decisiveUs: decisive.atUs,
      endUs: run.endUs,
      traceHash: run.traceHash,
      yaml: formatScenario(scenario),
      lanes: [...stateChanges(run.trace)].map(([member, all]) => ({ member, changes: thinned(all, run.endUs) })),
      voters: thinned(causes, run.endUs).map(({ fromUs, reachable, needed }) => ({ fromUs, reachable, needed })),
      outages: thinned(run.outages, run.endUs),
    };
  }

  momentAt(wantedUs: number): Moment {
    const atUs = Math.max(0, Math.min(this.run.endUs, Math.round(wantedUs)));
    return momentOf(this.run, atUs, this.#scenario.groups.length > 0 ? undefined : this.#worldAt(atUs));
  }

  /** A world cannot go back. A new one with the same seed takes the same way. */
  #worldAt(atUs: number): World {
    if (this.#world === undefined || this.#world.nowUs - this.#world.trace.zeroUs > atUs)
      this.#world = prepareWorld(this.#scenario, { seed: this.run.seed, trace: "none" });
    this.#world.run(this.#world.trace.zeroUs + atUs);
    return this.#world;
  }
}
