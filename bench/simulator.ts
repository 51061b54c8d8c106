/**
 * The simulator: idle clusters, events, elections, a sweep, the first answer of the command, and memory. The bars are absolute.
 * Events and the first answer have none. They are measured beside a bare event loop and an empty program, which show the speed of
 * the machine.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { findScenario, sweep } from "@ovnha/simulator";
import { bundle } from "@ovnha/testkit/bundle";
import { OVNHA, runChild } from "./support/programs.ts";
import { median, type Row, verdict } from "./support/table.ts";

/** It uses names that the built package does not export. */
const CHILD = await bundle(new URL("children/simulate.mjs", import.meta.url));
/** The bundle has no scenario files beside it, so it gets this one's text. */
const MIXED_FAULTS = new URL("../packages/simulator/scenarios/s25-swizzle.yaml", import.meta.url);
const FIRST_ANSWER_ROUNDS = 7;

const alone = (promise: string, ours: string, bar: string, isKept: boolean): Row => ({
  promise: `simulator: ${promise}`,
  rival: "—",
  ours,
  theirs: "",
  ratio: "",
  bar,
  verdict: verdict(isKept),
});

type Round = { readonly ours: number; readonly bare: number };

/** The row of the medians of rounds in which both ran in turn. */
function beside(row: Pick<Row, "promise" | "rival">, rounds: readonly Round[], text: (value: number) => string): Row {
  const ours = median(rounds.map((round) => round.ours));
  const bare = median(rounds.map((round) => round.bare));
  return {
    ...row,
    promise: `simulator: ${row.promise}`,
    ours: text(ours),
    theirs: text(bare),
    ratio: (ours / bare).toFixed(2),
    bar: "",
    verdict: "measured",
  };
}

export async function run(): Promise<Row[]> {
  const idle = runChild<number[]>(CHILD, ["idle"]);
  const events = runChild<Round[]>(CHILD, ["events", readFileSync(MIXED_FAULTS, "utf8")]);
  const firstAnswers = Array.from({ length: FIRST_ANSWER_ROUNDS }, () => ({
    ours: programMs(OVNHA, "sim", "plan", "--seeds", "1"),
    bare: programMs("-e", "0"),
  }));
  const electionsS = runChild<number>(CHILD, ["elections"]);
  const sweepS = await sweepSeconds();
  const { grown, acked } = memoryOfMonth();
  return [
    alone(
      "idle cluster, all checkers",
      `${Math.round(Math.max(...idle))}× (median ${Math.round(median(idle))}×)`,
      "≥ 100000× real time",
      Math.max(...idle) >= 1e5,
    ),
    beside(
      { promise: "events, mixed faults, all checkers", rival: "bare typed-array loop" },
      events,
      (rate) => `${(rate / 1e6).toFixed(2)} M/s`,
    ),
    beside(
      { promise: "first answer of `ovnha sim plan`, one seed", rival: "`node -e 0`" },
      firstAnswers,
      (ms) => `${ms.toFixed(0)} ms`,
    ),
    alone("10000 elections of five servers", `${electionsS.toFixed(2)} s`, "≤ 5 s", electionsS <= 5),
    alone("1000 seeds of s1, two cores", `${sweepS.toFixed(2)} s`, "≤ 5 s", sweepS <= 5),
    alone(
      "memory, a month against three days",
      `${(grown / 2 ** 20).toFixed(1)} MiB more, ${acked} writes`,
      "flat (≤ 16 MiB)",
      grown <= 16 * 2 ** 20,
    ),
  ];
}

/** Returns the wall time of Node.js with these arguments, from its start to its end. */
function programMs(...args: readonly string[]): number {
  const startMs = performance.now();
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  if (status !== 0) throw new Error(`node ${args.join(" ")} ended with ${status}: ${stderr}`);
  return performance.now() - startMs;
}

async function sweepSeconds(): Promise<number> {
  const s1 = findScenario("s1");
  const slow = { ...s1, clients: s1.clients.map((client) => ({ ...client, perSecond: 1 })), expect: {} };
  const startMs = performance.now();
  await sweep(slow, { seeds: 1000, workers: 2 });
  return (performance.now() - startMs) / 1000;
}

function memoryOfMonth(): { readonly grown: number; readonly acked: number } {
  const args = ["--expose-gc", "--max-old-space-size=512", CHILD, "memory", "30"];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: "utf8" });
  if (status !== 0) throw new Error(`simulate.mjs memory: ${stderr}`);
  return JSON.parse(stdout) as ReturnType<typeof memoryOfMonth>;
}
