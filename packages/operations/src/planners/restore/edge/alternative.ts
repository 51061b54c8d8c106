/** Finds the other kind of backup that a restore could use: the continuous one for a periodic one, and the reverse. */
import type { CatalogueEntry } from "@ovnha/backup";
import { backupDirectoryOf, directoryStore, readStores, SiteCatalogue } from "@ovnha/backup/internal";
import { YOUNG_MS } from "@ovnha/cluster/internal";
import { backupDirectories, type SearchedSite } from "../../../survey/edge/site-backups.ts";
import type { SourceFacts } from "../../../survey/facts.ts";
import { backupsBefore, lastDropMs } from "../../../survey/lost-entries.ts";

type Selection = {
  /** The operator has named the source's file. */
  readonly isNamed: boolean;
  /** The site whose backups were searched, if the operator has named no source. */
  readonly searched?: SearchedSite | undefined;
};

/** Returns the source with its `alternative`, `beforeRollback` and `lastCurrent`, if the backup directory has them. */
export async function withAlternative(source: SourceFacts, { isNamed, searched }: Selection): Promise<SourceFacts> {
  const directories = [backupDirectoryOf(source.path), ...(searched === undefined ? [] : backupDirectories(searched))];
  const { entries, elsewhere } = await readStores([directoryStore(directories)], source.databaseName, searched);
  const own = entries.filter(({ clusterId }) => clusterId !== undefined && clusterId === source.cid);
  const dropMs = lastDropMs(own);
  const before = dropMs === undefined ? [] : backupsBefore(own, dropMs);
  const { takenMs: sourceMs, startMs = sourceMs } = source;
  const isBefore = dropMs !== undefined && startMs <= dropMs;
  const lost = isBefore ? undefined : before.find(({ endMs }) => sourceMs - endMs < YOUNG_MS);
  const current = isNamed ? undefined : currentBeside(source, entries);
  const known = {
    ...source,
    ...(lost && { beforeRollback: { path: lost.path, takenMs: lost.endMs } }),
    ...(current && { lastCurrent: { path: current.path, takenMs: current.endMs } }),
  };
  const subject = { clusterId: source.cid, index: source.index, isContinuous: source.isContinuous === true };
  const alternativeIn = (offered: readonly CatalogueEntry[]): CatalogueEntry | undefined =>
    new SiteCatalogue(offered, { own: [source.cid], elsewhere }, Date.now()).alternativeTo(subject);
  // A backup from after a rollback lacks the writes that followed the source, so one that has them is preferred.
  const continuation = isBefore
    ? alternativeIn(before.filter(({ index = 0 }) => index > (source.index ?? 0)))
    : undefined;
  const found = continuation ?? alternativeIn(entries);
  if (found === undefined) return known;
  const { path, endMs: takenMs, clusterId: cid, index } = found;
  const isAfterRollback = isBefore && own.includes(found) && !before.includes(found);
  const alternative = { path, takenMs, cid, index, isDeclined: isNamed, ...(isAfterRollback && { isAfterRollback }) };
  return { ...known, alternative };
}

/** Returns the last backup of an active server, if the source may be stale and no log index shows which of the two is ahead. */
function currentBeside({ path, index }: SourceFacts, entries: readonly CatalogueEntry[]): CatalogueEntry | undefined {
  if (index !== undefined || entries.find((entry) => entry.path === path)?.trust !== "stale") return undefined;
  return entries.filter(({ trust }) => trust === "verified").toSorted((a, b) => b.endMs - a.endMs)[0];
}
