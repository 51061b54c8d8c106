/** Renders advice so that its commands reach the cluster that the user has named. */
import type { AdvisedCommand, Verdict } from "@ovnha/cluster/core";
import { adviceOf, commandLine, commandOfWords, renderAdvice, type WithRemedy } from "@ovnha/cluster/internal";
import type { SiteFlags } from "../site/options.ts";
import { siteArguments } from "../site/site.ts";

const TAKE_ADDRESSES = ["doctor", "status", "watch", "metrics", "recover", "accept", "runbook", "backup take"];
const TAKE_SITE_FILE = [
  ...["admit", "protect", "restart", "gate", "drill", "timer", "convert", "join", "leave", "kick", "replace", "keep"],
  ...["undelete", "backup rotate", "backup rehearse", "backup check-dirs"],
];
const SITE_OPTIONS = ["--site", "--nb", "--sb", "--context", "--namespace", "--kubeconfig"];

/** Some commands need no site if they are only about the files that they name. */
function takesSiteFile({ name, args }: AdvisedCommand): boolean {
  const [first] = args;
  switch (name) {
    case "restore":
      return first !== "--resume" && first !== "--undo" && first !== "--status";
    case "backup verify":
    case "backup list":
      return first === undefined || first.startsWith("--") || first.startsWith("s3://") || args.includes("--live");
    case "file diff":
      return args.includes("live");
    default:
      return TAKE_SITE_FILE.includes(name);
  }
}

/** Returns the site options that a command needs, with a leading space. */
function optionsFor(command: AdvisedCommand, flags: SiteFlags): string {
  if (command.args.some((word) => word === "--help" || SITE_OPTIONS.includes(word.split("=")[0] ?? ""))) return "";
  if (TAKE_ADDRESSES.includes(command.name)) return siteArguments(flags);
  if (!takesSiteFile(command)) return "";
  const { nb, sb, ...others } = flags;
  // Without an option, the command would use the default site file, which may describe another cluster.
  return siteArguments((nb ?? sb) === undefined ? flags : { ...others, site: flags.site ?? "FILE" });
}

/** Returns a command as a line for a shell, with the user's site options. */
export function renderCommand(command: AdvisedCommand, flags: SiteFlags): string {
  return commandLine(command) + optionsFor(command, flags);
}

/** Returns the remedy of a finding, a notice or a blocker, with the user's site options. */
export function renderRemedy(item: WithRemedy, flags: SiteFlags): string {
  // A part can quote an error message.
  const parts = adviceOf(item).map((part) => ({ ...part, text: completeCommands(part.text, flags) }));
  return renderAdvice(parts, (command) => renderCommand(command, flags));
}

/** Adds the user's site options to an `ovnha` command line, before any `--`. Other programs are left unchanged. */
export function completeCommand(line: string, flags: SiteFlags): string {
  const [own = "", ...rest] = line.split(" -- ");
  const command = commandOfWords(own.split(" "));
  return command === undefined ? line : [own + optionsFor(command, flags), ...rest].join(" -- ");
}

/** Messages quote the commands that they suggest. A feature name, as in "the keeper (ovnha keep)", is unquoted. */
const QUOTED_COMMAND = /(["`])(ovnha [a-z][^"`]*)\1/g;

/** Adds the user's site options to the quoted commands in a message that exists only as text, such as an error or a stored step. */
export function completeCommands(text: string, flags: SiteFlags): string {
  return text.replace(QUOTED_COMMAND, (_whole, _quote, line: string) => `\`${completeCommand(line, flags)}\``);
}

/** Returns the items with the user's site options in the commands of their remedies. */
export function completeRemedies<T extends { readonly remedy: string }>(items: readonly T[], flags: SiteFlags): T[] {
  return items.map((item) => ({ ...item, remedy: renderRemedy(item, flags) }));
}

/** Returns the verdict with the user's site options in the commands of all remedies. */
export function withSiteOptions(verdict: Verdict, flags: SiteFlags): Verdict {
  const databases = verdict.databases.map((each) => ({
    ...each,
    findings: each.findings.map((finding) => ({
      ...finding,
      remedy: { ...finding.remedy, text: renderRemedy(finding, flags) },
    })),
  }));
  return { ...verdict, databases };
}
