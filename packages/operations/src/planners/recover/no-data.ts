/** The refusal of a recovery that has found nothing to rebuild a database from. It names every way forward. */
import type { Advice } from "@ovnha/cluster/core";
import { advised, joinSentences, ovnha, type Sentences } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import { mayBeUnmounted } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { withoutBackup } from "../neutron.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { hasNothingLeft, hasRemains, hasSavedFiles, offerEmptyDatabase } from "./empty-database.ts";
import { isGuarded } from "./guarded-start.ts";
import { backupLocation } from "./replaced-cluster.ts";

const NAME_BACKUPS: Advice = {
  text: 'set "backups" in the site file to your backup directory, or run {command}',
  command: ovnha("restore", "FILE"),
  needs: "site-file",
};

const FIND_BACKUP: Advice = {
  text: "if you have a backup outside the site's backup directory, run {command}",
  command: ovnha("restore", "FILE"),
};

const REACH_BACKUPS: Advice = {
  text: "a backup may well exist. Make the backups readable from this machine and try again, or copy one here and run {command}",
  command: ovnha("restore", "FILE"),
};

const GIVE_UP_BACKUPS: Advice = {
  text: "If no backup is usable, move them all out of the backup directory and try again",
  needs: "no-backup",
};

const GIVE_UP_SERVER: Advice = { text: "To give up that data, stop the server and try again", needs: "no-backup" };

export function askForData(diagnosis: Diagnosis): PlanFinding {
  const { backupFailure } = diagnosis.options;
  const sources = [
    ...onHiddenDisks(diagnosis),
    ...onMembers(diagnosis),
    ...(backupFailure === undefined ? [] : [REACH_BACKUPS]),
    ...inBackups(diagnosis),
  ];
  const offer = hasNothingLeft(diagnosis) ? offerEmptyDatabase(diagnosis) : undefined;
  const backups =
    backupFailure === undefined
      ? "no backup of this cluster was found"
      : `the backups could not be read (${backupFailure})`;
  return {
    code: "NO_FILE",
    text: `no member has a usable database file, and ${backups}`,
    ...advised(
      joinSentences(
        ...(sources.length > 0 ? sources : [diagnosis.site.backups === undefined ? NAME_BACKUPS : FIND_BACKUP]),
        backupLocation(diagnosis),
        offer?.advice ?? lastResort(diagnosis),
      ),
    ),
    ...(offer && { flags: offer.flags }),
  };
}

/** Returns what to do without a backup, while ovnha cannot rule out that some data is left. */
function lastResort(situation: Situation): Sentences {
  const { key, servers } = situation;
  const running = servers.filter(({ state, isJoining }) => state === "answers" && !isJoining);
  if (running.some(({ flaw }) => flaw !== undefined)) return GIVE_UP_SERVER;
  if (running.length > 0) return withoutBackup(key, "running");
  return hasSavedFiles(situation) ? GIVE_UP_BACKUPS : withoutBackup(key, isGuarded(situation) ? "guarded" : "stopped");
}

/** An unmounted disk leaves an empty directory, just as a wipe does. */
function onHiddenDisks({ servers }: Situation): Sentences[] {
  const names = servers.filter((server) => mayBeUnmounted(server, servers)).map(({ name }) => name);
  if (names.length === 0) return [];
  const sign = "The directory is on the root file system there, but on a separate one on other members";
  return [[`mount the data disk on ${names.join(", ")} and try again.`, sign]];
}

/** Returns how to use the data that a member still has, although no server could start with its file. */
function onMembers({ servers }: Situation): Sentences[] {
  const [holder] = servers
    .filter((server) => server.flaw !== undefined && hasRemains(server))
    .sort((a, b) => b.log.index - a.log.index);
  if (holder === undefined) return [];
  const { name, state, file } = holder;
  const isStopped = state === "stopped";
  const flags = isStopped && file?.damage !== undefined ? ["--accept", "source-damaged"] : [];
  const save = isStopped
    ? `to keep the readable rows on ${name}, do not start its server. Copy ${file?.path} to this machine,`
    : `do not stop the server on ${name}. Save its data with \`ovsdb-client backup\`,`;
  return [[save, { text: "then run {command}", command: ovnha("restore", "FILE", ...flags) }]];
}

/** Returns how to use the backups that a recovery does not choose by itself. */
function inBackups(situation: Situation): Sentences[] {
  const { options, key } = situation;
  const other = options.backups?.find(({ database }) => database === key);
  const handMade = handMadeNames(situation, 0);
  const verify = { text: "Look for an intact backup ({command})", command: ovnha("backup verify") };
  const remedies: Sentences[] = [];
  if (other?.problems[0] !== undefined) remedies.push([`${other.path} is corrupt (${other.problems[0]}).`, verify]);
  else if (other !== undefined)
    remedies.push([
      "the newest backup has a different cluster ID, which can happen after a rebuild.",
      { text: "If the backup is from this site, run {command}", command: ovnha("restore", other.path) },
    ]);
  else if (options.clusterBackups?.[key]?.length)
    remedies.push(["the newest backups are corrupt, or of several clusters.", verify]);
  if (handMade !== undefined)
    remedies.push([
      `ovnha cannot tell the age or origin of files without a backup manifest (${handMade}).`,
      { text: "To use such a file, run {command}", command: ovnha("restore", "FILE") },
    ]);
  return remedies;
}

const HAND_MADE_SHOWN_MAX = 5;

/** Names the backups without a manifest that were modified after `sinceMs`. */
export function handMadeNames({ options, key }: Situation, sinceMs: number): string | undefined {
  const files = (options.handMade ?? []).filter(
    ({ database, modifiedMs }) => database === key && modifiedMs >= sinceMs,
  );
  if (files.length === 0) return undefined;
  const names = files.slice(0, HAND_MADE_SHOWN_MAX).map(({ path }) => path);
  return names.join(", ") + (files.length > names.length ? ` and ${files.length - names.length} more` : "");
}
