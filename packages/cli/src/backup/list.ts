/** `ovnha backup list`: the backups of a folder, by their manifests, and those without one. */
import { relative } from "node:path";
import { type FoundBackups, listBucket, searchBackups } from "@ovnha/backup";
import { isBucketAddress, isContinuous, totalRows } from "@ovnha/backup/internal";
import type { FoundDatabase } from "@ovnha/dbfile/internal/core";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommand } from "../report/advice.ts";
import { quoted } from "../site/site.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, print, size, table } from "../terminal/text.ts";
import { CHECK_PREFIX, openAddress } from "./bucket.ts";
import { backupFolder } from "./folder.ts";
import { printContinuous } from "./list-continuous.ts";
import { bucketOf } from "./upload.ts";

const HEAD = ["taken", "database", "rows", "size", "cluster", "index", "checked", "file"] as const;
const DISPENSABLE = ["index", "cluster", "size", "database", "taken"] as const;

const HELP = `
Shows the result of each backup's last verification.
To verify the backups now, run "ovnha backup verify".`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("[dir]", 'a directory, archive or s3:// address (default: "backups" in the site file)')
    .option("--site <file>", "the site file")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (given: string | undefined, { json, site }: { readonly json?: boolean; readonly site?: string }) => {
      const folder = await backupFolder(given, terminal, site);
      const isBucket = isBucketAddress(folder);
      const offsite = isBucket || json === true ? undefined : await bucketOf(folder, site, terminal);
      // This comes first, because the search fails if the directory is lost.
      if (offsite !== undefined)
        print(terminal, `To list the off-site copy:\n  ovnha backup list ${quoted(offsite)}\n\n`);
      const found = isBucket
        ? await searchBucket(folder, terminal)
        : await searchBackups(folder, { signal: terminal.signal });
      const unusable = found.broken.length + found.backups.filter(({ damagedAt }) => damagedAt !== undefined).length;
      end(unusable === 0 ? EXIT.good : EXIT.warning);
      if (json === true) return printJson(terminal, { folder, ...found });
      const flags = site === undefined ? {} : { site };
      const take = completeCommand("ovnha backup take", flags);
      const advice = isBucket ? `${CHECK_PREFIX}.` : `To take one, run: ${take}`;
      const rows = found.backups.map(({ path, manifest, verified, damagedAt }) => [
        manifest.createdAt.slice(0, 19).replace("T", " "),
        manifest.database,
        String(totalRows(manifest)),
        size(manifest.file.bytes),
        manifest.cluster?.cid.slice(0, 8) ?? "-",
        String(manifest.cluster?.index ?? "-"),
        damagedAt === undefined
          ? (verified?.level ?? (manifest.doubt === undefined ? "no" : "MAY BE EMPTY"))
          : "DAMAGED",
        isBucket ? path : relative(folder, path),
      ]);
      if (rows.length > 0) {
        const total = count(rows.length + found.broken.length, "backup");
        print(terminal, `Found ${total}${unusable === 0 ? "" : `, ${unusable} unusable`}.\n`);
        terminal.out(table(terminal, HEAD, rows, { dispensable: DISPENSABLE }));
      }
      if (found.continuous !== undefined) printContinuous(terminal, folder, found.continuous);
      if (found.handMade.length > 0) printHandMade(terminal, found.handMade);
      else if (rows.length === 0 && found.continuous === undefined)
        print(terminal, `No backups found in ${folder}. ${advice}\n`);
      for (const { path, problem } of found.broken) terminal.err(`warning: unusable backup: ${path}: ${problem}\n`);
      for (const { path } of found.debris)
        terminal.err(
          `note: ${path} is left over from an interrupted backup. \`ovnha backup rotate\` deletes such files once they are a day old\n`,
        );
      if (found.backups.some(({ verified, damagedAt }) => verified === undefined && damagedAt === undefined)) {
        const doctor = completeCommand("ovnha doctor", flags);
        print(terminal, `\nAn unverified backup may come from a cluster that has lost data. To check:\n  ${doctor}\n`);
      } else if (rows.length > 0 || found.continuous !== undefined)
        print(terminal, `\nTo verify the backups now:\n  ovnha backup verify ${quoted(folder)}\n`);
    });
}

/** Lists a bucket in the form of a directory, without downloading any data. */
async function searchBucket(address: string, terminal: Terminal): Promise<FoundBackups> {
  const { bucket } = await openAddress(address, terminal);
  const { entries, backups, problems } = await listBucket(bucket, { signal: terminal.signal });
  const isWanted = ({ path }: { readonly path: string }): boolean => !relative(address, path).startsWith("..");
  const continuous = entries.filter(isContinuous).filter(isWanted);
  return {
    backups: backups.filter(isWanted),
    broken: problems.filter(isWanted).map(({ path, message }) => ({ path, problem: message })),
    debris: [],
    handMade: [],
    ...(continuous.length > 0 && { continuous }),
  };
}

function printHandMade(terminal: Terminal, files: readonly FoundDatabase[]): void {
  print(
    terminal,
    "The following files have no backup manifest, so rotation never deletes them. To verify or restore one, pass its path.\n",
  );
  const rows = files
    .filter(({ problem }) => problem === undefined)
    .map(({ path, database = "?", format = "?", packing, modifiedMs }) => [
      new Date(modifiedMs).toISOString().slice(0, 19).replace("T", " "),
      database,
      [format, ...packing].join(", "),
      path,
    ]);
  const head = ["modified", "database", "format", "file"] as const;
  if (rows.length > 0) terminal.out(table(terminal, head, rows, { dispensable: ["format", "modified"] }));
  for (const { problem } of files) if (problem !== undefined) printProblem(terminal, problem);
}

/** Wraps only the first line. Any further lines are a command to paste. */
function printProblem(terminal: Terminal, problem: string): void {
  const [reason, ...command] = problem.split("\n");
  print(terminal, `${reason}\n`);
  for (const line of command) terminal.out(`${line}\n`);
}
