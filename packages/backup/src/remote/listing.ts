/** Lists the backups of another host with one command, and selects those that are worth copying. */
import { type Manifest, parseManifest } from "../store/manifest.ts";
import { parseMark, type VerifiedMark } from "../store/mark.ts";
import { MANIFEST_SUFFIX, manifestName, SITE_SUFFIX, siteName, VERIFIED_SUFFIX, verifiedName } from "../store/names.ts";
import { lineageOf, momentOf, newestFirst } from "../catalogue/order.ts";

/** For each backup in the directories that match its arguments, prints five fields that end with NUL: path, size and three files. */
export const LIST_SCRIPT: string = `for directory in $*; do
  [ -d "$directory" ] || continue
  ls "$directory" >/dev/null || exit
  for manifest in "$directory"/*${MANIFEST_SUFFIX}; do
    [ -f "$manifest" ] || continue
    file=\${manifest%${MANIFEST_SUFFIX}}
    printf '%s\\0%s\\0' "$file" "$(wc -c <"$file")"
    for suffix in ${MANIFEST_SUFFIX} ${VERIFIED_SUFFIX} ${SITE_SUFFIX}; do
      [ ! -f "$file$suffix" ] || tr -d '\\0' <"$file$suffix"
      printf '\\0'
    done
  done
done`;
const FIELDS = 5;
/** A recovery tries this many backups of a cluster before it gives up. */
const PER_CLUSTER = 3;

type Backup = { readonly manifest: Manifest; readonly verified: VerifiedMark | undefined };

export type RemoteFile = {
  readonly path: string;
  readonly bytes: number;
  /** The small files beside the backup. The manifest or state file is last, because it makes a copy visible. */
  readonly companions: readonly { readonly name: string; readonly text: string }[];
};

export type RemoteBackup = Backup & RemoteFile;

/** Parses the output of {@link LIST_SCRIPT}. `problems` has a sentence for each backup that cannot be used. */
export function parseListing(output: string): { backups: RemoteBackup[]; problems: string[] } {
  const fields = output.split("\0");
  const backups: RemoteBackup[] = [];
  const problems: string[] = [];
  for (let start = 0; start + FIELDS < fields.length; start += FIELDS) {
    try {
      backups.push(parseEntry(fields.slice(start, start + FIELDS)));
    } catch (error) {
      problems.push((error as Error).message);
    }
  }
  return { backups, problems };
}

function parseEntry([
  path = "",
  size = "",
  manifestText = "",
  markText = "",
  siteText = "",
]: readonly string[]): RemoteBackup {
  const bytes = Number.parseInt(size, 10);
  if (Number.isNaN(bytes)) throw new Error(`${path} is missing or unreadable`);
  const manifest = parseManifest(manifestText, manifestName(path));
  const mark = parseMark(markText);
  const name = path.slice(path.lastIndexOf("/") + 1);
  const companions = [
    { name: siteName(name), text: siteText },
    { name: verifiedName(name), text: markText },
    { name: manifestName(name), text: manifestText },
  ].filter(({ text }) => text !== "");
  return { path, bytes, manifest, verified: mark?.level === "damaged" ? undefined : mark, companions };
}

/**
 * Selects the newest backups and the newest verified backup of each cluster, together with the rest of their sets. Every cluster
 * is included, because the newest one may be an empty cluster that wiped members have bootstrapped.
 */
export function restoreCandidates<T extends Backup>(backups: readonly T[], nowMs: number): T[] {
  const sorted = newestFirst(backups, momentOf, nowMs);
  const sets = new Set<string>();
  for (const lineage of new Set(sorted.map(momentOf).map(lineageOf))) {
    const all = sorted.filter((backup) => lineageOf(momentOf(backup)) === lineage);
    const verified = all.filter((backup) => backup.verified !== undefined);
    for (const { manifest } of [...all.slice(0, PER_CLUSTER), ...verified.slice(0, 1)]) sets.add(manifest.set.id);
  }
  return sorted.filter(({ manifest }) => sets.has(manifest.set.id));
}
