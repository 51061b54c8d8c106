/** Lists the backups of a folder. It reads only manifests and marks, so it is fast. */
import { join } from "node:path";
import { BackupError } from "../../error.ts";
import { type Manifest, parseManifest } from "../../store/manifest.ts";
import {
  isBackupName,
  isPartialName,
  MANIFEST_SUFFIX,
  manifestName,
  SITE_SUFFIX,
  siteName,
  VERIFIED_SUFFIX,
  verifiedName,
} from "../../store/names.ts";
import type { VerifiedMark } from "../../store/mark.ts";
import { markedBackup } from "../entry.ts";
import { sortedBackups } from "../order.ts";
import { type ReadAhead, readAhead } from "../../store/edge/read-ahead.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { aboutFile, archiveAround, namesIn } from "../../store/edge/stored.ts";

export type ListedBackup = {
  readonly path: string;
  readonly manifest: Manifest;
  /** The copy of the site file that was in use when the backup was taken. Undefined: there is none. */
  readonly sitePath: string | undefined;
  /** The newest check, if it found no damage in this file. */
  readonly verified: VerifiedMark | undefined;
  /** When the last check found damage, in ISO 8601. Undefined: it found none. */
  readonly damagedAt: string | undefined;
};

export type BackupFolder = {
  /** Ordered by database; of each database, the newest cluster first, and its highest log index first. Time decides only without an index. */
  readonly backups: readonly ListedBackup[];
  /** Manifests that cannot be read, and manifests whose backup is missing or has another size. Also an archive that is damaged. */
  readonly broken: readonly { readonly path: string; readonly problem: string }[];
  /** The backups among `broken` whose file has another size than its manifest says, as after a truncation. */
  readonly resized?: readonly string[];
  /** What a killed process left: hidden drafts, and files that belong to a backup which does not exist. */
  readonly debris: readonly { readonly path: string; readonly modifiedMs: number }[];
};

/** A folder with more names is not a folder of backups. */
const ENTRIES_MAX = 100_000;

/**
 * Lists the backups of a folder or an archive, and what is wrong in it. `nowMs`: the present, in ms since 1970.
 * @throws BackupError `NOT_FOUND`, `IO`, `LIMIT`
 */
export async function listBackups(folder: string, nowMs: number = Date.now()): Promise<BackupFolder> {
  const names = await namesIn(folder);
  if (names.length > ENTRIES_MAX)
    throw new BackupError("LIMIT", `${folder} has too many files to list (${names.length}, limit ${ENTRIES_MAX})`, {
      path: folder,
    });
  const backups: ListedBackup[] = [];
  const broken: { path: string; problem: string }[] = [];
  const debris: { path: string; modifiedMs: number }[] = [];
  const resized: string[] = [];
  const all = new Set(names);
  const paths = names.filter(isManifestName).map((name) => join(folder, name.slice(0, -MANIFEST_SUFFIX.length)));
  const ahead = await readAhead([...paths.map(manifestName), ...paths.map(verifiedName)], paths);
  for (const name of names.sort()) {
    if (isPartialName(name) || isOrphan(name, all)) {
      const path = join(folder, name);
      const modifiedMs = await modified(path);
      if (modifiedMs !== undefined) debris.push({ path, modifiedMs });
    }
    if (!isManifestName(name)) continue;
    const path = join(folder, name);
    try {
      const listed = await readOne(folder, name, all, ahead);
      if (listed !== undefined) {
        backups.push(listed);
        continue;
      }
      broken.push({ path, problem: "the manifest exists, but its backup file is missing" });
      debris.push({ path, modifiedMs: (await modified(path)) ?? 0 });
    } catch (error) {
      broken.push({ path, problem: (error as Error).message });
      if (error instanceof BackupError && error.code === "DAMAGED") resized.push(error.path ?? path);
    }
  }
  const archive = await archiveAround(`${folder}/`);
  if (archive?.damage !== undefined) broken.push({ path: archive.path, problem: archive.damage.message });
  return { backups: sortedBackups(backups, nowMs), broken, debris, ...(resized.length > 0 && { resized }) };
}

function isManifestName(name: string): boolean {
  return name.endsWith(MANIFEST_SUFFIX) && !name.startsWith(".");
}

/** A mark or a site file whose backup does not exist. Files with other names belong to someone else. */
function isOrphan(name: string, names: ReadonlySet<string>): boolean {
  const suffix = [VERIFIED_SUFFIX, SITE_SUFFIX].find((end) => name.endsWith(end));
  const backup = suffix === undefined ? "" : name.slice(0, -suffix.length);
  return isBackupName(backup) && !names.has(backup) && !names.has(manifestName(backup));
}

/** Undefined if the backup does not exist. @throws BackupError */
async function readOne(
  folder: string,
  name: string,
  names: ReadonlySet<string>,
  ahead: ReadAhead,
): Promise<ListedBackup | undefined> {
  const textOf = async (path: string): Promise<string> => ahead.texts.get(path) ?? (await readSmallFile(path));
  const manifestPath = join(folder, name);
  const manifest = parseManifest(await textOf(manifestPath), manifestPath);
  const { file } = manifest;
  if (manifestName(file.name) !== name)
    throw new BackupError(
      "MANIFEST",
      `the manifest ${name} describes ${file.name}, so it must be named ${manifestName(file.name)}`,
    );
  const path = join(folder, file.name);
  const bytes = ahead.sizes.get(path) ?? (await aboutFile(path))?.sizeBytes;
  if (bytes === undefined) return undefined;
  if (bytes !== file.bytes)
    throw new BackupError("DAMAGED", `${file.name} has ${bytes} bytes, but its manifest says ${file.bytes}`, { path });
  const sitePath = names.has(siteName(file.name)) ? siteName(path) : undefined;
  const markText = names.has(verifiedName(file.name))
    ? await textOf(verifiedName(path)).catch(() => undefined)
    : undefined;
  return { ...markedBackup(path, manifest, markText), sitePath };
}

/** @throws BackupError `MANIFEST`, `NOT_FOUND`, `IO` */
export async function readManifest(path: string): Promise<Manifest> {
  return parseManifest(await readSmallFile(path), path);
}

async function modified(path: string): Promise<number | undefined> {
  return (await aboutFile(path).catch(() => undefined))?.modifiedMs;
}
