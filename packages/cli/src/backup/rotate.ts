/** `ovnha backup rotate`: removes backups that no rule keeps. */
import { rotate, type Rotated } from "@ovnha/backup";
import type { RotationPolicy } from "@ovnha/backup/core";
import { type Command, InvalidArgumentError } from "commander";
import type { CommandContext } from "../command.ts";
import { bytes, integer, time } from "../terminal/arguments.ts";
import { addConfirmOptions, confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print, size, table } from "../terminal/text.ts";
import { backupFolder } from "./folder.ts";

type Flags = ConfirmFlags &
  RiskFlags & { readonly site?: string; readonly keep?: RotationPolicy; readonly json?: boolean };

const HELP = `
Rules: last, hourly, daily, weekly, monthly, yearly (numbers), within (a time),
size. A backup stays if one rule keeps it. The last verified backup of each
database and the newest backup always stay.
Example: ovnha backup rotate /backup --keep daily=7,weekly=4,monthly=12`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addConfirmOptions(
    addRiskOption(command, "unverified: also if no backup is verified", ["unverified"])
      .argument("[folder]", "default: backups of the site file")
      .option("--site <file>", "the site file")
      .option("--keep <rules>", "rules with commas between them", readRules),
  )
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (given: string | undefined, flags: Flags) => {
      if (flags.keep === undefined)
        throw new UsageError("--keep is missing; give at least one rule, such as --keep daily=7,weekly=4");
      const folder = await backupFolder(given, terminal, flags.site);
      const allowUnverified = flags.accept?.includes("unverified") === true;
      const options = { folder, policy: { ...flags.keep, allowUnverified }, signal: terminal.signal };
      const plan = await rotate({ ...options, dryRun: true });
      const isJson = flags.json === true;
      if (!isJson) printPlan(terminal, plan);
      if (plan.files.length === 0 && plan.debris.length === 0) {
        if (isJson) printJson(terminal, plan);
        return end(EXIT.good);
      }
      const declined = await confirm(terminal, flags, `Remove ${plan.files.length} files?`, (to) =>
        printPlan(to, plan),
      );
      if (declined !== undefined) {
        if (isJson) printJson(terminal, plan);
        return end(declined);
      }
      const done = await rotate({ ...options, dryRun: false });
      if (isJson) printJson(terminal, done);
      else print(terminal, `Removed ${done.remove.length} backups, ${size(done.freedBytes)}.\n`);
      end(EXIT.good);
    });
}

const COUNTS = ["last", "hourly", "daily", "weekly", "monthly", "yearly"];

/** Reads `daily=7,within=30d`. */
function readRules(text: string): RotationPolicy {
  const rules: Record<string, number> = {};
  for (const part of text.split(",")) {
    const [name = "", ...rest] = part.split("=").map((word) => word.trim());
    const value = rest.join("=");
    if (COUNTS.includes(name)) rules[name] = integer(0)(value);
    else if (name === "within") rules["withinMs"] = time(value);
    else if (name === "size") rules["bytesMax"] = bytes(value);
    else throw new InvalidArgumentError(`There is no rule "${name}"; use ${COUNTS.join(", ")}, within or size.`);
  }
  return rules;
}

function printPlan(terminal: Terminal, plan: Rotated): void {
  const row = (createdMs: number, length: number, what: string): string[] => [
    new Date(createdMs).toISOString().slice(0, 19).replace("T", " "),
    size(length),
    what,
  ];
  const rows = [
    ...plan.keep.map(({ set, reasons }) => row(set.createdMs, set.bytes, `stays: ${shortened(reasons)}`)),
    ...plan.remove.map((set) => row(set.createdMs, set.bytes, "is removed")),
  ];
  if (rows.length > 0) terminal.out(table(terminal, ["taken", "size", "plan"], rows));
  for (const { path, problem } of plan.broken) terminal.err(`left alone: ${path}: ${problem}\n`);
  const total = plan.remove.length + plan.keep.length;
  print(terminal, `${plan.remove.length} of ${total} backups are not needed, ${size(plan.freedBytes)}\n`);
}

/** One line of a table has room for one reason; --json has them all. */
function shortened([first = "", ...others]: readonly string[]): string {
  return others.length === 0 ? first : `${first} and ${others.length} more`;
}
