/** The notices of an examination, for the terminal. */
import type { FoundNotice } from "@ovnha/cluster/core";
import type { SiteFlags } from "../site/options.ts";
import { quoted } from "../site/site.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { completeCommand, renderRemedy } from "./advice.ts";

/** A notice whose command can be typed. It is empty if there is nothing to type. */
export type Notice = Omit<FoundNotice, "command"> & { readonly command: string };

/** Turns the commands into lines for a shell. */
export function typedNotices(notices: readonly FoundNotice[], flags: SiteFlags): Notice[] {
  return notices.map(({ command, ...notice }) => ({
    ...notice,
    remedy: renderRemedy(notice, flags),
    command: completeCommand(command.map(quoted).join(" "), flags),
  }));
}

export function noticeLine({ severity, code, text }: Notice): string {
  return `${severity} ${code}: ${visibleLine(text)}`;
}

export function printNotices(terminal: Terminal, notices: readonly Notice[]): void {
  const { bold } = colours(terminal);
  for (const { code, severity, text, remedy, command } of notices) {
    print(terminal, `\n${severity} ${bold(code)}: ${visibleLine(text)}${remedy === "" ? "" : ` ${remedy}`}\n`);
    if (command !== "") terminal.out(`Command:\n  ${command}\n`);
  }
}
