/** `ovnha watch`: the table of `status`, live; in a pipe, one line for each event. */
import { Examiner } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { option, time } from "../terminal/arguments.ts";
import { exitOfHealth } from "../terminal/exit.ts";
import { printJsonLine } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { wrap } from "../terminal/wrap.ts";
import { type ClusterEvent, type EventState, eventText, nextEvents, type Noticed, noticeEvents } from "./events.ts";
import { withSiteOptions } from "../report/advice.ts";
import { noticeLine, typedNotices } from "../report/notices.ts";
import { examineOptions } from "../report/examine.ts";
import { renderStatus } from "../report/render.ts";

type Flags = SiteFlags & { readonly interval: number; readonly lines?: boolean; readonly json?: boolean };

const HELP = `
Example event: 12:00:03 OVN_Northbound leader m1 → m3, 1.1 s without writes`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .addOption(option("--interval <time>", "how often to poll the control sockets", time, "1s"))
    .option("--lines", "print one line per event, even on a terminal")
    .option("--json", "print one JSON object per event")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      const site = await resolveSite(flags, terminal);
      const pollMs = Math.max(100, flags.interval);
      const isLive = terminal.isTerminal && flags.json !== true && flags.lines !== true;
      const screen = isLive ? await terminal.openScreen() : undefined;
      const signal = AbortSignal.any([terminal.signal, terminal.outputClosed]);
      let state: EventState = {};
      let noticed: Noticed = new Map();
      try {
        using examiner = new Examiner(site, { ...examineOptions(site, flags, terminal), depth: "glance", signal });
        // Regular updates keep the ages on the screen current, and confirm findings that need time.
        for await (const { health, observation, verdict, ...examined } of examiner.watch(pollMs)) {
          const notices = typedNotices(examined.notices, flags);
          end(exitOfHealth(health));
          if (screen !== undefined) {
            const around = [
              ...examined.operations.map(({ text }) => `Do not change the cluster now: ${text}`),
              ...notices.map(noticeLine),
            ];
            const status = renderStatus(terminal, observation, withSiteOptions(verdict, flags));
            const text = [...around.map((line) => `${line}\n`), status].join("\n");
            screen.show(screenText(terminal, observation.endedMs, text));
            continue;
          }
          const [next, events] = nextEvents(state, observation, verdict);
          const [nextNoticed, more] = noticeEvents(noticed, notices, observation.endedMs);
          [state, noticed] = [next, nextNoticed];
          for (const event of [...events, ...more]) printEvent(terminal, event, flags.json === true);
        }
      } finally {
        screen?.close();
      }
    });
}

function printEvent(terminal: Terminal, event: ClusterEvent, isJson: boolean): void {
  const at = new Date(event.atMs).toISOString();
  if (isJson) return printJsonLine(terminal, { at, ...event });
  const { dim, red, yellow } = colours(terminal);
  const { severity } = event.type === "finding" ? event.finding : event.type === "notice" ? event.notice : {};
  const paint = severity === "critical" ? red : severity === "warning" ? yellow : (text: string): string => text;
  print(terminal, `${dim(at)} ${event.database} ${paint(visibleLine(eventText(event)))}\n`);
}

/** As much of the text as fits on the screen. The top has the leader and the worst findings. */
export function screenText(terminal: Terminal, atMs: number, text: string): string {
  const { dim } = colours(terminal);
  const lines = wrap(terminal, text).trimEnd().split("\n");
  const time = new Date(atMs).toISOString().slice(11, 19);
  const last = `\n${dim(`${time} UTC, press q to quit`)}`;
  // A blank line, the time, and the line of the cursor.
  const room = Math.max(2, terminal.rows - 3);
  if (lines.length <= room) return `${lines.join("\n")}\n${last}`;
  const kept = lines.slice(0, room - 1);
  return `${kept.join("\n")}\n${dim(`… ${lines.length - kept.length} more lines (see ovnha status)`)}\n${last}`;
}
