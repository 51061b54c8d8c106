/** `ovnha gate`: whether a member may go down now. With `--hold` or `-- COMMAND`, it also reserves that right. */
import { ServerNames, type SiteSource } from "@ovnha/cluster/internal";
import { type Passage, passGate } from "@ovnha/operations";
import { PROGRESS } from "@ovnha/operations/internal";
import { type Command, Option } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommands } from "../report/advice.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { memberNamed } from "../site/members.ts";
import { resolveSite, siteArguments } from "../site/site.ts";
import { siteSourceOf } from "../site/source.ts";
import { option, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { RiskFlags } from "../terminal/risk.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { addAcceptOption } from "../change/accept.ts";
import { runGuarded } from "./guarded.ts";
import { printHold, release } from "./hold.ts";
import { memoryOf } from "../site/memory.ts";

type Flags = SiteFlags &
  RiskFlags & {
    readonly hold?: boolean;
    readonly limit: number;
    readonly wait?: boolean;
    readonly release?: boolean;
    readonly yes?: boolean;
    readonly settle?: number;
    readonly reboot: boolean;
    readonly json?: boolean;
  };

const HELP = "Example: ovnha gate m2 --wait -- ssh m2 reboot";

export function define(command: Command, { terminal, end, rest }: CommandContext): void {
  addAcceptOption(addSiteOptions(command))
    .usage("[options] [member] [-- command...]")
    .argument("[member]", "the member to take down (default: any)")
    .argument("[command...]", "run this if the check passes (otherwise exit code 125)")
    .option("--hold", "block other operations until the member is back")
    .option("--wait", "wait until the member can safely go down")
    .addOption(option("--limit <time>", "time limit for --wait and --hold", time, "15m"))
    .addOption(
      new Option("--release", "release a --hold, or an unfinished operation's lock").conflicts([
        "hold",
        "wait",
        "json",
      ]),
    )
    .option("--yes", "skip the confirmation for --release")
    .option("--settle <time>", "required healthy period (default: 2 election timers)", time)
    .option("--no-reboot", "the host stays up, so files on tmpfs are safe")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (_member: string | undefined, _command: readonly string[], flags: Flags) => {
      const [member, surplus] = command.args.slice(0, command.args.length - (rest?.length ?? 0));
      if (surplus !== undefined)
        throw new UsageError(`put -- before the command: ovnha gate ${member ?? ""} -- ${surplus} …`);
      if (rest?.length === 0)
        throw new UsageError("missing command after --. Add the command to run, or remove the --.");
      if (flags.release === true && rest !== undefined)
        throw new UsageError("--release cannot run a command. Remove either --release or the command.");
      const source = siteSourceOf(await resolveSite(flags, terminal), flags, terminal);
      const site = await new ServerNames(terminal.signal).expandSite(await source.read());
      if (member !== undefined) memberNamed(member, site);
      if (flags.release === true) return end(await release(site, member, flags, terminal));
      if (rest === undefined) return end(await answer(source, member, flags, terminal));
      // The command has standard output for itself.
      const aside = { ...terminal, out: terminal.err };
      const pass = async (): Promise<Passage> => {
        const passage = await ask(source, member, { ...flags, hold: true }, terminal);
        if (!passage.isOpen || passage.accepted !== undefined || flags.json === true)
          printAnswer(aside, passage, flags);
        return passage;
      };
      end(await runGuarded(rest, pass, flags, aside));
    });
}

async function answer(
  source: SiteSource,
  member: string | undefined,
  flags: Flags,
  terminal: Terminal,
): Promise<number> {
  const passage = await ask(source, member, flags, terminal);
  await passage.hold?.[Symbol.asyncDispose]();
  printAnswer(terminal, passage, flags);
  if (passage.hold !== undefined && flags.json !== true) printHold(terminal, member, flags.limit, flags);
  if (passage.isOpen) return EXIT.good;
  if (passage.reasons.some(({ code }) => code === "NO_STATUS")) return EXIT.unknown;
  return Math.max(EXIT.warning, exitOfHealth(passage.health));
}

