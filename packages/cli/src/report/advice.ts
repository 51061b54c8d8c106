/** The commands in remedies, completed so that they reach the cluster that the user has named. */
import type { Verdict } from "@ovnha/cluster/core";
import type { SiteFlags } from "../site/options.ts";
import { siteArguments } from "../site/site.ts";

/** Messages quote the commands that they suggest. A feature name, as in "the keeper (ovnha keep)", is unquoted. */
const QUOTED_COMMAND = /(["`])ovnha ([a-z][^"`]*)\1/g;

const TAKES_ADDRESSES = /^(?:doctor|status|watch|metrics|recover|runbook|backup take)\b/;
const TAKES_SITE_FILE =
  /^(?:protect|restart|gate|drill|timer|convert|join|leave|kick|replace|keep|undelete|restore|backup \w+|file diff .*live)\b/;
/** The command selects its cluster already, or is only about the files that it names. */
const IS_COMPLETE =
  / --(?:site|nb|sb|context|namespace|kubeconfig|help)\b|^restore --(?:resume|undo|status)|^backup (?:verify|list) [A-Z/.'](?!.*--live)/;

/** Returns the site options that a command needs, with a leading space. `command` is the text after "ovnha ". */
function optionsFor(command: string, flags: SiteFlags): string {
  if (IS_COMPLETE.test(command.replace(/ -- .*/, ""))) return "";
  if (TAKES_ADDRESSES.test(command)) return siteArguments(flags);
  if (!TAKES_SITE_FILE.test(command)) return "";
  const { nb, sb, ...others } = flags;
  // Without an option, the command would use the default site file, which may describe another cluster.
  return siteArguments((nb ?? sb) === undefined ? flags : { ...others, site: flags.site ?? "FILE" });
}

/** Adds the user's site options to an `ovnha` command line, before any `--`. Other programs are left unchanged. */
export function completeCommand(line: string, flags: SiteFlags): string {
  if (!line.startsWith("ovnha ")) return line;
  return line.replace(/(?= -- )|$/, () => optionsFor(line.slice("ovnha ".length), flags));
}

/** Adds the user's site options to each quoted `ovnha` command in a text. */
export function completeCommands(text: string, flags: SiteFlags): string {
  return text.replace(
    QUOTED_COMMAND,
    (_whole, _quote, command: string) => `\`${completeCommand(`ovnha ${command}`, flags)}\``,
  );
}

/** Returns the items with the user's site options in the commands of their remedies. */
export function completeRemedies<T extends { readonly remedy: string }>(items: readonly T[], flags: SiteFlags): T[] {
  return items.map((item) => ({ ...item, remedy: completeCommands(item.remedy, flags) }));
}

/** Returns the verdict with the user's site options in the commands of all remedies. */
export function withSiteOptions(verdict: Verdict, flags: SiteFlags): Verdict {
  const databases = verdict.databases.map((each) => ({
    ...each,
    findings: each.findings.map((finding) => ({
      ...finding,
      remedy: { ...finding.remedy, text: completeCommands(finding.remedy.text, flags) },
    })),
  }));
  return { ...verdict, databases };
}
