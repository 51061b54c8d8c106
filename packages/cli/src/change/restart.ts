/** `ovnha restart`: restarts members one after another, the leaders last. */
import { planRestart } from "@ovnha/operations";
import type { Command } from "commander";
import { addAcceptOption } from "./accept.ts";
import { survey } from "../report/examine.ts";
import type { CommandContext } from "../command.ts";
import { memberNamed } from "../site/members.ts";
import { time } from "../terminal/arguments.ts";
import type { RiskFlags } from "../terminal/risk.ts";
import { addChangeOptions, type ChangeFlags, operate } from "./operate.ts";

type Flags = ChangeFlags & RiskFlags & { readonly settle?: number };

const HELP = `
Before each restart, the whole cluster must stay healthy for the --settle time.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addAcceptOption(addChangeOptions(command))
    .argument("[members...]", "members to restart (default: all)")
    .option("--settle <time>", "required healthy period (default: 2 election timers)", time)
    .addHelpText("after", HELP)
    .action(async (members: readonly string[], flags: Flags) => {
      const { site, observation, history } = await survey(flags, terminal, (found) => {
        for (const name of members) memberNamed(name, found);
      });
      const plan = planRestart(site, observation, {
        history,
        accept: flags.accept,
        ...(members.length > 0 ? { members } : {}),
      });
      end(await operate(plan, flags, terminal, { site, observation, history, settleMs: flags.settle }));
    });
}
