/** The site of a command that stops servers or changes files. */
import { type Site, withWorkloads } from "@ovnha/cluster";
import type { Terminal } from "../terminal/terminal.ts";
import { printNote } from "../terminal/text.ts";

/** On Kube-OVN, reads the workloads, and starts the pods that reach the files. */
export function reachFiles(site: Site, terminal: Terminal): Promise<Site> {
  const { progress, signal } = terminal;
  if (site.profile.pods !== undefined) progress.show("accessing the database files on the nodes …");
  const onNote = (text: string): void => printNote(terminal, text);
  return withWorkloads(site, { signal, onNote }).finally(progress.clear);
}
