/** What `doctor` could not look at. */
import type { Site } from "@ovnha/cluster";
import type { Examination } from "@ovnha/operations";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

const LABELS = { status: "cluster/status", log: "the server logs", file: "the database files" } as const;

/** Prints the missing evidence, and how to provide it. */
export function printUnchecked(terminal: Terminal, { members }: Site, { unchecked = [] }: Examination): void {
  if (unchecked.length === 0) return;
  const list = new Intl.ListFormat("en");
  const parts = [...Map.groupBy(unchecked, (each) => each.members.join(", "))].map(
    ([names, kinds]) => `${list.format(kinds.map(({ what }) => LABELS[what]))} of ${names}`,
  );
  const remedy = members.every(({ tools }) => tools.kind === "none")
    ? "These checks need access to the hosts: create a site file with `ovnha init --ssh USER@HOST`."
    : "Check how the site file reaches these members, its paths, and your permissions there.";
  print(terminal, `\n${colours(terminal).bold("Not checked")}: ${visibleLine(parts.join("; "))}. ${remedy}\n`);
}
