/** Advice for a site that was detected, or given as client addresses, and so has no site file to edit. */
import type { AdvisedCommand } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { adviceOf, advised, joinSentences, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "./plan.ts";

/** Returns whether the user has described the site. A detected Kube-OVN has a text too, which `ovnha init` would write. */
export function hasSiteFile({ path, text, members }: Site): boolean {
  return path !== undefined || (text !== undefined && !members.some(({ isPodOnly }) => isPodOnly));
}

/** Returns whether the site consists of the addresses of `--nb` and `--sb`. */
export function hasOnlyAddresses(site: Site): boolean {
  return !hasSiteFile(site) && site.members.every(({ tools }) => tools.kind === "none");
}

export const NEEDS_HOST_ACCESS: PlanFinding = {
  code: "NO_COMMANDS",
  text: "a recovery needs access to the members' hosts, but only their client addresses were given",
  ...advised([
    { text: "set up access with {command}, where HOST is any member.", command: ovnha("init", "--ssh", "USER@HOST") },
    "On Kube-OVN, use --namespace instead of --nb and --sb",
  ]),
};

/** Returns the findings with the command that creates a site file, where they need a setting and the user has no such file. */
export function withSiteFileHints<Found extends Pick<PlanFinding, "remedy" | "advice">>(
  site: Site,
  findings: readonly Found[],
): readonly Found[] {
  if (hasSiteFile(site)) return findings;
  const hint = {
    text: "To create a site file from the detected configuration, run {command}",
    command: initCommand(site),
  };
  return findings.map((finding) => {
    const parts = adviceOf(finding);
    return parts.some(({ needs }) => needs === "site-file")
      ? { ...finding, ...advised(joinSentences(parts, hint)) }
      : finding;
  });
}

function initCommand({ members }: Site): AdvisedCommand {
  const pod = members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  const options = (["context", "namespace", "kubeconfig"] as const).flatMap((name) =>
    pod?.[name] === undefined ? [] : [`--${name}`, pod[name]],
  );
  return ovnha("init", ...options);
}
