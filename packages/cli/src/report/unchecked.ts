/** What `doctor` could not look at, and the slow checks that it leaves to other commands. */
import type { Site } from "@ovnha/cluster";
import type { Examination, ProtectionCheck } from "@ovnha/operations";
import type { SiteFlags } from "../site/options.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { completeCommands } from "./advice.ts";

const LABELS = {
  status: "cluster/status",
  log: "the server logs",
  file: "the database files",
  deletions: "older deletions in the Northbound file",
  history: "deletions before the last compaction",
} as const;
const REMEDIES: Partial<Record<keyof typeof LABELS, string>> = {
  deletions: "If rows are missing, list them with `ovnha file diff BACKUP live`.",
  history: "Only the continuous backup has them, so run doctor on the host or in the pod that keeps one.",
};

type Seen = Pick<Examination, "unchecked"> & {
  /** Only a healthy site has this. During a fault, the other commands' checks would distract from the remedy. */
  readonly protection?: Pick<ProtectionCheck, "parts"> | undefined;
};

/** Prints what was not checked, and how to check it. */
export function printUnchecked(terminal: Terminal, site: Site, seen: Seen, flags: SiteFlags): void {
  const skipped = seen.protection === undefined ? [] : skippedChecks(site, seen.protection);
  const lines = [...missingEvidence(site, seen), ...skipped.map((text) => completeCommands(text, flags))];
  if (lines.length === 0) return;
  const text = lines.length === 1 ? ` ${lines[0]}` : lines.map((line) => `\n  - ${line}`).join("");
  print(terminal, `\n${colours(terminal).bold("Not checked")}:${text}\n`);
}

function missingEvidence({ members }: Site, { unchecked = [] }: Seen): string[] {
  if (unchecked.length === 0) return [];
  const list = new Intl.ListFormat("en");
  const parts = [...Map.groupBy(unchecked, (each) => each.members.join(", "))].map(
    ([names, kinds]) => `${list.format(kinds.map(({ what }) => LABELS[what]))} of ${names}`,
  );
  const access = members.every(({ tools }) => tools.kind === "none")
    ? "These checks need access to the hosts: create a site file with `ovnha init --ssh USER@HOST`."
    : "Check how the site file reaches these members, its paths, and your permissions there.";
  const remedies = new Set(unchecked.map(({ what }) => REMEDIES[what] ?? access));
  return [`${visibleLine(parts.join("; "))}. ${[...remedies].join(" ")}`];
}

function skippedChecks({ members, profile }: Site, { parts }: Pick<ProtectionCheck, "parts">): string[] {
  const runsOnNodes = profile.pods !== undefined && profile.pods.statefulSets === undefined;
  const isInPods = members.some(({ host }) => host.kind === "pod");
  const skipped: string[] = [];
  if (runsOnNodes && isInPods)
    skipped.push(
      "the nodes' CNI, run and Open vSwitch directories. Run `ovnha backup check-dirs --no-remember` on each node.",
    );
  if (runsOnNodes) skipped.push("whether the pods of a restarted node are ready. Run `ovnha gate`.");
  if (parts.some(({ state }) => state === "working"))
    skipped.push(
      "the exporter's metrics, the keeper's permissions and past repairs, and whether another host keeps backups in RAM. Run `ovnha protect --check`.",
    );
  return skipped;
}
