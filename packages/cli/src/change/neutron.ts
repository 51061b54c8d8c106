/** Ends a command with the synchronization that a Neutron database needs, because the plan has scrolled away by then. */
import type { PlanFinding } from "@ovnha/operations";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

export function printNeutronSync(terminal: Terminal, warnings: readonly PlanFinding[]): void {
  const notice = warnings.find(({ code }) => code === "NEUTRON_SYNC");
  if (notice !== undefined) print(terminal, `${notice.text}.\nNext step: ${notice.remedy}.\n`);
}
