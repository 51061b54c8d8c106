/** Finds the backups that paths stand for: files, folders and archives, with or without manifests. */
import { lstat } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Site } from "@ovnha/cluster";
import type { FoundDatabase } from "@ovnha/dbfile/internal/core";
import { BackupError } from "../../error.ts";
import { continuousEntriesIn } from "./streams.ts";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { type Choice, choose, chooseOwn, NOTHING, type Wanted } from "../choice.ts";
import { type CatalogueEntry, type ContinuousEntry, handMadeEntry, manifestEntry } from "../entry.ts";
import { backupOfCompanion, isBucketAddress, manifestName } from "../../store/names.ts";
import { mostRecentFirst, sortedBackups } from "../order.ts";
import { SiteCatalogue } from "../site-catalogue.ts";
import { listedStore, readStores } from "../store.ts";
import { readSiteCopy } from "./read.ts";
import { databasesIn, listHandMade, looseNames, unreadFile } from "./hand-made.ts";
import { type BackupFolder, listBackups } from "./list.ts";
import { aboutFile, isFolder } from "../../store/edge/stored.ts";

export type FoundBackups = BackupFolder & {
  readonly handMade: readonly FoundDatabase[];
  /** The files of the continuous backup, ordered by database, the most recent first. Absent if there are none. */
  readonly continuous?: readonly ContinuousEntry[];
};

export type Catalogue = {
  /** Ordered by database, the most recent data first. Hand-made backups come last, because their age is unknown. */
  readonly entries: readonly CatalogueEntry[];
  /** The files that cannot be used, each with the reason. */
  readonly broken: BackupFolder["broken"];
};

type SearchOptions = { readonly signal?: AbortSignal | undefined };

const NAMES_MAX = 100_000;
/** Plans keep their work and the members' old files in such folders. */
const OF_A_PLAN = /^ovnha-(restore-|[0-9a-f]{8}$)/;

/**
 * Lists all backups of a folder or an archive, with and without manifests. Folders without manifests are searched below.
 * @throws BackupError `NOT_FOUND`, `IO`, `LIMIT`, `ABORTED`
 */
export async function searchBackups(place: string, { signal }: SearchOptions = {}): Promise<FoundBackups> {
  const parts: Partial<FoundBackups>[] = [];
  let names = 0;
  const visit = async (path: string): Promise<void> => {
    signal?.throwIfAborted();
    if (++names > NAMES_MAX)
      throw new BackupError(
        "LIMIT",
        `${place} has too many files to search (more than ${NAMES_MAX}). Pass a subdirectory or a file`,
      );
    // A link to a folder can lead in a circle.
    const isLink = path !== place && (await lstat(path).catch(() => undefined))?.isSymbolicLink() === true;
    const isFile = isLink || !(await isFolder(path, signal).catch(() => false));
    if (isFile && (path !== place || (await aboutFile(path)) !== undefined))
      return void parts.push({ handMade: await databasesIn(path, signal) });
    const own = await listBackups(path).catch((error: BackupError) => {
      if (path === place) throw error;
      parts.push({ handMade: [unreadFile(path, 0, error.message)] });
    });
    if (own === undefined) return;
    const continuous = await continuousEntriesIn(path);
    const isOther = (file: string): boolean => !continuous.some((stream) => stream.path === file);
    // A running continuous backup always has drafts, and removes them itself.
    parts.push(continuous.length === 0 ? own : { ...own, debris: [], continuous });
    const damaged = continuous.filter(({ trust }) => trust === "damaged");
    parts.push({ broken: damaged.map(({ path, problem = "" }) => ({ path, problem })) });
    const hasManifests = own.backups.length > 0;
    if (hasManifests)
      parts.push({ handMade: (await listHandMade(path, { signal })).filter((file) => isOther(file.path)) });
    for (const name of await looseNames(path, signal)) {
      const isSearched = hasManifests ? name === STREAM_DIRECTORY : !OF_A_PLAN.test(name);
      if (isSearched && isOther(join(path, name))) await visit(join(path, name));
    }
  };
  await visit(place);
  const broken = new Map(parts.flatMap((part) => part.broken ?? []).map((one) => [one.path, one]));
  const streams = parts.flatMap((part) => part.continuous ?? []);
  return {
    backups: sortedBackups(
      parts.flatMap((part) => part.backups ?? []),
      Date.now(),
    ),
    broken: [...broken.values()],
    debris: parts.flatMap((part) => part.debris ?? []),
    handMade: parts.flatMap((part) => part.handMade ?? []).sort((a, b) => b.modifiedMs - a.modifiedMs),
    ...(streams.length > 0 && { continuous: mostRecentFirst(streams, Date.now()) }),
  };
}

