/** Reads the catalogue and the upload records of a backup directory on any host, with one command. */
import type { Runner } from "@ovnha/runner";
import type { CatalogueEntry } from "../../catalogue/entry.ts";
import { BackupError } from "../../error.ts";
import { LEDGER_DIRECTORY } from "../../offsite/edge/ledger.ts";
import { type UploadLag, uploadLagsOf } from "../../offsite/edge/status.ts";
import { LIST_LIMITS, LIST_SCRIPT, parseListing } from "../listing.ts";

/**
 * Argument: the directory. Prints a line with the name and text of each upload record, a NUL, the backups, and the time. The time
 * is read last, because a slow listing would otherwise hide a lag.
 */
export const CATALOGUE_SCRIPT: string = `error=$(LC_ALL=C ls "$1/." 2>&1 >/dev/null) || {
  case $error in
  *'No such file or directory') error="$1 does not exist" ;;
  *'Not a directory') error="$1 is not a directory" ;;
  esac
  printf '%s\\n' "$error" >&2; exit 1
}
cd "$1" || exit
for file in ${LEDGER_DIRECTORY}/*; do
  text=
  [ ! -s "$file" ] || text=$(cat "$file") || exit
  printf '%s %s\\n' "\${file##*/}" "$text"
done
printf '\\0'
set -- .
${LIST_SCRIPT}
date +%s`;

export type RemoteCatalogue = {
  /** By the clock of that host, which also dated the backups. It is rounded up to a second, so that no age is understated. */
  readonly nowMs: number;
  /** Files that are incomplete or unreadable are left out. */
  readonly entries: readonly CatalogueEntry[];
  readonly uploads: readonly UploadLag[];
};

/** Reads a backup directory. It needs only a shell there, and no particular version of ovnha. @throws BackupError `IO`; RunnerError */
export async function readRemoteCatalogue(
  runner: Runner,
  backups: string,
  offsite: string | undefined,
  signal: AbortSignal | undefined,
): Promise<RemoteCatalogue> {
  const args = ["-c", CATALOGUE_SCRIPT, "ovnha", backups];
  const { exitCode, stdout, stderr } = await runner.run("sh", args, { ...LIST_LIMITS, signal });
  if (exitCode !== 0) throw new BackupError("IO", stderr.trim().slice(-500));
  const headEnd = stdout.indexOf("\0");
  const seconds = stdout.slice(stdout.lastIndexOf("\0") + 1);
  const lines = stdout.slice(0, headEnd).split("\n");
  const nowMs = (Number(seconds) + 1) * 1_000;
  const records = new Map(lines.map((line) => [line.slice(0, line.indexOf(" ")), line.slice(line.indexOf(" ") + 1)]));
  const entries = parseListing(stdout.slice(headEnd + 1)).entries.filter(
    ({ manifest, bytes }) => manifest === undefined || manifest.file.bytes === bytes,
  );
  const uploads = offsite === undefined ? [] : await uploadLagsOf(entries, { backups, offsite, nowMs, records });
  return { nowMs, entries, uploads };
}
