/** `ovnha leave`: makes a running member leave its cluster. */
import { planLeave } from "@ovnha/operations";
import { combinePlans } from "@ovnha/operations/internal";
import type { Command } from "commander";
import { survey } from "../report/examine.ts";
import type { CommandContext } from "../command.ts";
import { databasesNamed, memberNamed } from "../site/members.ts";
import { addChangeOptions, type ChangeFlags, operate } from "./operate.ts";

const HELP = `
After a member has left, its database file cannot be reused. Disable the
member's services, and remove the member from the site file.
To remove a member that is down, use "ovnha kick" instead.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addChangeOptions(command)
    .argument("<database>", "nb, sb, all or a schema name")
    .argument("<member>", "member name")
    .addHelpText("after", HELP)
    .action(async (given: string, member: string, flags: ChangeFlags) => {
      const { site, observation, history } = await survey(flags, terminal, (found) => {
        databasesNamed(given, found, member);
        memberNamed(member, found);
      });
      const planOf = (database: string) => planLeave(site, observation, member, { database, history });
      const [first, ...others] = databasesNamed(given, site, member);
      const plan = combinePlans(observation, [planOf(first), ...others.map(planOf)]);
      end(await operate(plan, flags, terminal, { site, observation, history }));
    });
}