/**
 * Lists the backups of every kind in a directory or an archive, with the periods that they cover.
 * @throws BackupError like {@link searchBackups}
 */
export async function readCatalogue(place: string, options: SearchOptions = {}): Promise<Catalogue> {
  if (isBucketAddress(place))
    throw new BackupError("ARGUMENT", "an s3:// address cannot be read as a local path", {
      remedy: "list it with listBucket, or copy it to a directory with downloadBucket",
    });
  const found = await searchBackups(place, options);
  const { handMade, broken } = found;
  return {
    entries: [
      ...entriesOf(found),
      ...handMade.flatMap((file) => (file.database === undefined ? [] : handMadeEntry(file, file.database))),
    ],
    broken: [...broken, ...handMade.flatMap(({ path, problem }) => (problem === undefined ? [] : { path, problem }))],
  };
}

function entriesOf({ backups, continuous = [] }: FoundBackups): CatalogueEntry[] {
  return mostRecentFirst([...backups.map(manifestEntry), ...continuous], Date.now());
}

/**
 * Replaces each folder and archive by the backups that are `wanted` of it. `isNamed`: false for a default folder, whose files
 * without a manifest are never `certain`. @throws BackupError like {@link searchBackups}; `ARGUMENT` if no folder is certain
 */
export async function chooseBackups(
  places: readonly string[],
  options: SearchOptions & {
    readonly wanted?: Wanted | undefined;
    readonly isNamed?: boolean | undefined;
    /** Prefers the continuous backup, and of that the files that cover this moment, in ms since 1970. */
    readonly atMs?: number | undefined;
    /** Leaves out the backups of a site with other members, if there are any of this one. */
    readonly site?: Site | undefined;
  } = {},
): Promise<Choice> {
  const { wanted = "certain", isNamed = true, atMs, signal } = options;
  const choices: Choice[] = [];
  for (const given of places) {
    const path = await backupOf(given);
    const found = (await isFolder(path, signal)) ? await searchBackups(path, options) : undefined;
    const kinds = [found?.backups ?? [], found?.continuous ?? []];
    const folders = kinds
      .map((files) => [...new Set(files.map((file) => dirname(file.path)))])
      .find(({ length }) => length > 1);
    // They may be of different sites.
    if (wanted === "certain" && folders !== undefined)
      throw new BackupError(
        "ARGUMENT",
        `${path} has backups in ${folders.length} directories. Pass one of them, such as ${folders[0]}`,
      );
    if (found === undefined) choices.push({ ...NOTHING, paths: [path] });
    else if (wanted === "all") choices.push(choose(found, wanted, isNamed, atMs));
    else choices.push(chooseOwn(found, await cataloguesOf(found, options.site), wanted, isNamed, atMs));
  }
  const all = <T>(of: (choice: Choice) => readonly T[]): T[] => [...new Set(choices.flatMap(of))];
  const unrelated = all((choice) => choice.unrelated ?? []);
  const foreign = all((choice) => choice.foreign ?? []);
  return {
    paths: all(({ paths }) => paths),
    passedOver: all(({ passedOver }) => passedOver),
    mayBeOld: all(({ mayBeOld }) => mayBeOld),
    ...(unrelated.length > 0 && { unrelated }),
    ...(foreign.length > 0 && { foreign }),
    leftOut: all(({ leftOut }) => leftOut),
    undecided: all(({ undecided }) => undecided),
  };
}

/** Returns a catalogue for each database. */
function cataloguesOf(found: FoundBackups, site: Site | undefined): Promise<SiteCatalogue[]> {
  const all = entriesOf(found);
  const store = listedStore({ readSiteCopy }, all);
  const catalogues = [...new Set(all.map(({ database }) => database))].map(async (database) => {
    const { entries, elsewhere } = await readStores([store], database, site);
    return new SiteCatalogue(entries, { elsewhere }, Date.now());
  });
  return Promise.all(catalogues);
}

/** Returns the backup of a manifest, a mark or a copy of the site file, and any other path as it is. */
export async function backupOf(path: string): Promise<string> {
  const backup = backupOfCompanion(path);
  if (backup === undefined || (await aboutFile(path)) === undefined) return path;
  // A manifest without its backup is a loss, so that backup is named even if it is missing.
  return path === manifestName(backup) || (await aboutFile(backup)) !== undefined ? backup : path;
}
