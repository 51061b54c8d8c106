/** The commands in remedies, completed so that they reach the cluster that the user has named. */
import type { Verdict } from "@ovnha/cluster/core";
import type { SiteFlags } from "../site/options.ts";
import { siteArguments } from "../site/site.ts";

const QUOTED_COMMAND = /(["`])ovnha ([a-z]+)([^"`]*)\1/g;
/** The other commands that remedies name have no --nb and --sb. */
const TAKE_ADDRESSES: readonly string[] = ["doctor", "status", "recover"];

/** Adds the user's site options to each quoted `ovnha` command of a text. */
export function completeCommands(text: string, flags: SiteFlags): string {
  return text.replace(QUOTED_COMMAND, (whole, _quote, name: string, rest: string) => {
    if (name === "init" || /--(site|nb|sb|context|namespace|kubeconfig) /.test(rest)) return whole;
    const { nb, sb, ...others } = flags;
    // Without an option, the command would use the default site file, which may describe another cluster.
    const needsFile = (nb ?? sb) !== undefined && !TAKE_ADDRESSES.includes(name);
    return `\`ovnha ${name}${rest}${siteArguments(needsFile ? { ...others, site: flags.site ?? "FILE" } : flags)}\``;
  });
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
