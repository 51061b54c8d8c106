/** Prints the log errors that no finding explains. */
import type { Examination } from "@ovnha/operations/site";
import { visibleLine } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

const KINDS_MAX = 3;

/** Prints the latest kinds of errors of each server. */
export function printLogErrors(terminal: Terminal, servers: Examination["logErrors"] = []): void {
  if (servers.length > 0) print(terminal, "\nOther errors in the logs (not used in this diagnosis):\n");
  for (const { member, database, kinds } of servers) {
    print(terminal, `  ${member}, ${database}\n`);
    for (const { count, text } of kinds.slice(-KINDS_MAX))
      print(terminal, `    - ${count === 1 ? "" : `${count} times, last: `}${visibleLine(text)}\n`);
    if (kinds.length > KINDS_MAX)
      print(terminal, `    and ${kinds.length - KINDS_MAX} more (use --json to list all)\n`);
  }
}
