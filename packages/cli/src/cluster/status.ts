/** `ovnha status`: asks every member, and prints one table for each database, or a page. */
import { siteAround } from "@ovnha/cluster";
import { Examiner } from "@ovnha/operations";
import { type Command, Option } from "commander";
import type { CommandContext } from "../command.ts";
import type { Snapshot } from "../page/status-page.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { quoted, resolveSite, siteArguments } from "../site/site.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { completeRemedies, withSiteOptions } from "../report/advice.ts";
import { conclude, printConclusion } from "../report/conclusion.ts";
import { typedNotices } from "../report/notices.ts";
import { examineOptions } from "../report/examine.ts";
import { printHeadline } from "../report/headline.ts";
import { printStatus } from "../report/render.ts";
import { print } from "../terminal/text.ts";
import { UsageError } from "../terminal/errors.ts";

const STARTS = ["ssh", "pod", "control"] as const;
type Flags = SiteFlags & { readonly [K in (typeof STARTS)[number]]?: string } & {
  readonly html?: boolean;
  readonly listen?: string;
  readonly json?: boolean;
};

const HELP = `
Example: ovnha status --html > status.html
The live page has no password. For remote access, use an SSH tunnel (ssh -L).`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addSiteOptions(command)
    .option("--ssh <user@host>", "discover the cluster from this member, over SSH")
    .option("--pod <namespace/pod>", "discover the cluster from this pod")
    .option("--control <socket>", "discover the cluster from this control socket")
    .addOption(new Option("--html", "print a self-contained HTML status page").conflicts("json"))
    .addOption(
      new Option("--listen <address>", "serve a live status page on an address such as :9477").conflicts("json"),
    )
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      const start = startArguments(flags);
      // The options of Kubernetes say where the pod is.
      const { site: path, nb, sb } = flags;
      const other = siteArguments(flags.pod === undefined ? flags : ({ site: path, nb, sb } as SiteFlags));
      if (start !== "" && other !== "")
        throw new UsageError(`${start.trim()} and${other} both select a cluster. Use only one of them.`);
      const site =
        start === "" ? await resolveSite(flags, terminal) : await siteAround(flags, { signal: terminal.signal });
      using examiner = new Examiner(site, { ...examineOptions(site, flags, terminal), depth: "glance" });
      // The other commands cannot discover a cluster, so they need the site file that `nextCommands` writes.
      const target = start === "" ? flags : { ...flags, site: "site.yaml" };
      const takeSnapshot = async (): Promise<Snapshot> => {
        const examined = await examiner.examine();
        const commands = exitOfHealth(examined.verdict.health) === EXIT.good ? [] : nextCommands(flags);
        const snapshot = {
          ...examined,
          source: site.source,
          notices: typedNotices(examined.notices, target),
          commands,
        };
        if (flags.json === true) return snapshot;
        return {
          ...snapshot,
          verdict: withSiteOptions(examined.verdict, target),
          operations: completeRemedies(examined.operations, target),
        };
      };
      if (flags.listen !== undefined) {
        terminal.progress.setWork?.(undefined);
        const { serveStatus } = await import("../page/serve.ts");
        await serveStatus(takeSnapshot, flags.listen, terminal);
        return end(EXIT.good);
      }
      const snapshot = await takeSnapshot();
      const { health, observation, verdict, operations, notices, commands } = snapshot;
      const conclusion = conclude(snapshot, commands.length === 0 ? undefined : { commands });
      end(conclusion.code);
      if (flags.json === true) return printJson(terminal, { health, observation, verdict, operations, notices });
      if (flags.html === true) return terminal.out((await import("../page/status-page.ts")).statusPage(snapshot));
      printHeadline(terminal, snapshot);
      printStatus(terminal, observation, verdict);
      printConclusion(terminal, snapshot, conclusion);
      if (start !== "" && commands.length === 0 && notices.some(({ command }) => command.includes("site.yaml")))
        print(terminal, `To create site.yaml for the commands above:\n  ${nextCommands(flags)[0]}\n`);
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
