/** `ovnha kick`: removes a dead member from its cluster. */
import { planKick } from "@ovnha/operations";
import type { Command } from "commander";
import { SAMPLES, survey } from "../cluster/survey.ts";
import type { CommandContext } from "../command.ts";
import { databaseNamed } from "../site/members.ts";
import { addChangeOptions, type ChangeFlags, operate } from "./operate.ts";
import { findServerIds } from "./server-ids.ts";

const HELP = `
A member is removed only if no other member hears it, and the others keep a
quorum.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addChangeOptions(command)
    .argument("<database>", "nb, sb or a schema's name")
    .argument("<member>", "its name, server id or Raft address")
    .addHelpText("after", HELP)
    .action(async (given: string, target: string, flags: ChangeFlags) => {
      const found = await survey(flags, terminal, SAMPLES, (site) => databaseNamed(given, site));
      const { site, observation, history } = found;
      const database = databaseNamed(given, site);
      const serverIds = await findServerIds(site, database, terminal.signal);
      const plan = planKick(site, observation, target, { database, history, serverIds });
      end(await operate(plan, flags, terminal, { site, observation, history }));
    });
}
