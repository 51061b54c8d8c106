/** `ovnha sim timer`: the smallest election timer that rarely mistakes a busy leader for a dead one. */
import { advise, type TimerAdvice } from "@ovnha/simulator/internal/core";
import type { Command } from "commander";
import { InvalidArgumentError } from "commander";
import type { CommandContext } from "../command.ts";
import { integer, option, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print, table } from "../terminal/text.ts";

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
    .option("--members <n>", "cluster size", integer(1, 99), 3)
    .addOption(option("--rtt <time>", "round-trip time between members", time, "1ms"))
    .addOption(option("--fsync <time>", "disk fsync latency", time, "2ms"))
    .addOption(option("--stall <time>", "median time a busy leader is unresponsive", time, "200ms"))
    .option("--stall-p99 <time>", "99th percentile of stalls (default: 10 × stall)", time)
    .option("--stalls-per-day <n>", "leader stalls per day", positive, 24)
    .addOption(option("--job <time>", "longest job that blocks Raft, such as a snapshot", time, "0s"))
    .option("--false-per-day <n>", "acceptable spurious elections per day", positive, 0.01)
    .addOption(option("--now <time>", "current election timer", time, "1s"))
    .option("--json", "print JSON")
    .action((options: Options) => {
      const { stall, stallP99, now } = options;
      if (stallP99 !== undefined && stallP99 < stall)
        throw new UsageError("--stall-p99 is shorter than --stall; the 99th percentile must be at least the median");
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
  throw new InvalidArgumentError("Expected a number greater than 0.");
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
      ? `${bold(`Keep the election timer at ${exact(now)}.`)} The shortest adequate value is ${found.electionTimerMs} ms.`
      : `${bold(`Raise the election timer to ${found.electionTimerMs} ms`)}, the shortest adequate value.`,
  );
  const guess = stallP99 === undefined ? " (estimated as 10 × --stall, because --stall-p99 was not given)" : "";
  say(
    dim(
      `This assumes ${count(options.stallsPerDay, "leader stall")} a day, with a median of ${exact(stall)} and a 99th percentile of ${exact(p99Ms)}${guess}. Acceptable spurious elections: ${often(options.falsePerDay)}.`,
    ),
  );
  if (stallP99 === undefined) {
    say(dim(`If no stall is longer than ${exact(stall)}, ${ask(options, stall).electionTimerMs} ms is enough.`));
    say("\nStalls cannot be estimated from the deployment size. To find stalls over 1 s:");
    terminal.out("  grep -E 'Unreasonably long|compaction took' /var/log/ovn/ovsdb-server-*.log\n");
    say("Pass their median as --stall, the longest as --stall-p99, and the daily count as --stalls-per-day.");
  }
  const rows = [
    ["spurious elections", often(found.falsePerDay)],
    [`  with the current timer, ${exact(now)}`, often(found.falsePerDayNow)],
    ["failover after a leader crash", duration(found.failoverMs)],
    ["an isolated leader steps down after", `at most ${duration(found.staleLeaderMs)}`],
    ["election after consecutive restarts", `${duration(found.healMs)} on average`],
    ["elections with a split vote", `${(found.splitVote * 100).toFixed(2)} %`],
  ];
  terminal.out(`\n${table(terminal, [`with ${found.electionTimerMs} ms`, ""], rows)}`);
  for (const note of found.notes) say(`note  ${note}`);
  // `ovnha timer` climbs the steps itself.
  if (!isEnough) say(`\nTo change the Northbound election timer:\n  ovnha timer nb ${found.electionTimerMs}ms`);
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
  return `one in ${perDay < 1 / 730 ? count(Math.round(1 / perDay / 365.25), "year") : count(Math.round(1 / perDay), "day")}`;
}
