/** `ovnha file rank`: which file of several members a recovery starts from, and what each would lose. */
import { rank, type RankedFile, type Ranking } from "@ovnha/dbfile";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { print, table } from "../terminal/text.ts";
import { databaseFiles, type NamedFile } from "./paths.ts";
import { onFile } from "../backup/on-file.ts";

const HELP = `
Pass every member's database file, or a copy of it. The files are only read.
Example: ovnha file rank node1/ovnnb_db.db node2/ovnnb_db.db node3/ovnnb_db.db`;

const HEAD = ["rank", "state", "term", "last", "committed", "loses", "file"] as const;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<files...>", "clustered files of one database, or directories or archives")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (paths: readonly string[], { json }: { readonly json?: boolean }) => {
      const rankings: (Awaited<ReturnType<typeof rank>> & { readonly database?: string })[] = [];
      const groups = byDatabase(await databaseFiles(paths, terminal));
      for (const [database, group] of groups) {
        const ranking = await onFile(group.join(", "), () => rank(group, { signal: terminal.signal }));
        rankings.push(groups.size > 1 ? { database, ...ranking } : ranking);
      }
      end(rankings.some(({ best }) => best === undefined) ? EXIT.warning : EXIT.good);
      const [first] = rankings;
      if (json === true && first !== undefined) return printJson(terminal, { ...first, rankings });
      for (const ranking of rankings) {
        if (ranking.database !== undefined) print(terminal, `${ranking.database}\n`);
        printRanking(terminal, ranking);
      }
      print(terminal, "\nTo see a repair plan for your site without changing anything:\n  ovnha recover --dry-run\n");
    });
}

/** A folder or an archive often has both databases. A file of which the database is not known is ranked with each. */
function byDatabase(files: readonly NamedFile[]): Map<string, string[]> {
  const names = [...new Set(files.flatMap(({ database }) => database ?? []))].sort();
  const pathsOf = (name: string): string[] =>
    files.filter(({ database = name }) => database === name).map(({ path }) => path);
  return new Map((names.length === 0 ? [""] : names).map((name) => [name, pathsOf(name)]));
}

function printRanking(terminal: Terminal, { files, missing, majority, best }: Ranking): void {
  const { bold } = colours(terminal);
  print(
    terminal,
    best === undefined
      ? "None of these files can be used to rebuild the cluster.\n"
      : `Best file to recover from: ${bold(best.path)}\n`,
  );
  if (missing.length > 0) {
    const warning = majority
      ? ""
      : " Find the missing files before you recover, because they may hold the only copy of some committed entries.";
    print(
      terminal,
      `No usable file was given for ${missing.length === 1 ? "server" : "servers"} ${missing.join(", ")}.${warning}\n`,
    );
  }
  const rows = files.map((file) => [
    String(file.rank ?? "-"),
    file.fitness,
    String(file.lastTerm),
    String(file.lastIndex),
    String(file.commitIndex),
    lossText(file),
    file.path,
  ]);
  terminal.out(table(terminal, HEAD, rows, { dispensable: ["committed", "term"] }));
  for (const { path, reasons } of files) for (const reason of reasons) print(terminal, `${path}: ${reason}\n`);
}

/** A file that a recovery cannot start from, or that cannot be compared, has no number. */
function lossText({ rank: place, fitness, loses }: RankedFile): string {
  if (fitness === "foreign" || fitness === "unreadable" || fitness === "joining") return "-";
  if (loses.length === 0) return place === undefined ? "-" : "nothing";
  const entries = Math.max(...loses.map((loss) => loss.entries));
  return entries === 1 ? "1 entry" : `${entries} entries`;
}
