/** `ovnha kick`: removes a dead member from its cluster. */
import { planKick } from "@ovnha/operations";
import { combinePlans } from "@ovnha/operations/core";
import type { Command } from "commander";
import { survey } from "../report/examine.ts";
import type { CommandContext } from "../command.ts";
import { databasesNamed } from "../site/members.ts";
import { addChangeOptions, type ChangeFlags, operate } from "./operate.ts";
import { findServerIds } from "./server-ids.ts";

const HELP = `
A member is removed only if it has stopped responding to all other members, and
the remaining members keep a quorum. For a running member, use "ovnha leave".`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addChangeOptions(command)
    .argument("<database>", "nb, sb, all or a schema name")
    .argument("<member>", "member name, server ID or Raft address")
    .addHelpText("after", HELP)
    .action(async (given: string, target: string, flags: ChangeFlags) => {
      const found = await survey(flags, terminal, (site) => databasesNamed(given, site, target));
      const { site, observation, history } = found;
      const planOf = async (database: string) => {
        const serverIds = await findServerIds(site, database, terminal.signal);
        return planKick(site, observation, target, { database, history, serverIds });
      };
      const [first, ...others] = databasesNamed(given, site, target);
      const plan = combinePlans(observation, await Promise.all([planOf(first), ...others.map(planOf)]));
      end(await operate(plan, flags, terminal, { site, observation, history }));
    });
}
