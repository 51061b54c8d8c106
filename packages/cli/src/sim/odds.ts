/** `ovnha sim odds`: how long the quorum is missing in a year, for sizes, zones and silent ids. */
import { odds, type Odds } from "@ovnha/simulator/internal/core";
import { type Command, InvalidArgumentError } from "commander";
import type { CommandContext } from "../command.ts";
import { integer, list, option, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print, table } from "../terminal/text.ts";
import { printNext } from "./next-command.ts";

type Options = {
  readonly members: readonly number[];
  readonly ghosts: number;
  readonly mtbf: number;
  readonly mttr: number;
  readonly zones?: readonly number[];
  readonly zoneAvailability: number;
  readonly zoneMttr: number;
  readonly timer: number;
  readonly json?: boolean;
};

const HOUR_MS = 3_600_000;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .addOption(option("--members <list>", "cluster sizes to compare", list(integer(1, 99)), "1,3,5"))
    .option("--ghosts <n>", "number of stale server IDs", integer(0, 20), 0)
    .addOption(option("--mtbf <time>", "mean time between failures of a machine", time, "30d"))
    .addOption(option("--mttr <time>", "mean time to repair a machine", time, "1h"))
    .option("--zones <list>", "members per zone, such as 2,1", list(integer(1, 99)))
    .option("--zone-availability <share>", "uptime of each zone, such as 99.9%", share, 1)
    .addOption(option("--zone-mttr <time>", "mean time to repair a zone", time, "4h"))
    .addOption(option("--timer <time>", "election timer", time, "1s"))
    .option("--json", "print JSON")
    .action((options: Options) => {
      const { zones } = options;
      const inZones = zones?.reduce((sum, each) => sum + each, 0);
      const isGiven = command.getOptionValueSource("members") === "cli";
      if (inZones !== undefined && isGiven && options.members.some((each) => each !== inZones))
        throw new UsageError(
          `--members ${options.members.join(",")} conflicts with --zones, which adds up to ${count(inZones, "member")}; omit one of the two options`,
        );
      const rows = (inZones === undefined ? options.members : [inZones]).map((members) =>
        odds({
          members,
          ghosts: options.ghosts,
          zones,
          zoneAvailability: options.zoneAvailability,
          zoneMttrHours: options.zoneMttr / HOUR_MS,
          mtbfHours: options.mtbf / HOUR_MS,
          mttrHours: options.mttr / HOUR_MS,
          electionTimerMs: options.timer,
        }),
      );
      if (options.json === true) printJson(terminal, { odds: rows });
      else printOdds(terminal, rows, options);
      end(rows.every(({ sampled }) => sampled.agrees) ? EXIT.good : EXIT.warning);
    });
}

/** Returns the share of `99.9%` or `0.999`. */
function share(text: string): number {
  const match = /^(\d+(?:\.\d+)?)\s*(%?)$/.exec(text.trim());
  const value = match === null ? Number.NaN : Number(match[1]) / (match[2] === "%" ? 100 : 1);
  if (value >= 0 && value <= 1) return value;
  throw new InvalidArgumentError("Expected a percentage or a fraction, such as 99.9% or 0.999.");
}

const HEAD = ["members", "quorum", "available", "minutes without quorum", "sampled", "losses", "failovers"] as const;

function printOdds(terminal: Terminal, rows: readonly Odds[], options: Options): void {
  const { bold, dim, red } = colours(terminal);
  const [first] = rows;
  if (first === undefined) return;
  const totals = rows.map((row) => `${timeWithoutQuorum(row)} with ${count(row.members, "member")}`);
  print(terminal, `${bold(`Expected time without a quorum per year: ${totals.join(", ")}.`)}\n`);
  const zoned =
    first.zoneAvailability < 1
      ? `, each zone ${percent(first.zoneAvailability)}, and a zone outage lasts ${duration(options.zoneMttr)} on average`
      : "";
  print(
    terminal,
    `${dim(`Each machine is up ${percent(first.machineAvailability)} of the time${zoned}. Minutes and counts are per year.`)}\n\n`,
  );
  const cells = rows.map(({ members, ghosts, zones, needed, ...each }) => [
    `${zones.length > 1 ? zones.join("+") : members}${ghosts === 0 ? "" : ` + ${ghosts} stale`}`,
    `${needed} of ${members + ghosts}`,
    percent(each.availability),
    minutes(each.minutesDownPerYear),
    `${minutes(each.sampled.minutesDownPerYear)} ± ${minutes(each.sampled.sigma)}${each.sampled.agrees ? "" : red(" differs")}`,
    each.losses.perYear < 0.01 ? each.losses.perYear.toPrecision(1) : each.losses.perYear.toFixed(2),
    each.failovers.meanMs === 0 ? "-" : `${each.failovers.perYear.toFixed(1)} × ${duration(each.failovers.meanMs)}`,
  ]);
  terminal.out(`${table(terminal, HEAD, cells, { dispensable: ["sampled", "losses"] })}\n`);
  print(terminal, `${dim("sampled: minutes without quorum in a random simulation, as a cross-check")}\n`);
  print(terminal, `${dim("losses: how often machine or zone failures cause a quorum loss")}\n`);
  print(terminal, `${dim("failovers: how often only the leader fails × the time to elect a new leader")}\n`);
  for (const line of zoneNotes(first)) print(terminal, `note  ${line}\n`);
  printNext(terminal, "To simulate planned restarts, which these figures exclude", ["plan"]);
}

function timeWithoutQuorum({ minutesDownPerYear }: Odds): string {
  const ms = minutesDownPerYear * 60_000;
  return ms < 1 ? "under 1 ms" : duration(ms);
}

/** What the numbers mean for the spread of the members. */
function zoneNotes({ zones, members, ghosts, decisiveZones, zoneAvailability }: Odds): string[] {
  if (zones.length === 1)
    return zoneAvailability < 1
      ? ["all members are in one zone and fail with it; use --zones 1,1,1 to model three zones"]
      : [];
  const notes =
    zoneAvailability === 1
      ? ["zones never fail in this calculation; add --zone-availability 99.9% to include zone outages"]
      : [];
  if (decisiveZones.length === 0) return [...notes, "the quorum survives the outage of any one zone"];
  const names = decisiveZones.map((zone) => `zone ${zone} (${zones[zone - 1]} of ${members} members)`).join(" or ");
  const remedy =
    ghosts > 0
      ? "remove the stale server IDs, and spread the members over three zones"
      : "spread the members over three zones";
  return [...notes, `there is no quorum while ${names} is down; ${remedy}`];
}

function percent(value: number): string {
  const nines = Math.min(12, Math.max(2, Math.ceil(-Math.log10(Math.max(1e-14, 1 - value))) + 1));
  return `${(value * 100).toFixed(nines - 1)} %`;
}

function minutes(value: number): string {
  if (value >= 100) return value.toFixed(0);
  if (value >= 1) return value.toFixed(1);
  return value === 0 ? "0" : value.toPrecision(2);
}
