/** `ovnha timer`: changes the election timer, in steps that the servers accept. */
import { planTimer } from "@ovnha/operations";
import type { Command } from "commander";
import { survey } from "../report/examine.ts";
import type { CommandContext } from "../command.ts";
import { databaseNamed } from "../site/members.ts";
import { time } from "../terminal/arguments.ts";
import { addChangeOptions, type ChangeFlags, operate } from "./operate.ts";

const HELP = `
"ovnha sim timer" recommends a value.
The ovn-central charm and the OpenStack operator revert this change. With those,
set the timer in their own configuration.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addChangeOptions(command)
    .argument("<database>", "nb, sb or a schema name")
    .argument("<time>", "new election timer, from 100ms to 10m", time)
    .addHelpText("after", HELP)
    .action(async (given: string, ms: number, flags: ChangeFlags) => {
      const { site, observation, history } = await survey(flags, terminal, (found) => databaseNamed(given, found));
      const plan = planTimer(site, observation, ms, { database: databaseNamed(given, site), history });
      end(await operate(plan, flags, terminal, { site, observation, history }));
    });
}
