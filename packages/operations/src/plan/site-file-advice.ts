/** Advice for a site that was detected, or given as client addresses, and so has no site file to edit. */
import type { Site } from "@ovnha/cluster/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import type { PlanFinding } from "./plan.ts";
import { commandText } from "./text.ts";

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
export function withSiteFileHints<Found extends Pick<PlanFinding, "text" | "remedy">>(
  site: Site,
  findings: readonly Found[],
): readonly Found[] {
  if (hasSiteFile(site)) return findings;
  const newFile = `a new site file (create it with \`${initCommand(site)}\`)`;
  return findings.map((finding) => ({
    ...finding,
    text: finding.text.replaceAll("the site file", "the detected configuration"),
    remedy: finding.remedy?.replace("the site file", () => newFile),
  }));
}

function initCommand({ members }: Site): string {
  const pod = members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  const options = (["context", "namespace", "kubeconfig"] as const).flatMap((name) =>
    pod?.[name] === undefined ? [] : [`--${name}`, pod[name]],
  );
  return commandText(["ovnha", "init", ...options]);
}
