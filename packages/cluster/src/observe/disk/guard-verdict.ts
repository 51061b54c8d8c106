/**
 * The file in which a disk guard leaves its verdict, beside the database file. The guards in pods write it from a shell, so it
 * consists of lines that begin with a word: `boot`, `verdict`, `directory` and any number of `says`. Other lines are ignored.
 */
import { type DatabaseKey, folderOf } from "../../site/profile.ts";
import type { GuardVerdict } from "../types.ts";

/** Differs after each boot of a host. A container reads the ID of its host there. */
export const BOOT_ID_PATH = "/proc/sys/kernel/random/boot_id";
/** An observation reads no more of the file. */
export const VERDICT_BYTES_MAX = 4_096;

const VERDICTS = ["admitted", "wiped", "refused"] as const;

/** Returns the path of the verdict. Its name begins with a dot, because start scripts change the mode of all other entries. */
export function guardVerdictPath(databaseFile: string, key: DatabaseKey): string {
  return `${folderOf(databaseFile)}/.ovnha-guard-${key}`;
}

export function formatGuardVerdict(bootId: string, { verdict, message }: GuardVerdict): string {
  const says = message.split("\n").map((line) => `says ${line}`);
  return `${[`boot ${bootId}`, `verdict ${verdict}`, ...says].join("\n")}\n`;
}

/** Returns undefined unless the lines hold a verdict from the boot with this ID. */
export function parseGuardVerdict(lines: readonly string[], bootId: string | undefined): GuardVerdict | undefined {
  const values = (word: string): string[] =>
    lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length).trim());
  const verdict = VERDICTS.find((known) => known === values("verdict")[0]);
  if (verdict === undefined || !bootId || values("boot")[0] !== bootId) return undefined;
  // The database user can write the file too, and its text reaches terminals and alerts.
  const message = values("says")
    .join(" ")
    .replace(/[\p{Cc}\p{Cf}\s]+/gu, " ");
  const [directory] = values("directory");
  return { verdict, message: message.trim(), ...(directory && { directory }) };
}
