/** What `doctor` could not look at. */
import type { Site } from "@ovnha/cluster";
import type { Examination, Unchecked } from "@ovnha/operations";
import type { SiteFlags } from "../site/options.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { completeCommands } from "./advice.ts";

const LABELS: Readonly<Record<Unchecked["what"], string>> = {
  status: "cluster/status",
  log: "the server logs",
  file: "the database files",
  deletions: "older deletions in the Northbound file",
  history: "deletions before the last compaction",
  directories: "the directories",
  pods: "the pods on the node",
};
/** The other kinds need access to the hosts. */
const REMEDIES: Partial<Record<Unchecked["what"], string>> = {
  deletions: "If rows are missing, list them with `ovnha file diff BACKUP live`.",
  history: "Only the continuous backup has them, so run doctor on the host or in the pod that keeps one.",
  directories: "To check the directories, run `ovnha backup check-dirs --no-remember` as root on each host.",
  pods: "`ovnha gate` shows why kubectl cannot list the pods.",
};

/** Prints what was not checked, and how to check it. */
export function printUnchecked(
  terminal: Terminal,
  { members }: Site,
  { unchecked = [] }: Pick<Examination, "unchecked">,
  flags: SiteFlags,
): void {
  if (unchecked.length === 0) return;
  const list = new Intl.ListFormat("en");
  const labelOf = ({ what, paths }: Unchecked): string => `${LABELS[what]}${paths ? ` (${paths.join(", ")})` : ""}`;
  const parts = [...Map.groupBy(unchecked, (each) => each.members.join(", "))].map(
    ([names, kinds]) => `${list.format(kinds.map(labelOf))} of ${names}`,
  );
  const access = members.every(({ tools }) => tools.kind === "none")
    ? "These checks need access to the hosts: create a site file with `ovnha init --ssh USER@HOST`."
    : "Check how the site file reaches these members, its paths, and your permissions there.";
  // Only the gate runs with this machine's site options.
  const remedyOf = ({ what }: Unchecked): string =>
    what === "pods" ? completeCommands(REMEDIES[what] ?? "", flags) : (REMEDIES[what] ?? access);
  const remedies = [...new Set(unchecked.map(remedyOf))].join(" ");
  print(terminal, `\n${colours(terminal).bold("Not checked")}: ${visibleLine(parts.join("; "))}. ${remedies}\n`);
}
