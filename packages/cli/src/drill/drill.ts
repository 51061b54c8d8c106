/** `ovnha drill`: rehearses a fail-over on the live cluster, and prints one line about it. */
import type { Site } from "@ovnha/cluster/internal/core";
import { drill, type DrillRecord, planDrill, renderPlan } from "@ovnha/operations";
import type { Command } from "commander";
import { addChangeOptions, type ChangeFlags } from "../change/operate.ts";
import { rehearsed } from "../change/rehearsed.ts";
import { addAcceptOption } from "../change/accept.ts";
import { completeCommands } from "../report/advice.ts";
import { survey } from "../report/examine.ts";
import type { CommandContext } from "../command.ts";
import { memberNamed } from "../site/members.ts";
import { siteArguments } from "../site/site.ts";
import { time } from "../terminal/arguments.ts";
import { confirm } from "../terminal/confirm.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { RiskFlags } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { duration, print } from "../terminal/text.ts";
import { memoryOf } from "../site/memory.ts";

type Flags = ChangeFlags &
  RiskFlags & { readonly restart?: string; readonly maxPause?: number; readonly settle?: number };

const HELP = `
Tests a failover. Each leader transfers leadership, while a writer and a reader
measure how long they are blocked. Your network configuration does not change.
Exit codes: 0 passed; 1 refused, or slower than usual; 2 failed.`;

const EXIT_OF = { passed: EXIT.good, slower: EXIT.warning, refused: EXIT.warning, failed: EXIT.critical } as const;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addAcceptOption(addChangeOptions(command))
    .option("--restart <member>", "also restart this member")
    .option(
      "--max-pause <time>",
      "fail if clients are blocked for longer (default: 4 election timers, at least 10s)",
      time,
    )
    .option("--settle <time>", "how long all members must stay healthy (default: 2 election timers)", time)
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => end(await run(flags, terminal)));
}

async function run(flags: Flags, terminal: Terminal): Promise<number> {
  const { restart, maxPause: pauseMsMax, settle: settleMs } = flags;
  const { signal, progress } = terminal;
  const { site, observation, history } = await survey(flags, terminal, (found) => {
    if (restart !== undefined) memberNamed(restart, found);
  });
  const planned = planDrill(site, observation, { history, restart, pauseMsMax, accept: flags.accept });
  const plan = await rehearsed(planned, site, terminal, { observation, history });
  const show = (to: Terminal): void => print(to, completeCommands(renderPlan(plan), flags));
  const isJson = flags.json === true;
  // With --yes, standard output is one line for a log.
  if (!isJson && (flags.yes !== true || flags.dryRun === true)) show(terminal);
  if (plan.blockers.length === 0) {
    const declined = await confirm(terminal, flags, "Run this failover test?", show);
    if (declined !== undefined && isJson) printJson(terminal, { plan });
    if (declined !== undefined) return declined;
  }
  // A live line would show nothing in a log or through ssh.
  const report = (text: string): void => {
    progress.clear();
    print({ ...terminal, out: terminal.err }, `${text}\n`);
  };
  const record = await drill(plan, {
    ...{ site, history, settleMs, signal },
    earlier: await memoryOf(site, terminal).drills(),
    onProgress: (event) => {
      if (event.type === "step") report(`[${event.number}/${event.of}] ${event.step.title}`);
      if (event.type === "waiting") progress.show(`waiting: ${event.reason}`);
      if (event.type === "note") report(`note: ${completeCommands(event.text, flags)}`);
    },
  }).finally(() => progress.clear());
  if (isJson) printJson(terminal, { plan, drill: record });
  else print(terminal, `${completeCommands(lineOf(record), flags)}\n`);
  // The signal also closes the clients, which is no failure of the cluster.
  const code = signal.aborted
    ? EXIT.interrupted
    : Math.max(EXIT_OF[record.outcome], await keep(site, terminal, record));
  if (record.outcome !== "passed") report(`To check the cluster, run: ovnha doctor${siteArguments(flags)}`);
  return code;
}

function lineOf({ atMs, outcome, reason, pauses }: DrillRecord): string {
  const measured = pauses.map(
    ({ database, fault, member, writeMs, readMs }) =>
      `${database} ${fault === "hand-over" ? "leadership transfer from" : `${fault} of`} ${member}: write pause ${duration(writeMs)}, read pause ${duration(readMs)}`,
  );
  const parts = [reason?.replace(/\s+/g, " ") ?? [], measured].flat();
  return `${new Date(atMs).toISOString()} drill ${outcome}: ${parts.join("; ")}`;
}

/** A record that cannot be stored does not hide the outcome: it turns "good" into a warning. */
async function keep(site: Site, terminal: Terminal, record: DrillRecord): Promise<number> {
  try {
    await memoryOf(site, terminal).recordDrill(record);
    return EXIT.good;
  } catch (error) {
    print(
      { ...terminal, out: terminal.err },
      `ovnha: cannot save the drill result: ${(error as Error).message}. Set XDG_STATE_HOME to a writable directory.\n`,
    );
    return EXIT.warning;
  }
}
