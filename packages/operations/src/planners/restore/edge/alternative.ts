/** Finds the other kind of backup that a restore could use: the continuous one for a periodic one, and the reverse. */
import { backupDirectoryOf, directoryStore, readStores, SiteCatalogue } from "@ovnha/backup/internal";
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
  const { entries, elsewhere } = await readStores([directoryStore(directories)], source.databaseName, searched);
  const catalogue = new SiteCatalogue(entries, { own: [source.cid], elsewhere }, Date.now());
  const found = catalogue.alternativeTo({
    clusterId: source.cid,
    index: source.index,
    isContinuous: source.isContinuous === true,
  });
  if (found === undefined) return source;
  const { path, endMs: takenMs, clusterId: cid, index } = found;
  return { ...source, alternative: { path, takenMs, cid, index, isDeclined: isNamed } };
}
