/** `ovnha recover` and the script by hand take turns on the same servers. */
import { statSync } from "node:fs";
import {
  type Contents,
  type Ended,
  endedText,
  memoryRow,
  numbersOf,
  runByHand,
  runOvnha,
  seconds,
  serverStartMs,
  startLargeSite,
} from "./large-site.ts";
import { checkNoRowLost, type Churn, loseTwoDisks, startEachNorthd, type Times, untilBack } from "./outage.ts";
import { roundsRow } from "./rounds.ts";
import { median, type Row, verdict } from "./table.ts";

const RIVAL = "script by hand: stop, cluster-to-standalone, create-cluster, start, join twice";
const [ROUNDS = 5] = numbersOf("ROUNDS", [5]);

/** `holds` receives our time and the script's, in ms. */
export type Goal = {
  readonly bar: string;
  readonly holds: (ours: number, theirs: number) => boolean;
  /** Each round gets a row and must meet the goal, because a median hides an occasional split vote. */
  readonly inEveryRound?: boolean;
  /** The ratio is the median of the rounds' ratios, and not the ratio of the two medians. */
  readonly isPaired?: boolean;
};

export function ratioOf(most: number): Goal {
  return { bar: `≤ ${most.toFixed(2)}`, holds: (ours, theirs) => ours <= most * theirs };
}

export function secondsMore(most: number): Goal {
  return { bar: `≤ ${most} s more`, holds: (ours, theirs) => ours <= theirs + 1_000 * most };
}

/** A server does nothing else while it reads or writes a snapshot, and the joins of the script must not depose its leader. */
export function timerMsOf(megabytes: number): number {
  return 1_000 * Math.ceil(megabytes / 6);
}

export async function compareRecoveries(
  contents: Contents,
  timerMs: number,
  goal: Goal,
  churn?: Churn,
): Promise<Row[]> {
  const ours: (Ended & Times & { readonly preparationMs: number })[] = [];
  const theirs: Times[] = [];
  await using lab = await startLargeSite(contents, timerMs);
  const { serves = [], databases, northd } = lab.site.members[0] ?? {};
  const size = serves
    .map((key) => `${key} ${(statSync(databases?.[key].file ?? "").size / 1e6).toFixed(0)} MB`)
    .join(" and ");
  const floorMs = lab.startMs + (northd === undefined ? 0 : await startEachNorthd(lab));
  console.error(
    `recover, ${size}: the floor is ${seconds(floorMs)}, of which the servers take ${seconds(lab.startMs)}`,
  );
  const text = ({ allMs, translatedMs }: Times): string =>
    `${seconds(allMs)}${northd === undefined ? "" : `, translated after ${seconds(translatedMs)}`}`;
  for (let round = 1; round <= ROUNDS; round++) {
    const first = await loseTwoDisks(lab, churn);
    const beginMs = Date.now();
    const { result, ...mine } = await untilBack(lab, first, () => runOvnha(lab, ["recover"]));
    await checkNoRowLost(lab, first);
    const preparationMs = serverStartMs(lab) - beginMs;
    ours.push({ ...result, ...mine, preparationMs });
    const second = await loseTwoDisks(lab, churn);
    const byHand = await untilBack(lab, second, () => runByHand(lab, second.survivor, timerMs));
    await checkNoRowLost(lab, second);
    theirs.push(byHand);
    console.error(
      `recover, ${size}, round ${round}: ovnha ${text(mine)} (preparation ${seconds(preparationMs)}, ${endedText(result)}); script ${text(byHand)}`,
    );
  }
  const row = (until: string, of: keyof Times | "wallMs", round?: number): Row => {
    const figure = (times: readonly number[]): number =>
      round === undefined ? median(times) : (times[round] ?? Number.NaN);
    const mine = figure(ours.map((one) => one[of]));
    const rivals = theirs.map((one) => one[of === "wallMs" ? "allMs" : of]);
    const rival = figure(rivals);
    const ratios = ours.map((one, at) => one[of] / (rivals[at] ?? Number.NaN));
    const ratio = goal.isPaired === true ? figure(ratios) : mine / rival;
    return {
      promise: `recover, two of three disks wiped, ${size}, no row lost: until ${until}`,
      rival: RIVAL,
      ours: seconds(mine),
      theirs: seconds(rival),
      ratio: round === undefined ? withRange(ratio, ratios, (value) => value.toFixed(2)) : ratio.toFixed(2),
      bar: of === "wallMs" ? "" : goal.bar,
      verdict: of === "wallMs" ? "measured" : verdict(goal.holds(ratio * rival, rival)),
    };
  };
  const back =
    northd === undefined
      ? [row("all members are connected", "allMs")]
      : [row("a change is translated", "translatedMs"), row("all members are connected too", "allMs")];
  const rounds =
    goal.inEveryRound === true
      ? ours.map((_times, round) => row(`all members are connected, round ${round + 1}`, "allMs", round))
      : [];
  const floor = roundsRow({
    promise: `the floor, ${size}: OVN starts from finished files, without ovnha`,
    rival: RIVAL,
    ours: [floorMs],
    theirs: [median(theirs.map((one) => one[northd === undefined ? "allMs" : "translatedMs"]))],
    show: seconds,
  });
  const preparations = ours.map((one) => one.preparationMs);
  const preparation: Row = {
    promise: `recover, ${size}: preparation, until the first start command`,
    rival: "",
    ours: withRange(median(preparations), preparations, seconds),
    theirs: "",
    ratio: "",
    bar: "",
    verdict: "measured",
  };
  return [...back, ...rounds, preparation, row("the command ends", "wallMs"), floor, memoryRow("recover", size, ours)];
}

/** Formats a figure with the lowest and highest value of its rounds, such as `0.70 (0.64 to 0.79)`. */
function withRange(figure: number, rounds: readonly number[], show: (value: number) => string): string {
  return `${show(figure)} (${show(Math.min(...rounds))} to ${show(Math.max(...rounds))})`;
}
