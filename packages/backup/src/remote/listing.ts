/** Lists the backups of another host with one command. */
import { type CatalogueEntry, continuousEntry, manifestEntry, markedBackup } from "../catalogue/entry.ts";
import { parseManifest } from "../store/manifest.ts";
import { COMPANION_SUFFIXES, MANIFEST_SUFFIX, manifestName, streamStateName } from "../store/names.ts";
import { parseStreamState, STREAM_DIRECTORY } from "../store/stream-state.ts";

/** Backups that share three processes. BusyBox's `tail` opens all its files at once, so a batch must stay small. */
const BATCH_SIZE = 64;

/**
 * Prints the backups in the directories that match its arguments, in batches of fields that end with NUL: the number of backups,
 * the path of each, the companion files as `tail` prints them, and the sizes as `wc` prints them. `/dev/null` makes `tail` print a
 * header before and after every file. The sizes are read last, so that a growing file is never shorter than its state says.
 */
export const LIST_SCRIPT: string = `print_companions() {
  for file; do
    shift
    for suffix in ${COMPANION_SUFFIXES.join(" ")}; do
      [ ! -f "$file$suffix" ] || set -- "$@" "$file$suffix"
    done
  done
  case $(printf %s "$@") in
  # Newer versions of tail quote such a name in its header.
  *[!A-Za-z0-9_./-]*) for file in "$@" /dev/null; do printf '\\n==> %s <==\\n' "$file"; cat -- "$file"; done ;;
  *) tail -c +1 -- /dev/null "$@" /dev/null ;;
  esac
}
print_batch() {
  [ $# -gt 0 ] || return 0
  printf '%s\\0' $# "$@"
  print_companions "$@" | tr -d '\\0'
  printf '\\0'
  wc -c -- "$@"
  printf '\\0'
}
for backups in $*; do
  for directory in "$backups" "$backups/${STREAM_DIRECTORY}"; do
    [ ! -d "$directory" ] || ls "$directory" >/dev/null || exit
  done
  set --
  for found in "$backups"/*${MANIFEST_SUFFIX} "$backups/${STREAM_DIRECTORY}"/*.db; do
    file=\${found%${MANIFEST_SUFFIX}}
    [ -f "${manifestName("$file")}" ] || [ -f "${streamStateName("$file")}" ] || continue
    set -- "$@" "$file"
    [ $# -ge ${BATCH_SIZE} ] || continue
    print_batch "$@"
    set --
  done
  print_batch "$@"
done`;
export const LIST_LIMITS = { timeoutMs: 30_000, outputBytesMax: 67_108_864 } as const;

export type RemoteEntry = CatalogueEntry & {
  readonly bytes: number;
  /** The small files beside the backup, in the order in which they must be written. */
  readonly companions: readonly { readonly suffix: string; readonly text: string }[];
};

/** Parses the output of {@link LIST_SCRIPT}. `problems` has a sentence for each backup that cannot be used. */
export function parseListing(output: string): { entries: RemoteEntry[]; problems: string[] } {
  const entries: RemoteEntry[] = [];
  const problems: string[] = [];
  for (const batch of batchesOf(output))
    for (const path of batch.paths) {
      try {
        entries.push(parseEntry(path, batch));
      } catch (error) {
        problems.push((error as Error).message);
      }
    }
  return { entries, problems };
}

/** The texts and sizes are by path. A file that could not be read is absent. */
type Batch = {
  readonly paths: readonly string[];
  readonly texts: ReadonlyMap<string, string>;
  readonly sizes: ReadonlyMap<string, number>;
};

function* batchesOf(output: string): Generator<Batch, void> {
  // The last part is not a field, because no NUL ends it.
  const fields = output.split("\0").slice(0, -1).values();
  for (const count of fields) {
    const next = (): string => fields.next().value ?? "";
    const paths = Array.from({ length: Math.min(Number(count), BATCH_SIZE) }, next);
    const texts = splitAtHeaders(next(), paths);
    const lines = next().matchAll(/^ *(\d+) (.*)$/gm);
    yield { paths, texts, sizes: new Map(lines.map(([, bytes, path = ""]) => [path, Number(bytes)])) };
  }
}

/** Splits the output of `tail` into the companion files of these backups. A line that only resembles a header stays in its file. */
function splitAtHeaders(output: string, paths: readonly string[]): Map<string, string> {
  const names = new Set(paths.flatMap((path) => COMPANION_SUFFIXES.map((suffix) => path + suffix)));
  const end = output.lastIndexOf("\n==> /dev/null <==\n");
  const headers = [...output.matchAll(/\n==> (.*) <==(?=\n)/g)].filter(([, name = ""]) => names.has(name));
  return new Map(
    headers.map(({ 0: header, 1: name = "", index }, position) => [
      name,
      output.slice(index + header.length + 1, headers[position + 1]?.index ?? end),
    ]),
  );
}

function parseEntry(path: string, batch: Batch): RemoteEntry {
  const texts = COMPANION_SUFFIXES.map((suffix) => batch.texts.get(path + suffix));
  const [_siteText, markText = "", manifestText = "", stateText = ""] = texts;
  const bytes = batch.sizes.get(path);
  if (bytes === undefined) throw new Error(`${path} is missing or unreadable`);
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
