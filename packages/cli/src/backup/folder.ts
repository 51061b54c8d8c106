/** What a command says about the choice of its backups. */
import { type Choice, chooseBackups, type Wanted } from "@ovnha/backup";
import { findSite, readSite, type Site } from "@ovnha/cluster";
import type { FoundDatabase } from "@ovnha/dbfile/internal/core";
import { completeCommand } from "../report/advice.ts";
import type { SiteFlags } from "../site/options.ts";
import { quoted } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

const NAMES_SHOWN_MAX = 20;

/**
 * Returns the folder that was given, else `backups` of the site file, which is the one at `sitePath` or the usual one.
 * @throws UsageError if there is neither
 */
export async function backupFolder(
  given: string | undefined,
  { environment }: Terminal,
  sitePath?: string,
): Promise<string> {
  const folder = given ?? (sitePath === undefined ? await findSite(environment) : await readSite(sitePath))?.backups;
  if (folder !== undefined) return folder;
  throw noBackupFolder();
}

/** Returns the error for a command that needs a backup directory and has none. */
export function noBackupFolder(): UsageError {
  return new UsageError(
    'no backup directory was given. Pass one on the command line, or set "backups" in the site file',
  );
}

/**
 * Chooses the backups at these paths, or else in the folder of the site, and names what is left out.
 * @throws UsageError if there is none, or if only the operator can choose
 */
export async function chosenBackups(
  given: readonly string[],
  wanted: Wanted,
  terminal: Terminal,
  flags: SiteFlags,
): Promise<Choice> {
  const places = given.length > 0 ? given : [await backupFolder(undefined, terminal, flags.site)];
  return chooseIn(places, { wanted, isNamed: given.length > 0 }, terminal, flags);
}

/** Like {@link chosenBackups}, for known places. `isNamed`: the operator has named them, and so accepts files without a manifest. */
export async function chooseIn(
  places: readonly string[],
  {
    wanted,
    isNamed,
    atMs,
    site,
  }: {
    readonly wanted: Wanted;
    readonly isNamed: boolean;
    readonly atMs?: number | undefined;
    readonly site?: Site | undefined;
  },
  terminal: Terminal,
  flags: SiteFlags,
): Promise<Choice> {
  const choice = await chooseBackups(places, { wanted, isNamed, atMs, site, signal: terminal.signal });
  const { paths, passedOver, mayBeOld, leftOut, undecided } = choice;
  const say = (text: string): void => terminal.err(`ovnha: ${text}\n`);
  for (const newer of [...passedOver, ...(choice.foreign ?? [])]) say(`skipping a newer backup: ${newer}`);
  for (const path of wanted === "certain" ? mayBeOld : [])
    say(
      `${path} was taken from a standby, a relay or a disconnected member, so an earlier backup may have newer data. Continuing with this backup. To use another one, find it with \`ovnha backup list\` and pass its path`,
    );
  for (const path of choice.unrelated ?? [])
    say(
      `warning: the chosen backup does not continue the data in ${path}, so it may come from a newly bootstrapped empty cluster. To use that other backup, pass its path`,
    );
  if (leftOut.length > 0) say(`skipping files without a backup manifest. To use one, pass its path:${listed(leftOut)}`);
  if (undecided.length > 0) {
    const isMembers = undecided.filter(({ format }) => format === "clustered").length > 1;
    const rank = isMembers
      ? `\nTo compare the members' database files:\n  ovnha file rank ${places.map(quoted).join(" ")}`
      : "";
    throw new UsageError(
      `cannot choose a backup: the files in ${places.join(", ")} have no manifest, so their age and origin are unknown. Pass the path of one file for each database:${listed(undecided)}${rank}`,
    );
  }
  if (paths.length > 0) return choice;
  const take = completeCommand("ovnha backup take", flags);
  throw new UsageError(`no usable backups found in ${places.join(", ")}. To take one, run: ${take}`);
}

function listed(files: readonly FoundDatabase[]): string {
  const lines = files.slice(0, NAMES_SHOWN_MAX).map(({ path, database, modifiedMs, problem }) => {
    const modified = new Date(modifiedMs).toISOString().slice(0, 19).replace("T", " ");
    return `\n  ${problem ?? `${quoted(path)}  (${database ?? "unknown database"}, modified ${modified} UTC)`}`;
  });
  return lines.join("") + (files.length > lines.length ? `\n  and ${files.length - lines.length} more` : "");
}
