/** `ovnha status`: asks every member, and prints one table for each database. */
import { setTimeout as pause } from "node:timers/promises";
import { type Observation, observe, type Site, siteAround, type Verdict } from "@ovnha/cluster";
import { operationsUnderWay } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { printNotices, readNotices } from "../monitor/notices.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { quoted, resolveSite, siteArguments } from "../site/site.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { trackSite } from "./memory.ts";
import { GLANCE } from "./survey.ts";
import { printUnderWay, withoutAdvice } from "./hold.ts";
import { printStatus } from "./render.ts";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

const STARTS = ["ssh", "pod", "control"] as const;
type Flags = SiteFlags & { readonly [K in (typeof STARTS)[number]]?: string } & { readonly json?: boolean };

/** A leader that hands over has a successor within this time, in ms. */
const HANDOVER_MS = 500;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .option("--ssh <user@host>", "find the members from this one instead")
    .option("--pod <namespace/pod>", "find the members from this pod instead")
    .option("--control <socket>", "find the members from this control socket instead")
    .option("--json", "print JSON")
    .action(async (flags: Flags) => {
      const start = STARTS.map((name) => (flags[name] === undefined ? "" : ` --${name} ${quoted(flags[name])}`)).join(
        "",
      );
      if (start !== "" && siteArguments(flags) !== "")
        throw new UsageError(`${start.trim()} and${siteArguments(flags)} both name the members; give one of them`);
      const site =
        start === "" ? await resolveSite(flags, terminal) : await siteAround(flags, { signal: terminal.signal });
      const { observation, verdict } = await sample(site, flags, terminal);
      const [operations, notices] = await Promise.all([
        operationsUnderWay(site),
        readNotices(site, observation, flags),
      ]);
      const code = exitOfHealth(verdict.health);
      end(code);
      if (flags.json === true) return printJson(terminal, { observation, verdict, operations, notices });
      printStatus(terminal, observation, withoutAdvice(verdict, operations));
      if (operations.length > 0) return printUnderWay(terminal, operations);
      printNotices(terminal, notices);
      const next =
        start === "" ? `doctor${siteArguments(flags)}` : `init site.yaml${start}\n  ovnha doctor --site site.yaml`;
      if (code !== EXIT.good) terminal.out(`\nWhat to do:\n  ovnha ${next}\n`);
    });
}

/** Before it reports a problem, it asks a second time: the problem may have ended, and the logs may show its cause. */
async function sample(
  site: Site,
  flags: Flags,
  terminal: Terminal,
  previous?: Observation,
): Promise<{ observation: Observation; verdict: Verdict }> {
  const { signal, environment } = terminal;
  const extras = previous === undefined ? GLANCE.extras : ([...GLANCE.extras, "log"] as const);
  const observation = await observe(site, { ...GLANCE, extras, previous, databases: flags.db, signal });
  const { verdict } = await trackSite(site, environment, undefined, observation);
  const isAlarm = verdict.databases.some(({ health }) => health === "warning" || health === "critical");
  if (!isAlarm || previous !== undefined) return { observation, verdict };
  await pause(HANDOVER_MS, undefined, { signal }).catch(() => {});
  return sample(site, flags, terminal, observation);
}
