/** What is not protected yet, for the terminal. */
import type { Unprotected } from "@ovnha/operations/watch";
import type { SiteFlags } from "../site/options.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { completeCommand } from "./advice.ts";

/** Adds the user's site options to the commands of `ovnha`. */
export function typedUnprotected(found: readonly Unprotected[], flags: SiteFlags): Unprotected[] {
  return found.map((each) => ({ ...each, command: completeCommand(each.command, flags) }));
}

export function printUnprotected(terminal: Terminal, found: readonly Unprotected[]): void {
  if (found.length === 0) return;
  print(terminal, `\n${colours(terminal).bold("Not protected yet")}:\n`);
  for (const { text } of found) print(terminal, `  ${text.replaceAll("\n", "\n    ")}\n`);
  const commands = new Set(found.flatMap(({ command }) => (command === "" ? [] : `  ${command}\n`)));
  // "protect --continuous" also does everything that "protect" does.
  for (const command of commands)
    if (command.includes(" --continuous")) commands.delete(command.replace(" --continuous", ""));
  if (commands.size > 0) terminal.out(`Command:\n${[...commands].join("")}`);
}
