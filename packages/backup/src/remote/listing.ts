/** Lists the backups of another host with one command. */
import { type CatalogueEntry, continuousEntry, manifestEntry, markedBackup } from "../catalogue/entry.ts";
import { parseManifest } from "../store/manifest.ts";
import { COMPANION_SUFFIXES, MANIFEST_SUFFIX, manifestName, streamStateName } from "../store/names.ts";
import { parseStreamState, STREAM_DIRECTORY } from "../store/stream-state.ts";

/**
 * For each backup in the directories that match its arguments, prints fields that end with NUL: the path, each companion file, and
 * the size. The size is read last, so that a growing file is never shorter than its state says.
 */
export const LIST_SCRIPT: string = `for backups in $*; do
  for directory in "$backups" "$backups/${STREAM_DIRECTORY}"; do
    [ ! -d "$directory" ] || ls "$directory" >/dev/null || exit
  done
  for found in "$backups"/*${MANIFEST_SUFFIX} "$backups/${STREAM_DIRECTORY}"/*.db; do
    file=\${found%${MANIFEST_SUFFIX}}
    [ -f "${manifestName("$file")}" ] || [ -f "${streamStateName("$file")}" ] || continue
    printf '%s\\0' "$file"
    for suffix in ${COMPANION_SUFFIXES.join(" ")}; do
      [ ! -f "$file$suffix" ] || tr -d '\\0' <"$file$suffix"
      printf '\\0'
    done
    printf '%s\\0' "$(wc -c <"$file")"
  done
done`;
export const LIST_LIMITS = { timeoutMs: 30_000, outputBytesMax: 67_108_864 } as const;
const FIELDS = COMPANION_SUFFIXES.length + 2;

export type RemoteEntry = CatalogueEntry & {
  readonly bytes: number;
  /** The small files beside the backup, in the order in which they must be written. */
  readonly companions: readonly { readonly suffix: string; readonly text: string }[];
};

/** Parses the output of {@link LIST_SCRIPT}. `problems` has a sentence for each backup that cannot be used. */
export function parseListing(output: string): { entries: RemoteEntry[]; problems: string[] } {
  const fields = output.split("\0");
  const entries: RemoteEntry[] = [];
  const problems: string[] = [];
  for (let start = 0; start + FIELDS < fields.length; start += FIELDS) {
    try {
      entries.push(parseEntry(fields.slice(start, start + FIELDS)));
    } catch (error) {
      problems.push((error as Error).message);
    }
  }
  return { entries, problems };
}

function parseEntry([path = "", ...texts]: readonly string[]): RemoteEntry {
  const [_siteText, markText = "", manifestText = "", stateText = "", size = ""] = texts;
  const bytes = Number.parseInt(size, 10);
  if (Number.isNaN(bytes)) throw new Error(`${path} is missing or unreadable`);
  const companions = COMPANION_SUFFIXES.flatMap((suffix, at) => (texts[at] ? { suffix, text: texts[at] } : []));
  if (manifestText !== "" || path.split("/").at(-2) !== STREAM_DIRECTORY) {
    const manifest = parseManifest(manifestText, manifestName(path));
    return { ...manifestEntry(markedBackup(path, manifest, markText)), bytes, companions };
  }
  const state = parseStreamState(stateText);
  if (state === undefined) throw new Error(`${streamStateName(path)} is not a valid state file`);
  if (bytes < state.syncedBytes) throw new Error(`${path} is truncated to ${bytes} of ${state.syncedBytes} bytes`);
  return { ...continuousEntry({ path, state }), bytes, companions };
}
