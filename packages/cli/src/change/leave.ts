/** `ovnha leave`: makes a running member leave its cluster. */
import { planLeave } from "@ovnha/operations";
import type { Command } from "commander";
import { SAMPLES, survey } from "../cluster/survey.ts";
import type { CommandContext } from "../command.ts";
import { databaseNamed, memberNamed } from "../site/members.ts";
import { addChangeOptions, type ChangeFlags, operate } from "./operate.ts";

const HELP = `
Its database file cannot be used again. If the member is down, use "ovnha kick".`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addChangeOptions(command)
    .argument("<database>", "nb, sb or a schema's name")
    .argument("<member>", "its name")
    .addHelpText("after", HELP)
    .action(async (given: string, member: string, flags: ChangeFlags) => {
      const { site, observation, history } = await survey(flags, terminal, SAMPLES, (found) => {
        databaseNamed(given, found);
        memberNamed(member, found);
      });
      const plan = planLeave(site, observation, member, { database: databaseNamed(given, site), history });
      end(await operate(plan, flags, terminal, { site, observation, history }));
    });
}
