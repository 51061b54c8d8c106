/** The files in which this machine remembers a site. Each is replaced as a whole, and never overwritten in place. */
import { createHash } from "node:crypto";
import { lstat, mkdir, realpath } from "node:fs/promises";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { replaceFile } from "@ovnha/client/util/edge/files";
import type { History, Site } from "@ovnha/cluster";
import type { z } from "zod";
import { readOwn } from "../../plan/edge/own-files.ts";

const BYTES_MAX = 1_048_576;

/**
 * Returns the folder in which `ovnha` remembers a site for this user; it may not exist yet. A site file is identified by its
 * path, so that it stays the same site when its members change.
 */
export function stateFolder(
  site: Site,
  { XDG_STATE_HOME: state, HOME: home }: Readonly<Record<string, string | undefined>> = process.env,
): string {
  const remotes = site.members.flatMap((member) => Object.values(member.remotes)).sort();
  const name =
    site.path ??
    site.workloadUid ??
    (site.text === undefined ? [site.source, ...remotes].join(" ") : resolve(site.source));
  const base = state?.startsWith("/") ? state : join(home || homedir(), ".local", "state");
  return join(base, "ovnha", createHash("sha256").update(name).digest("hex").slice(0, 12));
}

/** @throws if a state folder is missing, or another user could write to it: a planted id would make the real cluster foreign. */
export async function requireOwnFolder(folder: string): Promise<void> {
  const found = await lstat(folder);
  if (!found.isDirectory() || found.uid !== process.getuid?.() || (found.mode & 0o022) !== 0)
    throw new Error(`${folder} must be a directory that this user owns and that no other user can write to`);
}

/** Returns the path of a JSON file in a state folder. */
async function fileIn(folder: string, name: string): Promise<string> {
  await requireOwnFolder(folder);
  return join(folder, `${encodeURIComponent(name)}.json`);
}

/** Returns the content of a file in a state folder. One that is missing or damaged has none, because all works without it. */
export async function readState<T>(folder: string, name: string, schema: z.ZodType<T>): Promise<T | undefined> {
  try {
    return schema.parse(JSON.parse((await readOwn(await fileIn(folder, name), BYTES_MAX)) ?? ""));
  } catch {
    return undefined;
  }
}

/** @throws if the state folder cannot be written. */
export async function writeState(folder: string, name: string, value: unknown): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeJson(await fileIn(folder, name), value);
}

/** Stores a history in a file, for `parseHistory`. A symbolic link stays a link. */
export function writeHistory(path: string, history: History): Promise<void> {
  return writeJson(path, history);
}

async function writeJson(path: string, value: unknown): Promise<void> {
  const target = await realpath(path).catch(() => path);
  await replaceFile(target, `${JSON.stringify(value)}\n`, { mode: 0o640 });
}
