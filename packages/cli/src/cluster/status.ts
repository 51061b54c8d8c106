/** `ovnha status`: asks every member once, and prints one table for each database. */
import { observe } from "@ovnha/cluster";
import { operationsUnderWay } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { resolveSite, siteArguments } from "../site/site.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { trackSite } from "./memory.ts";
import { GLANCE } from "./survey.ts";
import { printUnderWay, withoutAdvice } from "./hold.ts";
import { printStatus } from "./render.ts";

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .option("--json", "print JSON")
    .action(async (flags: SiteFlags & { readonly json?: boolean }) => {
      const site = await resolveSite(flags, terminal);
      const observation = await observe(site, { ...GLANCE, databases: flags.db, signal: terminal.signal });
      const { verdict } = await trackSite(site, terminal.environment, undefined, observation);
      const operations = await operationsUnderWay(site);
      const code = exitOfHealth(verdict.health);
      end(code);
      if (flags.json === true) return printJson(terminal, { observation, verdict, operations });
      printStatus(terminal, observation, withoutAdvice(verdict, operations));
      if (operations.length > 0) return printUnderWay(terminal, operations);
      if (code !== EXIT.good) terminal.out(`\nWhat to do:\n  ovnha doctor${siteArguments(flags)}\n`);
    });
}
