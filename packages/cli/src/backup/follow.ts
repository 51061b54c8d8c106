/** `ovnha backup take --follow`: runs a continuous backup until it is stopped. */
import { type FollowEvent, followBackup } from "@ovnha/backup";
import { isBucketAddress } from "@ovnha/backup/internal";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJsonLine } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { duration, print } from "../terminal/text.ts";
import { findSources, type TakeFlags } from "./sources.ts";
import { clusterCheck } from "./cluster-check.ts";

type ShownEvent = Exclude<FollowEvent, { readonly type: "synced" }>;

const REASONS: Readonly<Record<Extract<FollowEvent, { readonly type: "file" }>["reason"], string>> = {
  start: "",
  "cannot-resume": ", because the previous file could not be continued",
  schema: ", because the schema has changed",
  "new-cluster": ", because the cluster was rebuilt",
  "log-size": ", because the previous file's changes have outgrown its snapshot",
  clock: ", because the clock was set back",
  "file-failed": ", because the previous file could not be written",
};

export async function follow(flags: TakeFlags, terminal: Terminal): Promise<number> {
  refuseConflicts(flags);
  terminal.limitHeapGrowth?.();
  let sources = await findSources(flags, terminal);
  terminal.progress.setWork?.(undefined);
  await followBackup({
    ...sources,
    createFolder: flags.into !== undefined,
    keepBytes: flags.keepSize,
    onSiteChange: async () => {
      sources = await findSources(flags, terminal);
      return sources;
    },
    isSiteCluster: async (database, clusterId) => clusterCheck(sources.site, terminal.signal)?.(database, clusterId),
    signal: terminal.signal,
    onEvent: (event) => {
      if (event.type !== "synced") (flags.json === true ? printEventJson : printEvent)(terminal, event);
    },
  });
  return EXIT.good;
}

function refuseConflicts({ into, file, gzip, adopt, accept = [] }: TakeFlags): void {
  if (adopt === true) throw new UsageError("--adopt needs a verified backup. Run it once without --follow");
  const conflicts = { "--into -": into === "-", "--file": file, "--gzip": gzip, "--accept": accept.length > 0 };
  const [flag] = Object.entries(conflicts).find(([, isGiven]) => isGiven) ?? [];
  if (flag !== undefined)
    throw new UsageError(
      `--follow cannot be combined with ${flag}, because a continuous backup appends a running cluster's changes to uncompressed files in a directory. Omit one of the two options`,
    );
}

function printEventJson(terminal: Terminal, event: ShownEvent): void {
  const error = event.type === "problem" ? { code: event.error.code, message: event.error.message } : undefined;
  printJsonLine(terminal, { time: new Date().toISOString(), ...event, error });
}

function printEvent(terminal: Terminal, event: ShownEvent): void {
  const isWarning =
    event.type === "problem" || event.type === "warning" || (event.type === "removed" && event.reason === "disk-full");
  const out = isWarning ? terminal.err : terminal.out;
  print({ ...terminal, out }, `${new Date().toISOString()} ${event.database}: ${eventText(event)}\n`);
}

function eventText(event: ShownEvent): string {
  switch (event.type) {
    case "file":
      return `started a new backup file ${event.path}${REASONS[event.reason]}`;
    case "resumed":
      return `now receiving changes from ${event.remote}`;
    case "uploading":
      return `now uploading changes to ${event.address}`;
    case "gap":
      return `caught up after a gap of ${duration(event.toMs - event.fromMs)}. You cannot restore to a time within this gap`;
    case "removed":
      return removalText(event);
    case "warning":
      return `warning: ${event.message}`;
    case "problem": {
      const { code, path = "", message } = event.error;
      // A running process cannot receive corrected AWS_* variables.
      const needsRestart = code === "ARGUMENT" && isBucketAddress(path);
      return `warning: ${message}. ${needsRestart ? "Then restart this backup" : "Retrying automatically"}.`;
    }
  }
}

function removalText({ path, reason, lost }: Extract<FollowEvent, { readonly type: "removed" }>): string {
  const deleted =
    reason === "expired"
      ? `deleted the expired file ${path}`
      : `warning: deleted ${path}, because the disk has stayed full`;
  const [first, last] = [lost[0], lost.at(-1)];
  if (first === undefined || last === undefined) return `${deleted}. No history was lost`;
  const [from, to] = [first.fromMs, last.toMs].map((ms) => new Date(ms).toISOString());
  return `${deleted}. It held the history from ${from} to ${to}`;
}
