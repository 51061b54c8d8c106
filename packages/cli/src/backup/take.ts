/** `ovnha backup take`: backs up the databases of the site as one set. */
import { basename } from "node:path";
import {
  mayBeOld,
  takeArchive,
  takeBackup,
  type TakenBackup,
  type TakenSet,
  type TakeOptions,
  verifyBackup,
  type VerifyReport,
} from "@ovnha/backup";
import { totalRows } from "@ovnha/backup/internal";
import { databaseName } from "@ovnha/cluster/internal/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommand, completeCommands } from "../report/advice.ts";
import { addSiteOptions } from "../site/options.ts";
import { bytes } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, duration, print, size, table } from "../terminal/text.ts";
import { clusterCheck } from "./cluster-check.ts";
import { follow } from "./follow.ts";
import { printLossRemedy, verdictOf } from "./report.ts";
import { requireDisk } from "./require-disk.ts";
import { findSources, type Sources, type TakeFlags } from "./sources.ts";
import { upload } from "./upload.ts";

const HELP = `
  rows-lost     rows missing since the previous backup were deleted on purpose
  disconnected  allow stale or partial data from a server or a --file
  uncommitted   with --file, include log entries that may not be committed
  not-uploaded  exit with 0 even if the upload to the "offsite" bucket fails
  ic-failed     exit with 0 even if an interconnection database's backup fails`;

const SHARED_PREFIX = `If another site uses the same bucket prefix, do not recover from it:
  set "offsite" to a prefix of this site's own, and accept the cluster.
`;

const RISKS = ["rows-lost", "disconnected", "uncommitted", "not-uploaded", "ic-failed"];
const HEAD = ["backup", "rows", "size", "took", "from", "checked"] as const;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRiskOption(addSiteOptions(command), "proceed despite one of the risks listed below", RISKS)
    .option("--into <dir>", "directory (default: the site's), or - for tar on stdout")
    .option("--file <files...>", "database files to read if no server is available")
    .option("--gzip", "compress the backups")
    .option("--adopt", "let a former backup disk's off-site copies expire too")
    .option("--follow", "continuous backup: append changes until stopped")
    .option("--keep-size <size>", "disk space for --follow per database (stored; at first 1G)", bytes)
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: TakeFlags) => end(await run(flags, terminal)));
}

function run(flags: TakeFlags, terminal: Terminal): Promise<number> {
  if (flags.follow === true) return follow(flags, terminal);
  if (flags.keepSize !== undefined)
    throw new UsageError("--keep-size needs --follow; to delete ordinary backups, use ovnha backup rotate");
  return flags.into === "-" ? takeToOutput(flags, terminal) : take(flags, terminal);
}

async function optionsOf(flags: TakeFlags, terminal: Terminal): Promise<TakeOptions & Sources> {
  const { accept = [] } = flags;
  const { signal } = terminal;
  terminal.progress.setWork?.("backing up");
  const sources = await findSources(flags, terminal);
  const isSelected = flags.db !== undefined || flags.file !== undefined;
  return {
    ...sources,
    optionalDatabases: isSelected ? [] : ["ic-nb", "ic-sb"].map(databaseName),
    isSiteCluster: accept.includes("rows-lost") ? async () => true : clusterCheck(sources.site, signal),
    acceptLoss: accept.includes("rows-lost"),
    // The folder of the site file has been there before; if it is missing, so is its disk.
    createFolder: flags.into !== undefined,
    gzip: flags.gzip,
    accept: accept.includes("disconnected") ? "any" : "current",
    includeUncommitted: accept.includes("uncommitted"),
    signal,
    onProgress: ({ database, phase, bytes }) => {
      // A server does not say how much it will send.
      if (phase === "reading") terminal.progress.advance?.({ work: "save", path: database, doneBytes: bytes });
    },
  };
}

async function takeToOutput(flags: TakeFlags, terminal: Terminal): Promise<number> {
  const output = terminal.pipeOut?.();
  if (output === undefined)
    throw new UsageError("--into - cannot write an archive to a terminal. Redirect the output to a file or a pipe");
  if (flags.json === true) throw new UsageError("--into - and --json both need standard output; leave out --json");
  const aside = { ...terminal, out: terminal.err };
  const options = await optionsOf(flags, aside);
  const taken = await takeArchive(output, { ...options, env: terminal.environment });
  printTaken(aside, { ...taken, warnings: taken.warnings.map((text) => completeCommands(text, flags)) }, flags);
  return exitOf(taken, taken.backups.filter(isUnsound), options, flags);
}

/** Returns the exit code for a set. `unverified` are its backups that were written, but cannot be trusted. */
function exitOf(taken: TakenSet, unverified: readonly TakenBackup[], options: TakeOptions, flags: TakeFlags): number {
  const excused = flags.accept?.includes("ic-failed") ? (options.optionalDatabases ?? []) : [];
  if (taken.skipped?.some((database) => !excused.includes(database))) return EXIT.unknown;
  return unverified.every(({ manifest }) => excused.includes(manifest.database)) ? EXIT.good : EXIT.warning;
}

function isUnsound({ manifest }: Pick<TakenBackup, "manifest">): boolean {
  return manifest.doubt !== undefined || manifest.loss !== undefined;
}

function isDoubtful({ manifest }: TakenBackup): boolean {
  return manifest.doubt !== undefined;
}

