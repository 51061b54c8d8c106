/** `ovnha sim timer`: the smallest election timer that rarely mistakes a busy leader for a dead one. */
import { advise, type TimerAdvice } from "@ovnha/simulator/core";
import type { Command } from "commander";
import { InvalidArgumentError } from "commander";
import type { CommandContext } from "../command.ts";
import { integer, option, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { duration, print, table } from "../terminal/text.ts";

type Options = {
  readonly members: number;
  readonly rtt: number;
  readonly fsync: number;
  readonly stall: number;
  readonly stallP99?: number;
  readonly stallsPerDay: number;
  readonly job: number;
  readonly falsePerDay: number;
  readonly now: number;
  readonly json?: boolean;
};

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .option("--members <n>", "size of the cluster", integer(1, 99), 3)
    .addOption(option("--rtt <time>", "round trip between two members", time, "1ms"))
    .addOption(option("--fsync <time>", "time of an fsync on their disks", time, "2ms"))
    .addOption(option("--stall <time>", "median time that a busy leader is silent", time, "200ms"))
    .option("--stall-p99 <time>", "one in 100 stalls is longer (default: 10 × stall)", time)
    .option("--stalls-per-day <n>", "number of stalls", positive, 24)
    .addOption(option("--job <time>", "longest job that blocks Raft, such as a snapshot", time, "0s"))
    .option("--false-per-day <n>", "acceptable needless elections", positive, 0.01)
    .addOption(option("--now <time>", "the present timer", time, "1s"))
    .option("--json", "print JSON")
    .action((options: Options) => {
      const { stall, stallP99, now } = options;
      if (stallP99 !== undefined && stallP99 < stall)
        throw new UsageError("--stall-p99 is shorter than --stall; give the time that one in 100 stalls exceeds");
      const found = ask(options, stallP99 ?? 10 * stall);
      // A timer that is longer than necessary stays as it is: a shorter one has less reserve.
      const isEnough = now >= found.electionTimerMs;
      const ladderMs = isEnough ? [] : found.ladderMs;
      if (options.json === true) printJson(terminal, { ...found, ladderMs });
      else printTimer(terminal, { ...found, ladderMs }, options, isEnough);
      end(EXIT.good);
    });
}

function positive(text: string): number {
  const value = Number(text);
  if (value > 0 && Number.isFinite(value)) return value;
  throw new InvalidArgumentError("Not a number greater than 0.");
}

function ask(options: Options, p99Ms: number): TimerAdvice {
  return advise({
    members: options.members,
    rttMs: options.rtt,
    fsyncMs: options.fsync,
    stalls: { p50Ms: options.stall, p99Ms, perDay: options.stallsPerDay },
    longestJobMs: options.job,
    falsePerDay: options.falsePerDay,
    currentMs: options.now,
  });
}

function printTimer(terminal: Terminal, found: TimerAdvice, options: Options, isEnough: boolean): void {
  const { bold, dim } = colours(terminal);
  const say = (text: string): void => print(terminal, `${text}\n`);
  const { stall, stallP99, now } = options;
  const p99Ms = stallP99 ?? 10 * stall;
  say(
    isEnough
      ? `${bold(`Keep ${exact(now)}`)}: ${found.electionTimerMs} ms is the smallest election timer that is long enough`
      : `${bold(`${found.electionTimerMs} ms`)} is the smallest election timer that is long enough`,
  );
  const guess = stallP99 === undefined ? " (10 × --stall; measure it and give --stall-p99)" : "";
  say(
    dim(
      `Assumed: ${options.stallsPerDay} stalls a day, half of them longer than ${exact(stall)}, one in 100 longer than ${exact(p99Ms)}${guess}. Acceptable needless elections: ${often(options.falsePerDay)}.`,
    ),
  );
  if (stallP99 === undefined) {
    say(dim(`If no stall is longer than ${exact(stall)}, ${ask(options, stall).electionTimerMs} ms is enough.`));
    say("\nThe size of a site does not tell its stalls. The logs have those over 1 s:");
    terminal.out("  grep -E 'Unreasonably long|compaction took' /var/log/ovn/ovsdb-server-*.log\n");
    say("Give their median as --stall, the longest as --stall-p99, and their number as --stalls-per-day.");
  }
  const rows = [
    ["needless elections", often(found.falsePerDay)],
    [`  with the present timer, ${exact(now)}`, often(found.falsePerDayNow)],
    ["a leader dies: the next one leads after", duration(found.failoverMs)],
    ["a leader that is cut off steps down after", `at most ${duration(found.staleLeaderMs)}`],
    ["several restarts in a row: a leader after", `${duration(found.healMs)} on average`],
    ["elections with a split vote", `${(found.splitVote * 100).toFixed(2)} %`],
  ];
  terminal.out(`\n${table(terminal, [`with ${found.electionTimerMs} ms`, ""], rows)}`);
  for (const note of found.notes) say(`note  ${note}`);
  // `ovnha timer` climbs the steps itself.
  if (!isEnough) say(`\nTo change it:\n  ovnha timer nb ${found.electionTimerMs}ms`);
}

/** Without rounding, and as an option accepts it. */
function exact(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

/** Below this number a day, only a bound is known: the longest stalls are too rare to measure. */
const RARE = 1e-6;

function often(perDay: number): string {
  if (perDay >= 1) return `${perDay.toFixed(1)} a day`;
  if (perDay < RARE) return `fewer than one in ${Math.round(1 / RARE / 365.25)} years`;
  return `one in ${(1 / perDay).toFixed(0)} days`;
}
