/** Reads the facts that the directory check judges: a member's directories, database files, pid files and saved identity. */
import { dirname } from "node:path";
import { folderOf } from "@ovnha/cluster/internal/core";
import { DbFileError } from "@ovnha/dbfile";
import { BackupError } from "../../error.ts";
import { ioError } from "../../store/edge/io-error.ts";
import type { Whereabouts } from "../guard-verdict.ts";
import { parseRemembered, type Remembered } from "../identity.ts";
import { type Mount, mountOf } from "../mounts.ts";
import type { CheckFacts, DatabaseFacts, DirectoryFacts, StalePid } from "../verdict.ts";
import type { Inspector } from "./inspector.ts";

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export async function inspectFolder(
  inspector: Inspector,
  path: string,
  mounts: readonly Mount[],
  files: readonly DatabaseFacts[],
): Promise<DirectoryFacts> {
  try {
    const found = await inspector.stat(path);
    if (found === undefined) return { state: "missing", path };
    if (found.kind !== "folder")
      return { state: "not a folder", path, what: found.kind === "file" ? "a file" : "a device or a socket" };
    const realPath = await inspector.real(path);
    // A server recreates its file at each compaction, so the owner of the file is the server's user.
    const [fileUid] = files.flatMap((each) =>
      each.state === "present" && folderOf(each.file.path) === path ? [each.uid] : [],
    );
    const { bytes, inodes } = await inspector.free(path, fileUid ?? found.uid);
    const { uid, gid, user, group, mode } = found;
    return {
      state: "present",
      path,
      realPath,
      uid,
      gid,
      fileUid,
      user,
      group,
      mode,
      freeBytes: bytes,
      freeInodes: inodes,
      mount: mountOf(realPath, mounts),
      names: await inspector.names(path),
    };
  } catch (error) {
    return { state: "unreadable", path, reason: reasonOf(error) };
  }
}

export async function inspectFile(
  inspector: Inspector,
  path: string,
  mounts: readonly Mount[],
): Promise<DatabaseFacts> {
  try {
    const found = await inspector.stat(path);
    if (found === undefined) return { state: "missing", path };
    const { damage, ...identity } = await inspector.identity(path);
    const { sizeBytes, modifiedMs, inode, uid, mode } = found;
    const folder = await inspector.stat(folderOf(path));
    const directory = folder && { uid: folder.uid, gid: folder.gid, mode: folder.mode };
    const place = await whereabouts(inspector, path, mounts);
    const file = { ...identity, path, sizeBytes, modifiedMs, inode, ...place, directory };
    return { state: "present", file, uid, mode, damage };
  } catch (error) {
    // A program that is missing says nothing about the file.
    if (error instanceof BackupError && error.code === "NO_TOOL") throw error;
    // On another host, the error is that of ovsdb-tool, which does not tell damage from other failures.
    const isDamaged = error instanceof DbFileError ? !["IO", "LIMIT"].includes(error.code) : !inspector.isHere;
    return { state: isDamaged ? "damaged" : "unreadable", path, reason: reasonOf(error) };
  }
}

async function whereabouts(inspector: Inspector, path: string, mounts: readonly Mount[]): Promise<Whereabouts> {
  const mount = mountOf(await inspector.real(path), mounts);
  if (mount === undefined) return { fileSystem: "unknown" };
  const { type, mountPoint, root } = mount;
  const sizeBytes = await inspector.capacity(path).catch(() => undefined);
  return { fileSystem: type, volume: sizeBytes === undefined ? undefined : { mountPoint, root, sizeBytes } };
}

/** A missing directory is judged by its nearest ancestor. If it was a mount point, that is on another volume. */
export async function nearestWhereabouts(
  inspector: Inspector,
  path: string,
  mounts: readonly Mount[],
): Promise<Whereabouts> {
  let nearest = path;
  while (nearest !== dirname(nearest) && (await inspector.stat(nearest)) === undefined) nearest = dirname(nearest);
  return await whereabouts(inspector, nearest, mounts);
}

export async function stalePid(inspector: Inspector, path: string): Promise<StalePid | undefined> {
  const text = await inspector.text(path).catch(() => undefined);
  const pid = Number.parseInt(text ?? "", 10);
  if (Number.isNaN(pid) || (await inspector.stat(`/proc/${pid}`)) !== undefined) return undefined;
  return { path, pid };
}

export async function inspectIdentity(
  inspector: Inspector,
  path: string,
): Promise<Pick<CheckFacts, "remembered" | "identityError">> {
  try {
    return { remembered: await readRemembered(inspector, path) };
  } catch (error) {
    return { remembered: undefined, identityError: error instanceof BackupError ? error.reason : reasonOf(error) };
  }
}

/** Undefined: no identity was remembered yet. */
export async function readRemembered(inspector: Inspector, path: string): Promise<Remembered | undefined> {
  const text = await inspector.text(path).catch((error: unknown) => {
    throw ioError(error, path);
  });
  return text === undefined ? undefined : parseRemembered(text, path);
}