/** Returns whether a backup is intact, and lacks its mark only because its cluster could not be identified. */
function isOnlyUnconfirmed({ manifest, problems }: VerifyReport): boolean {
  return manifest?.identity === "unknown" && problems.length === 1 && problems[0]?.code === "LOSS";
}

async function take(flags: TakeFlags, terminal: Terminal): Promise<number> {
  const { accept = [] } = flags;
  const { signal } = terminal;
  const options = await optionsOf(flags, terminal);
  await requireDisk(options.into, terminal);
  const taken = await takeBackup({ ...options, env: terminal.environment });
  terminal.progress.setWork?.("verifying the backups");
  const reports: VerifyReport[] = [];
  const acceptLoss = accept.includes("rows-lost");
  for (const { path } of taken.backups) reports.push(await verifyBackup(path, { record: true, acceptLoss, signal }));
  const unmarked = reports.flatMap(({ path, problems }) =>
    problems.filter(({ code }) => code === "MARK").map(({ message }) => `${basename(path)}: ${message}`),
  );
  const warnings = [...taken.warnings.map((text) => completeCommands(text, flags)), ...unmarked];
  const offsite = await upload(options.site, options.into, terminal, flags.adopt);
  if (offsite?.error !== undefined) warnings.push(offsite.error);
  if (flags.json === true) {
    const backups = taken.backups.map((backup, index) => ({
      ...backup,
      verified: reports[index]?.ok === true,
    }));
    const problems = reports.flatMap((report) => (report.ok ? [] : report.problems));
    printJson(terminal, { set: taken.id, backups, skipped: taken.skipped, warnings, problems, offsite });
  } else {
    printTaken(terminal, { ...taken, warnings }, flags, reports);
    if (offsite !== undefined && offsite.error === undefined) {
      if (taken.backups.some(isDoubtful)) terminal.err(SHARED_PREFIX);
      print(terminal, `Uploaded ${count(offsite.uploaded.length, "backup")} to ${offsite.address}.\n`);
    }
  }
  const isBucketExcused = offsite?.error !== undefined && accept.includes("not-uploaded");
  const failed = reports.filter((report) => !report.ok && !(isBucketExcused && isOnlyUnconfirmed(report)));
  const unverified = taken.backups.filter(({ path }) => failed.some((report) => report.path === path));
  const code = exitOf(taken, unverified, options, flags);
  const hasUploadFailed = offsite?.error !== undefined && !accept.includes("not-uploaded");
  return code === EXIT.good && hasUploadFailed ? EXIT.warning : code;
}

/** Returns the result in a few words. A backup without a report has no damage, so only its manifest can count against it. */
function checkedText({ manifest }: TakenBackup, report: VerifyReport | undefined): string {
  if (report?.ok === false) return verdictOf(report);
  if (report === undefined && isUnsound({ manifest }))
    return manifest.doubt === undefined ? "ROWS LOST" : "MAY BE EMPTY";
  return mayBeOld(manifest.source) ? "intact, may be stale" : "intact";
}

function conclusionOf({ backups, warnings }: TakenSet, reports: readonly VerifyReport[]): string {
  const failed = (reports.length === 0 ? backups.filter(isUnsound) : reports.filter(({ ok }) => !ok)).length;
  const done = `Backed up ${count(backups.length, "database")}`;
  if (failed > 0) return `${done}, but ${count(failed, "backup")} failed verification.`;
  return warnings.length === 0 ? `${done}.` : `${done}, with ${count(warnings.length, "warning")}.`;
}

function printTaken(
  terminal: Terminal,
  taken: TakenSet,
  flags: TakeFlags,
  reports: readonly VerifyReport[] = [],
): void {
  const { backups, warnings } = taken;
  const rows = backups.map((backup, index) => {
    const { path, manifest } = backup;
    return [
      path,
      String(totalRows(manifest)),
      size(manifest.file.bytes),
      duration(manifest.durationMs),
      `${manifest.source.role ?? manifest.source.kind} ${manifest.source.place}`,
      checkedText(backup, reports[index]),
    ];
  });
  print(terminal, `${conclusionOf(taken, reports)}\n`);
  terminal.out(table(terminal, HEAD, rows, { dispensable: ["from", "took", "size"] }));
  for (const warning of warnings) print({ ...terminal, out: terminal.err }, `warning: ${warning}\n`);
  for (const report of reports) {
    // A doubt is already among the warnings.
    const problems = report.problems.filter(({ message }) => message !== report.manifest?.doubt);
    if (!report.ok) for (const { message } of problems) terminal.err(`problem: ${message}\n`);
    if (report.manifest?.doubt === undefined) printLossRemedy({ out: terminal.err }, report);
  }
  const unreported = reports.length === 0 ? backups.map(({ manifest }) => manifest).filter(({ loss }) => loss) : [];
  for (const { database, loss } of unreported) terminal.err(`problem: ${database} ${loss?.reason}\n`);
  if (unreported.length > 0) terminal.err("If that was intended, repeat the command with --accept rows-lost.\n");
  if (backups.some(({ manifest: { loss } }) => loss !== undefined && loss.kind !== "shrunk"))
    terminal.err(`To get the earlier data back:\n  ${completeCommand("ovnha recover", flags)}\n`);
  else if (backups.some(({ manifest }) => manifest.doubt !== undefined && manifest.identity !== "unknown"))
    terminal.err(
      `To get the earlier data back:\n  ${completeCommand("ovnha recover", flags)}\n` +
        `If you reinstalled OVN on purpose, accept the new cluster:\n  ${completeCommand("ovnha accept", flags)}\n`,
    );
}
