/** Finds the other kind of backup that a restore could use: the continuous one for a periodic one, and the reverse. */
import type { CatalogueEntry } from "@ovnha/backup";
import {
  backupDirectoryOf,
  continuousFiles,
  isVerified,
  periodicBackups,
  readableEntries,
} from "@ovnha/backup/internal";
import { backupDirectories, type SearchedSite } from "../../../survey/edge/site-backups.ts";
import type { SourceFacts } from "../../../survey/facts.ts";

type Selection = {
  /** The operator has named the source's file. */
  readonly isNamed: boolean;
  /** The site whose backups were searched, if the operator has named no source. */
  readonly searched?: SearchedSite | undefined;
};

/** Returns the source with its `alternative`, if the backup directory has one. */
export async function withAlternative(source: SourceFacts, { isNamed, searched }: Selection): Promise<SourceFacts> {
  const directories = [backupDirectoryOf(source.path), ...(searched === undefined ? [] : backupDirectories(searched))];
  const entries = await readableEntries([...new Set(directories)], source.databaseName);
  const found =
    source.isContinuous === true
      ? // The backup of a newly bootstrapped empty cluster is never marked as verified.
        periodicBackups(entries, Date.now()).find((entry) => isVerified(entry) && !isLaggingCopy(entry, source))
      : continuousFiles(entries, Date.now())[0];
  if (found === undefined) return source;
  const { path, endMs: takenMs, clusterId: cid, index } = found;
  return { ...source, alternative: { path, takenMs, cid, index, isDeclined: isNamed } };
}

/** The copy of a lagging member is dated when it was made, so its later time does not mean later changes. */
function isLaggingCopy({ kind, trust, clusterId, index = 0 }: CatalogueEntry, source: SourceFacts): boolean {
  return (kind === "emergency" || trust === "stale") && clusterId === source.cid && index < (source.index ?? 0);
}
