/** Small durable transactions on a three-member cluster: the client's processor time for each, and their rate. */
import { SCHEMAS, startCluster } from "@ovnha/testkit";
import { runChild } from "./support/programs.ts";
import { type Row, median, verdict } from "./support/table.ts";

const COUNT = 500;
/** After so many transactions, V8 has optimized nearly all code that they use. */
const WARM_UP = "4000:10";
const IN_FLIGHT = [1, 10, 100];
const ROUNDS = 5;

type Phase = { readonly perSecond: number; readonly cpuUs: number };
/** One phase for each of {@link IN_FLIGHT}. */
type Phases = readonly Phase[];
type Round = { readonly ours: Phases; readonly bare: Phases };

export async function run(): Promise<Row[]> {
  await using cluster = await startCluster({ schema: SCHEMAS.northbound });
  const { remote } = cluster.member(await cluster.waitForLeader());
  const inTurn = (...phases: string[]): Round => ({
    bare: runChild<Phases>("transact-bare.mjs", [remote, ...phases]),
    ours: runChild<Phases>("transact-ours.mjs", [remote, ...phases]),
  });
  const phases = IN_FLIGHT.map((inFlight) => `${COUNT}:${inFlight}`);
  const fresh: Round[] = [];
  const warm: Round[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const each = phases.map((phase) => inTurn(phase));
    fresh.push({ ours: each.flatMap(({ ours }) => ours), bare: each.flatMap(({ bare }) => bare) });
    const all = inTurn(WARM_UP, ...phases);
    warm.push({ ours: all.ours.slice(1), bare: all.bare.slice(1) });
  }
  return [...rowsOf("new process", fresh), ...rowsOf("warm process", warm)];
}

function rowsOf(age: string, rounds: readonly Round[]): Row[] {
  return IN_FLIGHT.flatMap((inFlight, position) => {
    const row = (
      figure: keyof Phase,
      what: string,
      unit: string,
      bar: string,
      holds: (ratio: number) => boolean,
    ): Row => {
      const of = (phases: Phases): number => phases[position]?.[figure] ?? Number.NaN;
      const text = (side: keyof Round): string => `${median(rounds.map((round) => of(round[side]))).toFixed(0)}${unit}`;
      // The speed of the machine drifts, so the two runs of a round are compared with each other.
      const ratio = median(rounds.map(({ ours, bare }) => of(ours) / of(bare)));
      return {
        promise: `transactions, ${inFlight} in flight, ${age}: ${what}`,
        rival: "bare socket",
        ours: text("ours"),
        theirs: text("bare"),
        ratio: ratio.toFixed(2),
        bar,
        verdict: verdict(holds(ratio)),
      };
    };
    const cpu = row("cpuUs", "client CPU for each", " µs", "≤ 1.50", (ratio) => ratio <= 1.5);
    return inFlight === 10 ? [cpu] : [cpu, row("perSecond", "rate", "/s", "≥ 0.95", (ratio) => ratio >= 0.95)];
  });
}
