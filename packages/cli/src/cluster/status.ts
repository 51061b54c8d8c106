/** `ovnha status`: asks every member, and prints one table for each database, or a page. */
import { setTimeout as pause } from "node:timers/promises";
import { type History, type Observation, observe, type Site, siteAround, type Verdict } from "@ovnha/cluster";
import type { ServiceReading } from "@ovnha/cluster/core";
import { type Command, Option } from "commander";
import type { CommandContext } from "../command.ts";
import type { Snapshot } from "../page/status-page.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { quoted, resolveSite, siteArguments } from "../site/site.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { withSiteOptions } from "./advice.ts";
import { conclude, printConclusion } from "./conclusion.ts";
import { memoryOf } from "../site/memory.ts";
import { GLANCE } from "./survey.ts";
import { askSurroundings, type Surroundings } from "./surroundings.ts";
import { withoutAdvice } from "./hold.ts";
import { printStatus } from "./render.ts";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

const STARTS = ["ssh", "pod", "control"] as const;
type Flags = SiteFlags & { readonly [K in (typeof STARTS)[number]]?: string } & {
  readonly html?: boolean;
  readonly listen?: string;
  readonly json?: boolean;
};

/** A leader that hands over has a successor within this time, in ms. */
const HANDOVER_MS = 500;

const HELP = `
Example: ovnha status --html > status.html
The live page has no password. To see it from elsewhere, use ssh -L.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .option("--ssh <user@host>", "find the members from this one instead")
    .option("--pod <namespace/pod>", "find the members from this pod instead")
    .option("--control <socket>", "find the members from this control socket instead")
    .addOption(new Option("--html", "print a page that needs no network").conflicts("json"))
    .addOption(new Option("--listen <address>", "serve that page, live, on an address such as :9477").conflicts("json"))
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      const start = startArguments(flags);
      // The options of Kubernetes say where the pod is.
      const { site: path, nb, sb } = flags;
      const other = siteArguments(flags.pod === undefined ? flags : ({ site: path, nb, sb } as SiteFlags));
      if (start !== "" && other !== "")
        throw new UsageError(`${start.trim()} and${other} both name the members; give one of them`);
      const site =
        start === "" ? await resolveSite(flags, terminal) : await siteAround(flags, { signal: terminal.signal });
      let last: Sample | undefined;
      let readings: readonly ServiceReading[] = [];
      const takeSnapshot = async (): Promise<Snapshot> => {
        last = await sample(site, flags, terminal, last);
        const { observation, verdict, operations, questions } = last;
        const commands = exitOfHealth(verdict.health) === EXIT.good ? [] : nextCommands(flags);
        const found = await questions.read({ observation, verdict, readings }, operations.length > 0);
        const { notices } = found;
        readings = found.readings;
        return { source: site.source, observation, verdict, operations, notices, commands };
      };
      if (flags.listen !== undefined) {
        terminal.progress.setWork?.(undefined);
        const { serveStatus } = await import("../page/serve.ts");
        await serveStatus(takeSnapshot, flags.listen, terminal);
        return end(EXIT.good);
      }
      const snapshot = await takeSnapshot();
      const { observation, verdict, operations, notices, commands } = snapshot;
      const conclusion = conclude(snapshot, { commands });
      const { health, code } = conclusion;
      end(code);
      if (flags.json === true) return printJson(terminal, { health, observation, verdict, operations, notices });
      if (flags.html === true) return terminal.out((await import("../page/status-page.ts")).statusPage(snapshot));
      const advised = withSiteOptions(verdict, start === "" ? flags : { ...flags, site: "site.yaml" });
      printStatus(terminal, observation, withoutAdvice(advised, operations));
      printConclusion(terminal, snapshot, conclusion);
    });
}

function startArguments(flags: Flags): string {
  return STARTS.map((name) => (flags[name] === undefined ? "" : ` --${name} ${quoted(flags[name])}`)).join("");
}

function nextCommands(flags: Flags): string[] {
  const start = startArguments(flags);
  if (start === "") return [`ovnha doctor${siteArguments(flags)}`];
  return [`ovnha init site.yaml${start}${siteArguments(flags)}`, "ovnha doctor --site site.yaml"];
}

type Sample = Surroundings & {
  readonly observation: Observation;
  readonly verdict: Verdict;
  readonly history: History;
};

/**
 * Before it reports a problem, it asks a second time: the problem may have ended, and the logs may show its cause. The two
 * count as one sample.
 */
async function sample(site: Site, flags: Flags, terminal: Terminal, last: Sample | undefined): Promise<Sample> {
  const { signal } = terminal;
  const ask = async (before: Sample | undefined, more: readonly "log"[]): Promise<Sample> => {
    const extras = [...GLANCE.extras, ...more];
    const previous = before?.observation;
    const [observation, surroundings] = await Promise.all([
      observe(site, { ...GLANCE, extras, previous, databases: flags.db, signal }),
      askSurroundings(site, flags, terminal, false),
    ]);
    const { verdict, history } = await memoryOf(site, terminal).track(last?.history, observation);
    return { observation, verdict, history, ...surroundings };
  };
  const first = await ask(last, []);
  if (!first.verdict.databases.some(({ health }) => health === "warning" || health === "critical")) return first;
  first.questions.close();
  await pause(HANDOVER_MS, undefined, { signal }).catch(() => {});
  return ask(first, ["log"]);
}
