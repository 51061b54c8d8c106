/** Ends a restore or recovery that has brought back an older schema. */
import type { Result } from "@ovnha/operations";
import { completeCommand } from "../report/advice.ts";
import type { SiteFlags } from "../site/options.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

export function printConversion(terminal: Terminal, { oldSchemas }: Result, flags: SiteFlags): void {
  if (oldSchemas === undefined) return;
  print(terminal, "Once all members have the newer OVN version, convert the schema:\n");
  terminal.out(`  ${completeCommand("ovnha convert", flags)}\n`);
}
