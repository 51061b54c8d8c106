/** Turns a check into the verdict that the disk guard leaves for one database. */
import type { GuardVerdict } from "@ovnha/cluster/core";
import type { RememberedFile, Volume } from "./identity.ts";
import { isInMemory } from "./mounts.ts";
import type { CheckFinding } from "./verdict.ts";

/** File systems that share a pool, as with ZFS, change their size a little all the time. */
const SIZE_PART = 0.05;

/** The file system of a directory, in the form in which the guard remembers that of a file. */
export type Whereabouts = Pick<RememberedFile, "fileSystem" | "volume">;

/**
 * Returns the verdict on a server that `refusals` block. `before` is what the guard remembers about its file, if that is missing now.
 *
 * The keeper repairs a `wiped` member without waiting, so that verdict needs proof. A disk that is mounted late also leaves an
 * empty directory, but on another file system.
 */
export function blockingVerdict(
  refusals: readonly CheckFinding[],
  before: RememberedFile | undefined,
  now: Whereabouts | undefined,
): GuardVerdict {
  const lines = refusals.map(({ code, message }) => `${code}: ${message}.`);
  if (before === undefined || now === undefined) return { verdict: "refused", message: lines.join("\n") };
  const isSameType = before.fileSystem === now.fileSystem;
  if (isSameType && (isInMemory(now.fileSystem) || isSameVolume(before.volume, now.volume)))
    return { verdict: "wiped", message: `WIPED: ${before.path} is missing, although the same file system is mounted.` };
  const isKnown = !isSameType || (before.volume !== undefined && now.volume !== undefined);
  const moved = isKnown ? ["The directory is on another file system than before, so check its mount."] : [];
  return { verdict: "refused", message: [...lines, ...moved].join("\n") };
}

function isSameVolume(before: Volume | undefined, now: Volume | undefined): boolean {
  if (before === undefined || now === undefined) return false;
  const isSameSize = Math.abs(before.sizeBytes - now.sizeBytes) <= SIZE_PART * before.sizeBytes;
  return isSameSize && before.mountPoint === now.mountPoint && before.root === now.root;
}
