/** Ends a command with the synchronization that a Neutron database needs, because the plan has scrolled away by then. */
import type { PlanFinding } from "@ovnha/operations";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

export function printNeutronSync(terminal: Terminal, warnings: readonly PlanFinding[]): void {
  for (const { code, text, remedy } of warnings)
    if (code === "NEUTRON_SYNC" || code === "VLAN_TAGS") print(terminal, `${text}.\nNext step: ${remedy}.\n`);
}