async function ask(source: SiteSource, member: string | undefined, flags: Flags, terminal: Terminal): Promise<Passage> {
  const site = await source.read();
  let shown = "";
  terminal.progress.show("querying the members …");
  return passGate(site, {
    member,
    databases: flags.db,
    settleMs: flags.settle,
    accept: flags.accept,
    keepsMemory: !flags.reboot,
    holdMs: flags.hold === true ? flags.limit : undefined,
    waitMs: flags.wait === true ? flags.limit : 0,
    signal: terminal.signal,
    track: (history, observation) => memoryOf(site, terminal).track(history, observation),
    currentSite: () => source.read("unhealthy"),
    onWaiting: ([first]) => {
      if (first === undefined || first.code === shown) return;
      shown = first.code;
      terminal.progress.clear();
      terminal.progress.setWork?.("waiting until the member can safely go down");
      print(
        { ...terminal, out: terminal.err },
        `waiting: ${completeCommands(first.text, flags)}${first.accept === undefined ? "" : ` (to proceed anyway, add --accept ${first.accept})`}\n`,
      );
    },
  }).finally(() => {
    terminal.progress.clear();
    // The user's command gets the terminal next.
    terminal.progress.setWork?.(undefined);
  });
}

type Reason = Passage["reasons"][number];

/** `ovnha doctor` adds nothing to these reasons. */
const COMPLETE: readonly Reason["code"][] = [
  "NO_STATUS",
  "NOT_ASKED",
  "CRASHING",
  "PODS_NOT_READY",
  "MIXED_RELEASES",
  "EARLY_CONVERSION",
];

/** Returns whether the cluster only needs time. A member that stays behind gets a finding, which is another reason. */
function isPassing({ code, finding }: Reason): boolean {
  return PROGRESS.includes(code) && finding === undefined;
}

/** Returns whether the gate's answer sends the reader to `ovnha doctor` for this reason. */
export function needsDoctor(reason: Reason): boolean {
  return !COMPLETE.includes(reason.code) && !isPassing(reason);
}

function printAnswer(terminal: Terminal, { isOpen, member, reasons, accepted = [] }: Passage, flags: Flags): void {
  if (flags.json === true)
    return printJson(terminal, { isOpen, member, reasons, ...(accepted.length > 0 ? { accepted } : {}) });
  const { bold, green, red } = colours(terminal);
  const word = isOpen
    ? `${green(bold("open"))}: ${member ?? "one member"} may go down`
    : `${red(bold("shut"))}: ${member === undefined ? "it is not safe to take any member down" : `${member} must not go down`}`;
  print(terminal, `${word}\n`);
  for (const { database, code, text } of reasons)
    print(terminal, `  ${`${database} ${code}`.trim()}: ${completeCommands(text, flags)}\n`);
  for (const { database, text } of accepted) print(terminal, `  ${database} accepted: ${text}\n`);
  if (
    reasons.some(
      ({ accept, finding }) => accept === undefined && finding !== undefined && flags.accept?.includes(finding),
    )
  )
    print(
      terminal,
      "\n--accept does not apply while the problem is critical, or if the quorum would depend on an unhealthy member.\n",
    );
  if (reasons[0]?.code !== "LOCKED" && reasons.some(needsDoctor))
    terminal.out(`\nWhat to do:\n  ovnha doctor${siteArguments(flags)}\n`);
  else if (!isOpen && reasons.every(isPassing))
    print(terminal, "\nWhat to do: let the members catch up. With --wait, the gate waits for that.\n");
  const options = new Set(reasons.map(({ accept }) => accept && `--accept ${accept}`));
  if (options.size > 0 && !options.has(undefined))
    terminal.out(`\nTo proceed anyway, add:\n  ${[...options].join(" ")}\n`);
}
